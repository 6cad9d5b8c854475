package providers

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"slices"
	"time"

	"github.com/klatch-chat/klatch/internal/core"
	"github.com/klatch-chat/klatch/internal/feature"
	"github.com/klatch-chat/klatch/internal/features/accounts"
	"github.com/klatch-chat/klatch/internal/lifecycle"
)

// A sweep refreshes the linked accounts that are due, and suspends those that the provider does not confirm.
//
// An error does not tell a leaver from an outage: dex returns the same 500 for a person who is deleted in LDAP,
// and for everybody while LDAP is down. So a failure counts only between two successes for other people. The first
// such failure sets a deadline, and one after the deadline suspends. Any success removes the deadline.
//
// An account without a refresh token has a deadline by which its person must sign on again. That too takes
// effect only while the provider is known to work. If it is not, the sweep reports an outage and ends.
//
// Rejected: a list of each provider's errors, which dex defeats. An expiry that each request checks, which would
// lock everybody out after a restore, or while no node sweeps.

const (
	failureGrace = time.Hour          // or one interval, if that is shorter
	signOnLasts  = 6                  // intervals, without a refresh token
	firstGrace   = 7 * 24 * time.Hour // for an account that has not signed on since the check began

	failuresAtOnce = 20 // with maxWitnesses, this bounds the requests of a sweep during an outage
	maxWitnesses   = 5
)

// outages has the time since which the provider has confirmed nobody.
var outages = core.RecordType[core.Time]{Name: "provider.outage", Owner: lifecycle.Server}

var errNotLeading = errors.New("another node checks the accounts")

// watched is a linked account, as a sweep last read or wrote it.
type watched struct {
	user     core.ID
	grant    grant // zero without a usable one
	deadline deadline
	failure  error // of its last refresh in this sweep
}

type sweep struct {
	*Refresher
	e        *core.Engine
	leads    func() bool
	accounts []*watched // in random order
}

// Sweep checks the accounts that are due. It returns the provider's error during an outage.
func (r *Refresher) Sweep(ctx context.Context, e *core.Engine, leads func() bool) error {
	s := sweep{Refresher: r, e: e, leads: leads}
	err := s.load()
	var doubtful []*watched
	var unchecked int
	for _, a := range s.accounts {
		switch {
		case err != nil:
		case a.grant.Token != "":
			if s.since(a.grant.Checked) >= r.Every && a.failure == nil {
				err = s.refresh(ctx, a)
			}
			if a.failure != nil && s.since(a.grant.Checked) >= r.Every {
				doubtful = append(doubtful, a)
			}
		case a.user.IsZero():
		case a.deadline.At == 0:
			unchecked++
			err = s.setDeadline(ctx, a, firstGrace, causeNoToken)
		case s.since(a.deadline.At) >= 0:
			doubtful = append(doubtful, a)
		}
		if err == nil && len(doubtful) == failuresAtOnce {
			doubtful, err = nil, s.decide(ctx, doubtful)
		}
	}
	if unchecked > 0 {
		e.Logger().Warn("linked accounts have no refresh token, and will be suspended unless they sign on", "accounts", unchecked, "within", firstGrace)
	}
	if err == nil && len(doubtful) > 0 {
		err = s.decide(ctx, doubtful)
	}
	if errors.Is(err, errNotLeading) {
		return nil
	}
	return err
}

func (s *sweep) since(t core.Time) time.Duration { return s.e.Now().Sub(t.Std()) }

func (s *sweep) load() error {
	users, err1 := feature.ShuffledUsers(s.e)
	issuers, err2 := issuerAndFormer(s.e.Store(), s.Issuer)
	var err3 error
	s.accounts, err3 = core.Each(users, func(user core.ID) (*watched, error) {
		a, link, err := s.read(s.e.Store(), user)
		st, failed := s.e.Store().Standing(user)
		if err = cmp.Or(err, failed); err == nil && (st.Deleted || !slices.Contains(issuers, link.Issuer)) {
			err = core.ErrNotFound
		}
		return &a, err
	})
	return cmp.Or(err1, err2, err3)
}

// read returns core.ErrNotFound for an account that is suspended or has no link.
func (s *sweep) read(from core.Reader, user core.ID) (watched, accounts.ProviderLink, error) {
	link, _, err1 := accounts.ProviderLinks.GetOf(from, user, "")
	suspended, _, err2 := core.Suspensions.GetOf(from, user, "")
	if err := cmp.Or(err1, err2); err != nil || suspended || link.Issuer == "" {
		return watched{}, link, cmp.Or(err, error(core.ErrNotFound))
	}
	g, _, err1 := grants.GetOf(from, user, "")
	d, _, err2 := deadlines.GetOf(from, user, "")
	if g.ProviderLink != link || link.Issuer != s.Issuer {
		g = grant{}
	}
	return watched{user: user, grant: g, deadline: d}, link, cmp.Or(err1, err2)
}

// unchanged returns core.ErrNotFound if a sign-on, an administrator or another node has changed an account.
func (s *sweep) unchanged(from core.Reader, a *watched) error {
	now, _, err := s.read(from, a.user)
	if err == nil && (now.grant != a.grant || now.deadline != a.deadline) {
		return core.ErrNotFound
	}
	return err
}

// write changes an account, unless somebody else has.
func (s *sweep) write(ctx context.Context, a *watched, change func(*core.Batch) error) error {
	expected := *a
	_, err := s.e.Write(ctx, func(b *core.Batch) error {
		if err := s.unchanged(b.Tx, &expected); err != nil {
			return err
		}
		return change(b)
	})
	return core.IgnoreNotFound(err)
}

func (s *sweep) setDeadline(ctx context.Context, a *watched, in time.Duration, why cause) error {
	if !s.leads() {
		return errNotLeading
	}
	owner, d := core.OfUser(a.user), deadline{At: core.Time(s.e.Now().Add(in).UnixMilli()), Cause: why}
	return s.write(ctx, a, func(b *core.Batch) error { return deadlines.SetIn(b, owner, "", d) })
}

// suspend also ends the sweep's interest in the account.
func (s *sweep) suspend(ctx context.Context, a *watched, why cause) error {
	person := providedSignIn{e: s.e, user: a.user}
	s.e.Logger().Info("the provider has ended a user's access", "user", a.user, "reason", why)
	err := s.write(ctx, a, func(b *core.Batch) error { return person.suspend(b, why) })
	*a = watched{}
	return err
}

// decide deals with accounts whose refresh has failed, or whose deadline has passed.
func (s *sweep) decide(ctx context.Context, doubtful []*watched) error {
	err := s.checkProvider(ctx)
	for _, a := range doubtful {
		if err == nil && a.failure != nil {
			err = s.refresh(ctx, a)
		}
	}
	if err == nil {
		err = s.checkProvider(ctx)
	}
	for _, a := range doubtful {
		switch {
		case err != nil:
		case a.deadline.At != 0 && s.since(a.deadline.At) >= 0:
			err = s.suspend(ctx, a, a.deadline.Cause)
		case a.deadline.At == 0 && a.failure != nil:
			s.e.Logger().Info("the provider does not confirm a user, although it confirms others", "user", a.user, "err", a.failure)
			err = s.setDeadline(ctx, a, min(s.Every, failureGrace), causeUnconfirmed)
		}
	}
	return err
}

// checkProvider returns nil if the provider works now. Otherwise it records an outage.
func (s *sweep) checkProvider(ctx context.Context) error {
	var failure error
	witnesses := slices.DeleteFunc(slices.Clone(s.accounts), func(a *watched) bool {
		failure = cmp.Or(failure, a.failure)
		return a.grant.Token == "" || a.failure != nil
	})
	for i, a := range witnesses { // the last one confirmed goes first, because all others may have left
		if a.grant.Checked > witnesses[0].grant.Checked {
			witnesses[0], witnesses[i] = a, witnesses[0]
		}
	}
	for _, a := range witnesses[:min(len(witnesses), maxWitnesses)] {
		if err := s.refresh(ctx, a); err != nil || a.failure == nil && a.grant.Token != "" {
			return err
		}
		failure = cmp.Or(failure, a.failure)
	}
	if !s.leads() {
		return errNotLeading
	}
	if failure == nil {
		failure = s.probe(ctx)
	}
	return cmp.Or(s.noteOutage(ctx, failure != nil), failure)
}

// probe checks a provider for which nobody has a refresh token. It works if somebody has just signed on, or if it
// accepts this client and rejects a token that it has never issued.
func (s *sweep) probe(ctx context.Context) error {
	if slices.ContainsFunc(s.accounts, func(a *watched) bool { return s.since(a.deadline.SignedOn) < min(s.Every, failureGrace) }) {
		return nil
	}
	if _, err := s.Ask(ctx, "", rand.Text()); !errors.Is(err, ErrRevoked) && !errors.Is(err, ErrBadRequest) {
		return err
	}
	return nil
}

// noteOutage audits the beginning and the end of an outage.
func (s *sweep) noteOutage(ctx context.Context, down bool) error {
	if _, was, err := outages.Get(s.e.Store(), core.OfServer, ""); err != nil || was == down || ctx.Err() != nil {
		return cmp.Or(err, ctx.Err())
	}
	_, err := s.e.Write(ctx, func(b *core.Batch) error {
		if down {
			return cmp.Or(outages.SetIn(b, core.OfServer, "", b.Stamp().Time()), core.AuditIn(b, core.AuditEntry{Action: "provider_outage"}))
		}
		return cmp.Or(outages.RemoveIn(b, core.OfServer, ""), core.AuditIn(b, core.AuditEntry{Action: "provider_recovery"}))
	})
	return err
}
