package cluster

import (
	"time"

	"github.com/klatch-chat/klatch/engine"
)

// This file chooses the link for the events of one origin. A second request makes a peer send again
// all that is under way, so the node repeats a request only when nothing is.

// stallTimeout is how long a peer may send none of the missing events before they are requested again.
const stallTimeout = 2 * time.Second

// source tracks which link the events of one origin come from.
type source struct {
	from        *link
	stalledLink *link     // a link that made no progress; skipped until nothing is missing
	stopped     int64     // when from was asked to stop, as in status.Sent; 0: it was not
	received    uint64    // the last seq that went to the committer, unless that failed
	failed      uint64    // the last seq that was not applied, since the request
	have        uint64    // this node's seq of the origin, at the last check
	since       time.Time // when that last changed
	known       time.Time // since when events are known to be missing; zero: none are
	ahead       uint64    // how many events are missing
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
	switch own := c.links[o]; {
	case s.from == nil || s.from.ended():
	case s.stopped != 0 && s.from.peerStatus.Load().Echo >= s.stopped:
	case s.ahead > 0 && (s.stalled(o) || c.caughtUp && s.silent(now)):
		s.stalledLink = s.from
	case own == nil || own == s.from || own == s.stalledLink || s.stopped != 0:
		return
	case s.from.peerStatus.Load().position.Seq(o) > max(have, s.received):
		// The origin's own link takes over after the status that follows the old link's last events.
		s.from.send(encodeFrame(frameWant, want{Origin: o, Stop: true}))
		s.stopped = c.cfg.Now().UnixMicro()
		s.from.replanAt.Store(s.stopped)
		s.from.askStatus()
		return
	}
	s.request(o, c.chooseLocked(o, s.stalledLink), now)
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

// stalled reports whether the peer's last status shows that the missing events are not coming. Frames
// arrive in order, so a slow network delays that status as much as the events.
func (s *source) stalled(o engine.Origin) bool {
	p := s.from.peerStatus.Load()
	if s.received > s.have || p.written().Sub(s.since) < stallTimeout {
		return false
	}
	idle := len(s.from.apply) == 0 && s.from.lastEvents.age(p.written()) >= stallTimeout
	return idle || s.failed > s.have || s.stopped != 0 || p.position.Seq(o) <= s.have
}

// silent reports whether the link is probably broken. A node with clients does not wait for its timeout.
func (s *source) silent(now time.Time) bool {
	return now.Sub(s.since) >= stallTimeout && s.from.raw.reading.age(now) >= s.from.timeout()/2
}

// request moves the stream of an origin to a link, or ends it if that is nil.
func (s *source) request(o engine.Origin, to *link, now time.Time) {
	if s.from != nil && s.from != to && !s.from.ended() {
		s.from.send(encodeFrame(frameWant, want{Origin: o, Stop: true}))
	}
	s.from, s.since, s.stopped, s.failed = to, now, 0, 0
	if to != nil {
		to.send(encodeFrame(frameWant, want{Origin: o, After: max(s.have, s.received)}))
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

// applying records that the committer is about to get the events up to last.
func (c *Cluster) applying(last *engine.Event) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if s := c.streams[last.Origin]; s != nil && s.failed <= s.have {
		s.received = max(s.received, last.Seq)
	}
}

// applied receives the result for the events up to last, usually from the committer.
func (c *Cluster) applied(l *link, last *engine.Event, err error) {
	l.lastEvents.set()
	<-l.apply
	c.mu.Lock()
	if s := c.streams[last.Origin]; s != nil {
		if err != nil {
			s.failed = max(s.failed, last.Seq)
		}
		if err != nil || s.received <= last.Seq {
			s.received = 0
		}
	}
	waiting := !c.caughtUp
	c.mu.Unlock()
	if err != nil {
		if skipped, due := c.unapplied.next(time.Now()); due && !l.ended() {
			c.log.Warn("events of a peer were not applied", "peer", l.peer, "err", err, "omitted", skipped)
		}
		return
	}
	l.queueStatus()
	if last.Origin == c.own() {
		c.tail.clear() // this node's own events came from a peer, and so not through Published
	}
	if waiting {
		c.replan()
	}
}
