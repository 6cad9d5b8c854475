package accounts

import (
	"context"
	"errors"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/email"
)

// Every way to sign in calls NewSession and then Issue. For a user who has or needs a second factor,
// these give a ticket in place of a session, and only RedeemTicket turns a ticket into a session.

const (
	useTicket engine.TokenUse = "second-step"
	// useLinkTicket is a ticket that also sets a password. It has a use of its own, so that a node
	// which would drop the password refuses it.
	useLinkTicket engine.TokenUse = "second-step-password"

	// TicketLifetime is how long a user has for the second step of a sign-in.
	TicketLifetime = 10 * time.Minute

	// ProvidedMark follows the stamp in the ID of a session that began at the identity provider.
	ProvidedMark = "\xffop"
)

var (
	errSecondStep = &engine.Error{Code: engine.CodeForbidden, Message: "this account needs a second factor to sign in",
		Fields: []engine.FieldError{{Field: "second_factor", Code: "required"}}}
	// ErrTicket refuses a second step whose first is too old, or no longer counts.
	ErrTicket = &engine.Error{Code: engine.CodeForbidden, Message: "this sign-in has expired: start again",
		Fields: []engine.FieldError{{Field: "ticket", Code: "wrong"}}}
)

// SecondStepError is the result of a sign-in that continues with a second factor.
type SecondStepError struct{ Ticket string }

func (e *SecondStepError) Error() string { return errSecondStep.Error() }

// Unwrap returns the error for clients.
func (e *SecondStepError) Unwrap() error { return errSecondStep }

// NewSession returns the claims of a new session token, or of a ticket for the second step.
func NewSession(e *engine.Engine, in engine.Reader, user, token engine.ID) (engine.Claims, error) {
	if needed, err := needsSecondStep(in, user); needed || err != nil {
		return engine.Claims{ID: token, Use: useTicket, User: user, Expires: e.Now().Add(TicketLifetime).UTC()}, err
	}
	return uncheckedSession(e, user, token), nil
}

// uncheckedSession is NewSession without the second step. TestSessionsHaveOneSource lists its callers.
func uncheckedSession(e *engine.Engine, user, token engine.ID) engine.Claims {
	return engine.Claims{ID: token, Use: engine.UseSession, User: user, Expires: e.Now().Add(e.Config().TokenLifetime).UTC()}
}

// Issue signs the claims of NewSession. It returns a ticket as a *SecondStepError.
func Issue(e *engine.Engine, session engine.Claims) (string, error) {
	session.At = e.Store().Position().Seq(e.Signer().Origin)
	token := e.SignToken(session)
	if session.Use == useTicket || session.Use == useLinkTicket {
		return "", &SecondStepError{token}
	}
	return token, nil
}

// Ticket proves the first step of a sign-in.
type Ticket struct {
	Who *engine.Identity // grants nothing but the second step

	link     engine.Claims // the password link of the first step, if password is set
	password string        // the hash that the second step stores; empty: none
}

// OpenTicket verifies a ticket.
func OpenTicket(ctx context.Context, e *engine.Engine, ticket string) (Ticket, error) {
	t, err := openTicket(ctx, e, ticket)
	if errors.Is(engine.HideTokenError(err), engine.ErrUnauthorized) {
		return Ticket{}, ErrTicket
	}
	return t, err
}

func openTicket(ctx context.Context, e *engine.Engine, ticket string) (Ticket, error) {
	c, err := e.AwaitToken(ctx, ticket, useTicket)
	if errors.Is(err, engine.ErrToken) {
		c, err = e.AwaitToken(ctx, ticket, useLinkTicket)
	}
	if err != nil {
		return Ticket{}, err
	}
	if err := e.AwaitUser(ctx, c); err != nil {
		return Ticket{}, err
	}
	who := c.Identity()
	if err := e.CheckIdentity(who); err != nil {
		return Ticket{}, err
	}
	if c.Use == useTicket {
		return Ticket{Who: who}, nil
	}
	link := engine.Claims{ID: c.Link, User: c.User, By: c.By, File: c.File}
	if err := checkLink(e, e.Store(), link); err != nil {
		return Ticket{}, err
	}
	return Ticket{Who: who, link: link, password: c.Password}, nil
}

// RedeemTicket exchanges a ticket for a session. The caller has checked the second factor. If that is the
// user's first, or the ticket sets a password, all their other tokens end.
func RedeemTicket(ctx context.Context, e *engine.Engine, t Ticket, agent string, first bool) (string, engine.Receipt, error) {
	if t.password == "" {
		return exchange(ctx, e, t.Who, agent, first, e.Now().Add(e.Config().TokenLifetime))
	}
	defer email.Watch(ctx, e, t.Who.User, passwordWay)()
	var session engine.Claims
	receipt, err := e.Write(ctx, func(b *engine.Batch) error {
		if err := checkLink(e, b.Tx, t.link); err != nil {
			return err
		}
		if err := spendLink(b, t.link, t.password); err != nil {
			return err
		}
		session = uncheckedSession(e, t.Who.User, b.Id(b.Stamp()))
		return AddSignIn(e, b, &session, agent)
	})
	if err != nil {
		return "", engine.Receipt{}, err
	}
	token, err := Issue(e, session)
	return token, receipt, err
}

// RenewSession ends all tokens of the caller, who has given fresh proof, and returns one for the rest of
// their session.
func RenewSession(ctx context.Context, e *engine.Engine, who *engine.Identity, agent string) (string, engine.Receipt, error) {
	return exchange(ctx, e, who, agent, true, who.Expires)
}

// exchange ends a token, and issues a session in its place. With alone, the user's other tokens end too. They
// also end if the password lacks its guard, because an earlier release may then have issued them.
func exchange(ctx context.Context, e *engine.Engine, who *engine.Identity, agent string, alone bool, expires time.Time) (token string, r engine.Receipt, err error) {
	var session engine.Claims
	r, err = e.Write(ctx, func(b *engine.Batch) error {
		phc, changed, err1 := b.Tx.Credentials(who.User)
		wanted, err2 := guarded(b.Tx, who.User, phc)
		revoked, err3 := b.Tx.TokenRevoked(who.Token)
		err := engine.FirstError(err1, err2, err3, e.CheckAccountIn(b.Tx, who.User))
		switch {
		case err != nil:
		case revoked || who.Token.Compare(changed) < 0:
			err = ErrTicket
		case alone || *wanted != phc:
			err = EndTokens(b, who.User)
		default:
			err = Revoke(b, who.User, who.Token, engine.Time(who.Expires.UnixMilli()))
		}
		if err != nil {
			return err
		}
		session = uncheckedSession(e, who.User, b.Id(b.Stamp()))
		session.Expires = expires.UTC()
		if string(who.Token[8:11]) == ProvidedMark { // the provider's logout must find the new session
			copy(session.ID[8:], who.Token[8:])
		}
		return AddSignIn(e, b, &session, agent)
	})
	if err == nil {
		token, err = Issue(e, session)
	}
	return token, r, err
}

// mayRenew checks that the caller may get a new session without a second step, as a new password gives one.
func mayRenew(e *engine.Engine, who *engine.Identity) error {
	switch has, err := HasFactor(e.Store(), who.User); {
	case err != nil:
		return err
	case has:
		return RequireFreshProof(e, who)
	}
	required, err := FactorRequired(e.Store(), who.User)
	if required {
		return ErrFactorMissing
	}
	return err
}
