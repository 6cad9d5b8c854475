package jetstream

import (
	"cmp"
	"context"
	"errors"
	"time"

	"github.com/klatch-chat/klatch/engine"
)

func unavailable(message string) *engine.Error {
	return &engine.Error{Code: engine.CodeUnavailable, RetryAfter: time.Second, Message: message}
}

// These errors go to clients, so they name no addresses. The log and Members have the details.
var (
	errCatchingUp  = unavailable("this node is still receiving the events of its cluster: try again, or use another node")
	errNoStream    = unavailable("this node cannot use its NATS stream: try again, or use another node. klatch cluster members says why")
	errMissing     = unavailable("this node lacks events that its NATS stream has lost: use another node. klatch cluster members says more")
	errNoConsumer  = unavailable("this node cannot read its NATS stream, which has reached max_consumers: use another node, or raise that limit")
	errNoQuorum    = unavailable("NATS JetStream accepts no writes now: try again")
	errUnconfirmed = unavailable("NATS JetStream has not confirmed the write in time: it may still take effect")
	errSaving      = unavailable("the cluster is writing a snapshot, and accepts writes when that is done: try again")
	errClock       = unavailable("this node's clock is ahead of the others: use another node")
	errDraining    = unavailable("this node is leaving: use another node")
	errFull        = unavailable("this node's disk accepts no writes, so its data is out of date: use another node")
)

// hasCaughtUpLocked reports whether the node may begin to serve. Its own events must be in the stream:
// one may be the key of its tokens.
func (n *Node) hasCaughtUpLocked() bool {
	return n.current && n.hasOrigin && n.intact() && n.echoes >= 2 && n.obstacleLocked() == nil && n.stored.Covers(n.store.Position())
}

// obstacleLocked returns what keeps the node from writing, for its operator.
func (n *Node) obstacleLocked() error {
	return cmp.Or(n.offline, n.duplicateLocked(), n.tooOldLocked(), n.missing, n.detached, n.ahead, n.unpublished, n.unreachable)
}

// Accepting implements engine.Peers.
func (n *Node) Accepting() error {
	n.mu.Lock()
	defer n.mu.Unlock()
	var err *engine.Error
	switch {
	case !n.caughtUp:
		err = n.startingLocked()
	case n.missing != nil:
		err = errMissing
	case n.ahead != nil:
		err = errClock
	case n.lacksConsumer():
		err = errNoConsumer
	case n.closed || cmp.Or(n.offline, n.unpublished, n.unreachable) != nil:
		err = errNoQuorum
	case !n.intact():
		err = errSaving
	default:
		return nil
	}
	return err
}

func (n *Node) startingLocked() *engine.Error {
	switch {
	case n.missing != nil:
		return errMissing
	case n.ahead != nil:
		return errClock
	case n.lacksConsumer():
		return errNoConsumer
	case n.obstacleLocked() != nil:
		return errNoStream
	}
	return errCatchingUp
}

// Ready implements engine.Peers. It reports whether Readiness returns nil.
func (n *Node) Ready() bool { return n.Readiness() == nil }

// Readiness returns the reason why load balancers should avoid this node, or nil. A node stays ready
// without NATS while no other has it: otherwise an outage would end the reads too.
func (n *Node) Readiness() error {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.readinessLocked()
}

func (n *Node) readinessLocked() error {
	switch {
	case n.draining:
		return errDraining
	case !n.caughtUp:
		return n.startingLocked()
	case n.missing != nil:
		return errMissing
	case n.ahead != nil:
		return errClock
	case n.lacksConsumer():
		return errNoConsumer
	}
	return n.Refusal()
}

// Refusal returns why the node must not answer clients from its data, or nil. It takes no lock: the engine
// calls it for every request.
func (n *Node) Refusal() error {
	if err := n.refusal.Load(); err != nil {
		return err
	}
	return nil
}

// CaughtUp reports whether the node has had all events of the stream. Once true, it stays true.
func (n *Node) CaughtUp() bool {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.caughtUp
}

// checkHealth moves the clients away while this node cannot apply events and another node is ready.
func (n *Node) checkHealth() {
	var reason *engine.Error
	if n.store.Writable() != nil {
		reason = errFull
	}
	n.mu.Lock()
	if n.missing != nil && time.Since(n.missingSince) > writeTimeout {
		reason = errMissing
	}
	healthy, caughtUp := false, n.caughtUp
	for _, p := range n.peers {
		healthy = healthy || p.live() && p.Ready
	}
	was := n.refusal.Load()
	if reason == nil && (!n.current || n.detached != nil) {
		reason = was // until it has the events that it missed
	}
	if !healthy {
		reason = nil
	}
	if n.cutOff {
		reason = errCutOff
	}
	if caughtUp {
		n.refusal.Store(reason)
	}
	n.mu.Unlock()
	if caughtUp && was == nil && reason != nil {
		n.log.Warn("this node cannot apply events: moving clients to other nodes", "err", reason.Message)
		n.engine.Dismiss()
	}
}

// Expects implements engine.Peers.
func (n *Node) Expects(o engine.Origin) bool {
	n.mu.Lock()
	defer n.mu.Unlock()
	if !n.current || cmp.Or(n.offline, n.detached, n.unreachable) != nil {
		return true
	}
	have := n.store.Position().Seq(o)
	for _, p := range n.peers {
		if p.Node == o || p.Writer == o || p.position.Seq(o) > have {
			return true
		}
	}
	return n.stored.Seq(o) > have
}

// Volatile tells the engine that an event which sessions have seen can vanish with its node.
func (n *Node) Volatile() bool { return true }

// Causal tells the engine that an event arrives after all that its node had when it wrote it: those were
// in the stream before.
func (n *Node) Causal() bool { return true }

// Confirms reports whether NATS and most other nodes have a time to which this machine's clock was set,
// rather than the old one. known is false if none has either.
func (n *Node) Confirms(set, old time.Time) (same, known bool) { return n.clocks.Confirms(set, old) }

// Drain tells the other nodes and load balancers that this one is about to stop.
func (n *Node) Drain() {
	n.update(func() { n.draining = true })
	n.wakeStatus.send()
}

// Leave tells the other nodes that this one has stopped, so that they need not wait for a timeout.
// It then leaves its origin to the next node that starts.
func (n *Node) Leave(ctx context.Context) error {
	n.update(func() { n.left = true })
	n.wakeStatus.send()
	if err := n.wait(ctx, func() bool { return n.leftEchoed || n.offline != nil }); err != nil {
		return err
	}
	if err := n.releaseOrigin(ctx); err != nil {
		n.log.Warn("could not release this node's origin: the next node takes a new one", "err", err)
	}
	return nil
}

var errNoRoster = errors.New("nodes on NATS keep no list of members: they forget a node some seconds after it has stopped")

// Forget returns an error that explains why there is nothing to forget.
func (n *Node) Forget(string) error { return errNoRoster }
