package cluster

import (
	"context"
	"fmt"
	"net"

	"github.com/klatch-chat/klatch/engine"
)

// Tunnels is a cluster port that carries only tunnels, for nodes that find each other without gossip.
// They are encrypted and authenticated like those of a Cluster.
type Tunnels struct{ transport *transport }

// ListenTunnels opens the port. It uses the fields Store, Logger, Now, Bind, Advertise, Key and Tunnels.
// Without Advertise, the node advertises its address on the network of the hosts in Join.
func ListenTunnels(cfg Config) (*Tunnels, error) {
	cfg, err := cfg.withDefaults()
	if err != nil {
		return nil, err
	}
	t, err := listen(transportConfig{
		Bind: cfg.Bind, Advertise: cfg.Advertise, Key: cfg.Key, Logger: cfg.Logger, Now: cfg.Now, Tunnels: cfg.Tunnels,
		Members: cfg.Join, TunnelName: tunnelName(cfg.Store.Origin()),
	})
	if err != nil {
		return nil, err
	}
	return &Tunnels{t}, nil
}

// Addr returns the address at which other nodes reach this one.
func (t *Tunnels) Addr() string { return t.transport.addr() }

// Listener returns the listener for tunnels that other nodes dial.
func (t *Tunnels) Listener() net.Listener { return t.transport.tunnels }

// Dial opens a tunnel to a node at an address. Its errors are those of [Cluster.Dial].
func (t *Tunnels) Dial(ctx context.Context, node engine.Origin, addr string) (net.Conn, error) {
	ctx, cancel := context.WithTimeout(ctx, tunnelDialTime)
	defer cancel()
	conn, err := t.transport.dialTunnel(ctx, addr, node.String(), node)
	if err != nil {
		return nil, fmt.Errorf("dial node %s: %w", node, err)
	}
	return conn, nil
}

// Drop closes the tunnels that were dialled to a node.
func (t *Tunnels) Drop(node engine.Origin) { t.transport.tunnels.drop(node.String()) }

// Stats returns the counters of the port. The other fields are zero.
func (t *Tunnels) Stats() Stats {
	s := Stats{Refusals: t.transport.refusals()}
	s.TunnelsDialled, s.TunnelsAccepted, s.TunnelsRefused = t.transport.tunnels.stats()
	return s
}

// Close closes the port and all tunnels.
func (t *Tunnels) Close() error { return t.transport.Shutdown() }
