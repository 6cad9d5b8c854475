package accounts

import (
	"context"
	"errors"

	"github.com/klatch-chat/klatch/internal/core"
	"github.com/klatch-chat/klatch/internal/features/email"
	"github.com/klatch-chat/klatch/internal/features/groups"
	"github.com/klatch-chat/klatch/internal/features/invites"
)

var errBackendName = &core.Error{Code: core.CodeForbidden, Message: "in app mode only the backend sets names", Fields: []core.FieldError{{Field: "display_name", Code: "forbidden"}}}

// Registering is a request for an account.
type Registering struct {
	Username    string
	Password    string
	DisplayName string
	Invite      string
	Agent       string // the program that registers; see SignIn
}

// Register creates an account and signs it in.
func Register(ctx context.Context, e *core.Engine, r Registering) (core.User, string, core.Receipt, error) {
	r.Username, r.DisplayName = nameAsTyped(r.Username, r.DisplayName)
	invite, err := invites.Admission(ctx, e, r.Invite)
	if ProviderRequired(e) {
		err = errProviderOnly
	}
	if err == nil {
		err = core.FirstError(core.CheckUsername(r.Username), checkPassword(r.Password),
			checkDisplayName(r.DisplayName))
	}
	if err == nil {
		err = core.NameFree(e.Store(), r.Username) // before the expensive hash; the committer decides
	}
	if err != nil {
		return core.User{}, "", core.Receipt{}, err
	}
	phc, err := e.Passwords().Hash(r.Password)
	if err != nil {
		return core.User{}, "", core.Receipt{}, err
	}
	var session core.Claims
	receipt, err := e.Write(ctx, func(b *core.Batch) error {
		if err := core.FirstError(core.NameFree(b.Tx, r.Username), groups.NameFree(b.Tx, r.Username), CheckReserved(b, r.Username, core.ID{}),
			invites.CheckUnused(b.Tx, invite), invites.CheckInviter(e, b.Tx, invite)); err != nil {
			return err
		}
		s := b.Stamp()
		id := b.Id(s)
		p := &core.UserCreated{Username: r.Username, DisplayName: r.DisplayName, Password: phc, Admin: invite.Admin}
		if invite.Uses < 2 {
			p.Invite = invite.ID
		}
		err := b.Append(&core.Event{Stamp: s, Kind: core.KindUserCreated, User: id, Payload: p})
		if err == nil && invite.Uses > 1 {
			err = invites.TakeInvite(b, id, invite.ID)
		}
		if err == nil && invite.Setup {
			err = WelcomeFirst(e, b, id)
		} else if err == nil {
			err = invites.Welcome(b, id, invite)
		}
		if err != nil {
			return err
		}
		if session, err = NewSession(e, b.Tx, id, b.Id(b.Stamp())); err != nil {
			return err
		}
		return AddSignIn(e, b, &session, r.Agent)
	})
	if err != nil {
		return core.User{}, "", core.Receipt{}, err
	}
	u, err := e.Store().User(session.User)
	token, secondStep := Issue(e, session)
	return u, token, receipt, core.FirstError(err, secondStep)
}

// errPassword is also the answer for a disabled account.
var errPassword = &core.Error{Code: core.CodeUnauthorized, Message: "the username or the password is wrong"}

// Login checks a password and signs the user in. agent is the program that signs in (see
// SignIn). The error does not reveal whether the user exists.
func Login(ctx context.Context, e *core.Engine, username, password, agent string) (core.User, string, error) {
	if ProviderRequired(e) {
		return core.User{}, "", errProviderOnly
	}
	token := e.TokenID() // made before the password is checked, so that a later change of the password ends the token
	id, err := e.Store().UserNamed(core.NormalName(username))
	if err != nil && !errors.Is(err, core.ErrNotFound) {
		return core.User{}, "", err
	}
	phc := ""
	if err == nil {
		if phc, _, err = e.Store().Credentials(id); err != nil {
			return core.User{}, "", err
		}
	}
	if !PasswordMatches(e, password, phc) {
		return core.User{}, "", errPassword
	}
	if err := core.FirstError(checkProvider(e.Store(), id), e.CheckAccount(id)); err != nil {
		if errors.Is(err, core.ErrUnauthorized) {
			err = errPassword
		}
		return core.User{}, "", err
	}
	u, err := e.Store().User(id)
	if err != nil {
		return core.User{}, "", err
	}
	session, err := NewSession(e, e.Store(), id, token)
	if err == nil {
		err = recordSignIn(ctx, e, &session, agent)
	}
	if err != nil {
		return core.User{}, "", err
	}
	signed, err := Issue(e, session)
	return u, signed, err
}

// Logout revokes the identity's token on every node. Tokens of another backend cannot be
// revoked here.
func Logout(ctx context.Context, e *core.Engine, who *core.Identity) (core.Receipt, error) {
	if who.Token.IsZero() {
		return core.Receipt{}, &core.Error{Code: core.CodeForbidden, Message: "you are signed in through another app: sign out there",
			Fields: []core.FieldError{{Field: "token", Code: "wrong"}}}
	}
	return e.Write(ctx, func(b *core.Batch) error {
		return Revoke(b, who.User, who.Token, core.Time(who.Expires.UnixMilli()))
	})
}

// ProfileChange lists what users change of their own account. Nil fields stay as they are.
type ProfileChange struct {
	DisplayName     *string
	Password        *string // ends all tokens except the one that UpdateMe returns
	CurrentPassword string  // required with Password
	Agent           string  // the program that makes the change, for the SignIn of the new token
}

// UpdateMe changes the caller's own account. After a change of the password, the returned
// token is the only valid one.
func UpdateMe(ctx context.Context, e *core.Engine, who *core.Identity, c ProfileChange) (u core.User, token string, receipt core.Receipt, err error) {
	if c.DisplayName == nil && c.Password == nil {
		if receipt, err = e.Settled(ctx); err == nil {
			u, err = e.Store().User(who.User)
		}
		return u, "", receipt, err
	}
	p := &core.UserUpdated{DisplayName: c.DisplayName}
	var checked core.ID
	var session core.Claims
	if c.DisplayName != nil {
		err = core.FirstError(checkDisplayName(*c.DisplayName), CheckRule(e.Store(), who.User, RuleChooseName))
		if e.AppMode() && e.Restricted(who) {
			err = errBackendName
		}
	}
	if err == nil && c.Password != nil {
		defer email.Watch(ctx, e, who.User, passwordWay)()
		p.Password, checked, err = newPassword(e, who, c)
	}
	if err != nil {
		return core.User{}, "", core.Receipt{}, err
	}
	receipt, err = e.Write(ctx, func(b *core.Batch) error {
		if p.Password != nil {
			if err := PasswordIs(b, who.User, checked); err != nil {
				return err
			}
		}
		err := updateUser(b, who.User, *p)
		if err != nil || p.Password == nil {
			return err
		}
		session = uncheckedSession(e, who.User, b.Id(b.Stamp())) // mayRenew has passed
		return signedIn(b, &session, c.Agent)
	})
	if err == nil {
		u, err = e.Store().User(who.User)
	}
	if err == nil && c.Password != nil {
		token, err = Issue(e, session)
	}
	return u, token, receipt, err
}

// newPassword checks the current password and hashes the new one. checked is the version of
// the current one.
func newPassword(e *core.Engine, who *core.Identity, c ProfileChange) (hash *string, checked core.ID, err error) {
	if err := core.FirstError(checkPassword(*c.Password), mayRenew(e, who)); err != nil {
		return nil, checked, err
	}
	phc, checked, err := e.Store().Credentials(who.User)
	if err != nil {
		return nil, checked, err
	}
	if !PasswordMatches(e, c.CurrentPassword, phc) {
		return nil, checked, ErrCurrentPassword
	}
	phc, err = e.Passwords().Hash(*c.Password)
	return &phc, checked, err
}

// ErrCurrentPassword refuses a change that needs the caller's password.
var ErrCurrentPassword = &core.Error{Code: core.CodeForbidden, Message: "the current password is wrong", Fields: []core.FieldError{{Field: "current_password", Code: "wrong"}}}

// PasswordIs returns an error if the password has changed since it was checked.
func PasswordIs(b *core.Batch, user, checked core.ID) error {
	_, changed, err := b.Tx.Credentials(user)
	if err == nil && changed != checked {
		err = ErrCurrentPassword
	}
	return err
}
