package jetstream

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	natsjs "github.com/nats-io/nats.go/jetstream"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/restore/rewindmark"
)

// attach finds the stream, and checks that it is the one that the node has read so far. It returns the
// number of a message that follows all acknowledged ones.
func (n *Node) attach(ctx context.Context) (end uint64, err error) {
	before := n.state()
	var bound binding
	var shared bool
	if !before.admitted {
		if bound, shared, err = n.examineBinding(ctx, before.recovering); err != nil {
			return 0, err
		}
		// Before the stream is read: a founder publishes its base first, and then writes a snapshot.
		if before.snapshots, err = n.listSnapshots(ctx); err != nil {
			return 0, err
		}
		if len(before.snapshots) > 0 {
			if err := n.checkHistory(before.snapshots, engine.Position{}); err != nil {
				return 0, err
			}
		}
		if !shared && n.state().contested && !before.recovering {
			return 0, n.lost(before) // the other installation may only be restarting
		}
	}
	stream, err := n.js.Stream(ctx, n.cfg.Stream)
	if errors.Is(err, natsjs.ErrStreamNotFound) {
		if !before.admitted && !before.recovering && len(before.marks()) > 0 {
			return 0, n.lost(before) // the operator may want to restore the stream instead
		}
		if !before.admitted {
			if err := n.checkName(ctx); err != nil {
				return 0, err
			}
		}
		stream, err = n.createStream(ctx)
	}
	if err != nil {
		return 0, explainRequest(err)
	}
	info := stream.CachedInfo()
	if err := n.checkStream(info.Config); err != nil {
		return 0, err
	}
	if before.stream == nil {
		n.reportRisks(info.Config)
	}
	n.update(func() { n.stream = stream })
	n.noteInfo(info)
	if end, err = n.publish(ctx, subjectBarrier, nil); isFull(err) {
		end, err = info.State.LastSeq, nil // a node must start, to write the snapshots that make space
	}
	if err != nil {
		return 0, explainRequest(err)
	}
	base, text, err := n.lastOf(ctx, stream, subjectBase)
	if err != nil {
		return 0, explainRequest(err)
	}
	if !before.admitted {
		position, _ := engine.ParsePosition(string(text)) // the follower reports a malformed one
		if err := n.mayJoin(ctx, stream, before, checkpoint{base, position}); err != nil {
			return 0, err
		}
		if err := n.bind(ctx, stream, before, bound, shared); err != nil {
			return 0, err
		}
		if n.cfg.Admitted != nil {
			if err := n.cfg.Admitted(ctx); err != nil {
				return 0, err
			}
		}
		n.update(func() { n.admitted = true })
	}
	same, err := has(ctx, stream, before.read)
	if err != nil {
		return 0, explainRequest(err)
	}
	if !same {
		n.noteDamage(fmt.Errorf("it was deleted or rolled back: message %d is not the one that this node has read", before.read.Seq))
	}
	n.update(func() {
		if !same {
			n.read, n.current, n.erasure.Last = mark{}, false, 0
		}
		n.end = end
		n.noteBase(base)
	})
	return end, nil
}

// marks returns the latest messages that the node knows the stream to have had.
func (s *logState) marks() (marks []mark) {
	if s.read != (mark{}) {
		marks = append(marks, s.read)
	}
	if len(s.snapshots) > 0 {
		marks = append(marks, s.snapshots[0].Mark)
	}
	return marks
}

// mayJoin decides whether a starting node may use the stream, and founds the installation if it is new.
func (n *Node) mayJoin(ctx context.Context, stream natsjs.Stream, s logState, base checkpoint) error {
	repaired := base.Mark.Time
	if len(s.snapshots) > 0 {
		repaired = max(repaired, s.snapshots[0].Mark.Time)
	}
	for _, m := range s.marks() {
		same, err := hasOwn(ctx, stream, m)
		if err != nil {
			return explainRequest(err)
		}
		// Unless a later base or snapshot says that running nodes have repaired it, nobody knows what is lost.
		if !same && repaired <= m.Time && !s.recovering {
			return n.lost(s)
		}
	}
	if len(s.snapshots) == 0 {
		if base.Mark == (mark{}) && stream.CachedInfo().State.FirstSeq <= 1 {
			return n.found(ctx)
		}
		if _, err := n.cfg.Streams.Get(ctx, n.cfg.Stream); errors.Is(err, engine.ErrNotFound) {
			return settingErrorf("the stream %s is in use, but the bucket has none of its snapshots: give all nodes the same --files-bucket", n.cfg.Stream)
		} else if err != nil {
			return err
		}
		if err := n.checkHistory(nil, base.Position); err != nil {
			return err
		}
	}
	return nil
}

// checkHistory refuses a store that has no event in common with the snapshots or the first base.
func (n *Node) checkHistory(snapshots []manifest, history engine.Position) error {
	for _, m := range snapshots {
		history = history.Merge(m.Position)
	}
	if restored, err := rewindmark.Get(n.store); err != nil {
		return err
	} else if restored != 0 && history.Seq(restored) == 0 {
		return settingErrorf("the data directory was restored to an earlier time, and the stream %s would undo that. To keep the earlier state, stop all nodes, and start this one first, with an unused --nats-stream. To keep the present state, use an empty directory", n.cfg.Stream)
	}
	// Before the first snapshot of a new installation, its nodes have only each other's keys.
	have := n.store.Position()
	onlyKeys := n.empty || history.IsZero() && have.Behind(engine.Position{}) == uint64(countOrigins(have))
	if onlyKeys || !have.Within(history).Equal(engine.Position{}) {
		return nil
	}
	return settingErrorf("the data directory and the stream %s, or its snapshots in the bucket, belong to different installations. To join the stream's, use an empty directory. To move this one to NATS, choose an unused --nats-stream, and start this node before any other", n.cfg.Stream)
}

// checkName keeps an empty node from founding a second installation in a bucket: a typing error is more
// likely, and a load balancer would send users there. A node with data may succeed a stream that has stopped.
func (n *Node) checkName(ctx context.Context) error {
	names, err := n.cfg.Streams.List(ctx, "")
	if _, own := names[n.cfg.Stream]; err != nil || own || len(names) == 0 {
		return err
	}
	if n.empty {
		return settingErrorf("the bucket belongs to the stream %s, not to %s: correct --nats-stream, or give a new installation its own prefix in --files-bucket",
			strings.Join(slices.Sorted(maps.Keys(names)), " and "), n.cfg.Stream)
	}
	if n.cfg.Running == nil {
		return nil
	}
	for name := range names {
		if running, err := n.cfg.Running(ctx, name); err != nil || running {
			return cmp.Or(err, settingErrorf("a running installation uses this bucket prefix, with the stream %s. Give this one its own prefix in --files-bucket. To replace the other installation, first stop all its nodes, and wait a minute", name))
		}
	}
	return nil
}

// found publishes the first base, unless another node is faster. The data that the node brings along goes
// into the first snapshot, not through the stream.
func (n *Node) found(ctx context.Context) error {
	var brought engine.Position
	if !n.empty {
		brought = n.store.Position()
	}
	if err := n.checkName(ctx); err != nil {
		return err
	}
	if n.empty && n.cfg.RestoreAdvice != "" {
		return settingErrorf("this node and the stream %s are empty, but a backup exists: %s", n.cfg.Stream, n.cfg.RestoreAdvice)
	}
	if err := rewindmark.Set(n.store, 0); err != nil { // the new stream has no later events
		return err
	}
	if err := n.cfg.Streams.Put(ctx, n.cfg.Stream, nil); err != nil {
		return err
	}
	if _, err := n.publishBases(ctx, brought, natsjs.WithExpectLastSequencePerSubject(0)); err != nil {
		if code := errorCode(err); code == natsjs.JSErrCodeStreamWrongLastSequence || code == natsjs.JSErrCodeStreamWrongLastSequenceConstant {
			return errAgain
		}
		return explainRequest(err)
	}
	n.log.Info("founded an installation on the stream", "stream", n.cfg.Stream, "events", brought.Behind(engine.Position{}))
	return errAgain // to read the base like any other node
}

// noteBase records the last base, unless a snapshot follows it.
func (s *logState) noteBase(base mark) {
	if s.base = base; len(s.snapshots) > 0 && s.snapshots[0].Mark.reaches(base) {
		s.base = mark{}
	}
}

// lost returns the error of a starting node whose stream was deleted or rolled back.
func (n *Node) lost(s logState) error {
	var last time.Time
	for _, m := range s.marks() {
		if at := time.Unix(0, m.Time); at.After(last) {
			last = at
		}
	}
	return missingError{cause: fmt.Errorf("the stream %s was deleted or rolled back, and this node knows no writes after %s", n.cfg.Stream, last.UTC().Format(time.RFC3339)), replaced: true}
}
