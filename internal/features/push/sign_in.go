package push

import (
	"context"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/notify"
)

// A subscription ends with its sign-in, and follows the renewals of that. Before the end, the owner of the
// consumer warns the device once.

const (
	maxWarning       = 3 * 24 * time.Hour // before the end; at most a fifth of the sign-in's lifetime
	maxSweepInterval = 10 * time.Minute
	sweepRequests    = 8 // at a time
)

func (s *subscription) belongsTo(signIn engine.SignIn) bool { return signIn.ID == s.SignIn }

// expiry returns when the subscription's sign-in ends, unless it is renewed again.
func (s *subscription) expiry(e *engine.Engine, user engine.ID) (engine.Time, error) {
	if s.External {
		return s.Expires, nil
	}
	signIns, err := e.Store().SignIns(user)
	if err != nil {
		return 0, err
	}
	if i := slices.IndexFunc(signIns, s.belongsTo); i >= 0 {
		return max(s.Expires, signIns[i].Expires), nil
	}
	return s.Expires, nil
}

// ended reports whether the sign-in that made a subscription is over.
func (s *subscription) ended(e *engine.Engine, user engine.ID) (bool, error) {
	signIn := s.SignIn
	if signIn.IsZero() { // the day of its last renewal
		signIn = engine.MakeID(engine.StampAt(s.Expires.Std().Add(-appLifetime)), 0)
	}
	if e.Refuses(&engine.Identity{User: user, Token: signIn}) {
		return true, nil
	}
	if !time.Now().After(s.Expires.Std()) {
		return false, nil
	}
	expires, err := s.expiry(e, user)
	if err != nil {
		return false, err
	}
	return time.Now().After(expires.Std()), nil
}

// isCurrent reports whether the device is still signed in, and no other user has subscribed it since.
func (s *subscription) isCurrent(e *engine.Engine, of deviceID) (bool, error) {
	holder, _, err := holders.Get(e.Store(), server, of.key)
	if err != nil || holder != of.user {
		return false, err
	}
	ended, err := s.ended(e, of.user)
	if err != nil {
		return false, err
	}
	return !ended, nil
}

// sweepInterval gives each warning at least four chances.
func (s *Sender) sweepInterval() time.Duration {
	return min(max(s.engine.Config().TokenLifetime/20, time.Second), maxSweepInterval)
}

// warnDevices warns all devices whose sign-in is about to end.
func (s *Sender) warnDevices(ctx context.Context) error {
	if !s.backlog.owner.Load() {
		return nil
	}
	devices, err := holders.List(s.engine.Store(), server)
	if err != nil {
		return err
	}
	var requests errgroup.Group
	requests.SetLimit(sweepRequests)
	for _, d := range devices {
		if err := s.pace.Wait(ctx); err != nil {
			break
		}
		requests.Go(func() error { return s.warn(ctx, deviceID{d.Value, d.Key}) })
	}
	return requests.Wait()
}

func (s *Sender) warn(ctx context.Context, to deviceID) error {
	sub, found, err := subscriptions.Get(s.engine.Store(), ofUser(to.user), to.key)
	if err != nil || !found || sub.Gone || sub.External || sub.SignIn.IsZero() || time.Until(sub.Expires.Std()) > maxWarning {
		return err
	}
	expires, err := sub.expiry(s.engine, to.user)
	if err != nil {
		return err
	}
	left := time.Until(expires.Std())
	signedIn := min(expires.Std().Sub(sub.SignIn.Time().Std()), s.engine.Config().TokenLifetime)
	if left < time.Second || left > min(signedIn/5, maxWarning) {
		return nil
	}
	if ended, err := sub.ended(s.engine, to.user); err != nil || ended {
		return err
	}
	before, err := s.statuses.read(to)
	if err != nil || before.Warned >= expires {
		return err
	}
	silencedBy, err := notify.SilencedBy(s.engine, to.user)
	if err != nil {
		return err
	}
	if len(silencedBy) > 0 && left > 2*s.sweepInterval() {
		return nil // it can wait
	}
	warning := newNotice(&sub, "sign_in", "Sign in again", "Open the chat to keep getting notifications on this device.")
	r, err := s.deliver(ctx, to, &sub, notification{payload: warning, lifetime: left + lifetime})
	if err != nil || r.Result != accepted {
		return err
	}
	s.statuses.note(to, before, status{Warned: expires})
	return nil
}
