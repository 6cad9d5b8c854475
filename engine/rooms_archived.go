package engine

import (
	"context"
	"errors"
	"slices"
)

// unknownArchival stands for the event that archived a room, in a store without the index. It is later than all.
var unknownArchival = ID{0x7F}

// openAmong returns those of some rooms that are not archived.
func (e *Engine) openAmong(all []Membership) (open []Membership, _ error) {
	for _, m := range all {
		switch r, err := e.store.Room(m.Room); {
		case IgnoreNotFound(err) != nil:
			return nil, err
		case err == nil && !r.Archived:
			open = append(open, m)
		}
	}
	return open, nil
}

// openRoomsOf is Store.RoomsOf without archived rooms.
func (e *Engine) openRoomsOf(user, after ID, limit int) ([]Membership, error) {
	open, err := e.store.OpenRoomsOf(user, after, limit)
	if !errors.Is(err, errors.ErrUnsupported) {
		return open, err
	}
	for {
		all, err1 := e.store.RoomsOf(user, after, limit)
		more, err2 := e.openAmong(all)
		if open = append(open, more...); err1 != nil || err2 != nil || len(all) < limit || len(open) >= limit {
			return open[:min(len(open), limit)], FirstError(err1, err2)
		}
		after = all[limit-1].Room
	}
}

// EachOpenRoomOf is EachRoomOf without archived rooms, whose number adds nothing to its cost.
func (e *Engine) EachOpenRoomOf(ctx context.Context, user ID, f func(Membership) error) error {
	return e.eachListed(ctx, e.openRoomsOf, user, f)
}

// EachArchivedRoomOf calls f for a user's archived rooms, the last archived first, with the ID of the event that did
// it. They may include deleted rooms.
func (e *Engine) EachArchivedRoomOf(ctx context.Context, user ID, f func(m Membership, event ID) (more bool, err error)) error {
	n, more := 0, true
	err := e.store.ArchivedRoomsOf(user, func(m Membership, event ID) (_ bool, err error) {
		n++
		waited := e.listing.run(ctx, n > RoomsPage, func() { more, err = f(m, event) })
		return more, FirstError(waited, err)
	})
	if !errors.Is(err, errors.ErrUnsupported) {
		return err
	}
	return e.EachRoomOf(ctx, user, func(m Membership) error {
		r, err := e.store.Room(m.Room)
		if more && r.Archived {
			more, err = f(m, unknownArchival)
		}
		return IgnoreNotFound(err)
	})
}

// membershipsIn returns a user's memberships in some rooms.
func (e *Engine) membershipsIn(rooms []ID, user ID) ([]Membership, error) {
	list, err := Each(rooms, func(room ID) (Membership, error) {
		role, err := presentRole(e.store, room, user)
		return Membership{Room: room, Role: role}, err
	})
	return slices.DeleteFunc(list, func(m Membership) bool { return m.Role == RoleNone }), err
}
