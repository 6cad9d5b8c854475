package engine

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"sync"
	"sync/atomic"
	"time"
)

// A consumer follows the log and calls a handler for each event, on one node of the cluster.
//
// # Data flow
//
// Each node that calls Consume offers to run the consumer, and Peers chooses the owner among them
// (Elector). The owner's goroutine reads the log, origin by origin (consumer_run.go). The log is
// the queue: the committer only wakes that goroutine. A few seconds after it has handled an event,
// the owner writes a checkpoint: a record for each origin that has advanced (consumer_position.go).
// Records are events, so replication, snapshots, backups and exports carry the position, and the
// next owner continues from it.
//
// # Guarantees
//
//   - The handler succeeds at least once for each event since the consumer was first registered,
//     for each origin in order of seq. Events repeat from the last checkpoint after a crash, and
//     both sides of a partition have an owner if both accept writes.
//   - A failure delays the later events of its origin, and nothing else. Consumer.Ordered trades that
//     for an order between origins (consumer_order.go).
//   - Imports and restores cause no calls (consumer_filter.go, consumer_position.go).
//   - If another node's checkpoint lowers the position, as after a partition, the owner stores its own
//     again. No other checkpoint causes a checkpoint, so an idle cluster writes nothing.
//
// # Not guaranteed
//
// Takeover from a live node whose handler hangs: give it a timeout, and watch ConsumerStats.Lag.
// Events between two first registrations on nodes that had not heard of each other's: the later start
// may win. That an import stays silent if its node then joins a running cluster which lacks the
// events: they are new there.
//
// # Rejected alternatives
//
// An event kind whose positions merge by maximum: with records the last writer wins, which can only
// repeat events, and needs no code in the store. One record for a position: it would grow with every
// node that has ever written. A time as the position: an event may arrive long after later ones.
// Each node handling its own events: nobody would handle those of a dead node. Dropping an event
// after some attempts: only the handler knows whether that is acceptable.

// Consumer describes work that follows the log, once for the whole cluster.
type Consumer struct {
	// Name identifies the consumer and its position, across nodes and restarts: 1 to 64 letters,
	// digits and characters of "._:-".
	Name string
	// Kinds selects the events to handle. Empty means all.
	Kinds []Kind
	// Rooms, if set, selects events by their room, which is zero for events of no room. It is asked
	// before an event is read, and possibly before its room has arrived. It must be quick.
	Rooms func(room ID) bool
	// Ordered merges the events of all nodes in order of ID, so that an event follows those that its
	// node had when it wrote it. A failure then delays all later events.
	Ordered bool
	// Paused keeps this node from calling Handle. The consumer still has an owner, so a restored node
	// that joins the cluster leaves its backlog alone.
	Paused bool
	// Interval, if set, is how long a new event may wait to be read together with later ones, up to
	// 200 ms. On a busy node that costs less than a read after every commit. The first event after a
	// pause does not wait, and neither does a backlog.
	Interval time.Duration
	// Handle is called for one event at a time, which is durable and has its Payload. After an error
	// or a panic it is called again with that event, with a backoff of up to a minute, until it
	// returns nil. An Error with RetryAfter makes it wait at least that long. It may see an event twice;
	// Event.ID is the same then.
	//
	// The event is history: its message may have been edited or deleted since. Handle may call the
	// engine, but must not stop its consumer, or drain or close the engine. It must return when ctx
	// ends.
	Handle func(ctx context.Context, e *Event) error
	// Unfinished, if set, lets Handle leave work to other goroutines. It returns, for each origin that
	// has such work, the lowest Event.Seq. The stored position stays before those events, so the next
	// owner handles them again, and all that follow. It must be quick.
	Unfinished func() map[Origin]uint64
	// OnOwnership, if set, is called when this node becomes the owner, before any Handle, and when it ceases
	// to be, before the position is stored. It may then store unfinished work for the next owner, who
	// starts a second later.
	OnOwnership func(owner bool)
	// OnFailure, if set, is called instead of logging a warning when Handle or a read of the log has
	// failed. retryIn is the time until the next attempt. It must be quick.
	OnFailure func(err error, retryIn time.Duration)
}

// Elector is an optional interface of Peers. It chooses the node that runs a consumer. The engine
// calls both methods several times a second, and they must not block.
type Elector interface {
	// Offer says whether this node can run a consumer now.
	Offer(consumer string, offered bool)
	// Owner returns the ID (Log.Origin) of the node that runs a consumer, or zero if no node offers
	// to. Nodes may disagree, but in each group of nodes that exchange events, one that offers must
	// soon return itself. known is false until the node has learned what its peers offer.
	Owner(consumer string) (node Origin, known bool)
}

// ConsumerStats describes a consumer on this node.
type ConsumerStats struct {
	Name     string
	Owner    bool   // this node runs it now
	Handled  uint64 // calls of Handle that succeeded
	Failures uint64 // calls that failed, and failed reads of the log
	Lag      uint64 // events of any kind that the owner has not passed yet; zero on other nodes
}

var consumerName = regexp.MustCompile(`^[A-Za-z0-9._:-]{1,64}$`)

func checkConsumerName(name string) error {
	if !consumerName.MatchString(name) {
		return fmt.Errorf(`engine: %q is not a valid consumer name: use 1 to 64 letters, digits and characters of "._:-"`, name)
	}
	return nil
}

// Consume starts a consumer on this node. Call it on every node that may take the consumer over.
//
// The first registration of a name starts at the end of the log, before Consume returns. If the node
// is still catching up after WaitLimit, or accepts no writes, it happens as soon as it can. Later ones
// continue from the stored position, however old that is.
//
// stop cancels the handler's context, waits for it and stores the position. Drain and Close do so too.
func (e *Engine) Consume(c Consumer) (stop func(), err error) {
	if err := checkConsumerName(c.Name); err != nil {
		return nil, err
	}
	elector, ok := e.cfg.Peers.(Elector)
	switch {
	case c.Handle == nil:
		return nil, fmt.Errorf("engine: consumer %s needs a Handle function", c.Name)
	case e.cfg.Peers != nil && !ok:
		return nil, errors.New("engine: consumers need Peers that implement Elector")
	}
	r := newConsumer(e, c, elector)
	if err := e.consumers.add(r); err != nil {
		r.cancel()
		return nil, err
	}
	r.awaitRegistration()
	go r.run()
	return r.stop, nil
}

// consumers is the set of an engine's running consumers.
type consumers struct {
	list atomic.Pointer[[]*consumer] // replaced, never changed

	mu     sync.Mutex // guards closed, and changes of list
	closed bool
}

func (s *consumers) all() []*consumer {
	if list := s.list.Load(); list != nil {
		return *list
	}
	return nil
}

func (s *consumers) add(c *consumer) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.closed {
		return fmt.Errorf("engine: cannot start consumer %s: the engine is draining or closed", c.Name)
	}
	if slices.ContainsFunc(s.all(), func(other *consumer) bool { return other.Name == c.Name }) {
		return fmt.Errorf("engine: consumer %s is already running on this node: stop it, or choose another name", c.Name)
	}
	list := append(slices.Clone(s.all()), c)
	s.list.Store(&list)
	return nil
}

func (s *consumers) remove(c *consumer) {
	s.mu.Lock()
	defer s.mu.Unlock()
	list := slices.DeleteFunc(slices.Clone(s.all()), func(other *consumer) bool { return other == c })
	s.list.Store(&list)
}

// wake tells the consumers that the log has grown. It never blocks.
func (s *consumers) wake() {
	for _, c := range s.all() {
		if c.owner.Load() {
			select {
			case c.grown <- struct{}{}:
			default:
			}
		}
	}
}

// close stops all consumers, and refuses new ones.
func (s *consumers) close() {
	s.mu.Lock()
	s.closed = true
	s.mu.Unlock()
	all := s.all()
	for _, c := range all {
		c.cancel()
	}
	for _, c := range all {
		<-c.stopped
	}
}

// passed returns the seq up to which a consumer on this node is done with an origin, or zero.
func (s *consumers) passed(name string, o Origin) uint64 {
	for _, c := range s.all() {
		if c.Name == name {
			return c.passed(o)
		}
	}
	return 0
}

func (s *consumers) stats() (list []ConsumerStats) {
	for _, c := range s.all() {
		list = append(list, ConsumerStats{Name: c.Name, Owner: c.owner.Load(), Handled: c.handled.Load(), Failures: c.failures.Load(), Lag: c.lag()})
	}
	return list
}
