package engine

import (
	"context"

	"github.com/klatch-chat/klatch/internal/lib/pagesize"
)

// reserver is a Conn that bounds the memory of frames that its client has not read. Connect reserves
// the size of Ready before it sends that.
type reserver interface {
	TryReserve(size int) bool
	Reserve(ctx context.Context, size int) error
	// Listing waits until the connection may measure more than a page of rooms.
	Listing(ctx context.Context) (done func(), err error)
}

// readyRooms returns the rooms for a session's Ready. While it waits for the connection's memory it
// keeps none of them, and afterwards reads them again. It calls waits before it may wait.
func (e *Engine) readyRooms(ctx context.Context, s *Session, from Position, waits func()) ([]RoomView, error) {
	eachPage := func(f func([]RoomView, bool) error) error {
		if conn, ok := s.conn.(selectiveConn); ok && !s.limited && conn.ArchivedRooms() != nil {
			return e.eachPageOfSelected(ctx, s, conn.ArchivedRooms(), from, waits, f)
		}
		return e.eachPageOfRooms(ctx, s.identity, f)
	}
	if conn, ok := s.conn.(reserver); ok {
		rooms, size, err := measureRooms(ctx, eachPage, conn, waits)
		if err != nil || size <= pagesize.Max && conn.TryReserve(size) {
			return rooms, err
		}
		waits()
		if err := conn.Reserve(ctx, size); err != nil {
			return nil, err
		}
		if err := e.CheckIdentity(s.identity); err != nil {
			return nil, err
		}
	}
	all := []RoomView{}
	err := eachPage(func(rooms []RoomView, _ bool) error {
		all = append(all, rooms...)
		return nil
	})
	return all, err
}

// measureRooms returns the size of a user's rooms, and the rooms if they fit a page.
func measureRooms(ctx context.Context, eachPage func(func([]RoomView, bool) error) error, conn reserver, waits func()) (all []RoomView, size int, err error) {
	all = []RoomView{}
	var done func()
	err = eachPage(func(rooms []RoomView, more bool) (err error) {
		if size += pagesize.Of(rooms); size > pagesize.Max {
			all = nil
		} else if len(all) == 0 && len(rooms) > 0 {
			all = rooms
		} else {
			all = append(all, rooms...)
		}
		if more && done == nil {
			waits()
			done, err = conn.Listing(ctx)
		}
		return err
	})
	if done != nil {
		done()
	}
	return all, size, err
}

// eachPageOfRooms calls f with all rooms of a user, until it returns an error.
func (e *Engine) eachPageOfRooms(ctx context.Context, who *Identity, f func(rooms []RoomView, more bool) error) (err error) {
	for after, more := (ID{}), true; more && err == nil; more = !after.IsZero() {
		var rooms []RoomView
		waited := e.listing.run(ctx, !after.IsZero(), func() { rooms, after, err = e.RoomsInScope(who, after, RoomsPage) })
		if err = FirstError(waited, err); err == nil {
			err = f(rooms, !after.IsZero())
		}
	}
	return err
}

// roomSize is the number of members that a Ready has given for a room.
type roomSize struct {
	room    ID
	members int
}

// sizesOf returns the rooms of a Ready without their text, which must not stay in memory while a slow
// client catches up.
func sizesOf(rooms []RoomView) []roomSize {
	sizes := make([]roomSize, len(rooms))
	for i := range rooms {
		sizes[i] = roomSize{rooms[i].ID, rooms[i].Members}
	}
	return sizes
}
