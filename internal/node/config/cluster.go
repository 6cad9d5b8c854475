package config

import (
	"errors"
	"fmt"
	"net"
	"net/netip"
	"slices"
	"strconv"

	"github.com/klatch-chat/klatch/cluster"
	"github.com/klatch-chat/klatch/engine"
)

// Clustered reports whether the node belongs to a cluster.
func (c *Config) Clustered() bool { return c.ClusterAddr != "" }

// finishCluster derives the gossip address, and refuses settings that cannot work.
func (c *Config) finishCluster() error {
	if !c.Clustered() && len(c.Join) > 0 {
		c.ClusterAddr = "127.0.0.1:0"
		if slices.ContainsFunc(c.Join, remote) {
			c.ClusterAddr = ":" + strconv.Itoa(cluster.DefaultPort)
		}
	}
	if !c.Clustered() {
		return c.finishAlone()
	}
	inside := cluster.Loopback(c.ClusterAddr) && (c.ClusterAdvertise == "" || cluster.Loopback(c.ClusterAdvertise))
	switch far := slices.IndexFunc(c.Join, otherMachine); {
	case !inside && c.ClusterKey.IsZero():
		return cluster.ErrNoKey
	case c.ClusterAddr == c.Addr && !ephemeral(c.Addr), c.ClusterAddr == c.OpsAddr && !ephemeral(c.OpsAddr):
		return fmt.Errorf("--cluster-addr %s is also used by another setting: gossip and links need their own port", c.ClusterAddr)
	case inside && far >= 0:
		return fmt.Errorf("--join %s is another machine, and cannot reach --cluster-addr %s: use an address that it can reach", c.Join[far], c.ClusterAddr)
	}
	return nil
}

// finishAlone refuses settings that have no effect without a cluster.
func (c *Config) finishAlone() error {
	switch {
	case c.ClusterAdvertise != "":
		return errors.New("--cluster-advertise requires --cluster-addr")
	case c.WriteConcern == engine.DurableMajority:
		return errors.New("--write-concern majority needs a cluster: set --cluster-addr or --join")
	}
	return nil
}

func remote(addr string) bool { return !cluster.Loopback(addr) }

// otherMachine reports whether an address certainly belongs to another machine; a name may
// not.
func otherMachine(addr string) bool {
	host, _, err := net.SplitHostPort(addr)
	if err != nil {
		return false
	}
	ip, err := netip.ParseAddr(host)
	return err == nil && !ip.IsLoopback()
}
