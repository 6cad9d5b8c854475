// Package guests turns accounts into guests and back. engine/guests.go says what a guest may do,
// and how the role is stored.
package guests

import "github.com/klatch-chat/klatch/engine"

// Set stores whether an account is a guest, and whether it is disabled.
func Set(b *engine.Batch, user, by engine.ID, guest, disabled bool) error {
	for _, ev := range engine.GuestEvents(user, by, guest, disabled) {
		if err := b.Append(ev); err != nil {
			return err
		}
	}
	return nil
}

// Welcome makes a new account a guest in some rooms, in place of the default ones. It skips rooms that
// have been deleted or archived.
func Welcome(b *engine.Batch, user, by engine.ID, rooms ...engine.ID) error {
	if err := Set(b, user, by, true, false); err != nil {
		return err
	}
	found, err := engine.Each(rooms, b.Tx.Room)
	for _, r := range found {
		if err == nil && !r.Archived {
			err = b.Join(r.ID, user, engine.RoleMember, by)
		}
	}
	return err
}

// Promoted adds a former guest to the default rooms, except those from which they are banned.
func Promoted(e *engine.Engine, b *engine.Batch, user engine.ID) error {
	if e.AppMode() {
		return nil
	}
	rooms, err := b.Store().DefaultRooms()
	for i := 0; err == nil && i < len(rooms); i++ {
		if err = engine.RefuseBanned(b.Tx, rooms[i], user, engine.ErrNotFound); err == nil {
			err = b.Join(rooms[i], user, engine.RoleMember, user)
		}
		err = engine.IgnoreNotFound(err)
	}
	return err
}
