package engine

import (
	"encoding/hex"
	"errors"
	"strings"
)

// AuditEntries lists entries of the audit log, newest first. It checks no rights.
func (e *Engine) AuditEntries(after ID, limit int) (entries []AuditEntry, next ID, err error) {
	key := ""
	if !after.IsZero() {
		key = NewestFirst(after)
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
		if err := addAuditInvitation(e, &entry); err != nil {
			return nil, ID{}, err
		}
		entries = append(entries, entry)
	}
	return entries, ID{}, err
}

// addAuditTexts completes an entry from its room and its user. Their texts end with them.
func addAuditTexts(e *Engine, entry *AuditEntry, key string) (err error) {
	for _, field := range ownedDetails {
		if text, ok := entry.Details[field]; ok && text == "" && err == nil {
			entry.Details[field], _, err = auditTexts.Get(e.store, auditTextOwner(entry, field), key+field)
		}
	}
	if err != nil || entry.Room.IsZero() {
		return err
	}
	return addAuditRoom(e, entry)
}

// addAuditInvitation adds the note of an entry's invitation. The entry has no copy, because a note often names a person.
func addAuditInvitation(e *Engine, entry *AuditEntry) error {
	id, err := ParseID(entry.Object)
	if err != nil || !strings.HasSuffix(entry.Action, "_invite") {
		return nil
	}
	invitation, err := e.store.Invitation(id)
	if err != nil || invitation.Note == "" {
		return IgnoreNotFound(err)
	}
	entry.Complete(AuditEntry{Details: map[string]string{"note": invitation.Note}})
	return nil
}

// addAuditRoom adds the name and the kind of an entry's room, unless it has not reached this node.
func addAuditRoom(e *Engine, entry *AuditEntry) error {
	room, err := e.store.Room(entry.Room)
	if errors.Is(err, ErrNotFound) {
		return addDeletedAuditRoom(e, entry)
	}
	if err != nil {
		return err
	}
	entry.RoomName = room.Name
	entry.RoomKind = auditRoomKind(room)
	return nil
}

func addDeletedAuditRoom(e *Engine, entry *AuditEntry) error {
	state, err := e.store.RoomState(entry.Room)
	if err != nil {
		return IgnoreNotFound(err)
	}
	entry.RoomDeleted = true
	entry.RoomKind = auditRoomKind(Room{Private: state.Private, Direct: state.Name == ""})
	if state.Name != ErasedName(state.Name) {
		entry.RoomName = state.Name
	}
	return nil
}

func auditRoomKind(r Room) string {
	switch {
	case r.Direct:
		return AuditDirectRoom
	case r.Private:
		return AuditPrivateRoom
	}
	return AuditPublicRoom
}
