package feature

import (
	"context"
	"math/rand/v2"
	"sync"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/lib/retry"
)

// Periodically runs a job on one node of the cluster, with a pause before each run, until stop is called.
//
// Both sides of a partition may run it. So before work that must happen once, the job calls leads, which
// reports whether this node is still elected, and has caught up with more than half of the members.
func Periodically(e *engine.Engine, election string, pause time.Duration, job func(ctx context.Context, leads func() bool)) (stop func() error) {
	ctx, cancel := context.WithCancel(context.Background())
	var running sync.WaitGroup
	running.Go(func() {
		defer Elected(e, election, false)
		elected := func() bool { return Elected(e, election, e.Ready()) }
		Elected(e, election, true)
		for retry.Sleep(ctx, pause) == nil {
			if elected() {
				job(ctx, func() bool { return elected() && e.CatchUpWithMajority(ctx) })
			}
		}
	})
	return func() error {
		cancel()
		running.Wait()
		return nil
	}
}

// Elected tells the cluster whether this node is able to do a job, and reports whether it is the one to do it.
func Elected(e *engine.Engine, election string, able bool) bool {
	elector, clustered := e.Config().Peers.(engine.Elector)
	if !clustered {
		return able
	}
	if elector.Offer(election, able); !able {
		return false
	}
	owner, known := elector.Owner(election)
	return known && owner == e.Store().Origin()
}

// ShuffledUsers returns all users in an order in which those for whom a job fails cannot always come first.
func ShuffledUsers(e *engine.Engine) (users []engine.ID, _ error) {
	for after := (engine.ID{}); ; after = users[len(users)-1] {
		page, err := e.Store().Users(after, engine.MaxPage)
		if users = append(users, page...); err != nil || len(page) < engine.MaxPage {
			rand.Shuffle(len(users), func(i, j int) { users[i], users[j] = users[j], users[i] })
			return users, err
		}
	}
}
