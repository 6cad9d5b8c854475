// Package digest mails people the mentions, direct messages and replies in followed threads that they have missed.
//
// # Data flow
//
// Four times in each interval, one node looks at the users with a verified address. It reads what is
// unread for them now (candidates.go), asks package notify whether that would notify (missed.go), records
// how far the digest reaches, and sends it. Posts cost nothing, and there is no queue.
//
// # Guarantees
//
//   - A user gets at most one digest in an interval, and a message is in at most one. The record precedes
//     the mail, and a node without contact to a majority sends none.
//   - A digest has present text only, and nothing that is deleted, imported, read, muted, of a blocked user
//     or of a room that the user has left. Quiet hours and a pause postpone it.
//   - A message never displaces a more personal one (rank), and a digest counts what it does not list.
//   - A forward shows its original only if the reader may read that.
//
// # Not guaranteed
//
// The digest that a node is sending when it dies. More than the newest messages of the last two weeks,
// and in a room more than maxRead of one kind.
package digest

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
	"github.com/klatch-chat/klatch/internal/features/email"
	"github.com/klatch-chat/klatch/internal/features/notify"
	"github.com/klatch-chat/klatch/internal/features/providers"
	"github.com/klatch-chat/klatch/internal/lib/retry"
	"github.com/klatch-chat/klatch/internal/lifecycle"
)

const (
	election    = "email.digest"
	sweeps      = 4                   // in an interval. A message also waits for that part of one
	maxAge      = 14 * 24 * time.Hour // outlasts the longest pause, and six quiet days after it
	maxFailures = 3                   // end a sweep
)

// progress is what a user has been sent.
type progress struct {
	Until engine.Time `json:"until,omitzero"` // covers all earlier messages
	Key   string      `json:"key"`            // of the link to unsubscribe
}

var sent = engine.RecordType[progress]{Name: "digest.sent", Owner: lifecycle.User}

// startService sends digests while this node is elected, until stop is called.
func startService(e *engine.Engine, _ feature.Settings) (stop func() error, err error) {
	m := engine.Slot[email.Mailer](e).Load()
	if m == nil || m.DigestEvery <= 0 {
		return nil, nil
	}
	return feature.Periodically(e, election, m.DigestEvery/sweeps, func(ctx context.Context, leads func() bool) {
		m.Report(ctx, Sweep(ctx, e, m, leads))
	}), nil
}

type sweep struct {
	*engine.Engine
	mailer *email.Mailer
	rule   *notify.Rule
	leads  func() bool
}

// Sweep sends the digests that are due. leads reports whether this node may, and has its peers' events.
func Sweep(ctx context.Context, e *engine.Engine, m *email.Mailer, leads func() bool) error {
	if !leads() {
		return nil
	}
	s := sweep{e, m, notify.NewRule(e, 0), leads}
	defer s.rule.Close()
	users, err := feature.ShuffledUsers(e)
	var failures []error
	for began := time.Now(); len(users) > 0 && len(failures) < maxFailures && ctx.Err() == nil; users = users[1:] {
		if err := s.serve(ctx, users[0]); err != nil {
			failures = append(failures, err)
		}
		if slice := 10 * time.Millisecond; time.Since(began) > slice && retry.Sleep(ctx, slice) == nil { // leaves half a CPU to posts
			began = time.Now()
		}
	}
	return errors.Join(append(failures, err)...)
}

// serve sends a user's digest, if one is due.
func (s *sweep) serve(ctx context.Context, user engine.ID) error {
	to, err := email.Of(s.Store(), user)
	if err != nil || to.Verified == 0 {
		return err
	}
	me, err1 := s.Store().User(user)
	wanted, err2 := Wanted(s.Store(), user)
	last, _, err3 := sent.GetOf(s.Store(), user, "")
	until := s.Now().Add(-s.mailer.DigestEvery / sweeps)
	if err := engine.FirstError(err1, err2, err3); err != nil || !wanted || until.Sub(last.Until.Std()) < s.mailer.DigestEvery {
		return err
	}
	next := progress{engine.Time(until.UnixMilli()), cmp.Or(last.Key, rand.Text())}
	since := max(last.Until, to.Verified, next.Until-engine.Time(maxAge.Milliseconds()))
	found, err := (&search{sweep: s, user: me, since: since, until: next.Until}).missed(ctx)
	if err != nil || len(found.items) == 0 {
		return err
	}
	list, err := s.list(&engine.Identity{User: user}, found.items)
	if err != nil || !s.leads() {
		return err
	}
	if left, err := providers.MayHaveLeft(s.Engine, user); err != nil || left || s.Refuses(&engine.Identity{User: user}) {
		return err
	}
	if err := s.advance(ctx, user, last, next); err != nil {
		return engine.IgnoreNotFound(err)
	}
	token := tokenPrefix + user.String() + next.Key
	err = s.mailer.Mail(ctx, to, email.Letter{
		Kind: email.Digest, Username: me.Username, List: list, More: found.count(),
		Fragment: pageFragment + token, Unsubscribe: pathPrefix + token,
	})
	if err == nil || email.Permanent(err) {
		s.mailer.Report(ctx, err)
		return nil
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), 5*time.Second) // also when the node stops
	defer cancel()
	return errors.Join(err, s.advance(ctx, user, next, progress{last.Until, next.Key})) // for the next sweep
}

// advance replaces a user's progress. It returns ErrNotFound if another node has changed it.
func (s *sweep) advance(ctx context.Context, user engine.ID, from, to progress) error {
	_, err := s.Update(ctx, func(u *engine.Update) error {
		if stored, _, err := sent.GetOf(u, user, ""); err != nil || stored != from {
			return engine.FirstError(err, engine.ErrNotFound)
		}
		return sent.Set(u, engine.OfUser(user), "", to)
	})
	return err
}
