package engine

import (
	"context"
	"math"

	"github.com/klatch-chat/klatch/internal/pagesize"
)

// reserver is a Conn that bounds the memory of frames that its client has not read. Connect reserves
// the size of Ready before it sends that.
type reserver interface {
	TryReserve(size int) bool
	Reserve(ctx context.Context, size int) error
}

// readyRooms returns the rooms for a session's Ready. While it waits for the connection's memory it
// keeps none of them, and afterwards reads them again.
func (e *Engine) readyRooms(ctx context.Context, s *Session) ([]RoomView, error) {
	if conn, ok := s.conn.(reserver); ok {
		rooms, size, err := e.allRooms(ctx, s.identity.User, pagesize.Max)
		if err != nil || rooms != nil && conn.TryReserve(size) {
			return rooms, err
		}
		if err := conn.Reserve(ctx, size); err != nil {
			return nil, err
		}
		if err := e.holds(s.identity); err != nil {
			return nil, err
		}
	}
	rooms, _, err := e.allRooms(ctx, s.identity.User, math.MaxInt)
	return rooms, err
}

// allRooms returns every room of a user, and their size. If that exceeds most, it returns only the size.
func (e *Engine) allRooms(ctx context.Context, user ID, most int) (all []RoomView, size int, err error) {
	all = []RoomView{}
	for after, more := (ID{}), true; more && err == nil; more = !after.IsZero() {
		var rooms []RoomView
		long := !after.IsZero()
		if waited := e.listing.run(ctx, long, func() { rooms, after, err = e.JoinedRooms(user, after, roomsPage) }); waited != nil {
			return nil, 0, waited
		}
		if size += pagesize.Of(rooms); size > most {
			all = nil
		} else {
			all = append(all, rooms...)
		}
	}
	return all, size, err
}

// sizesOf returns the rooms of a Ready without their text, which must not stay in memory while a slow
// client catches up.
func sizesOf(rooms []RoomView) []RoomView {
	sizes := make([]RoomView, len(rooms))
	for i := range rooms {
		sizes[i].ID, sizes[i].Members = rooms[i].ID, rooms[i].Members
	}
	return sizes
}
