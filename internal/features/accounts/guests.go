package accounts

import (
	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/groups"
	"github.com/klatch-chat/klatch/internal/features/guests"
)

// changeStanding stores whether an account is a guest and whether it is disabled, which depend on each other.
func changeStanding(e *engine.Engine, b *engine.Batch, user, by engine.ID, c AccountChange) error {
	u, err1 := b.Tx.User(user)
	standing, err2 := b.Tx.Standing(user)
	was := u.Role == engine.RoleGuest
	guest, disabled := was, standing.Disabled && !standing.Suspended
	if c.guest != nil {
		guest = *c.guest
	} else if c.Admin != nil && *c.Admin {
		guest = false
	}
	if c.Disabled != nil {
		disabled = *c.Disabled
	}
	switch err := engine.FirstError(err1, err2); {
	case err != nil:
		return err
	case guest != was || guest && !disabled && (c.Disabled != nil || c.guest != nil): // an older version may have enabled it
		err = guests.Set(b, user, by, guest, disabled)
		if err == nil && !guest && !u.Bot {
			err = guests.Promoted(e, b, user)
		}
		if err != nil || e.AppMode() {
			return err
		}
		return groups.GuestChanged(b, user)
	case c.Disabled == nil:
		return nil
	}
	return b.Append(&engine.Event{Kind: engine.KindAccountSet, User: user, Payload: &engine.AccountSet{Disabled: c.Disabled, By: by}})
}
