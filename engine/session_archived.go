package engine

import (
	"context"
	"math"
	"slices"
)

// A client may do without its archived rooms, of which a support agent has a hundred thousand. Its session
// starts in the open rooms, in the archived ones that the client names, and in those that were archived
// after its cursor, so that it misses none of their last messages. Ready lists exactly these, and I5 holds
// for them. It enters another archived room by Subscribe, or when that is opened again. So a post that a
// lagging node accepts in such a room shows only in the inbox and in history.
//
// Rejected: finding the members' sessions for each event of an archived room. Every post would pay for
// the question, and a resume would still need all rooms.

// selectiveConn is an optional interface of Conn.
type selectiveConn interface {
	// ArchivedRooms returns the archived rooms that the client wants; nil for all. It is called before Ready.
	ArchivedRooms() []ID
}

// usualRooms is more than most users are in.
const usualRooms = 32

// eachPageOfSelected is eachPageOfRooms for a session that starts at from, and wants only some archived rooms.
func (e *Engine) eachPageOfSelected(ctx context.Context, s *Session, named []ID, from Position, waits func(), f func([]RoomView, bool) error) error {
	user := s.identity.User
	list := make([]Membership, 0, usualRooms)
	add := func(m Membership) error {
		if list = append(list, m); len(list) >= RoomsPage {
			waits()
		}
		return nil
	}
	// In this order, a room that is archived meanwhile is in one of the lists. One that is opened has an event.
	if err := FirstError(e.EachOpenRoomOf(ctx, user, add), e.eachArchivedSince(ctx, s, from, add)); err != nil {
		return err
	}
	wanted, err := e.membershipsIn(named, user) // last, so that it finds an open room's role in the cached list
	if err != nil {
		return err
	}
	list = append(list, wanted...)
	slices.SortFunc(list, func(a, b Membership) int { return a.Room.Compare(b.Room) })
	list = slices.CompactFunc(list, func(a, b Membership) bool { return a.Room == b.Room })
	for at := 0; err == nil && at < len(list); at += RoomsPage {
		var rooms []RoomView
		end := min(at+RoomsPage, len(list))
		waited := e.listing.run(ctx, at > 0, func() { rooms, err = e.viewsOf(list[at:end], user) })
		if err = FirstError(waited, err); err == nil {
			err = f(rooms, end < len(list))
		}
	}
	return err
}

// eachArchivedSince calls f for the rooms of a user that were archived by an event that a position lacks. It
// also includes later ones, which another node may have archived before it had their last posts.
func (e *Engine) eachArchivedSince(ctx context.Context, s *Session, from Position, f func(Membership) error) error {
	var since Stamp
	return e.EachArchivedRoomOf(ctx, s.identity.User, func(m Membership, event ID) (_ bool, err error) {
		s.hasArchived = true
		if since == 0 {
			if since, err = e.oldestLacked(from); err != nil {
				return false, err
			}
		}
		if seq := from.Seq(event.Origin()); event.Stamp() < since && seq > 0 {
			// Readers see a batch before the store's position includes it.
			if covered, err := stampOf(e.store, event.Origin(), seq); err != nil || event.Stamp() <= covered {
				return false, err
			}
		}
		return true, f(m)
	})
}

// oldestLacked returns the least stamp of the stored events that a position lacks.
func (e *Engine) oldestLacked(from Position) (Stamp, error) {
	oldest := Stamp(math.MaxUint64)
	for origin, seq := range e.store.Position().All() {
		if have := from.Seq(origin); have < seq && !origin.Imported() {
			stamp, err := stampOf(e.store, origin, have+1)
			if err != nil {
				return 0, err
			}
			oldest = min(oldest, stamp)
		}
	}
	return oldest, nil
}

// Subscribe puts a live session into some rooms, as far as its user is a member.
func Subscribe(s *Session, rooms []ID) error {
	for retries := RoomsPage; len(rooms) > 0; {
		done, err := s.engine.hub.subscribe(s, rooms[0])
		if err != nil {
			return err
		}
		if done {
			rooms = rooms[1:]
		} else if retries--; retries == 0 {
			return ErrUnavailable
		}
	}
	return nil
}

// subscribe returns false if the membership may have changed while it was read: the hub may have published that.
func (h *hub) subscribe(s *Session, room ID) (bool, error) {
	store, user := h.engine.store, s.identity.User
	marks := []Mark{store.Mark(About(AboutRoom, room, ID{})), store.Mark(About(AboutRole, room, user))}
	if role, err := presentRole(store, room, user); err != nil || role == RoleNone {
		return true, err
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	fresh := store.Fresh(marks...)
	if fresh && s.attached {
		h.joinLocked(s, room)
	}
	return fresh, nil
}
