package cluster

import (
	"context"
	"fmt"
	"time"

	"github.com/klatch-chat/klatch/engine"
)

// Flush waits until one peer has every event that this node has. Without peers it returns
// at once.
func (c *Cluster) Flush(ctx context.Context) error {
	t := time.NewTicker(5 * time.Millisecond)
	defer t.Stop()
	for {
		mine, links := c.store.Position(), c.allLinks()
		if len(links) == 0 {
			return nil
		}
		for _, l := range links {
			if l.peerStatus.Load().position.Covers(mine) {
				return nil
			}
		}
		select {
		case <-ctx.Done():
			return fmt.Errorf("no peer has all of this node's events yet: %w", ctx.Err())
		case <-t.C:
		}
	}
}

// Drain tells the other nodes that this node takes no new traffic.
func (c *Cluster) Drain() {
	c.mu.Lock()
	c.draining = true
	c.mu.Unlock()
	c.announce()
}

// Leave removes this node from the member list at once. The node still counts for
// majorities, because it is expected to return.
func (c *Cluster) Leave(ctx context.Context) error {
	if c.list == nil {
		return nil
	}
	c.saveContact()
	c.mu.Lock()
	c.departed = true
	c.mu.Unlock()
	timeout := leaveTimeout
	if d, ok := ctx.Deadline(); ok {
		timeout = min(timeout, time.Until(d))
	}
	if err := c.list.Leave(timeout); err != nil {
		return fmt.Errorf("leave the member list: %w", err)
	}
	for _, l := range c.allOpen() {
		l.fail(errClosing)
	}
	return nil
}

// Forget removes a node from the roster, so that it no longer counts for majorities. Use it
// for nodes that will not return. If node is this one, it leaves the cluster permanently;
// call Leave afterwards.
func (c *Cluster) Forget(node string) error {
	o, err := engine.ParseOrigin(node)
	if err != nil {
		return fmt.Errorf("%q is not a valid node id: it must have 16 hexadecimal digits", node)
	}
	c.mu.Lock()
	if o != c.origin && (c.members[o] != nil || c.links[o] != nil) {
		c.mu.Unlock()
		return fmt.Errorf("node %s is alive: run `klatch cluster leave` there", o)
	}
	awaited := c.catchUp.forget(o) // the roster lacks a node that joined during this one's absence
	if err := c.roster.leave(o); err != nil && !awaited {
		c.mu.Unlock()
		return err
	}
	c.unsaved, c.leaving = true, c.leaving || o == c.origin
	n := c.roster.size()
	c.mu.Unlock()
	c.concern.members(n)
	c.sendRoster()
	c.saveRoster()
	c.replan()
	return nil
}
