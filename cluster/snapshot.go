package cluster

import (
	"context"
	"errors"
	"io"
	"sync/atomic"
	"time"

	"github.com/klatch-chat/klatch/cluster/internal/peering"
	"github.com/klatch-chat/klatch/engine"
)

const (
	// defaultSnapshotAfter is how many events a node must lack to request a snapshot instead of
	// them.
	defaultSnapshotAfter = 100_000
	// maxOwnAhead is how many of its own events a node may have that the snapshot lacks.
	maxOwnAhead = 1000
	// snapshotTries bounds the snapshots that may fail before the node reads the log instead.
	snapshotTries = 3
	// After snapshotTrial a snapshot must arrive with minSnapshotRate, in bytes a second.
	snapshotTrial   = 10 * time.Second
	minSnapshotRate = 256 << 10
	// chunkRest is how much longer than its work a sender of a snapshot rests. That is for
	// maxChunkRest at most: on a slow network it waits for the peer most of the time anyway.
	chunkRest    = 3
	maxChunkRest = 10 * time.Millisecond
)

// snapshotTransfer is a snapshot that this node is receiving. Meanwhile it requests no events.
type snapshotTransfer struct {
	from   *link
	offset int64       // bytes that the link had received before
	ending atomic.Bool // all chunks have arrived

	// Guarded by Cluster.mu, and fixed once the snapshot is asked for.
	receiver engine.Seed // nil while its files are being created
	since    time.Time

	// Owned by the link's reader, then by install.
	bytes int64
}

// received returns the bytes that the link has carried since the transfer began.
func (s *snapshotTransfer) received() int64 { return s.from.raw.received.Load() - s.offset }

// watchSnapshotLocked gives up on snapshots if the network is slow, or the peer sends none. The log is
// better then: it sends only what is missing, and continues after a broken link. Only the end of its
// link stops a snapshot.
func (c *Cluster) watchSnapshotLocked(now time.Time) {
	s := c.snapshotTransfer
	if took := now.Sub(s.since); s.receiver != nil && !s.ending.Load() && took > snapshotTrial &&
		s.from.raw.reading.age(now) > 0 && float64(s.received()) < minSnapshotRate*took.Seconds() {
		c.snapshotTries = snapshotTries
		s.from.fail(errors.New("the snapshot arrives too slowly"))
	}
}

// snapshotSourceLocked returns the peer whose snapshot is the best way to catch up; nil if
// reading the log is better. A snapshot ends all sessions, so a node takes one only before
// it is ready.
func (c *Cluster) snapshotSourceLocked(mine engine.Position) *link {
	if c.caughtUp || c.snapshotTries >= snapshotTries {
		return nil
	}
	var best *link
	var most uint64
	for _, l := range c.links {
		p := l.peerStatus.Load().position
		if behind := p.Behind(mine); behind > c.cfg.snapshotAfter && behind > most && c.supersedes(p, mine) {
			best, most = l, behind
		}
	}
	return best
}

// supersedes reports whether a snapshot at p has every event that this node has, except a
// few of its own.
func (c *Cluster) supersedes(p, mine engine.Position) bool {
	own, known := mine.Seq(c.origin), p.Seq(c.origin)
	if own > known+maxOwnAhead {
		return false
	}
	return p.Covers(mine.With(c.origin, min(own, known)))
}

// startSnapshotLocked starts to receive a peer's snapshot.
func (c *Cluster) startSnapshotLocked(l *link) {
	c.snapshotTries++
	s := &snapshotTransfer{from: l, offset: l.raw.received.Load()}
	if c.startWorkerLocked(func() { c.askSnapshot(s) }) {
		c.snapshotTransfer = s
	}
}

// askSnapshot prepares the disk for a snapshot, then requests it. It does not hold
// Cluster.mu while the disk works.
func (c *Cluster) askSnapshot(s *snapshotTransfer) {
	receiver, err := c.store.Seed()
	if err != nil {
		c.endSnapshot(s, err)
		return
	}
	c.mu.Lock()
	wanted := c.snapshotTransfer == s
	if wanted {
		s.receiver, s.since = receiver, time.Now()
	}
	c.mu.Unlock()
	if !wanted {
		receiver.Discard() // the link has ended
		return
	}
	l := s.from
	c.log.Info("far behind: taking a snapshot", "from", l.peer, "behind", l.peerStatus.Load().position.Behind(c.store.Position()))
	l.send(append([]byte{byte(frameSnapshot)}, receiver.IndexVersion()...))
}

// receiveChunk handles the next chunk of a snapshot; an empty one is the end.
func (c *Cluster) receiveChunk(l *link, body []byte) error {
	c.mu.Lock()
	s := c.snapshotTransfer
	requested := s != nil && s.from == l && s.receiver != nil
	c.mu.Unlock()
	if !requested || s.ending.Load() {
		return nil
	}
	if len(body) > 0 {
		s.bytes += int64(len(body))
		if err := s.receiver.Write(body); err != nil {
			c.endSnapshot(s, err)
		}
		return nil
	}
	if s.bytes == 0 {
		c.endSnapshot(s, errors.New("the peer has none"))
		return nil
	}
	s.ending.Store(true)
	c.startWorker(func() { c.install(s) })
	return nil
}

func (c *Cluster) install(s *snapshotTransfer) {
	// No timeout: building indexes takes as long as the history is, and the receiver must outlive that.
	err := c.engine.Install(context.Background(), s.receiver)
	if err == nil {
		c.snapshotsTaken.Add(1)
		c.log.Info("snapshot installed", "from", s.from.peer, "bytes", s.bytes, "took", time.Since(s.since).Round(time.Millisecond))
	}
	c.endSnapshot(s, err)
}

// endSnapshot ends the receiving of a snapshot, which was installed or failed with err.
func (c *Cluster) endSnapshot(s *snapshotTransfer, err error) {
	c.mu.Lock()
	if c.snapshotTransfer != s {
		c.mu.Unlock()
		return
	}
	c.snapshotTransfer = nil
	receiver := s.receiver
	c.mu.Unlock()
	if receiver != nil {
		receiver.Discard()
	}
	if err != nil {
		c.log.Warn("the snapshot failed; reading the log instead", "from", s.from.peer, "err", err)
	}
	c.replan()
}

// snapshotRequested handles a peer's request for a snapshot.
func (l *link) snapshotRequested(indexes string) error {
	l.mu.Lock()
	l.out.asked, l.out.indexes = true, indexes
	l.mu.Unlock()
	l.nudge()
	return nil
}

// writeChunk sends the next chunk of a requested snapshot, and reports whether there is
// more. The peer's reading sets the pace, and the posts of this node.
func (l *link) writeChunk() bool {
	l.mu.Lock()
	requested, indexes := l.out.asked, l.out.indexes
	l.mu.Unlock()
	if !requested {
		return false
	}
	defer l.rest(time.Now())
	b, err := l.nextChunk(indexes)
	if err != nil {
		l.dropSnapshot()
		if !errors.Is(err, io.EOF) {
			l.cluster.log.Warn("could not send a snapshot", "to", l.peer, "err", err)
			l.fail(err)
			return false
		}
		b = nil
	}
	return l.writeFrame(append([]byte{byte(frameChunk)}, b...)) && err == nil
}

// rest leaves the processors to posts after a chunk that was begun at some time. Without it,
// one post in a hundred waited 12 ms for a processor, as long as a goroutine may keep it.
// A node that has written nothing for a second sends as fast as it can.
func (l *link) rest(begun time.Time) {
	now := time.Now()
	if seq := l.cluster.store.Position().Seq(l.cluster.own()); seq != l.out.written {
		l.out.written, l.out.writtenAt = seq, now
	}
	if now.Sub(l.out.writtenAt) < time.Second {
		time.Sleep(min(chunkRest*now.Sub(begun), maxChunkRest))
	}
}

func (l *link) nextChunk(indexes string) (b []byte, err error) {
	if l.out.snapshot == nil { // only the writer uses it
		if l.out.snapshot, err = l.cluster.store.Snapshot(); err != nil {
			l.out.snapshot = nil
			return nil, err
		}
	}
	b, err = l.out.snapshot.Next()
	if errors.Is(err, io.EOF) && l.out.snapshot.IndexVersion() == indexes {
		return peering.NextIndex(l.out.snapshot, l.cluster.log)
	}
	return b, err
}

func (l *link) dropSnapshot() {
	l.mu.Lock()
	l.out.asked = false
	l.mu.Unlock()
	if l.out.snapshot != nil {
		_ = l.out.snapshot.Close()
		l.out.snapshot = nil
	}
}
