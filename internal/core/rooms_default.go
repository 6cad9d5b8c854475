package core

import "errors"

// New accounts join the default rooms, so that newcomers do not find an empty page. Bots do not:
// people decide where a program listens. Accounts that exist when a room becomes a default one
// stay where they are, unless an administrator adds them all (AddEveryone).

// MaxDefaultRooms limits the rooms that new accounts join.
const MaxDefaultRooms = 20 // each is one more membership to write for every new account

// The room that the first administrator finds. Its ID is derived from its name, so that two
// nodes that make it at the same time make one room.
const (
	firstRoomName  = "general"
	firstRoomTitle = "General"
)

// Welcome adds a new account to the default rooms.
func (b *Batch) Welcome(user ID) error {
	if b.k.appMode {
		return nil
	}
	rooms, err := b.k.store.DefaultRooms()
	for _, room := range rooms {
		if err == nil {
			err = b.Join(room, user, RoleMember, user)
		}
	}
	return err
}

// WelcomeFirst makes a default room for the first administrator, who owns it. If there is
// a public room of its name already, that one becomes the default room.
func (b *Batch) WelcomeFirst(admin ID) error {
	rooms, err := b.k.store.DefaultRooms()
	if err != nil || len(rooms) > 0 || b.k.appMode {
		return FirstError(err, b.Welcome(admin))
	}
	on, title := true, firstRoomTitle
	details := &RoomDetails{Default: &on, By: admin}
	room, err := b.publicRoomNamed(firstRoomName)
	if errors.Is(err, ErrNotFound) {
		details.Title = &title
		room, err = b.createFirst(admin)
	} else if err == nil {
		err = b.Join(room, admin, RoleMember, admin)
	}
	if err != nil {
		return err
	}
	return b.Append(&Event{Kind: KindRoomDetails, Room: room, User: admin, Payload: details})
}

func (b *Batch) createFirst(admin ID) (ID, error) {
	room := DerivedID("room", firstRoomName)
	used, err := b.Tx.RoomExists(room)
	if err != nil {
		return room, err
	}
	ev := &Event{Kind: KindRoomCreated, User: admin, Payload: &RoomCreated{Name: firstRoomName, Members: []MemberRole{{admin, RoleOwner}}}}
	if used { // that room was renamed or deleted
		ev.Stamp = b.Stamp()
		room = b.Id(ev.Stamp)
	}
	ev.Room = room
	if err := b.Append(ev); err != nil {
		return room, err
	}
	return room, DerivedNames.SetIn(b, OfRoom(room), "", firstRoomName)
}

// UntouchedFirst returns the first administrator's room if nobody has written there, and its owner
// creates a room of that name. Programs that set up a server for an earlier version do that.
func (b *Batch) UntouchedFirst(owner ID, name string) (ID, error) {
	id := DerivedID("room", firstRoomName)
	if name != firstRoomName {
		return ID{}, nil
	}
	r, err := b.Tx.Room(id)
	if errors.Is(err, ErrNotFound) || err == nil && (r.Name != name || !r.Default) {
		return ID{}, nil
	}
	role, err1 := b.Tx.Role(id, owner)
	last, err2 := b.LastOf(id)
	if err := FirstError(err, err1, err2); err != nil || role != RoleOwner || !last.IsZero() {
		return ID{}, err
	}
	return id, nil
}

// publicRoomNamed finds a room that everybody can join.
func (b *Batch) publicRoomNamed(name string) (ID, error) {
	rooms, err := b.Tx.RoomsNamed(name)
	if err != nil {
		return ID{}, err
	}
	for _, id := range rooms {
		if r, err := b.Tx.Room(id); err != nil || !r.Private && !r.Archived {
			return id, err
		}
	}
	return ID{}, ErrNotFound
}
