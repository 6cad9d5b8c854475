package providers

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
	"github.com/klatch-chat/klatch/internal/features/accounts"
	"github.com/klatch-chat/klatch/internal/lib/oidc"
	"github.com/klatch-chat/klatch/internal/lifecycle"
)

// Refresher configures the refresh.
type Refresher struct {
	Issuer string
	Every  time.Duration
	// Ask returns the person as the provider sees them now. Also after an error, the result may have a new
	// refresh token.
	Ask func(ctx context.Context, subject, refreshToken string) (ProvidedUser, error)
	// PrepareNotice finds a user's devices before a suspension signs them out. send tells them of it, and
	// reports whether it has reached one. The field is optional.
	PrepareNotice func(e *engine.Engine, user engine.ID) (send func(context.Context) bool, err error)
}

// The errors of Refresher.Ask that have a meaning.
var (
	// ErrRevoked says that the provider no longer accepts a refresh token.
	ErrRevoked = errors.New("the provider has rejected the refresh token")
	// ErrLost says that the provider may have replaced the token, and that the new one has not arrived.
	ErrLost = errors.New("the response to a refresh was lost")
	// ErrBadRequest says that the provider has refused a refresh, and has blamed neither the token nor this client.
	ErrBadRequest = errors.New("the provider has refused the request")
)

var errUnreadable = errors.New("the claims that admit a person could not be read")

const (
	askTimeout  = 40 * time.Second // for the requests of one refresh
	saveTimeout = 15 * time.Second
)

type grant struct {
	accounts.ProviderLink
	Token   string      `json:"token"`
	Checked engine.Time `json:"checked_at"` // when the provider last confirmed the person
}

var grants = engine.RecordType[grant]{Name: "provider.grant", Owner: lifecycle.User, Secret: true}

func (g grant) fits() bool {
	return len(g.Token)+len(g.Issuer)+len(g.Subject) <= engine.MaxRecordValue-200
}

// UsableRefreshToken returns the refresh token, unless it is too long to store.
func UsableRefreshToken(p ProvidedUser) string {
	g := grant{ProviderLink: accounts.ProviderLink{Issuer: p.Issuer, Subject: p.Subject}, Token: p.RefreshToken}
	if !g.fits() {
		return ""
	}
	return g.Token
}

// keepGrant stores what a sign-on leaves for the Refresher.
func keepGrant(ctx context.Context, e *engine.Engine, user engine.ID, p ProvidedUser) error {
	r, owner, identity := engine.Slot[Refresher](e).Load(), engine.OfUser(user), accounts.ProviderLink{Issuer: p.Issuer, Subject: p.Subject}
	if r == nil {
		return nil
	}
	var lasts time.Duration // of a sign-on without a token
	_, err := e.Update(ctx, func(u *engine.Update) error {
		if token := UsableRefreshToken(p); token != "" {
			return cmp.Or(grants.Set(u, owner, "", grant{identity, token, u.Now()}), deadlines.Remove(u, owner, ""))
		}
		if g, _, err := grants.GetOf(u, user, ""); err != nil || g.ProviderLink == identity { // some providers send one only once
			return err
		}
		lasts = signOnLasts * r.Every
		return deadlines.Set(u, owner, "", deadline{At: u.Now() + engine.Time(lasts.Milliseconds()), Cause: causeNoToken, SignedOn: u.Now()})
	})
	if err == nil && lasts > 0 {
		e.Logger().Warn("the provider sent no usable refresh token, so this user must sign on again", "user", user, "within", lasts, "bytes", len(p.RefreshToken))
	}
	return err
}

func startRefresher(e *engine.Engine, r Refresher) (func() error, error) {
	engine.Slot[Refresher](e).Store(&r)
	stop := feature.Periodically(e, "provider.refresh", min(r.Every/4, 5*time.Minute), func(ctx context.Context, leads func() bool) {
		if err := r.Sweep(ctx, e, leads); err != nil && ctx.Err() == nil {
			e.Logger().Warn("could not refresh users at the identity provider; their access stays as it is", "err", err)
		}
	})
	return func() error {
		engine.Slot[Refresher](e).Store(nil)
		return stop()
	}, nil
}

// refresh asks the provider about an account. It applies what the person gains, and sets a deadline for what they
// would lose. It clears an account that somebody else has changed.
func (s *sweep) refresh(ctx context.Context, a *watched) error {
	if ctx.Err() != nil || !s.leads() {
		return errNotLeading
	}
	if err := s.unchanged(s.e.Store(), a); err != nil {
		*a = watched{}
		return engine.IgnoreNotFound(err)
	}
	ctx = context.WithoutCancel(ctx) // a node that stops must not lose the next token
	p, failed := s.ask(ctx, a)
	ctx, cancel := context.WithTimeout(ctx, saveTimeout)
	defer cancel()
	person := &providedSignIn{e: s.e, ProvidedUser: p, user: a.user, keepsRights: true}
	if err := person.judgeRefresh(); err != nil {
		return err
	}
	next := *a
	next.grant.Token = cmp.Or(p.RefreshToken, a.grant.Token)
	access, why := person.verdict.access(failed)
	result := access
	if access == Confirmed {
		next.grant.Checked = s.now()
		rights, err := person.verdict.rights(s.e, s.e.Store(), a.user)
		if err != nil {
			return err
		}
		if rights != Confirmed {
			result, why = rights, causeRights
		}
	}
	if access == Unknown && failed == nil {
		failed = errUnreadable
	}
	if !a.suspended {
		s.failure = cmp.Or(failed, s.failure)
	}
	next.deadline = s.nextDeadline(a, result, why)
	if next.deadline.Cause != a.deadline.Cause && why != "" {
		profile, _ := s.e.Store().User(a.user) // without it the line still has the ID
		s.e.Logger().Info("a user is about to lose access or rights", "user", a.user, "username", profile.Username, "cause", why, "result", result, "err", failed)
	}
	if err := s.save(ctx, a, next); err != nil {
		*a = watched{}
		return engine.IgnoreNotFound(err)
	}
	if failed != nil {
		return nil
	}
	if why == causeRights {
		a.response = person
	}
	s.applyGains(ctx, a, person, access)
	return nil
}

// ask makes the request.
func (s *sweep) ask(ctx context.Context, a *watched) (ProvidedUser, error) {
	ctx, cancel := context.WithTimeout(ctx, askTimeout)
	defer cancel()
	p, err := s.Ask(ctx, a.grant.Subject, a.grant.Token)
	p.Issuer, p.Subject = a.grant.Issuer, a.grant.Subject
	switch {
	case errors.Is(err, ErrLost):
		s.lost++
	case p.RefreshToken != UsableRefreshToken(p):
		return ProvidedUser{}, fmt.Errorf("%w: the next token is too long to store", ErrLost)
	case err != nil && p.RefreshToken == "" && a.deadline.Cause == causeNoToken:
		return p, fmt.Errorf("%w, so the token may be used up: %w", ErrLost, err)
	}
	return p, err
}

func (s *providedSignIn) judgeRefresh() error {
	v, err := judge(s.ProvidedUser, atRefresh, historyIn(s.e.Store()))
	if err != nil {
		return err
	}
	invited, _, err := providerGuest.GetOf(s.e.Store(), s.user, "")
	if err != nil {
		return err
	}
	if invited {
		v.admission = oidc.Has
	}
	s.verdict = v
	return nil
}

// nextDeadline returns an account's deadline after a check.
func (s *sweep) nextDeadline(a *watched, result Result, why cause) deadline {
	d := a.deadline
	switch {
	case a.suspended:
		d.At = s.after(s.Every)
		return d
	case result == Confirmed:
		return deadline{}
	case why == d.Cause:
		return d
	}
	var grace time.Duration
	if why == causeNoToken {
		grace = signOnLasts * s.Every
	} else if result == Unknown {
		grace = min(s.Every, unknownGrace)
	}
	return deadline{At: s.after(grace), Cause: why, Since: s.now()}
}

// save stores an account's token and deadline.
func (s *sweep) save(ctx context.Context, a *watched, next watched) error {
	before, owner := *a, engine.OfUser(a.user)
	*a = next
	if next.grant == before.grant && next.deadline == before.deadline {
		return nil
	}
	_, err := s.e.Update(ctx, func(u *engine.Update) error {
		if err := s.unchanged(u, &before); err != nil {
			return err
		}
		if next.grant != before.grant {
			if err := grants.Set(u, owner, "", next.grant); err != nil {
				return err
			}
		}
		if next.deadline.At == 0 {
			return deadlines.Remove(u, owner, "")
		}
		return deadlines.Set(u, owner, "", next.deadline)
	})
	return err
}

// applyGains only logs an error: one account must not keep the others from their check.
func (s *sweep) applyGains(ctx context.Context, a *watched, person *providedSignIn, access Result) {
	returns := a.suspended && access == Confirmed
	_, err := s.write(ctx, a, func(b *engine.Batch) error {
		if err := person.verdict.remember(b); err != nil || access != Confirmed {
			return err
		}
		if returns {
			if err := person.comeBack(b); err != nil {
				return err
			}
		}
		return person.followRefresh(b)
	})
	if err != nil {
		s.e.Logger().Warn("could not apply a user's claims", "user", a.user, "err", err)
	}
	if returns {
		*a = watched{}
	}
}

// followRefresh applies the groups, address, role and name of a response, as a sign-on would.
func (s *providedSignIn) followRefresh(b *engine.Batch) error {
	if err := s.e.CheckAccountIn(b.Tx, s.user); engine.Denied(err) || errors.Is(err, engine.ErrUnauthorized) {
		return nil
	} else if err != nil {
		return err
	}
	if err := s.applyGroups(b); err != nil {
		return err
	}
	if err := s.keepAddress(b); err != nil {
		return err
	}
	if err := s.applyRole(b); err != nil {
		return err
	}
	return s.applyName(b)
}
