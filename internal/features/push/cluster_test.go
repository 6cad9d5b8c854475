package push

import (
	"context"
	"encoding/json"
	"log/slog"
	"net"
	"net/http"
	"net/netip"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
	"github.com/klatch-chat/klatch/internal/features/later"
	"github.com/klatch-chat/klatch/internal/features/notify"
	"github.com/klatch-chat/klatch/internal/lib/outbound"
	"github.com/klatch-chat/klatch/internal/testenv/enginetest"
	"github.com/klatch-chat/klatch/internal/testenv/pipenet"
	"github.com/klatch-chat/klatch/internal/testenv/pushservice"
	"github.com/klatch-chat/klatch/storage"
)

// pair is two nodes with a push service, in a synctest bubble. They exchange events at once, and the one
// with the higher origin owns the consumer if it offers to.
type pair struct {
	t       *testing.T
	config  Config
	service *pushservice.Service
	members [2]*member
	written chan struct{}

	linked sync.Mutex // held while events are copied; guards member.up

	mu     sync.Mutex
	offers map[engine.Origin]bool
}

type member struct {
	*enginetest.Node
	pair   *pair
	origin engine.Origin
	up     bool
	sender *Sender
}

// peers connects a member to the other.
type peers struct {
	pair   *pair
	origin engine.Origin
}

func (m peers) Published([]*engine.Event) {
	select {
	case m.pair.written <- struct{}{}:
	default:
	}
}

func (m peers) Offer(_ string, offered bool) {
	m.pair.mu.Lock()
	defer m.pair.mu.Unlock()
	m.pair.offers[m.origin] = offered
}

func (m peers) Owner(string) (owner engine.Origin, known bool) {
	m.pair.mu.Lock()
	defer m.pair.mu.Unlock()
	for origin, offered := range m.pair.offers {
		if offered {
			owner = max(owner, origin)
		}
	}
	return owner, true
}

func (peers) Await(_ uint64, done func(engine.Durability, error)) { done(engine.DurableLocal, nil) }
func (peers) Accepting() error                                    { return nil }
func (peers) Present([]engine.Presence)                           {}
func (peers) Relay(any)                                           {}
func (peers) Expects(engine.Origin) bool                          { return false }
func (peers) Ready() bool                                         { return true }

// newPair returns a running pair. It stops when the test ends.
func newPair(t *testing.T) *pair {
	p := &pair{t: t, written: make(chan struct{}, 1), offers: map[engine.Origin]bool{}}
	p.service = pushservice.New("http://10.1.0.1", func(err error) { t.Error(err) })
	listener, server := pipenet.Listen(), &http.Server{Handler: p.service}
	go server.Serve(listener)
	p.config = Config{Contact: "mailto:admin@example.org", Config: outbound.Config{
		Allow: []netip.Prefix{netip.MustParsePrefix("10.1.0.0/16")},
		Dial: func(ctx context.Context, network, address string) (net.Conn, error) {
			return listener.DialContext(ctx, network, address)
		},
	}}
	p.members = [2]*member{p.newMember(), p.newMember()}
	p.start(p.members[:]...)
	go func() {
		for {
			select {
			case <-p.written:
				p.exchange()
			case <-t.Context().Done():
				server.Close()
				return
			}
		}
	}()
	return p
}

func (p *pair) newMember() *member {
	return &member{pair: p, Node: enginetest.New(p.t, "", storage.Options{FS: vfs.NewCrashableMem()})}
}

func (p *pair) exchange() {
	p.linked.Lock()
	defer p.linked.Unlock()
	if a, b := p.members[0], p.members[1]; a.up && b.up {
		a.Learn(b.Node)
		b.Learn(a.Node)
	}
}

func (p *pair) link(m *member, up bool) {
	synctest.Wait() // a goroutine that waits for a mutex would keep fake time from passing
	p.linked.Lock()
	defer p.linked.Unlock()
	m.up = up
}

// start starts members, which catch up before they send.
func (p *pair) start(members ...*member) {
	log := slog.New(slog.DiscardHandler)
	for _, m := range members {
		m.origin = m.OpenStore().Origin()
		m.Start(engine.Config{Logger: log, Peers: peers{p, m.origin}})
		p.link(m, true)
	}
	p.exchange()
	for _, m := range members {
		rule := notify.NewRule(m.Engine, delay)
		m.OnStop(rule.Close)
		m.sender = startSender(m.Engine, rule, p.config, log)
		m.OnStop(m.sender.Close)
	}
	synctest.Wait()
}

func (p *pair) stop(m *member) {
	m.Drain()
	m.Must(m.sender.Close())
	p.link(m, false)
	m.Stop()
}

// crash stops a member, which keeps only what it had synced.
func (p *pair) crash(m *member) {
	p.link(m, false)
	m.Options.FS = m.Options.FS.(*vfs.MemFS).CrashClone(vfs.CrashCloneCfg{})
	m.Stop()
}

// replace loses a member with its disk, and returns a new one that is not started.
func (p *pair) replace(m *member) *member {
	p.crash(m)
	next := p.newMember()
	p.linked.Lock()
	defer p.linked.Unlock()
	p.members[slices.Index(p.members[:], m)] = next
	return next
}

// owner returns the member that runs the consumer while both are up.
func (p *pair) owner() *member {
	if p.members[0].origin > p.members[1].origin {
		return p.members[0]
	}
	return p.members[1]
}

// do runs an operation of package notify or later.
func (m *member) do(who *engine.Identity, id string, room engine.ID, input string) {
	m.pair.t.Helper()
	all := slices.Concat(notify.Feature.Operations, later.Feature.Operations)
	op := all[slices.IndexFunc(all, func(op feature.Operation) bool { return op.ID == id })]
	m.Succeeds(op.Run(bg, &feature.Call{Engine: m.Engine, Who: who, Room: room}, func(in any) error { return json.Unmarshal([]byte(input), in) }))
	synctest.Wait()
}

func (m *member) subscribe(who *engine.Identity) *browser {
	call := &feature.Call{Engine: m.Engine, Who: who}
	key, err := publicKey(bg, call, feature.None{})
	m.Must(err)
	d := &browser{Device: m.pair.service.Subscribe(key.PublicKey), t: m.pair.t}
	d.sub = PushSubscription{Endpoint: d.Endpoint, Keys: PushSubscriptionKeys(d.Keys), PublicKey: key.PublicKey, PageURL: pageURL}
	m.Succeeds(subscribe(bg, call, d.sub))
	synctest.Wait()
	return d
}

// What is owed survives the loss of its node, also after the position has passed it.
func TestLossOfOwner(t *testing.T) {
	for _, after := range []time.Duration{time.Minute, time.Hour} {
		synctest.Test(t, func(t *testing.T) {
			p := newPair(t)
			n := p.owner()
			ann, bob := n.AddUser("ann"), n.AddUser("bob")
			hall, phone := n.AddRoom("hall", ann, bob), n.subscribe(bob)
			phone.fail(http.StatusServiceUnavailable, "")
			n.AddPost(ann, hall, "@bob")
			wait(after)
			p.replace(n).Stop()
			phone.RespondWith(nil)
			phone.expect(settled, "@bob")
		})
	}
}

// A rolling restart moves the consumer twice. Nothing is lost, and nothing is repeated.
func TestHandOver(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := newPair(t)
		n := p.owner()
		ann, bob := n.AddUser("ann"), n.AddUser("bob")
		hall, ofAnn, ofBob := n.AddRoom("hall", ann, bob), n.subscribe(ann), n.subscribe(bob)
		n.AddPost(ann, hall, "@bob waits")
		n.do(bob, "postponeNotifications", engine.ID{}, "")
		n.AddPost(bob, hall, "@ann passes")
		ofAnn.expect(30*time.Second, "@ann passes")
		p.stop(n)
		wait(30 * time.Second)
		p.start(n)
		ofBob.expect(89 * time.Second)
		ofBob.expect(time.Second, "@bob waits")
		ofAnn.expect(settled)
		if left, err := backlogRecords.List(n.Store(), server); err != nil || len(left) != 0 {
			t.Errorf("the backlog has %v: %v", left, err)
		}
	})
}
