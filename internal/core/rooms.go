package core

import (
	"cmp"
	"errors"
	"slices"
)

const (
	MaxDirect = 16 // users of a direct room
	RoomsPage = 200
)

// NewRoom describes a room to create. Without a Name, it is derived from Title.
type NewRoom struct {
	Name    string
	Topic   string
	Private bool
	Title   string
	// Key is a backend's own identifier of the room. Only administrators may give one. If the key has
	// a room, that room is returned.
	Key string

	Data AppData
}

// RoomChange lists what to change of a room. Nil fields stay as they are, except that a new title
// replaces a name that was derived from the old title, and a new name alone removes the title:
// clients that know only names show it.
type RoomChange struct {
	Name    *string
	Topic   *string
	Private *bool
	Title   *string
	Data    AppData // empty: it stays; null removes it
}

// Room returns a room as the caller sees it.
func (e *Engine) Room(who *Identity, room ID) (RoomView, error) {
	r, role, err := e.Enter(who, room, ActRead)
	if err != nil {
		return RoomView{}, err
	}
	return e.ViewOf(r, role, who.User)
}

// ViewOf adds to a room what only this user sees.
func (e *Engine) ViewOf(r Room, role Role, user ID) (RoomView, error) {
	v := RoomView{Room: r, Role: role}
	last, err := e.store.Last(r.ID)
	if err != nil {
		return v, err
	}
	if role != RoleNone {
		var u Unread
		u, err = e.markers.unread(r.ID, user)
		v.Unread, v.Mentions, v.LastRead = u.Messages, u.Mentions, u.LastRead
		last = cmp.Or(u.Through, last) // clients count the messages after it themselves
	}
	if !last.IsZero() {
		v.Last = &Last{ID: last, At: last.Time()}
	}
	return v, err
}

// JoinedRooms lists a user's rooms in order of ID, starting after a given one. next is the
// ID to continue after; zero at the end.
func (e *Engine) JoinedRooms(user, after ID, limit int) (rooms []RoomView, next ID, err error) {
	return e.RoomsInScope(&Identity{User: user}, after, limit)
}

// RoomsInScope is JoinedRooms within the scope of the caller's token.
func (e *Engine) RoomsInScope(who *Identity, after ID, limit int) (rooms []RoomView, next ID, err error) {
	ms, err := e.MembershipsOf(who, after, limit+1)
	if err != nil {
		return nil, ID{}, err
	}
	if len(ms) > limit {
		ms = ms[:limit]
		next = ms[limit-1].Room
	}
	rooms = slices.Grow(rooms, len(ms))
	for _, m := range ms {
		r, err := e.store.Room(m.Room)
		if errors.Is(err, ErrNotFound) {
			continue // deleted after the list was read
		}
		if err != nil {
			return nil, ID{}, err
		}
		v, err := e.ViewOf(r, m.Role, who.User)
		if err != nil {
			return nil, ID{}, err
		}
		rooms = append(rooms, v)
	}
	return rooms, next, nil
}

// Viewed returns a room as it is after a write, even if the write ended the caller's
// access.
func (e *Engine) Viewed(who *Identity, id ID, receipt Receipt, err error) (RoomView, Receipt, error) {
	if err != nil {
		return RoomView{}, Receipt{}, err
	}
	r, err := e.store.Room(id)
	if err != nil {
		return RoomView{}, Receipt{}, err
	}
	role, err := e.store.Role(id, who.User)
	if err != nil {
		return RoomView{}, Receipt{}, err
	}
	v, err := e.ViewOf(r, role, who.User)
	return v, receipt, err
}

// IDOfDirectRoom returns the ID of the direct room of some users, who are in order.
func IDOfDirectRoom(users []ID) ID {
	key := make([]byte, 0, len(users)*len(ID{}))
	for _, u := range users {
		key = append(key, u[:]...)
	}
	return DerivedID("direct", string(key))
}

// Join adds a member, whose read marker starts at the newest message, so that older ones do
// not count as unread. In app mode they do: they were written to this member, and the marker would
// tell their author that they were seen.
func (b *Batch) Join(room, user ID, role Role, by ID) error {
	if had, err := b.Tx.Role(room, user); err != nil || had != RoleNone {
		return err
	}
	last, err := b.LastOf(room)
	if err != nil {
		return err
	}
	err = b.Append(&Event{Kind: KindMemberSet, Room: room, User: user, Payload: &MemberSet{Role: role, By: by}})
	if err != nil || last.IsZero() || b.k.appMode {
		return err
	}
	return b.Append(&Event{Kind: KindRead, Room: room, User: user, Payload: &Read{Message: last}})
}

// LastOf returns the newest message that a room had before the batch.
func (b *Batch) LastOf(room ID) (last ID, err error) {
	last, ok := b.lasts[room]
	if ok {
		return last, nil
	}
	if last, err = b.k.store.Last(room); err == nil {
		if b.lasts == nil {
			b.lasts = map[ID]ID{}
		}
		b.lasts[room] = last
	}
	return last, err
}

// SetRole adds a user to a room, changes their role or removes them.
func (b *Batch) SetRole(room, user ID, role Role, by ID) error {
	had, err := b.Tx.Role(room, user)
	if err != nil || had == role {
		return err
	}
	if had == RoleNone {
		return b.Join(room, user, role, by)
	}
	return b.changeRole(room, user, role, by)
}
