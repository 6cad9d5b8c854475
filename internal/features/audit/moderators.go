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

// hiddenActions are left out altogether: a person must not notice a hold or a transcript.
var hiddenActions = []string{"hold_room", "release_room", "hold_user", "release_user", "export_transcript"}

// forModerators returns some entries as a moderator of the server sees them.
func forModerators(entries []engine.AuditEntry) []engine.AuditEntry {
	var shown []engine.AuditEntry
	for _, entry := range entries {
		if slices.Contains(hiddenActions, entry.Action) {
			continue
		}
		if isPublic(entry) {
			shown = append(shown, withoutSecrets(entry))
		} else { // a direct room looks like a private one
			shown = append(shown, engine.AuditEntry{
				ID: entry.ID, At: entry.At, Action: entry.Action, By: entry.By, RoomKind: engine.AuditPrivateRoom, Incomplete: entry.Incomplete,
			})
		}
	}
	return shown
}

// isPublic reports whether an entry is about no room, or about one that is public now or was at its deletion.
func isPublic(entry engine.AuditEntry) bool {
	if entry.Action == "open_direct_room" { // it may name only its people
		return false
	}
	return entry.Room.IsZero() || entry.RoomKind == engine.AuditPublicRoom
}

func withoutSecrets(entry engine.AuditEntry) engine.AuditEntry {
	shown := engine.AuditEntry{
		ID: entry.ID, At: entry.At, Action: entry.Action, By: entry.By, User: entry.User, Users: entry.Users, Incomplete: entry.Incomplete,
		Room: entry.Room, RoomName: entry.RoomName, RoomKind: entry.RoomKind, RoomDeleted: entry.RoomDeleted,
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
	case "role", "until", "emoji", "username", "former_username", "group", "restriction", "permission", "least_rank":
		return true
	case "name", "title": // without a room they may be a private room's
		return !entry.Room.IsZero() || strings.HasSuffix(entry.Action, "_group")
	case "reason": // that of a network's ban may repeat the address
		return !entry.User.IsZero()
	}
	_, err := strconv.ParseUint(value, 10, 32)
	return err == nil || value == "true" || value == "false"
}
