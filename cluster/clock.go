package cluster

import (
	"errors"
	"fmt"
	"time"

	"github.com/klatch-chat/klatch/cluster/internal/peering"
	"github.com/klatch-chat/klatch/engine"
)

// Events are dated by hybrid clocks, which never go back: after one event from next year,
// every new event of every node would be dated next year too. So a node makes no link to a
// peer whose clock, or whose newest event, is more than maxAhead ahead of its own clock.
//
// A node whose clock is behind its own events knows that it cannot judge, and accepts all
// peers. So a node that returns with its clock set back is linked, and dates its events like
// the others. A node that started without events has nothing to lose, and may join a cluster
// whose events are already dated ahead.
const maxAhead = peering.MaxAhead

// newcomerEvents is how many events a node may have and still count as one without any.
const newcomerEvents = 10

var errClock = errors.New("its clock is too far ahead of this node's: synchronize the clocks")

// checkTime returns an error if a peer's clock, or its newest event, is too far ahead. Either may be zero.
func (c *Cluster) checkTime(clock time.Time, newest engine.Stamp) error {
	now := c.cfg.Now()
	if c.engine.Newest().Time().Std().Sub(now) > maxAhead {
		return nil
	}
	if ahead := clock.Sub(now); ahead > maxAhead {
		return fmt.Errorf("%w: by %s", errClock, ahead.Round(time.Second))
	}
	if ahead := newest.Time().Std().Sub(now); ahead > maxAhead && !c.isNewcomer() {
		return fmt.Errorf("%w: it has events that are dated %s ahead", errClock, ahead.Round(time.Second))
	}
	return nil
}

// isNewcomer reports whether this node has next to no events, or started so and still receives those
// of the others.
func (c *Cluster) isNewcomer() bool {
	if c.fewEvents() {
		return true
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.startedEmpty && !c.caughtUp
}

func (c *Cluster) fewEvents() bool {
	return c.store.Position().Behind(engine.Position{}) <= newcomerEvents
}

// checkEvents is checkTime for events that a peer sends.
func (c *Cluster) checkEvents(events []*engine.Event) error {
	var newest engine.Stamp
	for _, e := range events {
		newest = max(newest, e.Stamp)
	}
	if newest <= engine.StampAt(c.cfg.Now().Add(maxAhead)) {
		return nil
	}
	return c.checkTime(time.Time{}, newest)
}

// Confirms reports whether most other nodes have a time to which this machine's clock was set, rather
// than the old one. known is false if none has either.
func (c *Cluster) Confirms(set, old time.Time) (same, known bool) { return c.clocks.Confirms(set, old) }

func (c *Cluster) machineAhead(now time.Time) time.Duration {
	return peering.MachineAhead(c.cfg.Machine(), now)
}
