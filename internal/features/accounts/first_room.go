package accounts

import (
	"errors"

	"github.com/klatch-chat/klatch/engine"
)

// The room that the first administrator finds. Its ID is derived from its name, so that two
// nodes that make it at the same time make one room.
const (
	firstRoomName  = "general"
	firstRoomTitle = "General"
)

// WelcomeFirst makes a default room for the first administrator, who owns it. If there is
// a public room of its name already, that one becomes the default room.
func WelcomeFirst(e *engine.Engine, b *engine.Batch, admin engine.ID) error {
	rooms, err := b.Store().DefaultRooms()
	if err != nil || len(rooms) > 0 || e.AppMode() {
		return engine.FirstError(err, b.Welcome(admin))
	}
	on, title := true, firstRoomTitle
	details := &engine.RoomDetails{Default: &on, By: admin}
	room, err := publicRoomNamed(b, firstRoomName)
	if errors.Is(err, engine.ErrNotFound) {
		details.Title = &title
		room, err = createFirst(b, admin)
	} else if err == nil {
		err = b.Join(room, admin, engine.RoleMember, admin)
	}
	if err != nil {
		return err
	}
	return b.Append(&engine.Event{Kind: engine.KindRoomDetails, Room: room, User: admin, Payload: details})
}

func createFirst(b *engine.Batch, admin engine.ID) (engine.ID, error) {
	room := engine.DerivedID("room", firstRoomName)
	used, err := b.Tx.RoomExists(room)
	if err != nil {
		return room, err
	}
	ev := &engine.Event{Kind: engine.KindRoomCreated, User: admin, Payload: &engine.RoomCreated{Name: firstRoomName, Members: []engine.MemberRole{{User: admin, Role: engine.RoleOwner}}}}
	if used { // that room was renamed or deleted
		ev.Stamp = b.Stamp()
		room = b.Id(ev.Stamp)
	}
	ev.Room = room
	if err := b.Append(ev); err != nil {
		return room, err
	}
	return room, engine.DerivedNames.SetIn(b, engine.OfRoom(room), "", firstRoomName)
}

// UntouchedFirst returns the first administrator's room if nobody has written there, and its owner
// creates a room of that name. Scripts that set up a server often do that.
func UntouchedFirst(b *engine.Batch, owner engine.ID, name string) (engine.ID, error) {
	id := engine.DerivedID("room", firstRoomName)
	if name != firstRoomName {
		return engine.ID{}, nil
	}
	r, err := b.Tx.Room(id)
	if errors.Is(err, engine.ErrNotFound) || err == nil && (r.Name != name || !r.Default) {
		return engine.ID{}, nil
	}
	role, err1 := b.Tx.Role(id, owner)
	last, err2 := b.LastOf(id)
	if err := engine.FirstError(err, err1, err2); err != nil || role != engine.RoleOwner || !last.IsZero() {
		return engine.ID{}, err
	}
	return id, nil
}

// publicRoomNamed finds a room that everybody can join.
func publicRoomNamed(b *engine.Batch, name string) (engine.ID, error) {
	rooms, err := b.Tx.RoomsNamed(name)
	if err != nil {
		return engine.ID{}, err
	}
	for _, id := range rooms {
		if r, err := b.Tx.Room(id); err != nil || !r.Private && !r.Archived {
			return id, err
		}
	}
	return engine.ID{}, engine.ErrNotFound
}
