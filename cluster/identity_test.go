package cluster

import (
	"errors"
	"net"
	"slices"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/klatch-chat/klatch/engine"
)

// openAt starts a node at an address, without waiting long for others.
func openAt(t *testing.T, fs vfs.FS, address string, join ...string) *node {
	t.Helper()
	return openNodeWith(t, fs, func(c *Config) { c.Bind, c.Join, c.startTimeout = address, join, 50*time.Millisecond })
}

// unusedAddresses returns addresses whose ports the kernel does not assign by itself.
func unusedAddresses(t *testing.T, count int) (all []string) {
	t.Helper()
	for port := 15000 + int(time.Now().UnixNano()%3000); len(all) < count && port < 19000; port++ {
		if l, err := net.ListenTCP("tcp", &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1), Port: port}); err == nil && l.Close() == nil {
			all = append(all, l.Addr().String())
		}
	}
	if len(all) < count {
		t.Fatal("no free ports")
	}
	return all
}

// TestEmptyNodesFormCluster starts three empty nodes that name each other in several ways.
func TestEmptyNodesFormCluster(t *testing.T) {
	for name, join := range map[string]func(all []string, i int) []string{
		"all":      func(all []string, _ int) []string { return all },
		"the last": func(all []string, _ int) []string { return all[2:] },
		"the next": func(all []string, i int) []string { return all[(i+1)%3:][:1] },
	} {
		t.Run(name, func(t *testing.T) {
			var nodes []*node
			addresses := unusedAddresses(t, 3)
			for i, address := range addresses {
				if slices.ContainsFunc(nodes, (*node).Ready) {
					t.Error("a node is ready although the missing one may have the data")
				}
				nodes = append(nodes, openAt(t, vfs.NewMem(), address, join(addresses, i)...))
			}
			eventually(t, "one cluster", linked(nodes...))
			nodes[1].AddUser("ann")
			converge(t, nodes...)
		})
	}
}

// TestEmptyNodesWaitForData has two empty nodes find each other, and one of them restart, before the
// node with the data starts.
func TestEmptyNodesWaitForData(t *testing.T) {
	at := unusedAddresses(t, 3)
	a := openAt(t, vfs.NewMem(), at[0])
	a.AddUser("ann")
	a.Stop()
	b, c := openAt(t, vfs.NewMem(), at[1], at...), openAt(t, vfs.NewMem(), at[2], at...)
	b.Stop()
	b = openAt(t, b.fs, at[1], at...)
	for _, n := range []*node{b, c} {
		if n.cluster.search() == nil || n.Ready() || !errors.Is(n.Refusal(), engine.ErrUnavailable) || n.cluster.Accepting() == nil {
			t.Error("an empty node serves before it has joined")
		}
	}
	a = openAt(t, a.fs, at[0], at...)
	eventually(t, "one cluster", linked(a, b, c))
	converge(t, a, b, c)
}

// TestOtherInstallationIsRefused tries every way into a cluster from a node with the same key.
func TestOtherInstallationIsRefused(t *testing.T) {
	ours, theirs := openNode(t, vfs.NewMem(), engine.DurableOne), openNode(t, vfs.NewMem(), engine.DurableOne)
	ours.AddUser("ann")
	theirs.AddUser("bob")
	address := ours.cluster.Addr()
	if err := theirs.cluster.contactAll([]string{address}); !errors.Is(err, errForeign) {
		t.Errorf("joining: %v", err)
	}
	_, _ = theirs.cluster.list.Join([]string{address}) // gossip without a probe
	conn, err := theirs.cluster.transport.dialLink(t.Context(), address)
	if err != nil {
		t.Fatal(err)
	}
	if l := newLink(theirs.cluster, conn, ours.cluster.origin); l.run() == nil || l.greeted {
		t.Error("a link was accepted")
	}
	if tunnel, err := theirs.cluster.transport.dialTunnel(t.Context(), address, "former", 42); err == nil {
		timeout := time.AfterFunc(testTimeout, func() { _ = tunnel.Close() })
		if _, err := tunnel.Read(make([]byte, 1)); err == nil || !timeout.Stop() {
			t.Error("a tunnel for the former owner of the address was accepted")
		}
		_ = tunnel.Close()
	}
	for _, pair := range [][2]*node{{ours, theirs}, {theirs, ours}} {
		if members := pair[0].cluster.Members(); len(members) != 1 || pair[0].store.Position().Seq(pair[1].cluster.origin) > 0 {
			t.Errorf("the installations have merged: %+v", members)
		}
	}
	undecided := openAt(t, vfs.NewMem(), "127.0.0.1:0", address, theirs.cluster.Addr())
	if undecided.cluster.search() == nil || undecided.Ready() {
		t.Error("an empty node whose --join names both has joined")
	}
}
