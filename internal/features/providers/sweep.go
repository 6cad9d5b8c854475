package providers

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
	"github.com/klatch-chat/klatch/internal/features/accounts"
	"github.com/klatch-chat/klatch/internal/lib/oidc"
)

const (
	unknownGrace = time.Hour          // or one interval, if that is shorter
	signOnLasts  = 6                  // intervals, without a refresh token
	firstGrace   = 7 * 24 * time.Hour // for an account that has not signed on since the check began

	// maxFailures bounds the requests of one sweep during an outage: those that repeat a failure, and those
	// whose response is lost.
	maxFailures = 20
	// sampleSize is how many people in a row must be fine before a loss applies. An outage that affects a
	// quarter of a large company escapes that 3 times in 1,000.
	sampleSize = 20
	// noticesAtOnce bounds the people whose devices are being told of a suspension.
	noticesAtOnce = 8
)

var errNotLeading = errors.New("another node checks the accounts")

// watched is a linked account, as a sweep last read or wrote it. The sweep skips the zero value.
type watched struct {
	user      engine.ID
	suspended bool
	grant     grant // zero without a usable one
	deadline  deadline
	lastLoss  loss
	fresh     bool            // its turn has come in this sweep
	response  *providedSignIn // that would take rights from it
}

// hasConfirmedAccess reports whether the last check has confirmed the person, whatever it says of their rights.
func (a *watched) hasConfirmedAccess() bool {
	return !a.suspended && a.grant.Token != "" && (a.deadline.At == 0 || a.deadline.Cause == causeRights)
}

// inGoodStanding reports whether the last check has confirmed everything.
func (a *watched) inGoodStanding() bool {
	return !a.suspended && a.grant.Token != "" && a.deadline.At == 0
}

type sweep struct {
	*Refresher
	e        *engine.Engine
	leads    func() bool
	accounts []*watched // in random order
	approval approval

	failure error // the provider's last, for somebody who is not suspended
	lost    int   // responses
	notices errgroup.Group
}

// Sweep checks the accounts that are due, and applies or holds their losses. During an incident it returns the
// provider's error, if there is one.
func (r *Refresher) Sweep(ctx context.Context, e *engine.Engine, leads func() bool) error {
	s := &sweep{Refresher: r, e: e, leads: leads}
	s.notices.SetLimit(noticesAtOnce)
	err := s.run(ctx)
	_ = s.notices.Wait() // they log their errors
	if errors.Is(err, errNotLeading) {
		return nil
	}
	return err
}

func (s *sweep) run(ctx context.Context) error {
	if err := s.load(); err != nil {
		return err
	}
	if err := s.awaitSignOns(ctx); err != nil {
		return err
	}
	if err := s.refreshDue(ctx); err != nil {
		return err
	}
	if err := s.repeatFailures(ctx); err != nil {
		return err
	}
	if err := s.settle(ctx); err != nil {
		return err
	}
	return s.revisitSuspended(ctx)
}

func (s *sweep) now() engine.Time { return s.after(0) }

func (s *sweep) after(d time.Duration) engine.Time { return engine.Time(s.e.Now().Add(d).UnixMilli()) }

func (s *sweep) since(t engine.Time) time.Duration { return s.e.Now().Sub(t.Std()) }

// load leaves out the accounts that an administrator has disabled: they have nothing to lose.
func (s *sweep) load() error {
	store := s.e.Store()
	users, err := feature.ShuffledUsers(s.e)
	if err != nil {
		return err
	}
	issuers, err := issuerAndFormer(store, s.Issuer)
	if err != nil {
		return err
	}
	s.approval, _, err = approvals.Get(store, engine.OfServer, "")
	if err != nil {
		return err
	}
	s.accounts, err = engine.Each(users, func(user engine.ID) (*watched, error) {
		a, link, err := s.read(store, user)
		if err != nil {
			return nil, err
		}
		st, err := store.Standing(user)
		if err != nil {
			return nil, err
		}
		if st.Deleted || st.Disabled && !st.Suspended || !slices.Contains(issuers, link.Issuer) {
			return nil, engine.ErrNotFound
		}
		a.lastLoss, _, err = losses.GetOf(store, user, "")
		return &a, err
	})
	return err
}

// read returns engine.ErrNotFound for an account that has no link.
func (s *sweep) read(from engine.Reader, user engine.ID) (watched, accounts.ProviderLink, error) {
	link, _, err := accounts.ProviderLinks.GetOf(from, user, "")
	if err != nil || link.Issuer == "" {
		return watched{}, link, engine.FirstError(err, engine.ErrNotFound)
	}
	suspended, _, err1 := engine.Suspensions.GetOf(from, user, "")
	g, _, err2 := grants.GetOf(from, user, "")
	d, _, err3 := deadlines.GetOf(from, user, "")
	if g.ProviderLink != link || link.Issuer != s.Issuer {
		g = grant{}
	}
	if g.Token != "" && !suspended && d.Cause == causeNoToken && d.Since == 0 {
		d = deadline{} // a sweep on another node began to wait for the sign-on that has brought this token
	}
	return watched{user: user, suspended: suspended, grant: g, deadline: d}, link, cmp.Or(err1, err2, err3)
}

// unchanged returns engine.ErrNotFound if a sign-on, an administrator or another node has changed an account.
func (s *sweep) unchanged(from engine.Reader, a *watched) error {
	now, _, err := s.read(from, a.user)
	if err == nil && (now.suspended != a.suspended || now.grant != a.grant || now.deadline != a.deadline) {
		return engine.ErrNotFound
	}
	return err
}

// write changes an account, unless somebody else has.
func (s *sweep) write(ctx context.Context, a *watched, change func(*engine.Batch) error) (written bool, _ error) {
	expected := *a
	_, err := s.e.Write(ctx, func(b *engine.Batch) error {
		if err := s.unchanged(b.Tx, &expected); err != nil {
			return err
		}
		return change(b)
	})
	return err == nil, engine.IgnoreNotFound(err)
}

// awaitSignOns gives a deadline to the accounts that have neither that nor a token.
func (s *sweep) awaitSignOns(ctx context.Context) error {
	var waiting int
	for _, a := range s.accounts {
		if a.suspended || a.grant.Token != "" || a.deadline.At != 0 {
			continue
		}
		if !s.leads() {
			return errNotLeading
		}
		next := *a
		next.deadline = deadline{At: s.after(firstGrace), Cause: causeNoToken}
		if err := s.save(ctx, a, next); engine.IgnoreNotFound(err) != nil {
			return err
		}
		waiting++
	}
	if waiting > 0 {
		s.e.Logger().Warn("linked accounts have no refresh token, and will be suspended unless they sign on", "accounts", waiting, "within", firstGrace)
	}
	return nil
}

// refreshDue checks the people whose access was last confirmed an interval ago, and has not failed since.
func (s *sweep) refreshDue(ctx context.Context) error {
	for _, a := range s.accounts {
		if a.hasConfirmedAccess() && s.since(a.grant.Checked) >= s.Every && s.lost < maxFailures {
			if err := s.refresh(ctx, a); err != nil {
				return err
			}
			a.fresh = true
		}
	}
	return nil
}

// repeatFailures asks again about people with a deadline, so that they recover soon after the provider does.
func (s *sweep) repeatFailures(ctx context.Context) error {
	var failures int
	for _, a := range s.accounts {
		if a.fresh || a.suspended || a.grant.Token == "" || a.deadline.At == 0 {
			continue
		}
		if err := s.refresh(ctx, a); err != nil {
			return err
		}
		if a.deadline.At != 0 {
			failures++
		}
		if failures == maxFailures {
			break
		}
	}
	return nil
}

// settle applies the losses whose deadline has passed, unless they are part of an incident.
func (s *sweep) settle(ctx context.Context) error {
	due := slices.DeleteFunc(slices.Clone(s.accounts), func(a *watched) bool {
		return a.suspended || a.deadline.At == 0 || a.deadline.At > s.now() && !s.approved(a)
	})
	found := s.findIncident(ctx)
	if slices.ContainsFunc(due, func(a *watched) bool { return !s.approved(a) && !found.holds(a.deadline.Cause) }) {
		if err := s.sampleOthers(ctx); err != nil {
			return err
		}
		found = s.findIncident(ctx)
	}
	if err := s.noteIncident(ctx, found); err != nil {
		return err
	}
	for _, a := range due {
		if s.approved(a) || !found.holds(a.deadline.Cause) {
			if err := s.enforce(ctx, a); err != nil {
				return err
			}
		}
	}
	if len(found.Held) > 0 {
		return s.failure
	}
	return nil
}

// sampleOthers checks people ahead of their turn, to learn whether a loss is one of many.
func (s *sweep) sampleOthers(ctx context.Context) error {
	fine, lostBefore := 0, s.lost
	for _, a := range s.accounts {
		if !a.inGoodStanding() {
			continue
		}
		if err := s.refresh(ctx, a); err != nil {
			return err
		}
		fine++
		if !a.inGoodStanding() {
			fine = 0
		}
		if fine == sampleSize || s.lost-lostBefore == maxFailures {
			break
		}
	}
	return nil
}

// enforce applies a loss, unless one more check has another result: an outage may have ended before the sample.
func (s *sweep) enforce(ctx context.Context, a *watched) error {
	d, approved := a.deadline, s.approved(a)
	if a.grant.Token != "" {
		if err := s.refresh(ctx, a); err != nil || a.deadline != d {
			return err
		}
	} else if !s.leads() {
		return errNotLeading
	}
	if d.Cause == causeRights {
		return s.takeRights(ctx, a, approved)
	}
	person := providedSignIn{e: s.e, user: a.user}
	tell := s.prepareNotice(a.user)
	written, err := s.write(ctx, a, func(b *engine.Batch) error {
		if err := person.suspend(b, d.Cause); err != nil || approved {
			return err
		}
		return person.noteLoss(b, d.Cause)
	})
	if written && person.suspended {
		s.e.Logger().Info("the provider has ended a user's access", "user", a.user, "reason", d.Cause)
		s.notices.Go(func() error { tell(ctx); return nil })
	}
	*a = watched{}
	return err
}

func (s *sweep) takeRights(ctx context.Context, a *watched, approved bool) error {
	person := a.response
	if person == nil { // the token is gone, so the next sign-on decides
		next := *a
		next.deadline = deadline{}
		return engine.IgnoreNotFound(s.save(ctx, a, next))
	}
	person.keepsRights = false
	if person.verdict.admin == oidc.Unknown {
		person.verdict.admin = oidc.Lacks
	}
	_, err := s.write(ctx, a, func(b *engine.Batch) error {
		if err := deadlines.RemoveIn(b, engine.OfUser(a.user), ""); err != nil {
			return err
		}
		if err := person.followRefresh(b); err != nil || approved {
			return err
		}
		return person.noteLoss(b, causeRights)
	})
	if err != nil { // one account must not keep the others from their check
		s.e.Logger().Warn("could not apply a user's claims", "user", a.user, "err", err)
	}
	*a = watched{}
	return nil
}

// revisitSuspended asks about suspended people, in case they were the few victims of an outage, until their pause ends.
func (s *sweep) revisitSuspended(ctx context.Context) error {
	for _, a := range s.accounts {
		switch {
		case !a.suspended || a.deadline.Suspended == 0:
		case s.since(a.deadline.Suspended) >= maxPause:
			if !s.leads() {
				return errNotLeading
			}
			if _, err := s.write(ctx, a, func(b *engine.Batch) error { return endPause(b, a.user) }); err != nil {
				return err
			}
		case a.grant.Token != "" && a.deadline.At <= s.now() && s.lost < maxFailures:
			if err := s.refresh(ctx, a); err != nil {
				return err
			}
		}
	}
	return nil
}
