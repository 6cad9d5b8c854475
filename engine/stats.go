package engine

import (
	"sync/atomic"
	"time"

	"github.com/klatch-chat/klatch/internal/lib/histogram"
)

// Stats holds the counters of an engine since Open, and its present sizes.
type Stats struct {
	Sessions, Rooms int // present number of sessions, and of rooms that have one

	Batches, Events uint64                 // committed
	Posts           uint64                 // of these events, messages that users posted on this node
	Commits         histogram.Distribution // seconds from the start of a batch to the end of its sync
	Groups          histogram.Distribution // events in a batch
	FailedWrites    uint64                 // writes that failed because the store refused their batch
	QueuedBytes     int                    // bytes that wait for the committer
	Deliveries      uint64                 // frames handed to sessions
	DeliveryTime    histogram.Distribution // seconds from a batch's sync to the write of one of its frames, sampled
	SignalsLimited  uint64                 // signals refused because of their user's rate
	RateLimited     uint64                 // other frames and unsafe requests refused because of their user's rate

	Resumed, Resets uint64 // sessions that connected with a cursor, by outcome
	ReplayedEvents  uint64 // events read from the log for them

	Conflicts uint64 // names that were claimed twice
	Hidden    uint64 // messages hidden because they repeat the nonce of an earlier one

	Consumers []ConsumerStats // those that are started on this node

	PostTime histogram.Distribution // seconds from the start of a post to its result, with its hook, queue and write concern
}

type commitStats struct {
	batches, events, posts, failedWrites atomic.Uint64

	seconds, group, postTime *histogram.Histogram

	durable time.Time // when the last batch was synced; only the committer uses it
}

func newCommitStats() *commitStats {
	return &commitStats{seconds: newLatency(), postTime: newLatency(), group: histogram.New(1, 2, 4, 8, 16, 32, 64, 128, 256, 512, 1024, 2048, 4096)}
}

// newLatency returns a histogram in seconds, for times from microseconds to seconds.
func newLatency() *histogram.Histogram {
	return histogram.NewWithFine(.0001, .00025, .0005, .001, .0025, .005, .01, .025, .05, .1, .25, .5, 1, 2.5, 5, 10)
}

// batch counts a batch that has just become durable; origin is this node.
func (s *commitStats) batch(events []committed, origin Origin, begun time.Time) {
	if len(events) == 0 {
		return
	}
	s.durable = time.Now()
	s.batches.Add(1)
	s.events.Add(uint64(len(events)))
	s.seconds.Observe(s.durable.Sub(begun).Seconds())
	s.group.Observe(float64(len(events)))
	for _, ev := range events {
		if ev.Kind == KindPosted && ev.Origin == origin {
			s.posts.Add(1)
		}
	}
}

func (s *commitStats) failed(writes int) { s.failedWrites.Add(uint64(writes)) }

// Stats returns the counters.
func (e *Engine) Stats() Stats {
	sessions, rooms := e.hub.sizes()
	e.committer.mu.Lock()
	queued := e.committer.bytes
	e.committer.mu.Unlock()
	return Stats{
		Sessions: sessions, Rooms: rooms,
		Batches: e.commits.batches.Load(), Events: e.commits.events.Load(), Posts: e.commits.posts.Load(),
		Commits: e.commits.seconds.Read(), Groups: e.commits.group.Read(),
		FailedWrites:   e.commits.failedWrites.Load(),
		QueuedBytes:    queued,
		Deliveries:     e.hub.deliveries.Load(),
		DeliveryTime:   e.hub.deliveryTime.Read(),
		RateLimited:    e.userRate.Refused() + e.tokenRate.Refused() + e.foldRate.Refused(),
		SignalsLimited: e.signalRate.Refused(),
		Resumed:        e.resumed.Load(), Resets: e.resets.Load(), ReplayedEvents: e.replayed.Load(),
		Conflicts: e.conflicts.Load(), Hidden: e.hidden.Load(),
		Consumers: e.consumers.stats(), PostTime: e.commits.postTime.Read(),
	}
}
