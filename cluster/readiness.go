package cluster

import (
	"fmt"
	"time"

	"github.com/klatch-chat/klatch/engine"
)

func unavailable(message string) *engine.Error {
	return &engine.Error{Code: engine.CodeUnavailable, RetryAfter: time.Second, Message: message}
}

var (
	errDraining   = unavailable("this node is leaving: use another node")
	errCatchingUp = unavailable("this node is still receiving the events of its cluster: try again, or use another node")
	errFull       = unavailable("this node's disk accepts no writes, so its data is out of date: use another node. It recovers by itself when the disk has space again")
)

// Ready implements engine.Peers. It reports whether Readiness returns nil.
func (c *Cluster) Ready() bool { return c.Readiness() == nil }

// Readiness returns the reason why load balancers should avoid this node, or nil.
func (c *Cluster) Readiness() error {
	full := !c.writable()
	missing, hasFiles := c.files()
	c.mu.Lock()
	defer c.mu.Unlock()
	switch {
	case c.draining:
		return errDraining
	case full && c.healthyPeerLocked():
		return errFull
	case !c.started:
		return errSearching
	case !c.caughtUp:
		return errCatchingUp
	case hasFiles:
		return nil
	case missing == nil || *missing == 0:
		return unavailable("this node still checks which files it must copy from the other nodes: keep them running")
	}
	return unavailable(fmt.Sprintf("this node still copies %d files from the other nodes: keep them running", *missing))
}

// CaughtUp reports whether the node has joined its cluster and has received the events that
// its peers had then. Files do not count. Once true, it stays true.
func (c *Cluster) CaughtUp() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.caughtUp
}

// files calls Config.Files. missing is nil if the number is unknown.
func (c *Cluster) files() (missing *int64, ready bool) {
	if c.cfg.Files == nil {
		return nil, true
	}
	n, ready := c.cfg.Files()
	if n < 0 {
		return nil, ready
	}
	return &n, ready
}

// healthyPeerLocked reports whether a linked peer can serve this node's clients.
func (c *Cluster) healthyPeerLocked() bool {
	for _, l := range c.links {
		if p := l.peerStatus.Load(); (p.Ready || p.Copying) && !p.Full {
			return true
		}
	}
	return false
}

// writable reports whether the store takes writes. The store looks at most once a second.
func (c *Cluster) writable() bool {
	s, ok := c.store.(interface{ Writable() error })
	return !ok || s.Writable() == nil
}
