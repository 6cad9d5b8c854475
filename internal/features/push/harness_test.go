package push

import (
	"bytes"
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
	"go.uber.org/goleak"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
	"github.com/klatch-chat/klatch/internal/features/accounts"
	"github.com/klatch-chat/klatch/internal/features/notify"
	"github.com/klatch-chat/klatch/internal/features/rooms"
	"github.com/klatch-chat/klatch/internal/features/seen"
	"github.com/klatch-chat/klatch/internal/lib/outbound"
	"github.com/klatch-chat/klatch/internal/testenv/enginetest"
	"github.com/klatch-chat/klatch/internal/testenv/pipenet"
	"github.com/klatch-chat/klatch/internal/testenv/pushservice"
	"github.com/klatch-chat/klatch/storage"
)

// The tests run in synctest bubbles, where sleeping takes no real time. Their resolver and dialer are
// fakes: every connection leads to a push service in memory.

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

const (
	delay   = 5 * time.Second
	settled = time.Minute // longer than the delay and a conversation's pause
	pageURL = "https://chat.example.org/talk/"
)

var bg = context.Background()

// site is a node with two push services, and the room hall of ann and bob.
type site struct {
	*enginetest.Node
	t        *testing.T
	config   Config
	services map[string]*pushservice.Service // by host
	sender   *Sender
	ann, bob *engine.Identity
	hall     engine.ID

	tokenLifetime time.Duration // from the next start

	mu     sync.Mutex
	log    bytes.Buffer
	dialed []string
}

func run(t *testing.T, test func(*testing.T, *site)) {
	synctest.Test(t, func(t *testing.T) {
		s, listener := &site{t: t, services: map[string]*pushservice.Service{}}, pipenet.Listen()
		for _, host := range []string{"10.1.0.1", "10.1.0.2"} {
			s.services[host] = pushservice.New("http://"+host, func(err error) { t.Error(err) })
		}
		server := &http.Server{Handler: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { s.services[r.Host].ServeHTTP(w, r) })}
		go server.Serve(listener)
		defer server.Close()
		s.config = Config{Contact: "mailto:admin@example.org", Config: outbound.Config{
			Allow: []netip.Prefix{netip.MustParsePrefix("10.1.0.0/16")},
			Resolve: func(context.Context, string, string) ([]netip.Addr, error) {
				return []netip.Addr{netip.MustParseAddr("10.2.0.1")}, nil
			},
			Dial: func(ctx context.Context, network, address string) (net.Conn, error) {
				s.mu.Lock()
				s.dialed = append(s.dialed, address)
				s.mu.Unlock()
				return listener.DialContext(ctx, network, address)
			},
		}}
		s.Node = enginetest.New(t, "", storage.Options{FS: vfs.NewCrashableMem()})
		defer s.Stop()
		s.open()
		s.ann, s.bob = s.user("ann"), s.user("bob")
		s.hall = s.room("hall", s.bob)
		test(t, s)
	})
}

func (s *site) Write(line []byte) (int, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.log.Write(line)
}

func (s *site) logs() string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.log.String()
}

func (s *site) dials() []string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Clone(s.dialed)
}

func (s *site) open() {
	log := slog.New(slog.NewTextHandler(s, nil))
	s.Start(engine.Config{Logger: log, TokenLifetime: s.tokenLifetime})
	rule := notify.NewRule(s.Engine, delay)
	s.OnStop(rule.Close)
	s.sender = startSender(s.Engine, rule, s.config, log)
	s.OnStop(s.sender.Close)
}

// crash starts the node again on what it had synced.
func (s *site) crash() {
	s.Options.FS = s.Options.FS.(*vfs.MemFS).CrashClone(vfs.CrashCloneCfg{})
	s.Stop()
	s.open()
}

// restartAfter stops the node for a while. Without a node, fake time passes at no cost.
func (s *site) restartAfter(d time.Duration) {
	s.Stop()
	wait(d)
	s.open()
}

// done checks the last result of a call.
func (s *site) done(results ...any) {
	s.t.Helper()
	if err, _ := results[len(results)-1].(error); err != nil {
		s.t.Fatal(err)
	}
}

// user returns an identity like that of another backend's token.
func (s *site) user(name string) *engine.Identity {
	a, _, err := accounts.AddAccount(bg, s.Engine, engine.TheOperator, accounts.NewAccount{Username: name, Subject: name})
	s.done(err)
	return &engine.Identity{User: a.ID}
}

// signIn returns another device's identity of a user.
func (s *site) signIn(name string) *engine.Identity {
	id, err := s.Store().UserNamed(name)
	s.done(err)
	if phc, _, _ := s.Store().Credentials(id); phc == "" {
		s.done(accounts.ChangeAccount(bg, s.Engine, engine.TheOperator, id, accounts.AccountChange{Password: new("a long password")}))
	}
	_, token, err := accounts.Login(bg, s.Engine, name, "a long password", "test")
	s.done(err)
	who, err := s.Authenticate(bg, token)
	s.done(err)
	return who
}

func (s *site) room(name string, members ...*engine.Identity) engine.ID {
	return s.AddRoom(name, append([]*engine.Identity{s.ann}, members...)...)
}

// direct returns the room of ann and a user.
func (s *site) direct(with *engine.Identity) engine.ID {
	r, _, err := rooms.DirectRoom(bg, s.Engine, s.ann, []engine.ID{with.User})
	s.done(err)
	return r.ID
}

func (s *site) postAs(who *engine.Identity, n engine.NewMessage) engine.ID {
	s.t.Helper()
	m, _, err := s.Post(bg, who, n)
	s.done(err)
	return m.ID
}

func (s *site) post(room engine.ID, body string) engine.ID {
	s.t.Helper()
	return s.postAs(s.ann, engine.NewMessage{Room: room, Body: body})
}

// call runs an operation of package notify or seen with an input in JSON.
func (s *site) call(who *engine.Identity, id string, room engine.ID, input string) {
	s.t.Helper()
	all := slices.Concat(notify.Feature.Operations, seen.Feature.Operations)
	op := all[slices.IndexFunc(all, func(op feature.Operation) bool { return op.ID == id })]
	s.done(op.Run(bg, &feature.Call{Engine: s.Engine, Who: who, Room: room}, func(in any) error { return json.Unmarshal([]byte(input), in) }))
}

func (s *site) as(who *engine.Identity) *feature.Call {
	return &feature.Call{Engine: s.Engine, Who: who}
}

// browser has a subscription.
type browser struct {
	*pushservice.Device
	t     *testing.T
	sub   PushSubscription
	taken int
}

func (s *site) subscribe(who *engine.Identity) *browser { return s.subscribeAt("10.1.0.1", who) }

func (s *site) subscribeAt(host string, who *engine.Identity) *browser {
	s.t.Helper()
	key, err := publicKey(bg, s.as(who), feature.None{})
	s.done(err)
	d := &browser{Device: s.services[host].Subscribe(key.PublicKey), t: s.t}
	d.sub = PushSubscription{Endpoint: d.Endpoint, Keys: PushSubscriptionKeys(d.Keys), PublicKey: key.PublicKey, PageURL: pageURL}
	s.done(subscribe(bg, s.as(who), d.sub))
	return d
}

func (s *site) subscriptionsOf(who *engine.Identity) int {
	list, err := subscriptions.List(s.Store(), ofUser(who.User))
	s.done(err)
	return len(slices.DeleteFunc(list, func(r engine.Record[subscription]) bool { return r.Value.Gone }))
}

func wait(d time.Duration) {
	time.Sleep(d)
	synctest.Wait()
}

// expect checks the bodies that have arrived since the last call, after some time.
func (d *browser) expect(after time.Duration, want ...string) []pushservice.Push {
	d.t.Helper()
	wait(after)
	got := d.Received()[d.taken:]
	d.taken += len(got)
	var bodies []string
	for _, p := range got {
		bodies = append(bodies, p.Notification.Body)
	}
	if !slices.Equal(bodies, want) {
		d.t.Fatalf("received %q, want %q", bodies, want)
	}
	return got
}

// fail makes the push service return a status for this device, and records when it was asked.
func (d *browser) fail(status int, retryAfter string) (attempts func() []time.Time) {
	var mu sync.Mutex
	var times []time.Time
	d.RespondWith(func(w http.ResponseWriter, _ *http.Request) {
		mu.Lock()
		defer mu.Unlock()
		times = append(times, time.Now())
		w.Header().Set("Retry-After", retryAfter)
		w.WriteHeader(status)
	})
	return func() []time.Time {
		mu.Lock()
		defer mu.Unlock()
		return slices.Clone(times)
	}
}
