package cluster

import (
	"time"

	"github.com/klatch-chat/klatch/engine"
)

const (
	planInterval   = 250 * time.Millisecond
	plansPerSecond = 4
	// stallTimeout is how long an origin may make no progress while events are missing, before
	// the replicator requests them again.
	stallTimeout = 2 * time.Second
)

// source tracks which link the events of one origin come from.
type source struct {
	from        *link
	stalledLink *link     // a link that made no progress; skipped until nothing is missing
	have        uint64    // this node's seq of the origin, at the last check
	since       time.Time // when that last changed
	known       time.Time // since when events are known to be missing; zero: none are
	ahead       uint64    // how many events are missing
}

// replicate maintains the node's links, streams and write concerns until Close.
func (c *Cluster) replicate() {
	t := time.NewTicker(planInterval)
	defer t.Stop()
	for plans := 0; ; {
		select {
		case <-c.ctx.Done():
			return
		case <-c.replanNow:
			c.plan()
		case <-t.C:
			c.concern.tick()
			c.checkDisk()
			if plans++; plans%plansPerSecond == 0 {
				c.everySecond()
			}
			if plans%(plansPerSecond*floorEvery) == plansPerSecond {
				c.makeFloor()
			}
		}
	}
}

// everySecond does what is due once a second.
func (c *Cluster) everySecond() {
	now := time.Now()
	c.sessions.Store(int64(c.engine.Stats().Sessions))
	for _, l := range c.allLinks() {
		if !l.up(now) {
			l.fail(errLinkTimeout)
			continue
		}
		l.mu.Lock()
		l.out.positionDue, l.out.usersDue = true, true
		l.mu.Unlock()
		l.nudge()
	}
	c.forgetUnlinked(now)
	c.reportDuplicateID(now)
	c.moveToFloor()
	c.plan()
	c.saveRoster()
}

// replan makes the replicator run plan soon.
func (c *Cluster) replan() {
	select {
	case c.replanNow <- struct{}{}:
	default:
	}
}

// plan chooses a link for the events of each origin, and sends requests where the choice
// changed.
func (c *Cluster) plan() {
	c.finishJoining()
	c.mu.Lock()
	defer c.mu.Unlock()
	mine, now := c.store.Position(), time.Now()
	known := c.knownLocked()
	c.lookReadyLocked(mine, now)
	if c.snapshotTransfer != nil {
		c.snapshotTransfer.watchLocked(now)
		return
	}
	if l := c.snapshotSourceLocked(mine); l != nil {
		c.stopStreamsLocked()
		c.startSnapshotLocked(l)
		return
	}
	base, live := mine.Base(), c.liveLocked()
	for o, seq := range known.All() {
		if have := mine.Seq(o); live[o] || seq > have || base.Seq(o) < seq {
			c.planOriginLocked(o, have, seq, now)
		} else if s := c.streams[o]; s != nil {
			c.wantLocked(o, s, have, nil, now) // its node is gone, and all have its events
			delete(c.streams, o)
		}
	}
}

// knownLocked returns the position that all linked peers cover together.
func (c *Cluster) knownLocked() (p engine.Position) {
	for _, l := range c.links {
		p = p.Merge(l.peerStatus.Load().position)
	}
	return p
}

func (c *Cluster) planOriginLocked(o engine.Origin, have, known uint64, now time.Time) {
	s := c.streams[o]
	if s == nil {
		s = &source{since: now}
		c.streams[o] = s
	}
	s.note(have, known, now)
	if o == c.own() && known <= have {
		return // no peer has more of this node's own events
	}
	if s.ahead == 0 {
		s.stalledLink = nil
	}
	own := c.links[o]
	switch {
	case s.from == nil || s.from.ended(), own != nil && own != s.from && own != s.stalledLink:
		c.wantLocked(o, s, have, c.chooseLocked(o, s.stalledLink), now)
	case s.ahead > 0 && now.Sub(s.since) >= stallTimeout:
		s.stalledLink = s.from
		c.wantLocked(o, s, have, c.chooseLocked(o, s.stalledLink), now)
	}
}

func (s *source) note(have, known uint64, now time.Time) {
	if s.have != have {
		s.have, s.since = have, now
	}
	s.ahead = 0
	if known > have {
		s.ahead = known - have
	}
	switch {
	case s.ahead == 0:
		s.known, s.since = time.Time{}, now
	case s.known.IsZero():
		s.known = now
	}
}

// chooseLocked chooses a link for an origin: the origin's own, unless it stalled, else that
// of the peer with most of its events.
func (c *Cluster) chooseLocked(o engine.Origin, stalledLink *link) (best *link) {
	if own := c.links[o]; own != nil && own != stalledLink {
		return own
	}
	var most uint64
	for peer, l := range c.links {
		seq := l.peerStatus.Load().position.Seq(o)
		if seq > most || (seq == most && best != nil && seq > 0 && peer < best.peer) {
			best, most = l, seq
		}
	}
	return best
}

// wantLocked moves the stream of an origin to another link.
func (c *Cluster) wantLocked(o engine.Origin, s *source, have uint64, to *link, now time.Time) {
	if s.from != nil && s.from != to && !s.from.ended() {
		s.from.send(encodeFrame(frameWant, want{Origin: o, Stop: true}))
	}
	s.from, s.since = to, now
	if to != nil {
		to.send(encodeFrame(frameWant, want{Origin: o, After: have}))
	}
}

func (c *Cluster) stopStreamsLocked() {
	for o, s := range c.streams {
		if s.from != nil && !s.from.ended() {
			s.from.send(encodeFrame(frameWant, want{Origin: o, Stop: true}))
		}
		s.from = nil
	}
}

// lookReadyLocked makes the node ready, permanently, once it has every event that its peers
// had when their links came up.
func (c *Cluster) lookReadyLocked(mine engine.Position, now time.Time) {
	if c.caughtUp || !c.started || c.joining.Load() || c.snapshotTransfer != nil {
		return
	}
	for _, l := range c.links {
		if !mine.Covers(l.helloPosition) {
			return
		}
	}
	c.caughtUp = true
	if len(c.links) > 0 { // otherwise this node is alone
		c.log.Info("caught up with the cluster", "links", len(c.links), "took", now.Sub(c.begun).Round(time.Millisecond))
	}
}

// applied is called by the committer for each frame of events.
func (c *Cluster) applied(l *link, events []*engine.Event, err error) {
	if err != nil {
		// The stream makes no progress then, so plan requests it again within seconds.
		if skipped, due := c.unapplied.next(time.Now()); due {
			c.log.Warn("events of a peer were not applied", "peer", l.peer, "err", err, "omitted", skipped)
		}
		return
	}
	l.queueStatus()
	if len(events) > 0 && events[0].Origin == c.own() {
		c.tail.clear() // this node's own events came from a peer, and so not through Published
	}
	c.mu.Lock()
	waiting := !c.caughtUp
	c.mu.Unlock()
	if waiting {
		c.replan()
	}
}
