package jetstream

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/lib/retry"
)

// An erasure ends when the bucket has only snapshots of erased stores, and the stream no message with an
// event up to the order. So it is two snapshots and a trim, which the keeper does like any others. It
// does them again whenever such an event or an unerased snapshot turns up later.

const (
	// paddingBytes is more than a block of a stream's files (8 MiB). A NATS server removes trimmed messages
	// from its disk only with their whole block. As much also makes it compact the stream's Raft log
	// (nats-server 2.15: filestore.go, compactLocked; jetstream_cluster.go, monitorStream).
	paddingBytes = 8<<20 + batchBytes
	// readersTimeout is how long a trim waits for slow nodes. Afterwards they fetch from others.
	readersTimeout = 10 * time.Second
)

// erasure is what a node knows about the latest order.
type erasure struct {
	Order engine.ID `json:"order"`
	// Last is the number of the last message that has an event up to Order, or a higher one.
	Last uint64 `json:"last"`
}

// eraseState is the part of logState for erasures.
type eraseState struct {
	erasure  erasure
	finished erasure // the last one of which the stream and the bucket were found clean
	erasing  bool    // this node is ready to write the snapshots that are due for it
	writing  bool    // this node is writing a snapshot
	news     uint64  // counts the times that another node has reported a new snapshot
	written  uint64  // counts the snapshots of this process
}

// noteOrder records an order. Any message that has been read may have an event up to it.
func (s *logState) noteOrder(order engine.ID) {
	if order.Compare(s.erasure.Order) > 0 {
		s.erasure = erasure{order, s.read.Seq}
	}
}

// noteEvents records messages that have just been read, each with the stamp of its oldest event.
func (s *logState) noteEvents(messages []oldestEvent) {
	for _, m := range messages {
		if m.stamp <= s.erasure.Order.Stamp() {
			s.erasure.Last = m.seq
		}
	}
}

type oldestEvent struct {
	seq   uint64
	stamp engine.Stamp
}

// wanted returns the erasure, with what the writer of the newest snapshot knew about it: a node that has
// started from that snapshot has not read the messages before it.
func (s *logState) wanted() erasure {
	e := s.erasure
	if len(s.snapshots) > 0 {
		if m := s.snapshots[0]; m.Erased.Order == e.Order && m.Mark.Seq <= s.end {
			e.Last = max(e.Last, m.Erased.Last)
		}
	}
	return e
}

// cleanSnapshots returns how many of the newest snapshots hold nothing that the erasure removes, and allow
// a trim of all messages that do.
func (s *logState) cleanSnapshots() int {
	e := s.wanted()
	if i := slices.IndexFunc(s.snapshots, func(m manifest) bool { return m.Erased.Order != e.Order || m.Mark.Seq <= e.Last }); i >= 0 {
		return i
	}
	return len(s.snapshots)
}

// Erase returns when neither the stream nor the bucket's snapshots hold what the store has erased for an
// order. Call it on every node after the store's erasure; one of them does the work. After an error that
// matches engine.ErrUnavailable, erase the store again if it needs that, and call Erase again.
func (n *Node) Erase(ctx context.Context, order engine.ID) error {
	if n.cfg.Erased == nil {
		return errors.New("jetstream: Erase needs Config.Erased")
	}
	// The order must not be lost with this node, and the follower must have seen this node's older events.
	limited, cancel := context.WithTimeout(ctx, 2*writeTimeout)
	defer cancel()
	if err := n.Flush(limited); err != nil {
		return cannotErase(err)
	}
	if _, current := n.Latest(limited); !current && !n.state().full {
		return cannotErase(cmp.Or(n.state().offline, errNoResponse))
	}
	failures := n.state().failures
	n.update(func() { n.noteOrder(order); n.finished = erasure{} })
	n.wakeStatus.send()
	for n.wakeKeeper.send(); ; {
		if !n.hasErased(n.state().erasure.Order) {
			return cannotErase(errors.New("this node has received old events, or a later order, and must erase its store again"))
		}
		var result error
		patient, cancel := context.WithTimeout(ctx, tick)
		err := n.wait(patient, func() bool {
			switch {
			case n.closed || n.offline != nil || n.missing != nil:
				result = cannotErase(cmp.Or(n.offline, n.missing, errors.New("this node is closing")))
			case n.failures != failures:
				result = fmt.Errorf("erase the stream: %w", n.failure)
			}
			return result != nil || n.finished.Order.Compare(order) >= 0 && n.finished == n.erasure
		})
		if cancel(); err == nil || ctx.Err() != nil {
			return cmp.Or(result, ctx.Err())
		}
	}
}

func cannotErase(cause error) error {
	return unavailable(fmt.Sprintf("the NATS stream cannot be erased now: %v", cause))
}

// hasErased reports whether the store holds nothing that an order removes.
func (n *Node) hasErased(order engine.ID) bool {
	if order.IsZero() || n.cfg.Erased == nil {
		return order.IsZero()
	}
	erased, err := n.cfg.Erased(order)
	return erased && err == nil // the store's own erasure reports an error
}

// postponed reports whether a snapshot that is due should wait for the store's erasure. One that writes
// depend on does not, and is replaced afterwards.
func (k *keeper) postponed(s logState) bool {
	needed := !s.intact() || s.tight() || s.unreadable != "" || len(s.snapshots) < 2 && s.lastLost() > 0 ||
		len(s.snapshots) == 0 || k.cfg.Now().Sub(s.snapshots[0].Created) > 2*snapshotAge
	return !needed && !k.hasErased(s.erasure.Order)
}

// erase takes the next step of an erasure, if this node is the one to take it.
func (k *keeper) erase(ctx context.Context) error {
	s := k.state()
	able := s.current && s.intact() && cmp.Or(s.offline, s.unreachable, s.ahead) == nil && s.finished != s.erasure && k.hasErased(s.erasure.Order)
	if !able {
		k.offerErasing(false)
		return nil
	}
	if busy, _ := k.othersAtWork(); busy {
		return nil
	}
	if err := k.refreshInfo(ctx); err != nil {
		return nil //nolint:nilerr // the probe reports an outage
	}
	news := k.state().news
	if _, err := k.listSnapshots(ctx); err != nil {
		return err
	}
	s = k.state()
	clean := s.cleanSnapshots()
	if clean == 2 && len(s.snapshots) == 2 && s.info.State.FirstSeq > s.wanted().Last {
		if err := k.removeUnfinished(ctx, s.snapshots); err != nil {
			return err
		}
		k.offerErasing(false)
		k.update(func() {
			if k.news == news {
				k.finished = s.erasure
			}
		})
		return nil
	}
	if !k.offerErasing(true) {
		return nil
	}
	if clean > 0 {
		k.awaitReaders(ctx, s.snapshots[0].Mark)
	}
	if clean < 2 {
		return k.snapshot(ctx, s)
	}
	return k.trim(ctx, "")
}

// offerErasing tells the others whether this node is ready to erase, and reports whether it is its turn.
// It is not on the first call, so that nodes which become ready together hear each other.
func (k *keeper) offerErasing(ready bool) (mine bool) {
	var was bool
	k.update(func() {
		ready = ready && k.mayLeadLocked()
		was, k.erasing = k.erasing, ready
	})
	if was != ready {
		k.wakeStatus.send()
	}
	_, lower := k.othersAtWork()
	return ready && was && !lower
}

// othersAtWork reports whether another node writes a snapshot, and whether one with a lower ID is ready to erase.
func (n *Node) othersAtWork() (writing, lower bool) {
	n.mu.Lock()
	defer n.mu.Unlock()
	for node, p := range n.peers {
		if p.live() {
			writing, lower = writing || p.Writing, lower || p.Erasing && node < n.id
		}
	}
	return writing, lower
}

// awaitReaders waits until the other nodes have read the stream up to a mark, so that a trim does not
// make them refuse writes.
func (k *keeper) awaitReaders(ctx context.Context, at mark) {
	ctx, cancel := context.WithTimeout(ctx, readersTimeout)
	defer cancel()
	_ = k.wait(ctx, func() bool {
		for _, p := range k.peers {
			if p.live() && p.Read != 0 && p.Read < at.Seq {
				return false
			}
		}
		return true
	})
}

// cleanPlace returns the mark for a snapshot, and the erasure that it fulfils if the store is erased. The
// first such snapshot follows padding.
func (k *keeper) cleanPlace(ctx context.Context, s logState) (mark, erasure, error) {
	if s.erasure.Order.IsZero() || !s.intact() || s.full || !k.hasErased(s.erasure.Order) {
		return s.read, erasure{}, nil
	}
	if s.cleanSnapshots() > 0 {
		return s.read, s.wanted(), nil
	}
	last, err := k.pad(ctx, s)
	if isFull(err) { // only snapshots make space, so this one must not fail
		return k.state().read, erasure{}, nil
	}
	if err != nil {
		return mark{}, erasure{}, err
	}
	ctx, cancel := context.WithTimeout(ctx, readersTimeout)
	defer cancel()
	if k.wait(ctx, func() bool { return k.read.Seq >= last }) != nil {
		return mark{}, erasure{}, fmt.Errorf("read the stream up to its message %d: %w", last, errNoResponse)
	}
	now := k.state()
	if now.erasure != s.erasure { // the padding does not follow all that must go
		return now.read, erasure{}, nil
	}
	return now.read, s.wanted(), nil
}

// pad publishes paddingBytes, or half of what the stream's limits leave, and returns the last number.
func (k *keeper) pad(ctx context.Context, s logState) (last uint64, err error) {
	size := min(batchBytes, k.maxPayload.Load())
	count := (paddingBytes + size - 1) / size
	if c, state := s.info.Config, s.info.State; c.MaxBytes > 0 {
		count = min(count, (c.MaxBytes-int64(state.Bytes))/size/2)
	}
	if c, state := s.info.Config, s.info.State; c.MaxMsgs > 0 {
		count = min(count, (c.MaxMsgs-int64(state.Msgs))/2)
	}
	padding := make([]byte, size)
	_, _ = rand.Read(padding) // the Raft log is compressed
	for ; count > 0 && err == nil; count-- {
		start := time.Now()
		_, err = k.publish(ctx, subjectPadding, padding)
		retry.Sleep(ctx, time.Since(start)) // posts take turns with it
	}
	if err == nil || isFull(err) { // the account has no room for more
		last, err = k.publish(ctx, subjectBarrier, nil)
	}
	if err != nil {
		return 0, explainRequest(err)
	}
	return last, nil
}

// removeUnfinished removes what is left of snapshots that began no later than the newest. No node reports
// that it is writing one, so their writers have died, or their manifests are damaged.
func (n *Node) removeUnfinished(ctx context.Context, kept []manifest) error {
	parts, err := n.cfg.Objects.List(ctx, partsDir)
	if err != nil {
		return err
	}
	ids := map[string]bool{}
	for name := range parts {
		id, _, _ := strings.Cut(name, "/")
		began, _, _ := strings.Cut(id, "-")
		ids[id] = began <= kept[0].ID
	}
	for id, older := range ids {
		if older && !slices.ContainsFunc(kept, func(m manifest) bool { return m.ID == id }) {
			err = errors.Join(err, n.removeSnapshot(ctx, id))
		}
	}
	return err
}
