package jetstream

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	natsjs "github.com/nats-io/nats.go/jetstream"
	"golang.org/x/sync/semaphore"

	"github.com/klatch-chat/klatch/cluster/internal/peering"
	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/lib/retry"
)

const (
	// queueBytes and queueMessages bound what waits for the follower, and so one write of the store.
	queueBytes    = 4 << 20
	queueMessages = 4096

	quickRetries = 40
	slowRetry    = 10 * time.Second
)

// errAgain makes the follower attach again at once.
var errAgain = errors.New("attach again")

// missingError says that the follower cannot continue with the next message.
type missingError struct {
	cause    error
	damage   bool // only reading shows it, so the keeper does not know
	replaced bool // the whole stream is another one

	instead *delivery // what one server delivered, if another may have the right message
	unasked []string  // servers that may have it, and did not respond
}

func (e missingError) Error() string {
	if len(e.unasked) > 0 {
		return fmt.Sprintf("%v, but the NATS server %s may have a copy, and does not respond: start it. If its disk is lost, start it with an empty one, or remove it from the stream", e.cause, strings.Join(e.unasked, " or "))
	}
	remedy := "Start a node whose directory has these events, and one with an empty directory. If that does not help,"
	if e.replaced {
		remedy = "If the stream is on other NATS servers, correct --nats, or give this installation its own prefix in --files-bucket. Otherwise restore the stream, or"
	}
	return fmt.Sprintf("%v. %s run klatch cluster recover on the node with the most recent data", e.cause, remedy)
}

// follow applies the stream's events to the store.
func (n *Node) follow(ctx context.Context) {
	defer n.consumers.removals.Wait()
	for failures := 0; ctx.Err() == nil; {
		select {
		case <-n.wakeFollower: // the checks that it asks for follow
		default:
		}
		known := n.knownPosition()
		end, err := n.attach(ctx)
		if err == nil && !n.state().followed {
			err = n.bootstrap(ctx)
		}
		if err == nil {
			err = n.readFrom(ctx, end, known)
		}
		var missing missingError
		switch {
		case ctx.Err() != nil, errors.Is(err, errAgain):
		case errors.As(err, &missing):
			n.repair(ctx, missing)
		default:
			s := n.state()
			if failures++; s.detached == nil {
				failures = 0
			}
			if failures > 1 && s.offline == nil && (s.followed || !errors.As(err, new(settingError))) && n.firstInAMinute("follow") {
				n.log.Warn("cannot read the stream: retrying", "err", err)
			}
			n.update(func() {
				if n.detached = err; !n.admitted {
					n.missing = nil // it would hide this error
				}
			})
			n.backOff(ctx, failures)
		}
	}
}

// backOff waits before the follower's next attempt, which adds a barrier to the stream. It retries quickly
// for as long as an election takes.
func (n *Node) backOff(ctx context.Context, failures int) {
	retry.Sleep(ctx, retryDelay)
	if failures >= quickRetries {
		select {
		case <-ctx.Done():
		case <-n.wakeFollower:
		case <-time.After(slowRetry):
		}
	}
}

// delivery is a message of the stream.
type delivery struct {
	mark
	count   uint64 // of the consumer's messages
	subject string
	data    []byte
	best    bool // no server has a better next message, and the operator has accepted the loss
}

func (n *Node) deliveryOf(m natsjs.Msg) (delivery, error) {
	meta, err := m.Metadata()
	if err != nil {
		return delivery{}, err
	}
	return delivery{
		mark: mark{meta.Sequence.Stream, meta.Timestamp.UnixNano()}, count: meta.Sequence.Consumer,
		subject: strings.TrimPrefix(m.Subject(), n.prefix), data: m.Data(),
	}, nil
}

// reader is one consumer of the stream.
type reader struct {
	*Node
	server string // that it reads from
	queue  chan delivery
	space  *semaphore.Weighted // of the queue, in bytes
	failed chan error
	floors floorParts
	count  uint64 // messages taken from the queue
}

// readFrom reads the stream until something goes wrong. The store must cover known once it has passed end.
func (n *Node) readFrom(ctx context.Context, end uint64, known engine.Position) error {
	c, err := n.openConsumer(ctx)
	if err != nil {
		return explainRequest(err)
	}
	r := &reader{Node: n, server: c.server, floors: floorParts{}, queue: make(chan delivery, queueMessages), space: semaphore.NewWeighted(queueBytes), failed: make(chan error, 1)}
	err = r.readAll(ctx, c, end, known)
	n.removeConsumer(ctx, c.config)
	if missing, ok := errors.AsType[missingError](err); ok && missing.instead != nil {
		return r.searchReplicas(ctx, missing)
	}
	return err
}

func (r *reader) readAll(ctx context.Context, c consumer, end uint64, known engine.Position) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	consuming, err := r.consume(ctx, c)
	if err != nil {
		return explainRequest(err)
	}
	defer func() { cancel(); consuming.Stop(); <-consuming.Closed() }()
	watchdog := time.NewTicker(tick)
	defer watchdog.Stop()
	var due uint64 // the stream had this message at the last tick
	var seen engine.Position
	for reached, idle := false, false; ; {
		if !reached && r.state().read.Seq >= end {
			reached = true
			r.reachEnd(ctx, known)
		}
		select {
		case first := <-r.queue:
			if err := r.apply(ctx, r.take(first)); err != nil {
				return err
			}
			idle = false
		case <-watchdog.C:
			// The consumer may be on a server that is gone or cut off, or the stream may have lost
			// events that other nodes have. Attaching again finds out.
			s := r.state()
			if len(r.queue) == 0 && (idle && s.read.Seq < due || reached && s.read.Seq >= s.end && !r.store.Position().Covers(seen)) {
				return errAgain
			}
			due, seen, idle = s.end, r.knownPosition(), true
		case <-r.wakeFollower:
			return errAgain
		case err := <-r.failed:
			return explainRequest(err)
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

// consume fills the queue from a consumer.
func (r *reader) consume(ctx context.Context, c consumer) (natsjs.ConsumeContext, error) {
	fail := func(err error) {
		select {
		case r.failed <- err:
		default:
		}
	}
	return c.Consume(func(m natsjs.Msg) {
		d, err := r.deliveryOf(m)
		if err != nil {
			fail(err)
			return
		}
		if r.space.Acquire(ctx, d.weight()) == nil {
			select {
			case r.queue <- d:
			case <-ctx.Done():
			}
		}
	}, natsjs.PullMaxBytes(max(queueBytes, 2*r.conn.MaxPayload())), natsjs.ConsumeErrHandler(func(_ natsjs.ConsumeContext, err error) { fail(err) }))
}

func (d delivery) weight() int64 { return min(int64(len(d.data)), queueBytes) }

func (d delivery) malformed(err error) error {
	return missingError{cause: fmt.Errorf("message %d of the stream cannot be read: %w", d.Seq, err), damage: true, instead: new(d)}
}

// garbled reports whether the message should hold events, and cannot be split into any.
func (d delivery) garbled() bool {
	_, err := peering.ParseEvents(d.data)
	return err != nil && strings.HasPrefix(d.subject, subjectEvents)
}

// take returns the first message and those that wait behind it.
func (r *reader) take(first delivery) []delivery {
	all, weight := []delivery{first}, first.weight()
	for range len(r.queue) {
		d := <-r.queue
		all, weight = append(all, d), weight+d.weight()
	}
	r.space.Release(weight)
	return all
}

// progress is the effect of messages that have been checked, and not applied yet.
type progress struct {
	read   mark
	base   mark
	have   engine.Position // of the store, afterwards
	stored engine.Position
	events []*engine.Event
	oldest []oldestEvent // of each message with events
}

// apply applies messages in one write, up to the first one that does not fit.
func (r *reader) apply(ctx context.Context, messages []delivery) (stopped error) {
	s := r.state()
	p := progress{read: s.read, have: r.store.Position(), stored: s.stored}
	for _, d := range messages {
		if r.count++; d.count != r.count || d.Seq <= p.read.Seq {
			stopped = errAgain // lost on its way here, or from a server that lags
			break
		}
		if stopped = r.check(&p, d, s.recovering); stopped != nil {
			break
		}
		p.read = d.mark
	}
	if len(p.events) > 0 {
		r.update(func() { r.stored = r.stored.Merge(p.stored) }) // first, or the shipper would send them back
		if _, err := r.engine.Apply(ctx, p.events); err != nil {
			return fmt.Errorf("apply events: %w", err)
		}
	}
	r.update(func() {
		r.noteEvents(p.oldest)
		if p.read != r.read {
			r.missing, r.detached = nil, nil
		}
		if r.read, r.stored = p.read, r.stored.Merge(p.stored); p.base != (mark{}) {
			if r.baseRead = p.base; !r.base.reaches(p.base) {
				r.noteBase(p.base)
			}
			r.wakeKeeper.send()
		}
	})
	return stopped
}

// check adds a message to p. With skip it leaves out what does not fit, instead of returning an error,
// unless another server may have a better message.
func (r *reader) check(p *progress, d delivery, skip bool) error {
	if d.Seq != p.read.Seq+1 && !d.best {
		return missingError{cause: fmt.Errorf("the stream lacks its messages %d to %d", p.read.Seq+1, d.Seq-1), instead: new(d)}
	}
	var err error
	switch {
	case strings.HasPrefix(d.subject, subjectEvents):
		err = r.checkEvents(p, d, skip)
	case d.subject == subjectBase:
		err = p.checkBase(d)
	case d.subject == subjectFloor:
		r.addFloor(string(d.data))
	case d.subject == subjectFloorPart:
		if floor, complete := r.floors.add(d.data); complete {
			r.addFloor(floor.String())
		}
	}
	if missing, _ := errors.AsType[missingError](err); skip && (d.best || missing.instead == nil) {
		return nil
	}
	return err
}

func (r *reader) checkEvents(p *progress, d delivery, skip bool) error {
	events, err := peering.ParseEvents(d.data)
	if err != nil && !d.best {
		return d.malformed(err)
	}
	if len(events) > 0 {
		oldest := slices.MinFunc(events, func(a, b *engine.Event) int { return cmp.Compare(a.Stamp, b.Stamp) })
		p.oldest = append(p.oldest, oldestEvent{d.Seq, oldest.Stamp})
	}
	for _, e := range events {
		switch have := p.have.Seq(e.Origin); {
		case e.Seq > have+1 && skip:
			continue
		case e.Seq > have+1:
			return missingError{cause: fmt.Errorf("the stream lacks the events %d to %d of %s, before its message %d", have+1, e.Seq-1, e.Origin, d.Seq), damage: true}
		case e.Seq == have+1:
			if err = r.store.DecodePayload(e); err == nil {
				p.events, p.have = append(p.events, e), p.have.With(e.Origin, e.Seq)
			}
		}
		if err != nil {
			break
		}
		if e.Seq > p.stored.Seq(e.Origin) {
			p.stored = p.stored.With(e.Origin, e.Seq)
		}
	}
	if err != nil {
		return d.malformed(err)
	}
	return nil
}

func (p *progress) checkBase(d delivery) error {
	position, err := engine.ParsePosition(string(d.data))
	switch {
	case err != nil:
		return d.malformed(err)
	case !p.have.Covers(position):
		return missingError{cause: fmt.Errorf("this node lacks %d events from before message %d of the stream, and finds no snapshot with them yet", position.Behind(p.have), d.Seq)}
	}
	p.base, p.stored = d.mark, p.stored.Merge(position)
	return nil
}

// reachEnd is called when the follower has read all that was acknowledged before it attached.
func (n *Node) reachEnd(ctx context.Context, known engine.Position) {
	s := n.state()
	if behind := known.Behind(n.store.Position()); behind > 0 {
		n.noteDamage(fmt.Errorf("other nodes have %d events that it lacks", behind))
		n.fetchAll(ctx)
	}
	if !s.followed {
		n.useFloor(ctx, n.newestFloor())
	}
	have := n.store.Position()
	n.update(func() {
		if s.recovering {
			n.stored, n.recovering = have, false
			n.damage++
		}
		n.followed, n.current, n.missing, n.detached = true, true, nil, nil
	})
	n.wakeShipper.send()
	n.wakeKeeper.send()
	n.wakeStatus.send()
}
