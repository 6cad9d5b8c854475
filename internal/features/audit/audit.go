// Package audit reads the audit log. The engine writes each entry together with its action.
package audit

import "github.com/klatch-chat/klatch/engine"

// List lists entries of the audit log, newest first, after the one with a given ID. next is the ID to
// continue after; zero at the end.
func List(e *engine.Engine, who *engine.Identity, after engine.ID, limit int) (entries []engine.AuditEntry, next engine.ID, err error) {
	if err := e.Moderates(who); err != nil {
		return nil, engine.ID{}, err
	}
	entries, next, err = e.AuditEntries(after, limit)
	if err != nil {
		return nil, engine.ID{}, err
	}
	if e.Administers(who) == nil {
		return entries, next, nil
	}
	return forModerators(entries), next, nil
}
