package jetstream

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	natsjs "github.com/nats-io/nats.go/jetstream"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/lib/retry"
)

// The binding is an object beside the snapshots that says whose they are. A stream's name does not: staging
// has the same one. Nor does anything in a data directory or in the stream's settings: copies have that too.
// So the binding names a recent message by its mark, and running nodes renew it, also while NATS is down.
//
// A node shares the binding if its stream has that message, or if a node on its NATS holds it. It then
// holds the binding's ID in memory, and so keeps it when the stream is replaced. Any other node changes
// nothing in the bucket. It may take over, under a new ID, when the last node has released the binding, or
// when it has watched it stay the same for a whole lease; that compares no clocks. Unless its stream
// continues the newest snapshot, it also needs Recover. Nodes that return after that find another ID, and
// leave the bucket alone.
//
// Conditional writes differ between providers, so the last write wins, and the loser notices at its next look.
const (
	bindingName = "binding"
	renewEvery  = 15 * time.Second
	lease       = 4 * renewEvery
	// bindingTimeout limits one look at the binding, so that an outage of the bucket cannot pass for a lease.
	bindingTimeout = 10 * time.Second
)

type binding struct {
	ID       string      `json:"id"` // empty: there is none
	Mark     mark        `json:"mark"`
	Renewed  engine.Time `json:"renewed"`
	Released bool        `json:"released,omitempty"`
	Nodes    recentNodes `json:"nodes,omitempty"`
	// At a takeover, the previous stream may have had writes between LostFrom and LostTo that this one lacks.
	TakenOver engine.Time `json:"taken_over,omitzero"`
	LostFrom  engine.Time `json:"lost_from,omitzero"`
	LostTo    engine.Time `json:"lost_to,omitzero"`
}

// bindingState is the part of logState for the binding.
type bindingState struct {
	held      binding   // as last seen; zero until the node is about to be admitted
	checkedAt time.Time // when it was last seen
	displaced error     // another installation has taken over

	foreign      binding   // that a starting node watches
	foreignSince time.Time // it has been the same since then
	contested    bool      // it was renewed meanwhile
}

var (
	errUnbound   = errors.New("this node has not joined its stream yet")
	errDisplaced = errors.New("another installation has taken over the bucket prefix, so this one stores no files or snapshots: stop that one, start an empty node of this one, and run klatch cluster recover there")
)

// inUseError says that the binding belongs to a stream on another NATS, whose nodes run or may run.
type inUseError struct{ certain bool }

func (e inUseError) Error() string {
	if e.certain {
		return "a running installation uses this bucket prefix, with a stream of the same name on other NATS servers. " +
			"Correct --nats, or give this installation its own prefix in --files-bucket. To replace the other installation, first stop all its nodes"
	}
	return "these NATS servers do not have the stream of the bucket prefix, so this node watches for a minute whether other nodes still use it. " +
		"If NATS has lost the stream, wait: klatch cluster members then says what klatch cluster recover would lose. " +
		"Otherwise correct --nats, or give this installation its own prefix in --files-bucket"
}

// readBinding returns the zero binding if there is none, or a damaged one: running nodes then write it again.
func readBinding(ctx context.Context, objects Objects) (b binding, err error) {
	ctx, cancel := context.WithTimeout(ctx, bindingTimeout)
	defer cancel()
	text, err := objects.Get(ctx, bindingName)
	if err != nil && !errors.Is(err, engine.ErrNotFound) {
		return b, fmt.Errorf("read which stream the bucket belongs to: %w", err)
	}
	if json.Unmarshal(text, &b) != nil {
		b = binding{}
	}
	return b, nil
}

func (n *Node) writeBinding(ctx context.Context, b binding, released bool) (binding, error) {
	if read := n.state().read; read.Time > b.Mark.Time {
		b.Mark = read
	}
	b.Renewed, b.Released = engine.Time(n.cfg.Now().UnixMilli()), released
	b.Nodes = b.Nodes.with(n.id, n.Addr())
	text, err := json.Marshal(b)
	if err != nil {
		return b, err
	}
	ctx, cancel := context.WithTimeout(ctx, bindingTimeout)
	defer cancel()
	return b, n.cfg.Objects.Put(ctx, bindingName, text)
}

// shares reports whether a binding is that of this node's installation. stream is nil if there is none.
func (n *Node) shares(ctx context.Context, stream natsjs.Stream, b binding) (bool, error) {
	n.mu.Lock()
	held := n.held.ID == b.ID
	for _, p := range n.peers {
		held = held || p.live() && p.Binding == b.ID
	}
	n.mu.Unlock()
	if held || stream == nil || b.Mark == (mark{}) {
		return held, nil
	}
	same, err := hasOwn(ctx, stream, b.Mark)
	if err != nil {
		return false, explainRequest(err)
	}
	return same, nil
}

// hasOwn is has for a mark that may be from another stream: a trimmed message is older than those that remain.
func hasOwn(ctx context.Context, stream natsjs.Stream, m mark) (bool, error) {
	if same, err := has(ctx, stream, m); !same {
		return false, err
	}
	info, err := stream.Info(ctx)
	return err == nil && (m.Seq >= info.State.FirstSeq || info.State.Msgs == 0 || m.Time <= info.State.FirstTime.UnixNano()), err
}

// examineBinding returns the binding for a starting node, unless that must keep out of the bucket.
func (n *Node) examineBinding(ctx context.Context, recovering bool) (b binding, shared bool, err error) {
	if b, err = readBinding(ctx, n.cfg.Objects); err != nil {
		n.update(func() { n.foreign = binding{} }) // its nodes may be unable to renew it
		return b, false, err
	}
	if b.ID != "" {
		stream, err := n.js.Stream(ctx, n.cfg.Stream)
		if err != nil && !errors.Is(err, natsjs.ErrStreamNotFound) {
			return b, false, explainRequest(err)
		}
		if shared, err = n.shares(ctx, stream, b); shared || err != nil {
			return b, shared, err
		}
		if err := n.watch(b); err != nil {
			return b, false, err
		}
	}
	if recovering && n.cfg.Unbound != nil {
		if running, err := n.cfg.Unbound(ctx); err != nil {
			return b, false, err
		} else if running {
			n.update(func() { n.recovering = false })
			return b, false, settingErrorf("%w, and wait 70 minutes: their release reports to the bucket only hourly", inUseError{certain: true})
		}
	}
	return b, false, nil
}

// watch returns an error until the nodes of a foreign binding have stopped.
func (n *Node) watch(b binding) (err error) {
	n.update(func() {
		if n.foreign != b {
			n.contested = n.contested || n.foreign.ID != ""
			n.foreign, n.foreignSince = b, time.Now()
		}
		if b.Released || time.Since(n.foreignSince) >= cmp.Or(n.cfg.lease, lease) {
			return
		}
		if err = (inUseError{}); n.contested {
			err, n.recovering = settingError{inUseError{certain: true}}, false
		}
	})
	if errors.As(err, new(settingError)) && n.firstInAMinute("binding") {
		n.log.Error("another installation uses the bucket prefix", "err", err)
	}
	return err
}

// awaitVacancy waits while the node watches a foreign binding. It returns an error if that is in use.
func (n *Node) awaitVacancy(ctx context.Context) (refusal error) {
	err := n.wait(ctx, func() bool {
		inUse, watching := errors.AsType[inUseError](n.detached)
		switch {
		case !watching || n.admitted || n.closed:
		case n.missing != nil:
			n.detached = nil // it is from an earlier attempt
		case inUse.certain:
			refusal = n.detached
		default:
			return false
		}
		return true
	})
	return cmp.Or(err, refusal)
}

// bind makes a starting node hold the binding: the one that it has examined if it shares that, or a new one.
func (n *Node) bind(ctx context.Context, stream natsjs.Stream, s logState, b binding, shared bool) (err error) {
	if !shared {
		if b, err = n.newBinding(ctx, stream, s, b); err != nil {
			return explainRequest(err)
		}
	}
	// A bucket that takes no writes need not keep a node of the same stream from serving messages.
	if b, err = n.writeBinding(ctx, b, false); err != nil && !shared {
		return err
	}
	n.update(func() { n.held, n.checkedAt = b, time.Now() })
	return nil
}

func (n *Node) newBinding(ctx context.Context, stream natsjs.Stream, s logState, old binding) (b binding, err error) {
	b.ID = rand.Text()
	if b.Mark, _, err = n.lastOf(ctx, stream, subjectBarrier); err != nil || old.ID == "" && !s.recovering {
		return b, err
	}
	known, _, err := n.lastOf(ctx, stream, subjectEvents+"*")
	for _, m := range s.marks() {
		known.Time = max(known.Time, m.Time)
	}
	b.TakenOver = engine.Time(n.cfg.Now().UnixMilli())
	b.LostFrom, b.LostTo = engine.Time(time.Unix(0, known.Time).UnixMilli()), b.TakenOver
	if old.Released {
		b.LostTo = old.Renewed
	}
	return b, err
}

// checkBinding reads the binding, and returns an error unless this node still holds it.
func (n *Node) checkBinding(ctx context.Context) (binding, error) {
	s := n.state()
	if s.held.ID == "" {
		return binding{}, errUnbound
	}
	b, err := readBinding(ctx, n.cfg.Objects)
	if err != nil {
		return b, err
	}
	b = cmp.Or(b, s.held)
	shared, err := n.shares(ctx, s.stream, b)
	if err != nil {
		return b, err
	}
	if !shared {
		if n.update(func() { n.displaced, n.checkedAt = errDisplaced, time.Time{} }); n.firstInAMinute("binding") {
			n.log.Error("another installation uses the bucket prefix", "err", errDisplaced)
		}
		return b, errDisplaced
	}
	n.update(func() { n.held, n.checkedAt, n.displaced = b, time.Now(), nil })
	return b, nil
}

func (n *Node) renewBinding(ctx context.Context, released bool) error {
	b, err := n.checkBinding(ctx)
	if err == nil {
		_, err = n.writeBinding(ctx, b, released)
	}
	return err
}

// keepBinding renews the binding whenever no other node has. Uploads and snapshots report a bucket that is down.
func (n *Node) keepBinding(ctx context.Context) {
	var last binding
	for ; ctx.Err() == nil; retry.Sleep(ctx, cmp.Or(n.cfg.renewEvery, renewEvery)) {
		b, err := n.checkBinding(ctx)
		if err == nil && (b == last || b.Released || last.ID == "" || b.Nodes.addresses()[n.id] == "") {
			if time.Since(time.Unix(0, n.state().read.Time)) > lease { // a backup of an idle stream has its last message
				limited, cancel := context.WithTimeout(ctx, requestTimeout)
				n.Latest(limited)
				cancel()
			}
			if b, err = n.writeBinding(ctx, b, false); err != nil {
				b = binding{}
			}
		}
		last = b
	}
}

// releaseBinding spares a successor the lease, if this node was the last one and has left in order.
func (n *Node) releaseBinding() {
	n.mu.Lock()
	last := n.leftEchoed
	for _, p := range n.peers {
		last = last && (p.Left || p.Draining)
	}
	n.mu.Unlock()
	if last {
		ctx, cancel := context.WithTimeout(context.Background(), tick)
		defer cancel()
		_ = n.renewBinding(ctx, true) // or it expires
	}
}

// Bound returns nil if the bucket belongs to this node's stream. Nothing there may be changed otherwise.
func (n *Node) Bound(ctx context.Context) (err error) {
	if time.Since(n.state().checkedAt) > cmp.Or(n.cfg.renewEvery, renewEvery) {
		_, err = n.checkBinding(ctx)
	}
	return err
}

// Missed reports whether this stream has taken over the bucket since a time, and lacks the writes that the
// previous one had at another. That one may only be down, and still need the files from then.
func (n *Node) Missed(at, since time.Time) bool {
	b := n.state().held
	// A bucket rounds its times down to seconds.
	return b.TakenOver.Std().After(since) && !at.Before(b.LostFrom.Std().Truncate(time.Second)) && at.Before(b.LostTo.Std())
}

// Usage is what a bucket says about a stream.
type Usage struct {
	History engine.Position // the events in its snapshots
	Renewed time.Time       // when a node last renewed the binding; long ago if none has
	Running bool            // that was within the lease, and the node has not stopped in order
}

// Inspect describes the stream whose Config.Objects these are. It needs no access to NATS.
func Inspect(ctx context.Context, objects Objects) (u Usage, err error) {
	b, err := readBinding(ctx, objects)
	if err != nil {
		return u, err
	}
	u.Renewed, u.Running = b.Renewed.Std(), !b.Released && time.Since(b.Renewed.Std()) < lease
	names, err := objects.List(ctx, manifestsDir)
	for id := range names {
		m, err := readManifest(ctx, objects, id)
		if err != nil && !errors.Is(err, errUnreadable) {
			return u, err
		}
		u.History = u.History.Merge(m.Position)
	}
	return u, err
}
