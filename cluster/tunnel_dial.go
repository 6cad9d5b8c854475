package cluster

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net"
	"slices"
	"time"

	"github.com/klatch-chat/klatch/engine"
)

// tunnelDialTime bounds Dial. It is short because the two nodes have a link already.
const tunnelDialTime = 3 * time.Second

// ErrNotMember is returned for this node, and for a node that is not known to be alive.
var ErrNotMember = errors.New("no live member of the cluster")

// Reaches reports whether gossip knows a node as a live peer, which can then be dialled.
func (c *Cluster) Reaches(o engine.Origin) bool {
	_, ok := c.memberAt(o)
	return ok
}

// Live returns the nodes that gossip knows as live peers, in order.
func (c *Cluster) Live() []engine.Origin {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.closing {
		return nil
	}
	return slices.Sorted(maps.Keys(c.members))
}

// Dial opens a tunnel: a byte stream to the Listener of a live peer, over TLS 1.3 with the
// cluster key proved by both sides. The tunnel ends when gossip reports the peer as dead.
// Errors match ErrNotMember (returned at once), ErrTooManyTunnels, ErrWrongKey or
// ErrNotKlatch, or come from the network or
// ctx.
func (c *Cluster) Dial(ctx context.Context, o engine.Origin) (net.Conn, error) {
	t, err := c.dialTunnel(ctx, o)
	if err != nil {
		return nil, fmt.Errorf("dial node %s: %w", o, err)
	}
	return t, nil
}

// Listener returns the listener for tunnels that peers dial. All callers share it, and the
// cluster closes it.
func (c *Cluster) Listener() net.Listener { return c.transport.tunnels }

func (c *Cluster) dialTunnel(ctx context.Context, o engine.Origin) (*tunnel, error) {
	m, ok := c.memberAt(o)
	if !ok {
		return nil, ErrNotMember
	}
	ctx, cancel := context.WithTimeout(ctx, tunnelDialTime)
	defer cancel()
	name := memberName(o, m.boot)
	t, err := c.transport.dialTunnel(ctx, m.address, name, o)
	if err != nil {
		return nil, err
	}
	// If the peer died during the handshake, its tunnels were dropped before this one existed.
	if !c.isRunning(name) {
		_ = t.Close()
		return nil, ErrNotMember
	}
	return t, nil
}

// memberAt returns a copy of what is known about a live member.
func (c *Cluster) memberAt(o engine.Origin) (member, bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	m := c.members[o]
	if m == nil || c.closing {
		return member{}, false
	}
	return *m, true
}

// isRunning reports whether gossip knows this run of a node as alive.
func (c *Cluster) isRunning(name string) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.runs[name] != nil
}

func (t *transport) dialTunnel(ctx context.Context, addr, peer string, o engine.Origin) (*tunnel, error) {
	if err := t.tunnels.enter(outward); err != nil {
		return nil, err
	}
	session, err := t.dialNamed(ctx, addr, tunnelALPN, tunnelName(o))
	if err != nil {
		t.tunnels.leave(outward)
		return nil, err
	}
	s, err := t.tunnels.dialled(session, peer)
	if err != nil {
		return nil, errors.Join(err, session.NetConn().Close())
	}
	return s, nil
}
