package groups

import (
	"cmp"
	"slices"

	"github.com/klatch-chat/klatch/engine"
)

// Saved is what a backup says about the groups of a room.
type Saved struct {
	Attachments []string    `json:"attachments"` // their keys
	Seats       []engine.ID `json:"seats"`
	Banned      []engine.ID `json:"banned"`
}

// IsRoomRecord reports whether a type of record ties groups to a room.
func IsRoomRecord(typ string) bool { return typ == attachments.Name || typ == seats.Name }

// SavedIn reads the store of a backup.
func SavedIn(backup engine.Store, room engine.ID) (s Saved, _ error) {
	bans, err1 := engine.RoomBans.List(backup, engine.OfRoom(room))
	for _, ban := range bans {
		s.Banned = append(s.Banned, idAt(ban.Key, 0))
	}
	err2 := scan(backup, attachments.Name, room.String()+"/", func(r engine.RecordSet) bool {
		s.Attachments = append(s.Attachments, r.Key)
		return true
	})
	err3 := scan(backup, seats.Name, room.String()+"/", func(r engine.RecordSet) bool {
		s.Seats = append(s.Seats, idAt(r.Key, 1))
		return true
	})
	return s, cmp.Or(err1, err2, err3)
}

// Outcome is the state of a restored room once today's groups have been applied to it.
type Outcome struct {
	Members map[engine.ID]string // with the group that admits each, if any
	// Attached names the groups that the original does not have now. A deleted room soon has none.
	Attached []string
}

// Predict returns the outcome for a room with some members. It changes nothing.
func (s Saved) Predict(e *engine.Engine, members []engine.ID) (Outcome, error) {
	out, store := Outcome{Members: map[engine.ID]string{}}, e.Store()
	members = sorted(slices.Clone(members))
	seated, banned := sorted(slices.Clone(s.Seats)), sorted(slices.Clone(s.Banned))
	existing, err := withoutDeleted(store, members)
	for _, user := range existing {
		if e.AppMode() || !engine.HasID(seated, user) {
			out.Members[user] = ""
		}
	}
	for _, key := range s.Attachments {
		g, missing := load(store, idAt(key, 1))
		if err = cmp.Or(err, engine.IgnoreNotFound(missing)); e.AppMode() || key != g.attachmentKey(idAt(key, 0)) {
			continue
		}
		_, attached, err1 := attachments.Get(store, engine.OfServer, key)
		people, err2 := rosters.Get(e, g.ID)
		if err = cmp.Or(err, err1, err2); !attached {
			out.Attached = append(out.Attached, g.Name)
		}
		for _, user := range people {
			_, admitted := out.Members[user]
			left := engine.HasID(seated, user) && !engine.HasID(members, user)
			ok, failed := eligible(store, user)
			if err = cmp.Or(err, failed); ok && !admitted && !left && !engine.HasID(banned, user) {
				out.Members[user] = g.Name
			}
		}
	}
	slices.Sort(out.Attached)
	return out, err
}
