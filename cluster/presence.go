package cluster

import (
	"fmt"
	"slices"
	"time"

	"github.com/klatch-chat/klatch/cluster/internal/peering"
	"github.com/klatch-chat/klatch/engine"
)

// These bounds apply to presence, typing and signals on each link.
const (
	usersFrame = 16 << 10 // users in one frame: 17 bytes each
	// presenceTimeout is how long a peer's users stay present after the link to it ends.
	presenceTimeout = 3 * time.Second
)

// Present implements engine.Peers.
func (c *Cluster) Present(changes []engine.Presence) {
	for _, l := range c.allLinks() {
		l.mu.Lock()
		for _, p := range changes {
			l.out.users[p.User] = p.Status
		}
		l.out.usersDue = true // the engine has collected them for a second
		l.mu.Unlock()
		l.nudge()
	}
}

// queuePresence queues the presence of all of this node's users for a new link. It keeps what
// Present has queued in the meantime, which is newer.
func (l *link) queuePresence(all []engine.Presence) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, p := range all {
		if _, ok := l.out.users[p.User]; !ok {
			l.out.users[p.User] = p.Status
		}
	}
	l.out.begin, l.out.usersDue = true, true
}

// usersFrameLocked returns the next presence frame; nil if none is due.
func (l *link) usersFrameLocked() []byte {
	o := &l.out
	if !o.usersDue || (len(o.users) == 0 && !o.begin) {
		return nil
	}
	o.usersDue = false
	n := min(len(o.users), usersFrame)
	f := make([]byte, 0, 2+n*peering.PresenceSize)
	f = append(f, byte(framePresence), 0)
	if o.begin {
		f[1], o.begin = 1, false
	}
	return peering.TakePresence(f, o.users, n)
}

// presence handles a peer's presence frame.
func (l *link) presence(body []byte) error {
	if len(body) == 0 {
		return fmt.Errorf("%w: presence", errFrame)
	}
	changes, err := peering.ParsePresence(body[1:])
	if err != nil {
		return err
	}
	if body[0] == 1 {
		l.cluster.engine.PeerGone(l.peer)
	}
	l.cluster.engine.PeerPresent(l.peer, changes)
	return nil
}

// Relay implements engine.Peers.
func (c *Cluster) Relay(notice any) {
	c.mu.Lock()
	linked := len(c.links) > 0
	c.mu.Unlock()
	if linked {
		c.relays.Relay(notice, c.engine.Newest())
	}
}

func (c *Cluster) sendNotices(notices ...[]byte) {
	for i, n := range notices {
		notices[i] = slices.Insert(n, 0, byte(frameRelay))
	}
	for _, l := range c.allLinks() {
		c.relays.Dropped.Add(l.relay(notices))
	}
}

// forgetUnlinked removes the users of peers that have been without a link for vouch.
func (c *Cluster) forgetUnlinked(now time.Time) {
	c.mu.Lock()
	var gone []engine.Origin
	for o, since := range c.unlinkedSince {
		if now.Sub(since) >= presenceTimeout {
			gone = append(gone, o)
			delete(c.unlinkedSince, o)
		}
	}
	c.mu.Unlock()
	for _, o := range gone {
		c.engine.PeerGone(o)
	}
}
