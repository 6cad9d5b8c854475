// Package audit reads the audit log. The engine writes each entry together with its action.
package audit

import (
	"slices"

	"github.com/klatch-chat/klatch/engine"
)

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
		return withoutOwnHolds(entries, who), next, nil
	}
	return forModerators(entries), next, nil
}

// withoutOwnHolds keeps an administrator from learning that others have put them on hold.
func withoutOwnHolds(entries []engine.AuditEntry, who *engine.Identity) []engine.AuditEntry {
	return slices.DeleteFunc(entries, func(entry engine.AuditEntry) bool {
		return !who.Operator && entry.User == who.User && entry.By != who.User && slices.Contains(hiddenActions, entry.Action)
	})
}
