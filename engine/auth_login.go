package engine

import (
	"context"
	"errors"
)

// Registering is a request for an account.
type Registering struct {
	Username    string
	Password    string
	DisplayName string
	Invite      string
	Agent       string // the program that registers; see SignIn
}

// Register creates an account and signs it in.
func (e *Engine) Register(ctx context.Context, r Registering) (User, string, Receipt, error) {
	r.Username, r.DisplayName = nameAsTyped(r.Username, r.DisplayName)
	invite, err := e.admission(ctx, r.Invite)
	if err == nil {
		err = firstError(checkUsername(r.Username), checkPassword(r.Password),
			checkDisplayName(r.DisplayName))
	}
	if err == nil {
		err = nameFree(e.store, r.Username) // before the expensive hash; the committer decides
	}
	if err != nil {
		return User{}, "", Receipt{}, err
	}
	phc, err := e.passwords.hash(r.Password)
	if err != nil {
		return User{}, "", Receipt{}, err
	}
	var session claims
	receipt, err := e.write(ctx, func(b *batch) error {
		if err := firstError(nameFree(b.tx, r.Username), checkInvite(b.tx, invite), e.checkInviter(b.tx, invite)); err != nil {
			return err
		}
		s := b.stamp()
		id := b.id(s)
		p := &UserCreated{Username: r.Username, DisplayName: r.DisplayName, Password: phc, Admin: invite.Admin}
		if invite.Uses < 2 {
			p.Invite = invite.ID
		}
		err := b.append(&Event{Stamp: s, Kind: KindUserCreated, User: id, Payload: p})
		if err == nil && invite.Uses > 1 {
			err = b.takeInvite(id, invite.ID)
		}
		if err == nil && invite.Setup {
			err = b.welcomeFirst(id)
		} else if err == nil {
			err = b.welcome(id)
		}
		if err != nil {
			return err
		}
		session = e.session(id, b.id(b.stamp()))
		return b.signedIn(&session, r.Agent)
	})
	if err != nil {
		return User{}, "", Receipt{}, err
	}
	u, err := e.store.User(session.User)
	return u, e.issue(session), receipt, err
}

// admission decides whether somebody may register. It returns the claims of the invite;
// zero claims without one.
func (e *Engine) admission(ctx context.Context, invite string) (c claims, err error) {
	if invite == "" {
		if e.Registration() == RegistrationOpen {
			return claims{}, nil
		}
		return claims{}, &Error{Code: CodeForbidden, Message: "registration here needs an invite"}
	}
	c, err = e.openInvite(ctx, invite)
	if errors.Is(err, ErrNotCaughtUp) {
		return claims{}, err
	}
	if err != nil {
		return claims{}, &Error{Code: CodeForbidden, Message: "the invite is not valid or has expired", Fields: []FieldError{{"invite", "expired"}}, Err: err}
	}
	if e.Registration() == RegistrationClosed && !c.Setup {
		return claims{}, &Error{Code: CodeForbidden, Message: "registration is closed"}
	}
	return c, firstError(checkInvite(e.store, c), e.checkInviter(e.store, c))
}

// checkInviter refuses an invite whose creator is no longer an administrator, so that people who
// lose the role also lose the invites that they made. It accepts an invite whose creator
// this node does not know yet.
func (e *Engine) checkInviter(in accounts, c claims) error {
	if c.ID.IsZero() || c.Setup {
		return nil
	}
	made, err := e.store.Invitation(c.ID)
	if errors.Is(err, ErrNotFound) {
		return nil
	}
	if err == nil && !made.By.IsZero() {
		err = e.administersIn(in, &Identity{User: made.By})
	}
	if errors.Is(err, ErrForbidden) {
		err = &Error{Code: CodeForbidden, Message: "the person who made the invite may no longer invite others", Fields: []FieldError{{"invite", "revoked"}}}
	}
	return err
}

// checkInvite refuses an invite that was used as often as it may be or revoked, and the first administrator's
// once there is an administrator.
func checkInvite(s Secrets, c claims) error {
	if c.ID.IsZero() {
		return nil
	}
	spent, err := inviteSpent(s, c)
	if err == nil && !spent && c.Setup {
		spent, err = s.HasAdmin()
	}
	if err == nil && spent {
		err = &Error{Code: CodeForbidden, Message: "the invite has been used", Fields: []FieldError{{"invite", "used"}}}
	}
	if err != nil {
		return err
	}
	revoked, err := s.TokenRevoked(c.ID)
	if err == nil && revoked {
		err = &Error{Code: CodeForbidden, Message: "the invite has been revoked", Fields: []FieldError{{"invite", "revoked"}}}
	}
	return err
}

func nameFree(r Reader, username string) error {
	_, err := r.UserNamed(username)
	if errors.Is(err, ErrNotFound) {
		return nil
	}
	if err == nil {
		err = &Error{Code: CodeConflict, Message: "the username is taken", Fields: []FieldError{{"username", "taken"}}}
	}
	return err
}

// SetupInvite returns the invite for the first administrator. Once there is an
// administrator it returns "", and earlier setup invites are invalid.
func (e *Engine) SetupInvite() (string, error) {
	has, err := e.store.HasAdmin()
	if err != nil || has {
		return "", err
	}
	return e.signToken(claims{ID: e.tokenID(), Use: useInvite, Admin: true, Setup: true, Expires: e.now().Add(inviteLifetime).UTC()}), nil
}

func (e *Engine) tokenID() ID { return MakeID(e.clock.Next(), e.store.Origin()) }

// session returns the claims of a new session token.
func (e *Engine) session(user, token ID) claims {
	return claims{ID: token, Use: useSession, User: user, Expires: e.now().Add(e.cfg.TokenLifetime).UTC()}
}

// issue signs a session token.
func (e *Engine) issue(session claims) string {
	session.At = e.store.Position().Seq(e.store.Origin())
	return e.signToken(session)
}

// errPassword is also the answer for a disabled account.
var errPassword = &Error{Code: CodeUnauthorized, Message: "the username or the password is wrong"}

// Login checks a password and signs the user in. agent is the program that signs in (see
// SignIn). The error does not reveal whether the user exists.
func (e *Engine) Login(ctx context.Context, username, password, agent string) (User, string, error) {
	token := e.tokenID() // made before the password is checked, so that a later change of the password ends the token
	id, err := e.store.UserNamed(NormalName(username))
	if err != nil && !errors.Is(err, ErrNotFound) {
		return User{}, "", err
	}
	phc := ""
	if err == nil {
		if phc, _, err = e.store.Credentials(id); err != nil {
			return User{}, "", err
		}
	}
	if len(password) > maxPasswordLen || !e.passwords.check(password, phc) {
		return User{}, "", errPassword
	}
	if err := e.checkAccount(id); err != nil {
		if errors.Is(err, ErrUnauthorized) {
			err = errPassword
		}
		return User{}, "", err
	}
	u, err := e.store.User(id)
	if err != nil {
		return User{}, "", err
	}
	session := e.session(id, token)
	if err := e.recordSignIn(ctx, &session, agent); err != nil {
		return User{}, "", err
	}
	return u, e.issue(session), nil
}

// Logout revokes the identity's token on every node. Tokens of another backend cannot be
// revoked here.
func (e *Engine) Logout(ctx context.Context, who *Identity) (Receipt, error) {
	if who.Token.IsZero() {
		return Receipt{}, &Error{Code: CodeForbidden, Message: "you are signed in through another app: sign out there",
			Fields: []FieldError{{"token", "wrong"}}}
	}
	return e.write(ctx, func(b *batch) error {
		return b.revoke(who.User, who.Token, Time(who.Expires.UnixMilli()))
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
func (e *Engine) UpdateMe(ctx context.Context, who *Identity, c ProfileChange) (u User, token string, receipt Receipt, err error) {
	if c.DisplayName == nil && c.Password == nil {
		if receipt, err = e.settled(ctx); err == nil {
			u, err = e.store.User(who.User)
		}
		return u, "", receipt, err
	}
	p := &UserUpdated{DisplayName: c.DisplayName}
	var checked ID
	var session claims
	if c.DisplayName != nil {
		err = checkDisplayName(*c.DisplayName)
		if e.restricted(who) {
			err = errBackendName
		}
	}
	if err == nil && c.Password != nil {
		p.Password, checked, err = e.newPassword(who, c)
	}
	if err != nil {
		return User{}, "", Receipt{}, err
	}
	receipt, err = e.write(ctx, func(b *batch) error {
		if p.Password != nil {
			if err := b.passwordIs(who.User, checked); err != nil {
				return err
			}
		}
		err := b.append(&Event{Kind: KindUserUpdated, User: who.User, Payload: p})
		if err != nil || p.Password == nil {
			return err
		}
		session = e.session(who.User, b.id(b.stamp()))
		return b.signedIn(&session, c.Agent)
	})
	if err == nil {
		u, err = e.store.User(who.User)
	}
	if err == nil && c.Password != nil {
		token = e.issue(session)
	}
	return u, token, receipt, err
}

// newPassword checks the current password and hashes the new one. checked is the version of
// the current one.
func (e *Engine) newPassword(who *Identity, c ProfileChange) (hash *string, checked ID, err error) {
	if err := checkPassword(*c.Password); err != nil {
		return nil, checked, err
	}
	phc, checked, err := e.store.Credentials(who.User)
	if err != nil {
		return nil, checked, err
	}
	if !e.passwords.check(c.CurrentPassword, phc) {
		return nil, checked, errCurrentPassword
	}
	phc, err = e.passwords.hash(*c.Password)
	return &phc, checked, err
}

var errCurrentPassword = &Error{Code: CodeForbidden, Message: "the current password is wrong", Fields: []FieldError{{"current_password", "wrong"}}}

// passwordIs returns an error if the password has changed since it was checked.
func (b *batch) passwordIs(user, checked ID) error {
	_, changed, err := b.tx.Credentials(user)
	if err == nil && changed != checked {
		err = errCurrentPassword
	}
	return err
}
