package providers

import (
	"errors"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/accounts"
	"github.com/klatch-chat/klatch/internal/lib/oidc"
)

// applyRole follows the provider's groups. Guests, and administrators whom a person appointed, are left alone.
func (s *providedSignIn) applyRole(b *engine.Batch) error {
	if s.verdict.admin == oidc.Lacks && !s.keepsRights {
		return s.withdrawAdmin(b)
	}
	u, err := b.Tx.User(s.user)
	if err != nil || s.verdict.admin != oidc.Has || u.Admin() || u.Role == engine.RoleGuest {
		return err
	}
	if err := engine.FirstError(accounts.ProviderAdmin.SetIn(b, engine.OfUser(s.user), "", true), s.audit(b, "provider_grant_admin")); err != nil {
		return err
	}
	return appoint(s.e, b, s.user)
}

// withdrawAdmin spares the last administrator: a mistake in the provider's groups must not leave the
// server without one. A later sign-in tries again.
func (s *providedSignIn) withdrawAdmin(b *engine.Batch) error {
	if granted, _, err := accounts.ProviderAdmin.GetOf(b.Tx, s.user, ""); err != nil || !granted {
		return err
	}
	err := withdrawProvidedAdmin(b, &engine.Identity{User: s.user}, s.user)
	if s.keptAdmin = errors.Is(err, accounts.ErrLastAdmin); s.keptAdmin {
		return nil
	}
	return engine.FirstError(err, s.audit(b, "provider_withdraw_admin"))
}

// withdrawProvidedAdmin takes back the role that the provider granted, if it did. It returns
// ErrLastAdmin before its first event.
func withdrawProvidedAdmin(b *engine.Batch, who *engine.Identity, user engine.ID) error {
	if granted, _, err := accounts.ProviderAdmin.GetOf(b.Tx, user, ""); err != nil || !granted {
		return err
	}
	if err := accounts.LeavesAdmin(b, who, user); err != nil {
		return err
	}
	if err := b.Append(&engine.Event{Kind: engine.KindUserUpdated, User: user, Payload: &engine.UserUpdated{Admin: new(false)}}); err != nil {
		return err
	}
	return accounts.ProviderAdmin.RemoveIn(b, engine.OfUser(user), "")
}

// appoint makes a user an administrator. The first one also gets the first room.
func appoint(e *engine.Engine, b *engine.Batch, user engine.ID) error {
	had, err := b.Tx.HasAdmin()
	if err == nil {
		err = b.Append(&engine.Event{Kind: engine.KindUserUpdated, User: user, Payload: &engine.UserUpdated{Admin: new(true)}})
	}
	if err != nil || had {
		return err
	}
	return accounts.WelcomeFirst(e, b, user)
}
