package audit

import (
	"slices"
	"strconv"
	"strings"

	"github.com/klatch-chat/klatch/engine"
)

// Moderators of the server read the log too, but must not learn from it what they cannot see elsewhere: addresses
// of networks, private and direct rooms, holds, and what administrators type into settings. Their entries are
// built from the fields that are known to be harmless, so a field that is added later stays hidden.

// hiddenActions are left out altogether: a person must not notice a hold.
var hiddenActions = []string{"hold_room", "release_room"}

// forModerators returns some entries as a moderator of the server sees them.
func forModerators(store engine.Reader, entries []engine.AuditEntry) ([]engine.AuditEntry, error) {
	var shown []engine.AuditEntry
	for _, entry := range entries {
		if slices.Contains(hiddenActions, entry.Action) {
			continue
		}
		public, err := isPublic(store, entry)
		if err != nil {
			return nil, err
		}
		if public {
			shown = append(shown, withoutSecrets(entry))
		} else {
			shown = append(shown, engine.AuditEntry{ID: entry.ID, At: entry.At, Action: entry.Action, By: entry.By})
		}
	}
	return shown, nil
}

// isPublic reports whether an entry is about no room, or about one that is public now. A deleted room is not.
func isPublic(store engine.Reader, entry engine.AuditEntry) (bool, error) {
	if entry.Room.IsZero() {
		return true, nil
	}
	room, err := store.Room(entry.Room)
	if err != nil {
		return false, engine.IgnoreNotFound(err)
	}
	return !room.Private && !room.Direct, nil
}

func withoutSecrets(entry engine.AuditEntry) engine.AuditEntry {
	shown := engine.AuditEntry{
		ID: entry.ID, At: entry.At, Action: entry.Action, By: entry.By, User: entry.User, Room: entry.Room, RoomName: entry.RoomName,
	}
	_, err := engine.ParseID(entry.Object)
	if err == nil || strings.HasSuffix(entry.Action, "_emoji") {
		shown.Object = entry.Object
	}
	shown.Details = map[string]string{}
	for field, value := range entry.Details {
		if !isHarmless(entry, field, value) {
			value = ""
		}
		shown.Details[field] = value
	}
	return shown
}

// isHarmless reports whether moderators may see the value of a field of Details.
func isHarmless(entry engine.AuditEntry, field, value string) bool {
	switch field {
	case "role", "until", "emoji", "username", "former_username":
		return true
	case "name", "title": // without a room they may be a private room's
		return !entry.Room.IsZero()
	case "reason": // that of a network's ban may repeat the address
		return !entry.User.IsZero()
	}
	_, err := strconv.ParseUint(value, 10, 32)
	return err == nil || value == "true" || value == "false"
}
