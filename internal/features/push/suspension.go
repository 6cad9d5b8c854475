package push

import (
	"context"
	"sync"
	"sync/atomic"

	"github.com/klatch-chat/klatch/engine"
)

// PrepareSuspensionNotice finds the devices on which a user is signed in, because a suspension is about to end
// those sign-ins. send makes one attempt for each, and reports whether a push service has accepted one.
func PrepareSuspensionNotice(e *engine.Engine, user engine.ID) (send func(context.Context) bool, _ error) {
	s := engine.Slot[Sender](e).Load()
	if s == nil {
		return func(context.Context) bool { return false }, nil
	}
	all, err := subscriptions.List(e.Store(), ofUser(user))
	if err != nil {
		return nil, err
	}
	devices := map[deviceID]*subscription{}
	for _, r := range all {
		to := deviceID{user, r.Key}
		current, err := r.Value.isCurrent(e, to)
		if err != nil {
			return nil, err
		}
		if current && !r.Value.Gone {
			devices[to] = &r.Value
		}
	}
	return func(ctx context.Context) bool {
		var reached atomic.Bool
		var requests sync.WaitGroup
		for to, sub := range devices {
			requests.Go(func() {
				notice := newNotice(sub, "suspended", "Your account is suspended", "Your identity provider did not confirm it. Sign in again to continue.")
				r, err := s.deliver(ctx, to, sub, notification{payload: notice, lifetime: lifetime})
				if err == nil && r.Result == accepted {
					reached.Store(true)
				}
			})
		}
		requests.Wait()
		return reached.Load()
	}, nil
}
