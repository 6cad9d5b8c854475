package node

import (
	"net"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/klatch-chat/klatch/internal/node/control"
	"github.com/klatch-chat/klatch/internal/testenv/rig"
)

// clusterWire forwards connections to a node's cluster port. Gossip then works over TCP too.
type clusterWire struct {
	address string
	cut     atomic.Bool
	slow    atomic.Bool // a connection carries only two kilobytes a second after its handshake and hello
}

func newClusterWire(t *testing.T, to string) *clusterWire {
	w := &clusterWire{}
	w.address = rig.ServeTCP(t, func(near net.Conn) {
		far, err := rig.Dial(t.Context(), to)
		if err != nil {
			return
		}
		var back sync.WaitGroup
		back.Go(func() { w.copy(near, far) })
		w.copy(far, near)
		back.Wait()
	})
	return w
}

func unusedAddress(t *testing.T) string {
	l := rig.Listen(t)
	defer l.Close()
	return l.Addr().String()
}

func (w *clusterWire) copy(to, from net.Conn) {
	defer to.Close()
	defer from.Close()
	buffer := make([]byte, 32<<10)
	for total := 0; ; {
		size := len(buffer)
		if w.slow.Load() && total > 32<<10 {
			size = 200
			time.Sleep(100 * time.Millisecond)
		}
		n, err := from.Read(buffer[:size])
		if err != nil || w.cut.Load() {
			return
		}
		if _, err := to.Write(buffer[:n]); err != nil {
			return
		}
		total += n
	}
}

// memberPair is a cluster of two, with the administrator ada. The node b has the manual's --join, which names both.
type memberPair struct {
	a, b           *examined
	aFlags, bFlags values
	wires          []*clusterWire
}

func openMemberPair(t *testing.T, flags values) *memberPair {
	p := &memberPair{aFlags: values{}, bFlags: values{}}
	for _, own := range []values{p.aFlags, p.bFlags} {
		own["cluster-addr"], own["rate-limit"] = unusedAddress(t), "off"
		wire := newClusterWire(t, own["cluster-addr"])
		own["cluster-advertise"] = wire.address
		p.wires = append(p.wires, wire)
		for name, value := range flags {
			own[name] = value
		}
	}
	p.a = examine(t, t.TempDir(), p.aFlags).signUp()
	p.bFlags["join"] = p.aFlags["cluster-advertise"] + "," + p.bFlags["cluster-advertise"]
	p.aFlags["join"] = p.bFlags["join"]
	p.b = examine(t, t.TempDir(), p.bFlags)
	p.b.token = p.a.token
	p.b.notices("not_ready", false)
	p.a.notices("member_missing", false)
	return p
}

func (p *memberPair) cut(cut bool) {
	for _, wire := range p.wires {
		wire.cut.Store(cut)
	}
}

// startAgain starts a stopped node.
func (x *examined) startAgain(flags values) *examined {
	x.t.Helper()
	next := examine(x.t, x.diagnosis.config.Data, flags)
	next.token = x.token
	return next
}

// clusterRequest sends what a command of klatch cluster sends.
func (x *examined) clusterRequest(path string, in any) error {
	return control.NewClient(x.diagnosis.config.Data, time.Minute).Post("/cluster/"+path, in, nil)
}

// removes runs klatch cluster leave --node, once the other node counts as dead.
func (x *examined) removes(other *examined) {
	x.t.Helper()
	await(x.t, "klatch cluster leave --node", func() bool {
		return x.clusterRequest("forget", control.ForgetRequest{Node: other.members.Node()}) == nil
	})
}

// durabilityOf posts a message, and returns how durable it is; "" if the node refuses it.
func (x *examined) durabilityOf(body string) string {
	x.t.Helper()
	return x.signedIn().Do("POST", "/rooms/tea/messages", object{"body": body}).Header.Get("Klatch-Durability")
}

func (x *examined) acceptsPost(body string) bool { return x.durabilityOf(body) != "" }

func runInSimulation(t *testing.T, name string, test func(*testing.T)) {
	t.Run(name, func(t *testing.T) { rig.Simulate(t, test) })
}
