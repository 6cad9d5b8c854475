// Package audit reads the audit log. The core writes each entry together with its action.
package audit

import (
	"encoding/hex"

	"github.com/klatch-chat/klatch/internal/core"
)

// List lists entries of the audit log, newest first, after the one with a given ID. next is the ID to
// continue after; zero at the end.
func List(e *core.Engine, who *core.Identity, after core.ID, limit int) (entries []core.AuditEntry, next core.ID, err error) {
	if err := e.Administers(who); err != nil {
		return nil, core.ID{}, err
	}
	key := ""
	if !after.IsZero() {
		key = core.AuditKey(after)
	}
	records, err := e.Store().RecordsAfter(core.ID{}, core.AuditLog.Name, key, limit+1)
	for i := range records {
		if len(entries) == limit {
			return entries, entries[limit-1].ID, nil
		}
		entry, _, err := core.AuditLog.Decode(nil, &core.RecordSet{Value: records[i].Value})
		raw, err2 := hex.DecodeString(records[i].Key)
		if err != nil || err2 != nil || len(raw) != len(entry.ID) {
			continue // an import may contain anything
		}
		for i, b := range raw {
			entry.ID[i] = ^b
		}
		entry.At = entry.ID.Time()
		if err := addAuditTexts(e, &entry, records[i].Key); err != nil {
			return nil, core.ID{}, err
		}
		entries = append(entries, entry)
	}
	return entries, core.ID{}, err
}

// addAuditTexts completes an entry from its room and its user, unless they are deleted.
func addAuditTexts(e *core.Engine, entry *core.AuditEntry, key string) (err error) {
	for _, field := range core.OwnedDetails {
		if text, ok := entry.Details[field]; ok && text == "" && err == nil {
			entry.Details[field], _, err = core.AuditTexts.Get(e.Store(), core.AuditTextOwner(entry, field), key+field)
		}
	}
	if err != nil || entry.Room.IsZero() {
		return err
	}
	room, err := e.Store().Room(entry.Room)
	entry.RoomName = room.Name
	return core.IgnoreNotFound(err)
}
