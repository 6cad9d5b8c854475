package engine

import (
	"context"
	"errors"
)

// An administrator is a user with the role admin. The operator has access to the node's
// control socket, and no account. Both can manage everything, but only the operator can
// read private rooms without being a member.

// TheOperator is the identity of requests that arrive through the control socket.
var TheOperator = &Identity{Operator: true}

// Administers returns ErrForbidden for callers who may not manage this server. Protocols use it to
// refuse them before they read the request. Every function of administration checks again.
func (e *Engine) Administers(who *Identity) error { return e.AdministersIn(e.store, who) }

// AdministersIn is Administers in the store or in a batch.
func (e *Engine) AdministersIn(in Reader, who *Identity) error {
	return e.holdsRole(in, who, (*User).Admin)
}

// holdsRole checks that the caller's account has a role on the server, and may use it now.
func (e *Engine) holdsRole(in Reader, who *Identity, has func(*User) bool) error {
	if who == nil || who.scope.HasRooms() || who.scope.delegated() {
		return ErrForbidden
	}
	if who.Operator {
		return nil
	}
	u, err := in.User(who.User)
	if errors.Is(err, ErrNotFound) {
		return ErrForbidden
	}
	if err != nil {
		return err
	}
	if !has(&u) {
		return ErrForbidden
	}
	err = e.CheckAccountIn(in, who.User)
	if errors.Is(err, ErrUnauthorized) {
		return ErrForbidden
	}
	if err != nil {
		return err
	}
	return e.adminWithheld(who.User, who)
}

// AdminCondition returns why one of the staff may not use their role now; they then count as a member. who
// is nil where the account decides, whatever its token. A feature sets it in its Slot. It also runs in the
// committer and for cached reads, so it must be quick.
type AdminCondition func(e *Engine, user ID, who *Identity) error

func (e *Engine) adminWithheld(user ID, who *Identity) error {
	if condition := Slot[AdminCondition](e).Load(); condition != nil {
		return (*condition)(e, user, who)
	}
	return nil
}

// trustedAccount reports whether an account is exempt from the limits on people. That cannot depend on a
// token: any node may end the account's stream, and then decides about its mentions.
func (e *Engine) trustedAccount(u *User) bool {
	return u.Bot || e.grantedRank(u) >= RankModerator && e.adminWithheld(u.ID, nil) == nil
}

// streamsFreely is trustedAccount without moderators. Streamed text reaches no hook, log or webhook, so that
// exemption is for the people who run the server.
func (e *Engine) streamsFreely(u *User) bool {
	return (u.Bot || u.Admin()) && e.trustedAccount(u)
}

// Manage is WriteSized for administration. It checks the caller's right again in the
// committer, because time may have passed since the first check, for example while a
// password was hashed.
func (e *Engine) Manage(ctx context.Context, who *Identity, size int, prepare func(*Batch) error) (Receipt, error) {
	return e.WriteSized(ctx, size, func(b *Batch) error {
		if err := e.AdministersIn(b.Tx, who); err != nil {
			return err
		}
		return prepare(b)
	})
}

// Standing says whether an account is disabled or deleted.
type Standing struct {
	Disabled, Deleted bool
	Suspended         bool // it is Disabled only because its identity provider does not confirm it
}

// CheckAccount returns why an account may not be used: ErrUnauthorized if it is disabled or
// deleted, an error with CodeForbidden if it is banned, ErrNotFound if there is none.
func (e *Engine) CheckAccount(user ID) error { return e.CheckAccountIn(e.store, user) }

// CheckAccountIn is CheckAccount in the store or in a batch.
func (e *Engine) CheckAccountIn(in Reader, user ID) error {
	if user == SystemUserID {
		return ErrUnauthorized
	}
	st, err := in.Standing(user)
	if err != nil {
		return err
	}
	if st.Disabled || st.Deleted {
		return ErrUnauthorized
	}
	if ban, ok := e.bans.OfUser(user); ok {
		return ban.refusal("this account")
	}
	return nil
}

// Refuses reports whether an identity that Authenticate returned is no longer valid,
// because it was revoked, disabled or banned. It returns false if the disk cannot be read.
func (e *Engine) Refuses(who *Identity) bool {
	err := e.CheckIdentity(who)
	return errors.Is(err, ErrUnauthorized) || errors.Is(err, ErrForbidden)
}

// Each looks up the items of a page. It skips those that have been deleted since the page
// was read.
func Each[T any](ids []ID, find func(ID) (T, error)) ([]T, error) {
	items := make([]T, 0, len(ids))
	for _, id := range ids {
		v, err := find(id)
		if errors.Is(err, ErrNotFound) {
			continue
		}
		if err != nil {
			return nil, err
		}
		items = append(items, v)
	}
	return items, nil
}

// ErrDeleted refuses a change that concerns a deleted account.
var ErrDeleted = &Error{Code: CodeConflict, Message: "the account is deleted"}
