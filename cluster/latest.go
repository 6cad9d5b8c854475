package cluster

import (
	"context"

	"github.com/klatch-chat/klatch/engine"
)

// Latest implements engine.LatestPosition. It sends each linked peer a status that asks for one in
// return. A status that echoes the time of ours was written after this call began. Older versions
// ignore the request, but echo the time in the status that they send every second.
func (c *Cluster) Latest(ctx context.Context) (p engine.Position, enough bool) {
	asked, links := c.cfg.Now().UnixMicro(), c.allLinks()
	for _, l := range links {
		l.askStatus()
	}
	answers := 1 // this node
	for _, l := range links {
		if s := l.statusAfter(ctx, asked); s != nil {
			p = p.Merge(s.position)
			answers++
		}
	}
	c.concern.mu.Lock()
	defer c.concern.mu.Unlock()
	return p, 2*answers >= c.concern.memberCount // any half overlaps any majority
}

// askStatus makes the writer send this node's status, and ask for the peer's.
func (l *link) askStatus() {
	l.mu.Lock()
	l.out.positionDue, l.out.asking = true, true
	l.mu.Unlock()
	l.nudge()
}

// statusAfter waits for a status that the peer wrote after it had read one that this node sent at a
// time or later. It returns nil if the link or the context ends first.
func (l *link) statusAfter(ctx context.Context, sent int64) *peerStatus {
	for {
		s := l.peerStatus.Load()
		if s.Echo >= sent {
			return s
		}
		select {
		case <-s.replaced:
		case <-l.done:
			return nil
		case <-ctx.Done():
			return nil
		}
	}
}
