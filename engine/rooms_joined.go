package engine

import "github.com/klatch-chat/klatch/internal/lifecycle"

// The store knows only when a member's role was last set. So a change of the role stores when they
// joined, in a record that holds until they leave or join again.

// RecordJoined is the type of that record.
const RecordJoined = "user.joined"

var tenures = RecordType[tenure]{Name: RecordJoined, Owner: lifecycle.User, Key: lifecycle.Key{lifecycle.Room}, Personal: true, NoCopy: true}

type tenure struct {
	Joined  Time `json:"joined"`
	Changed Time `json:"changed"` // the change of the role that wrote the record
}

// JoinedAt returns when a member joined a room.
func JoinedAt(from Reader, room, user ID) (Time, error) {
	changed, err1 := from.RoleChanged(room, user)
	t, found, err2 := tenures.GetOf(from, user, room.String())
	if found && t.Changed >= changed {
		changed = t.Joined
	}
	return changed, FirstError(err1, err2)
}

// changeRole gives a member another role, or removes them.
func (b *Batch) changeRole(room, user ID, role Role, by ID) error {
	ev := &Event{Kind: KindMemberSet, Room: room, User: user, Payload: &MemberSet{Role: role, By: by}}
	if role == RoleNone {
		return b.Append(ev)
	}
	joined, err := JoinedAt(b.Tx, room, user)
	if err == nil {
		err = b.Append(ev)
	}
	if err != nil {
		return err
	}
	return tenures.SetIn(b, OfUser(user), room.String(), tenure{joined, ev.Stamp.Time()})
}
