package engine

import (
	"context"
	"errors"
	"fmt"
	"runtime/debug"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/klatch-chat/klatch/internal/lib/ratelimit"
	"github.com/klatch-chat/klatch/internal/lib/retry"
)

const (
	consumerTick     = 200 * time.Millisecond // between two elections; also the first backoff
	consumerBackoff  = time.Minute            // the longest
	consumerHandover = time.Second            // a new owner waits this long for the last checkpoint of the old one

	// Bounds of the events that are read at once. No iterator is open while a handler runs.
	consumerBatch      = 256
	consumerBatchBytes = 1 << 20
)

// consumer runs a Consumer on this node.
type consumer struct {
	// Fixed after newConsumer.
	Consumer
	engine   *Engine
	elector  Elector // nil: the node is alone
	writer   Origin  // of this node's events when Consume was called
	written  uint64  // the writer's seq then
	ctx      context.Context
	cancel   context.CancelFunc
	grown    chan struct{}
	stopped  chan struct{}
	warnings *ratelimit.Limiter[string]

	owner             atomic.Bool
	handled, failures atomic.Uint64

	mu        sync.Mutex // guards changes of origins and of their seq, for lag; and rewritten
	origins   map[Origin]*originProgress
	rewritten map[Origin]*originProgress // those of origins whose stored seq may have changed

	// Owned by the goroutine.
	registered bool
	elected    time.Time        // since when the elector has chosen this node; zero: it has not
	nextVote   time.Time        // when elect is due
	saveAt     time.Time        // when a checkpoint is due; zero: none is needed
	skipped    uint64           // events passed without a call since the last checkpoint
	missing    map[ID]time.Time // what events have waited for, and since when
	order      merger           // if Ordered
}

// originProgress is how far a consumer is with the events of one origin.
type originProgress struct {
	seq, saved uint64 // done, and stored
	inspected  bool   // restored is set
	restored   bool   // see isRestoredLog
	retryState
}

// retryState is the state of an event that has failed.
type retryState struct {
	backoff time.Duration
	retryAt time.Time
}

func newConsumer(e *Engine, c Consumer, elector Elector) *consumer {
	c.Kinds = slices.Clone(c.Kinds)
	r := &consumer{
		Consumer: c, engine: e, elector: elector, writer: e.Writer(),
		grown: make(chan struct{}, 1), stopped: make(chan struct{}),
		warnings: ratelimit.NewLimiter[string](ratelimit.Rate{PerSecond: 1. / 60, Burst: 1}, time.Now),
		origins:  map[Origin]*originProgress{}, missing: map[ID]time.Time{},
	}
	r.written = e.Position().Seq(r.writer)
	r.ctx, r.cancel = context.WithCancel(context.Background())
	return r
}

func (c *consumer) stop() {
	c.cancel()
	<-c.stopped
}

// awaitRegistration holds Consume back while the node is about to become ready, as it is just after
// it has joined or founded a cluster. Otherwise a peer could register first, and start after events
// that were written when Consume had returned.
func (c *consumer) awaitRegistration() {
	end := time.Now().Add(WaitLimit)
	for c.elect(); !c.registered && c.elector != nil && c.ctx.Err() == nil && time.Now().Before(end); c.elect() {
		time.Sleep(consumerTick / 20)
	}
}

func (c *consumer) run() {
	defer close(c.stopped)
	defer c.engine.consumers.remove(c)
	defer c.resign()
	tick := time.NewTicker(consumerTick)
	defer tick.Stop()
	pass := c.pass
	if c.Ordered {
		pass = c.passInOrder
	}
	var woken time.Time
	for {
		for c.proceed() && !c.Paused && pass() {
		}
		grown := c.grown
		if c.Paused || c.order.backoff > 0 && time.Now().Before(c.order.retryAt) {
			grown = nil // new events can only wait, so commits need not wake this goroutine
		}
		select {
		case <-c.ctx.Done():
			return
		case <-grown:
			time.Sleep(time.Until(woken.Add(min(c.Interval, consumerTick))))
			woken = time.Now()
		case <-tick.C:
			c.elect()
		}
	}
}

// proceed does the election and the checkpoint if they are due, and reports whether to handle
// another event.
func (c *consumer) proceed() bool {
	now := time.Now()
	if !now.Before(c.nextVote) {
		c.elect()
	}
	if !c.saveAt.IsZero() && !now.Before(c.saveAt) {
		c.checkpoint()
	}
	return c.owner.Load() && c.ctx.Err() == nil
}

// elect decides whether this node is the owner.
func (c *consumer) elect() {
	e, now := c.engine, time.Now()
	c.nextVote = now.Add(consumerTick)
	if e.Serving() != nil || e.writable() != nil || !c.register() {
		c.resign()
		return
	}
	if c.elector == nil {
		c.setOwner(true)
		return
	}
	c.elector.Offer(c.Name, true)
	switch node, known := c.elector.Owner(c.Name); {
	case !known:
	case node != e.store.Origin():
		c.handOver()
	case c.elected.IsZero():
		c.elected = now
	case now.Sub(c.elected) >= consumerHandover && c.setOwner(true):
		e.log.Info("this node runs a consumer now", "consumer", c.Name)
	}
	if c.owner.Load() {
		c.reloadRewritten()
	}
}

// setOwner reports whether the ownership has changed.
func (c *consumer) setOwner(owner bool) bool {
	if c.owner.Swap(owner) == owner {
		return false
	}
	if c.OnOwnership != nil {
		c.OnOwnership(owner)
	}
	return true
}

func (c *consumer) handOver() {
	c.elected = time.Time{}
	if c.setOwner(false) && !c.saveAt.IsZero() {
		c.checkpoint()
	}
}

func (c *consumer) resign() {
	c.handOver()
	if c.elector != nil {
		c.elector.Offer(c.Name, false)
	}
}

// pass handles one batch of each origin, and reports whether there may be more to do at once.
func (c *consumer) pass() (more bool) {
	for o, head := range c.engine.Position().All() {
		p := c.progress(o)
		if p.seq >= head || time.Now().Before(p.retryAt) {
			continue
		}
		err := c.follow(o, p, head)
		switch {
		case c.ctx.Err() != nil || !c.owner.Load():
			return false
		case err == nil:
			more = more || p.seq < head
		case errors.Is(err, errNotArrived):
			p.retryAt = time.Now().Add(consumerTick / 2) // at the next tick
		default:
			c.fail(&p.retryState, o, err)
		}
	}
	return more
}

// fail schedules another attempt for the next event of an origin.
func (c *consumer) fail(r *retryState, o Origin, err error) {
	r.backoff = retry.Next(r.backoff, consumerTick, consumerBackoff)
	wait := max(r.backoff, AsError(err).RetryAfter)
	r.retryAt = time.Now().Add(wait)
	c.failures.Add(1)
	if c.OnFailure != nil {
		c.OnFailure(err, wait)
		return
	}
	c.engine.log.Warn("a consumer failed to handle an event, and will retry", "consumer", c.Name, "origin", o, "seq", c.progress(o).seq+1, "retry_in", wait, "err", err)
}

func (c *consumer) progress(o Origin) *originProgress {
	p := c.origins[o]
	if p == nil {
		p = &originProgress{}
		c.mu.Lock()
		c.origins[o] = p
		c.mu.Unlock()
	}
	return p
}

// refresh moves an origin to its stored position, which another owner may have advanced, and past a
// restored room.
func (c *consumer) refresh(o Origin, p *originProgress, head uint64) (err error) {
	if err = c.reload(o, p); err != nil {
		return err
	}
	if p.saved == 0 { // either the origin is new, or RemoveConsumer has taken the position away
		if _, c.registered, err = consumerRecords.GetOf(c.engine.store, ID{}, c.Name); !c.registered {
			return FirstError(err, errNotArrived)
		}
	}
	if c.moveTo(p, p.saved); p.seq >= head {
		return nil
	}
	if !p.inspected {
		if p.restored, err = isRestoredLog(c.engine.store, o); err != nil {
			return err
		}
		p.inspected = true
	}
	if p.restored {
		c.moveTo(p, head)
	}
	return nil
}

// follow handles the next batch of an origin.
func (c *consumer) follow(o Origin, p *originProgress, head uint64) error {
	if err := c.refresh(o, p, head); err != nil || p.seq >= head {
		return err
	}
	events, through, err := c.read(o, p.seq, min(head, p.seq+consumerBatch))
	for _, ev := range events {
		c.skipTo(p, ev.Seq-1)
		if !c.proceed() {
			return nil
		}
		if err := c.deliver(ev); err != nil {
			return err
		}
		c.moveTo(p, ev.Seq)
		c.scheduleCheckpoint()
	}
	c.skipTo(p, through)
	return err
}

func (c *consumer) moveTo(p *originProgress, seq uint64) {
	if seq > p.seq {
		c.mu.Lock()
		p.seq, p.backoff = seq, 0
		c.mu.Unlock()
	}
}

// skipTo passes events that the consumer does not want.
func (c *consumer) skipTo(p *originProgress, seq uint64) {
	if c.skipped += seq - p.seq; c.skipped >= checkpointSkipped {
		c.scheduleCheckpoint()
	}
	c.moveTo(p, seq)
}

// read returns the wanted events with after < seq <= through. through may be less than last, and
// both results are valid after an error too.
func (c *consumer) read(o Origin, after, last uint64) (events []*Event, through uint64, err error) {
	size, through := 0, after
	for entry, err := range c.engine.store.Events(o, after, last) {
		var ev *Event
		if err == nil {
			ev, err = c.load(entry)
		}
		if err != nil {
			return events, through, fmt.Errorf("read the log: %w", err)
		}
		if through = entry.Seq; ev != nil {
			events = append(events, ev)
			if size += len(ev.Data); size >= consumerBatchBytes {
				break
			}
		}
	}
	return events, through, nil
}

func (c *consumer) deliver(ev *Event) error {
	if err := c.awaitReferences(ev); err != nil {
		return err
	}
	if repeated, err := c.isRepeatedPost(ev); repeated || err != nil {
		return err
	}
	if err := c.call(ev); err != nil {
		return err
	}
	c.handled.Add(1)
	return nil
}

func (c *consumer) call(ev *Event) (err error) {
	defer func() {
		if v := recover(); v != nil {
			err = fmt.Errorf("panic: %v\n%s", v, debug.Stack())
		}
	}()
	return c.Handle(c.ctx, ev)
}

// passed returns the seq up to which this node is done with an origin. Any goroutine may call it.
func (c *consumer) passed(o Origin) uint64 {
	c.mu.Lock()
	defer c.mu.Unlock()
	if p := c.origins[o]; p != nil {
		return p.seq
	}
	return 0
}

// lag counts the events that the owner has not passed. Any goroutine may call it.
func (c *consumer) lag() (n uint64) {
	if !c.owner.Load() {
		return 0
	}
	for o, head := range c.engine.Position().All() {
		seq := c.passed(o)
		if seq == 0 {
			seq, _ = c.stored(c.engine.store, o) // follow reports errors
		}
		n += head - min(head, seq)
	}
	return n
}
