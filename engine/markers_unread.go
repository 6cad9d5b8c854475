package engine

import "github.com/klatch-chat/klatch/internal/lifecycle"

// A read marker never moves back, so "Mark as unread" is a second position: the room's mark. Reading moves
// it too, or a program that knows only markers could never read the room again. The page moves the mark
// itself, and opts out: it delays and repeats markers, which must not undo a later "Mark as unread".

// RoomMarks has the ID after which a user has marked a room as unread, by room. Package notify sets it.
var RoomMarks = RecordType[ID]{
	Name: "notify.unread", Owner: lifecycle.User, Key: lifecycle.Key{lifecycle.Room}, Personal: true,
	Refs: lifecycle.Refs{"": lifecycle.Marker},
}

// reachesMark reports whether a user has a mark that a message does not precede.
func reachesMark(from Reader, room, user, id ID) (bool, error) {
	mark, found, err := RoomMarks.GetOf(from, user, room.String())
	return found && mark.Compare(id) <= 0, err
}

// advanceMark moves a mark forward to a message, and removes it once it has caught up with the marker.
func (b *Batch) advanceMark(room, user, id, marker ID) error {
	if reached, err := reachesMark(b.Tx, room, user, id); !reached {
		return err
	}
	if id.Compare(marker) < 0 {
		return RoomMarks.SetIn(b, OfUser(user), room.String(), id)
	}
	return RoomMarks.RemoveIn(b, OfUser(user), room.String())
}
