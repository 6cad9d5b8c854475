package providers

import (
	"cmp"
	"context"
	"errors"
	"time"

	"github.com/klatch-chat/klatch/internal/core"
	"github.com/klatch-chat/klatch/internal/feature"
	"github.com/klatch-chat/klatch/internal/features/accounts"
	"github.com/klatch-chat/klatch/internal/lifecycle"
)

// People who change teams or leave do not sign on again. So one node asks the provider about each person at
// intervals, with the refresh token of their last sign-on, and applies the response as a sign-on would. A
// token that the provider rejects suspends their account until they sign on again. sweep.go has the other failures.
//
// Providers may accept a token only once, so only a node that reaches a majority uses one. If it dies before
// it has stored the next token, that person must sign on again.
//
// Rejected: a token for each session, which multiplies requests and writes. Refreshing by default: many
// providers end ordinary tokens after minutes, and offline ones need their administrator's permission.

// Refresher configures the refresh.
type Refresher struct {
	Issuer string
	Every  time.Duration
	// Ask returns the person as the provider sees them now, or ErrRevoked. Also after another error, the result
	// may have a new refresh token.
	Ask func(ctx context.Context, subject, refreshToken string) (ProvidedUser, error)
}

// ErrRevoked says that the provider no longer accepts a refresh token.
var ErrRevoked = errors.New("the provider has rejected the refresh token")

// ErrBadRequest says that the provider has refused a refresh, and has blamed neither the token nor this client.
var ErrBadRequest = errors.New("the provider has refused the request")

type grant struct {
	accounts.ProviderLink
	Token   string    `json:"token"`
	Checked core.Time `json:"checked_at"`
}

var grants = core.RecordType[grant]{Name: "provider.grant", Owner: lifecycle.User, Secret: true}

// WithRefreshToken returns a person whose sign-in stores a token for the Refresher.
func WithRefreshToken(p ProvidedUser, token string) ProvidedUser {
	p.refreshToken = token
	return p
}

// keepGrant stores what a sign-on leaves for the Refresher.
func keepGrant(ctx context.Context, e *core.Engine, user core.ID, p ProvidedUser) error {
	r, owner, identity := core.Slot[Refresher](e).Load(), core.OfUser(user), accounts.ProviderLink{Issuer: p.Issuer, Subject: p.Subject}
	if r == nil {
		return nil
	}
	var lasts time.Duration // of a sign-on without a token
	_, err := e.Update(ctx, func(u *core.Update) error {
		if p.refreshToken != "" && len(p.refreshToken+p.Issuer+p.Subject) <= core.MaxRecordValue-200 {
			return cmp.Or(grants.Set(u, owner, "", grant{identity, p.refreshToken, u.Now()}), deadlines.Remove(u, owner, ""))
		}
		if g, _, err := grants.GetOf(u, user, ""); err != nil || g.ProviderLink == identity { // some providers send one only once
			return err
		}
		lasts = signOnLasts * r.Every
		return deadlines.Set(u, owner, "", deadline{u.Now() + core.Time(lasts.Milliseconds()), causeNoToken, u.Now()})
	})
	if err == nil && lasts > 0 {
		e.Logger().Warn("the provider sent no usable refresh token, so this user must sign on again", "user", user, "within", lasts, "bytes", len(p.refreshToken))
	}
	return err
}

func startRefresher(e *core.Engine, r Refresher) (func() error, error) {
	core.Slot[Refresher](e).Store(&r)
	stop := feature.Periodically(e, "provider.refresh", min(r.Every/4, 5*time.Minute), func(ctx context.Context, leads func() bool) {
		if err := r.Sweep(ctx, e, leads); err != nil && ctx.Err() == nil {
			e.Logger().Warn("could not refresh users at the identity provider; their access stays as it is", "err", err)
		}
	})
	return func() error {
		core.Slot[Refresher](e).Store(nil)
		return stop()
	}, nil
}

// refresh asks the provider about an account. It puts the provider's error into a.failure, and clears an
// account that needs no further check in this sweep.
func (s *sweep) refresh(ctx context.Context, a *watched) error {
	if ctx.Err() != nil || !s.leads() {
		return errNotLeading
	}
	if err := s.unchanged(s.e.Store(), a); err != nil {
		*a = watched{}
		return core.IgnoreNotFound(err)
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), 15*time.Second) // a node that stops must not lose the next token
	defer cancel()
	p, failed := s.Ask(ctx, a.grant.Subject, a.grant.Token)
	if errors.Is(failed, ErrRevoked) {
		return s.suspend(ctx, a, causeRevoked)
	}
	if failed != nil && p.refreshToken == "" {
		a.failure = failed
		return nil
	}
	if err := s.confirm(ctx, a, cmp.Or(p.refreshToken, a.grant.Token)); err != nil {
		*a = watched{}
		return core.IgnoreNotFound(err)
	}
	if failed != nil {
		s.e.Logger().Warn("the provider confirms a user, but their claims could not be read", "user", a.user, "err", failed)
	} else if !s.e.Refuses(&core.Identity{User: a.user}) {
		person := providedSignIn{e: s.e, ProvidedUser: p, user: a.user}
		if err := s.write(ctx, a, person.recheck); err != nil { // one account must not keep the others from their check
			s.e.Logger().Warn("could not apply a user's claims", "user", a.user, "err", err)
		} else if person.refused != nil {
			s.e.Logger().Info("the provider has ended a user's access", "user", a.user, "reason", person.refused)
		}
	}
	return s.noteOutage(ctx, false)
}

// confirm stores the next refresh token.
func (s *sweep) confirm(ctx context.Context, a *watched, token string) error {
	before, owner := *a, core.OfUser(a.user)
	next := grant{a.grant.ProviderLink, token, core.Time(s.e.Now().UnixMilli())}
	_, err := s.e.Update(ctx, func(u *core.Update) error {
		return cmp.Or(s.unchanged(u, &before), grants.Set(u, owner, "", next), deadlines.Remove(u, owner, ""))
	})
	*a = watched{user: a.user, grant: next}
	return err
}

// recheck applies the rules, groups, address and role of a sign-in to an account, and starts no session.
func (s *providedSignIn) recheck(b *core.Batch) error {
	if err := s.admitAgain(b); err != nil {
		return err
	}
	if err := s.followClaims(b, atRefresh); err != nil || s.refused != nil {
		return err
	}
	return cmp.Or(s.keepAddress(b), s.applyRole(b), s.applyName(b))
}
