package cluster

import (
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/klatch-chat/klatch/engine"
)

const weekend = 48 * time.Hour

// openThree returns linked nodes with some data.
func openThree(t *testing.T) (a, b, c *node) {
	a = openNode(t, vfs.NewMem(), engine.DurableOne)
	b, c = openNode(t, vfs.NewMem(), engine.DurableOne, a), openNode(t, vfs.NewMem(), engine.DurableOne, a)
	eventually(t, "linked", linked(a, b, c))
	a.AddUser("ann")
	converge(t, a, b, c)
	return a, b, c
}

// stopInTurn kills each node once it has noticed the end of those before it.
func stopInTurn(t *testing.T, nodes ...*node) {
	for i, n := range nodes {
		eventually(t, "the links have ended", func() bool { return len(n.cluster.allLinks()) == len(nodes)-1-i })
		n.cluster.saveContact()
		n.Stop()
	}
}

func bootAfter(t *testing.T, away time.Duration, fs vfs.FS, join ...*node) *node {
	return openNodeWith(t, fs, func(c *Config) {
		c.Now, c.startTimeout = func() time.Time { return time.Now().Add(away) }, time.Millisecond
		for _, n := range join {
			c.Join = append(c.Join, n.cluster.Addr())
		}
	})
}

// mustRefuse checks the node once it has heard from so many peers.
func (n *node) mustRefuse(peers int, reason string) {
	n.t.Helper()
	eventually(n.t, "a refusal with "+reason, func() bool {
		answers, _ := n.cluster.Poll(n.t.Context())
		n.cluster.plan()
		err := n.cluster.Readiness()
		if err == nil || n.cluster.Refusal() == nil {
			n.t.Fatal("the node serves old data")
		}
		return len(answers) == peers && strings.Contains(err.Error(), reason)
	})
}

func TestLongAbsence(t *testing.T) {
	t.Parallel()
	a, b, c := openThree(t)
	stopInTurn(t, a, b, c)

	a = bootAfter(t, weekend, a.fs)
	a.mustRefuse(0, "serve-alone")
	stopInTurn(t, a) // a restart is no way out
	a = bootAfter(t, weekend, a.fs)
	a.mustRefuse(0, "serve-alone")

	// Nor is a peer that is old too, or an empty one.
	b = bootAfter(t, weekend, b.fs, a)
	empty := bootAfter(t, weekend, vfs.NewMem(), a, b)
	b.mustRefuse(2, c.cluster.Node())
	a.mustRefuse(2, "serve-alone")
	empty.mustRefuse(2, "has not joined")

	c = bootAfter(t, weekend, c.fs, a, b)
	eventually(t, "all serve", linked(a, b, c, empty))
}

func TestWhoStartsAlone(t *testing.T) {
	t.Parallel()
	a, b, c := openThree(t)
	stopInTurn(t, a, b, c)
	serves := func(who string, n *node) {
		eventually(t, who+" serves", n.Ready)
		stopInTurn(t, n)
	}
	serves("the last survivor", bootAfter(t, weekend, c.fs))
	serves("a node that was away briefly", bootAfter(t, longAbsence/2, b.fs))
	a = bootAfter(t, weekend, a.fs)
	a.mustRefuse(0, "serve-alone")
	must(t, a.cluster.ServeAlone())
	serves("a node that was told to", a)
	serves("that node, after a restart,", bootAfter(t, 2*weekend, a.fs))
}

func TestAnyTwoStartAfterPowerCut(t *testing.T) {
	t.Parallel()
	a, b, c := openThree(t)
	for _, n := range []*node{a, b, c} {
		n.cluster.saveContact()
		n.cluster.mu.Lock()
		n.cluster.departed = true // it saves nothing more
		n.cluster.mu.Unlock()
	}
	stopInTurn(t, a, b, c)
	b = bootAfter(t, weekend, b.fs)
	b.mustRefuse(0, "serve-alone")
	a = bootAfter(t, weekend, a.fs, b)
	eventually(t, "both serve", linked(a, b))
}

// A link exists a moment before its peer is in the roster.
func TestNewcomerDoesNotCountAsTheAbsentMember(t *testing.T) {
	newcomer := &link{}
	newcomer.peerStatus.Store(&peerStatus{})
	c := &Cluster{origin: 1, roster: roster{1: {}, 2: {}}, survivors: []engine.Origin{2}, links: map[engine.Origin]*link{3: newcomer}}
	if !c.awaitsSurvivorLocked() {
		t.Error("the node has stopped waiting")
	}
}
