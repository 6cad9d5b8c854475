package engine

import "encoding/hex"

// AuditEntries lists entries of the audit log, newest first. It checks no rights.
func (e *Engine) AuditEntries(after ID, limit int) (entries []AuditEntry, next ID, err error) {
	key := ""
	if !after.IsZero() {
		key = auditKey(after)
	}
	records, err := e.store.RecordsAfter(ID{}, auditLog.Name, key, limit+1)
	for i := range records {
		if len(entries) == limit {
			return entries, entries[limit-1].ID, nil
		}
		entry, _, err := auditLog.Decode(nil, &RecordSet{Value: records[i].Value})
		raw, err2 := hex.DecodeString(records[i].Key)
		if err != nil || err2 != nil || len(raw) != len(entry.ID) {
			continue // an import may contain anything
		}
		for i, b := range raw {
			entry.ID[i] = ^b
		}
		entry.At = entry.ID.Time()
		if err := addAuditTexts(e, &entry, records[i].Key); err != nil {
			return nil, ID{}, err
		}
		entries = append(entries, entry)
	}
	return entries, ID{}, err
}

// addAuditTexts completes an entry from its room and its user, unless they are deleted.
func addAuditTexts(e *Engine, entry *AuditEntry, key string) (err error) {
	for _, field := range ownedDetails {
		if text, ok := entry.Details[field]; ok && text == "" && err == nil {
			entry.Details[field], _, err = auditTexts.Get(e.store, auditTextOwner(entry, field), key+field)
		}
	}
	if err != nil || entry.Room.IsZero() {
		return err
	}
	room, err := e.store.Room(entry.Room)
	entry.RoomName = room.Name
	return IgnoreNotFound(err)
}
