package jetstream

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	natsjs "github.com/nats-io/nats.go/jetstream"

	"github.com/klatch-chat/klatch/engine"
)

const (
	// A snapshot is due after snapshotAfter events or messages, or after a tenth of all events if that is
	// more. So all snapshots together cost a constant factor of the writes.
	snapshotAfter = 20_000
	snapshotShare = 10
	// snapshotAge is when a snapshot is due after any write.
	snapshotAge = 24 * time.Hour
	// keeperRest is how long a node that could not write a snapshot leaves that to the others.
	keeperRest = time.Minute
)

// keep repairs the stream, writes snapshots, and trims the stream.
func (n *Node) keep(ctx context.Context) {
	var deleted deletions
	every(ctx, n.wakeKeeper, func() {
		err := n.keepOnce(ctx, &deleted)
		if err == nil || ctx.Err() != nil {
			return
		}
		if n.firstInAMinute("keep") {
			n.log.Error("could not write a snapshot, or trim the stream", "err", err)
		}
		n.update(func() { n.failures, n.failedAt = n.failures+1, time.Now() })
		pause(ctx, tick)
	})
}

func (n *Node) keepOnce(ctx context.Context, deleted *deletions) error {
	s := n.state()
	if !s.current || s.offline != nil || s.ahead != nil {
		return nil
	}
	if s.damage != s.reported {
		if err := n.publishBase(ctx, s); !isFull(err) {
			return err
		}
	}
	lost, err := deleted.last(ctx, s)
	if err != nil {
		return err
	}
	mine := n.leads() || s.unreadable != ""
	if s.base == (mark{}) && !(mine && n.snapshotDue(s, lost)) {
		return nil
	}
	// Another node may have written one.
	if _, err := n.listSnapshots(ctx); err != nil {
		return err
	}
	if s = n.state(); !mine || !s.current || !n.snapshotDue(s, lost) {
		return nil
	}
	if s.intact() && len(s.snapshots) > 0 && lost > s.snapshots[0].Mark.Seq {
		n.noteDamage(fmt.Errorf("its message %d was deleted before a snapshot had it", lost))
		return nil
	}
	if s.read.Seq < s.base.Seq {
		return nil // the follower is about to pass it
	}
	start := time.Now()
	m, err := n.writeSnapshot(ctx, s.read, !s.intact() || s.full)
	if err != nil {
		return errors.Join(err, n.removeSnapshot(ctx, m.ID))
	}
	n.log.Info("snapshot written", "snapshot", m.ID, "events", m.Position.Behind(engine.Position{}), "took", time.Since(start).Round(time.Millisecond))
	n.update(func() { n.unreadable = "" })
	n.wakeKeeper.send()
	return n.trim(ctx, m.ID)
}

// publishBase tells all nodes that the stream may lack events which this node has.
func (n *Node) publishBase(ctx context.Context, s logState) error {
	seq, err := n.publish(ctx, subjectBase, []byte(n.store.Position().Within(s.stored).String()))
	if err != nil {
		return explainRequest(err)
	}
	reading, cancel := context.WithTimeout(ctx, writeTimeout)
	defer cancel()
	// Once the follower has read it, the base stops acknowledgements. Its place alone proves nothing: that
	// may still be in the stream that was replaced.
	if n.wait(reading, func() bool { return n.baseRead != s.baseRead && n.baseRead.Seq >= seq }) == nil {
		n.update(func() { n.reported = s.damage })
	}
	n.wakeKeeper.send()
	return nil
}

// deletions finds the last message that the stream no longer has.
type deletions struct {
	count int
	seq   uint64
}

func (d *deletions) last(ctx context.Context, s logState) (uint64, error) {
	if state := s.info.State; state.NumDeleted != d.count {
		info, err := s.stream.Info(ctx, natsjs.WithDeletedDetails(true))
		if err != nil {
			return 0, explainRequest(err)
		}
		d.count, d.seq = state.NumDeleted, slices.Max(append(info.State.Deleted, 0))
	}
	return max(d.seq, max(s.info.State.FirstSeq, 1)-1), nil
}

// snapshotDue reports whether a snapshot is due. lost is the last message that the stream no longer has.
func (n *Node) snapshotDue(s logState, lost uint64) bool {
	if len(s.snapshots) == 0 || s.base != (mark{}) || s.unreadable != "" || len(s.snapshots) == 1 && lost > 0 {
		return true
	}
	newest, older, have := s.snapshots[0], s.snapshots[min(1, len(s.snapshots)-1)], n.store.Position()
	limit := max(n.cfg.snapshotAfter, have.Behind(engine.Position{})/snapshotShare)
	c, state := s.info.Config, s.info.State
	tight := s.full || c.MaxBytes > 0 && state.Bytes > uint64(c.MaxBytes)/2 || c.MaxMsgs > 0 && state.Msgs > uint64(c.MaxMsgs)/2
	return have.Behind(newest.Position) >= limit || s.read.Seq >= newest.Mark.Seq+limit ||
		s.read.Seq > older.Mark.Seq && (tight || lost > older.Mark.Seq || n.cfg.Now().Sub(newest.Created) > snapshotAge)
}

// trim keeps the two newest snapshots that are readable, and the stream from the older one on. It removes
// everything else. verified names a snapshot that has just been read.
func (n *Node) trim(ctx context.Context, verified string) error {
	all, err := n.listSnapshots(ctx)
	if err != nil {
		return err
	}
	stream := n.state().stream
	var kept []manifest
	var obsolete []string
	for _, m := range all {
		if len(kept) < 2 && m.ID != verified {
			err = n.readSnapshot(ctx, m, func([]byte) error { return nil })
		}
		switch {
		case len(kept) == 2, errors.Is(err, errUnreadable):
			obsolete, err = append(obsolete, m.ID), nil
		case err != nil:
			return err
		default:
			kept = append(kept, m)
		}
	}
	if len(kept) == 2 {
		for _, m := range kept {
			if same, err := has(ctx, stream, m.Mark); !same {
				return err // one is from before the stream was replaced
			}
		}
		// The snapshot's own message stays: it proves that the stream is the same.
		if err := stream.Purge(ctx, natsjs.WithPurgeSequence(max(2, min(kept[0].Mark.Seq, kept[1].Mark.Seq)))); err != nil {
			return explainRequest(err)
		}
		n.update(func() { n.full = false })
		if err := n.refreshInfo(ctx); err != nil {
			return explainRequest(err)
		}
	}
	for _, id := range obsolete {
		err = errors.Join(err, n.removeSnapshot(ctx, id))
	}
	return errors.Join(err, n.removeAbandoned(ctx))
}

func (n *Node) removeSnapshot(ctx context.Context, id string) error {
	if id == "" {
		return nil
	}
	if err := n.cfg.Objects.Remove(ctx, manifestsDir+id); err != nil {
		return err
	}
	parts, err := n.cfg.Objects.List(ctx, partsDir+id+"/")
	for name := range parts {
		err = errors.Join(err, n.cfg.Objects.Remove(ctx, partsDir+id+"/"+name))
	}
	return err
}

// removeAbandoned removes snapshots without a readable manifest, when nobody has worked on them for a day.
func (n *Node) removeAbandoned(ctx context.Context) error {
	parts, err := n.cfg.Objects.List(ctx, partsDir)
	if err != nil {
		return err
	}
	whole, err := n.listSnapshots(ctx)
	if err != nil {
		return err
	}
	abandoned := map[string]bool{}
	for name, written := range parts {
		id, _, _ := strings.Cut(name, "/")
		if was, seen := abandoned[id]; was || !seen {
			abandoned[id] = n.cfg.Now().Sub(written) > snapshotAge
		}
	}
	for id, old := range abandoned {
		if old && !slices.ContainsFunc(whole, func(m manifest) bool { return m.ID == id }) {
			err = errors.Join(err, n.removeSnapshot(ctx, id))
		}
	}
	return err
}
