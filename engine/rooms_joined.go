package engine

// The store knows only when a member's role was last set. So a change of the role stores when they
// joined, in a record that holds until they leave or join again.

var tenures = RecordType[tenure]{Name: "user.joined"} // by room

type tenure struct {
	Joined  Time `json:"joined"`
	Changed Time `json:"changed"` // the change of the role that wrote the record
}

// joinedAt returns when a member joined a room.
func joinedAt(from Reader, room, user ID) (Time, error) {
	history, ok := from.(interface {
		RoleChanged(room, user ID) (Time, error)
	})
	if !ok {
		return 0, nil
	}
	changed, err1 := history.RoleChanged(room, user)
	t, found, err2 := tenures.get(from, user, room.String())
	if found && t.Changed >= changed {
		changed = t.Joined
	}
	return changed, firstError(err1, err2)
}

// changeRole gives a member another role, or removes them.
func (b *batch) changeRole(room, user ID, role Role, by ID) error {
	ev := &Event{Kind: KindMemberSet, Room: room, User: user, Payload: &MemberSet{Role: role, By: by}}
	if role == RoleNone {
		return b.append(ev)
	}
	joined, err := joinedAt(b.tx, room, user)
	if err == nil {
		err = b.append(ev)
	}
	if err != nil {
		return err
	}
	return tenures.set(b, ofUser(user), room.String(), tenure{joined, ev.Stamp.Time()})
}
