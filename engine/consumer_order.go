package engine

import (
	"context"
	"errors"
	"fmt"
	"time"
)

// An ordered consumer always handles the waiting event with the lowest ID. If a node had event A when
// it wrote B, then A has the lower ID (Clock). So A comes first, provided that the owner has it.
//
// Links do not ensure that: B may overtake A, which comes from a third node. So before the owner
// handles an event of another node, it asks all peers what they have, and waits for that. The writer of
// B has A, and so has A's own node. One such barrier covers all events that were here before it.
//
// # Guarantee
//
// The first call for A precedes the first call for B, unless no node that has A answers the owner in
// time. Even then a reply, edit, deletion or reaction waits up to a minute for its message
// (awaitReferences). Repeats start again at an earlier event, so this also holds after a crash, and
// with two owners. Events whose nodes did not know of each other's have no certain order.
//
// # Rejected alternatives
//
// Holding each event back for a fixed time: that always costs the time, and fails when a link is
// slower. Waiting until every node has written something newer: one dead node would stop all calls. The
// writer's position in each event: every post would pay for it.

// merger is the state of an ordered consumer.
type merger struct {
	retryState
	queues  map[Origin]*entryQueue // of origins with events to handle
	settled Position               // events whose predecessors have arrived
	barrier *barrier               // nil: none is open
}

// barrier settles the events of covers once the node has those of needs.
type barrier struct {
	covers, needs Position
	since         time.Time
}

// entryQueue lists the next wanted events of an origin, without their content.
type entryQueue struct {
	entries []queuedEntry
	scanned uint64 // the seq up to which entries is complete
}

type queuedEntry struct {
	seq uint64
	id  ID
}

// passInOrder handles one batch, and reports whether there may be more to do at once.
func (c *consumer) passInOrder() (more bool) {
	if time.Now().Before(c.order.retryAt) {
		return false
	}
	head := c.engine.Position()
	c.settle(head)
	o, err := c.openQueues(head)
	for n := 0; err == nil && n < consumerBatch; n++ {
		var next queuedEntry
		if o, next, err = c.lowest(head); err != nil {
			break
		}
		if o == 0 || !c.proceed() {
			return false
		}
		err = c.handleEntry(o, next.seq)
	}
	switch {
	case c.ctx.Err() != nil || !c.owner.Load() || errors.Is(err, errNotArrived):
		return false
	case errors.Is(err, errUnsettled):
		return c.openBarrier()
	case err != nil:
		c.fail(&c.order.retryState, o, err)
	}
	return err == nil
}

// openQueues gives a queue to each origin that has events to handle. It returns the origin of an error.
func (c *consumer) openQueues(head Position) (Origin, error) {
	if c.order.queues == nil {
		c.order.queues = map[Origin]*entryQueue{}
	}
	for o, last := range head.All() {
		if p := c.progress(o); p.seq < last {
			if err := c.refresh(o, p, last); err != nil {
				return o, err
			}
			if c.order.queues[o] == nil {
				c.order.queues[o] = &entryQueue{}
			}
		}
	}
	return 0, nil
}

// lowest returns the waiting event with the lowest ID. The origin is zero if there is none.
func (c *consumer) lowest(head Position) (origin Origin, first queuedEntry, err error) {
	for o, q := range c.order.queues {
		if err := c.fill(o, q, head.Seq(o)); err != nil {
			return o, first, err
		}
		if len(q.entries) == 0 {
			delete(c.order.queues, o)
		} else if origin == 0 || q.entries[0].id.Compare(first.id) < 0 {
			origin, first = o, q.entries[0]
		}
	}
	return origin, first, nil
}

// fill moves an origin up to its next wanted event, which is then the first of its queue.
func (c *consumer) fill(o Origin, q *entryQueue, last uint64) error {
	p := c.progress(o)
	for len(q.entries) > 0 && q.entries[0].seq <= p.seq {
		q.entries = q.entries[1:]
	}
	for len(q.entries) == 0 {
		if c.skipTo(p, max(p.seq, q.scanned)); p.seq >= last {
			return nil
		}
		if !c.proceed() {
			return context.Canceled
		}
		for entry, err := range c.engine.store.Events(o, p.seq, min(last, p.seq+consumerBatch)) {
			if err != nil {
				return fmt.Errorf("read the log: %w", err)
			}
			if q.scanned = entry.Seq; c.wants(entry) {
				q.entries = append(q.entries, queuedEntry{entry.Seq, MakeID(entry.Stamp, o)})
			}
		}
	}
	c.skipTo(p, q.entries[0].seq-1)
	return nil
}

var errUnsettled = errors.New("the event needs a barrier")

// handleEntry handles the next event of an origin.
func (c *consumer) handleEntry(o Origin, seq uint64) error {
	events, _, err := c.read(o, seq-1, seq)
	if err != nil {
		return err
	}
	if len(events) == 0 {
		c.skipTo(c.progress(o), seq)
		return nil
	}
	if o != c.engine.Writer() && seq > c.order.settled.Seq(o) && needsBarriers(c.engine.cfg.Peers) {
		return errUnsettled
	}
	if err := c.deliver(events[0]); err != nil {
		return err
	}
	c.moveTo(c.progress(o), seq)
	c.order.retryState = retryState{}
	c.scheduleCheckpoint()
	return nil
}

// needsBarriers reports whether an event may arrive before one that its node had, and peers can be
// asked for those.
func needsBarriers(peers Peers) bool {
	if p, ok := peers.(interface{ Causal() bool }); ok && p.Causal() {
		return false
	}
	_, ok := peers.(LatestPosition)
	return ok
}

// openBarrier asks the peers what they have. It returns false if the last barrier still waits.
func (c *consumer) openBarrier() bool {
	if c.order.barrier != nil {
		return false
	}
	b := &barrier{covers: c.engine.Position(), since: time.Now()}
	ctx, cancel := context.WithTimeout(c.ctx, WaitLimit)
	defer cancel()
	b.needs, _ = c.engine.cfg.Peers.(LatestPosition).Latest(ctx)
	c.order.barrier = b
	return true
}

// settle ends the barrier if head has all events that it needs and that can still arrive.
func (c *consumer) settle(head Position) {
	b := c.order.barrier
	if b == nil {
		return
	}
	for o := range b.needs.Beyond(head).All() {
		if c.engine.expects(o) && time.Since(b.since) < referenceTimeout {
			return
		}
	}
	c.order.settled, c.order.barrier = b.covers, nil
}
