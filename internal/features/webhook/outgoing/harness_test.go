package outgoing

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"net/netip"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
	standardwebhooks "github.com/standard-webhooks/standard-webhooks/libraries/go"
	"go.uber.org/goleak"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
	"github.com/klatch-chat/klatch/internal/features/accounts"
	"github.com/klatch-chat/klatch/internal/features/notify"
	"github.com/klatch-chat/klatch/internal/features/roomadmin"
	"github.com/klatch-chat/klatch/internal/features/rooms"
	"github.com/klatch-chat/klatch/internal/lib/outbound"
	"github.com/klatch-chat/klatch/internal/testenv/enginetest"
	"github.com/klatch-chat/klatch/internal/testenv/pipenet"
	"github.com/klatch-chat/klatch/storage"
)

// The tests run in synctest bubbles, where sleeping takes no real time. Their resolver and dialer are
// fakes: every connection leads to the receiver, in memory.

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

const notifyDelay = 5 * time.Second

var bg = context.Background()

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// request is what the receiver got.
type request struct {
	path   string
	header http.Header
	body   []byte
}

// field returns a value of the body by its path, such as data.room.name; "" if there is none.
func (r request) field(path string) string {
	var value any
	_ = json.Unmarshal(r.body, &value)
	for name := range strings.SplitSeq(path, ".") {
		object, _ := value.(map[string]any)
		if value = object[name]; value == nil {
			return ""
		}
	}
	return fmt.Sprint(value)
}

func (r request) String() string {
	return strings.TrimSpace(r.field("type") + " " + r.field("data.message.body"))
}

func (r request) signedWith(secret string) bool {
	verifier, err := standardwebhooks.NewWebhook(secret)
	return err == nil && verifier.VerifyIgnoringTimestamp(r.body, r.header) == nil
}

// site is a node with a sender, a receiver, and the room hall of ann.
type site struct {
	*enginetest.Node
	t      *testing.T
	client *outbound.Client
	sender *Sender
	ann    *engine.Identity
	hall   engine.ID

	appMode bool // for the next open

	mu       sync.Mutex
	respond  func(http.ResponseWriter, request) // nil: 200
	requests []request
	log      bytes.Buffer
}

func run(t *testing.T, test func(*testing.T, *site), hook ...func(*site) Hook) {
	synctest.Test(t, func(t *testing.T) {
		s, listener := &site{t: t}, pipenet.Listen()
		receiver := &http.Server{Handler: s}
		go receiver.Serve(listener)
		defer receiver.Close()
		s.client = outbound.New(outbound.Config{
			Allow: []netip.Prefix{netip.MustParsePrefix("10.1.0.0/16")},
			Resolve: func(_ context.Context, _, host string) ([]netip.Addr, error) {
				return []netip.Addr{netip.AddrFrom4([4]byte{10, map[string]byte{"bot.test": 1}[host], 0, 1})}, nil
			},
			Dial: listener.DialContext,
		})
		defer s.client.Close()
		s.Node = enginetest.New(t, "", storage.Options{FS: vfs.NewCrashableMem()})
		defer s.Stop()
		s.open(hook...)
		s.ann = s.user(accounts.NewAccount{Username: "ann", Subject: "customer-1"})
		s.hall = s.room(rooms.NewRoom{Name: "hall", Key: "order-17"})
		test(t, s)
	})
}

func (s *site) Write(line []byte) (int, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.log.Write(line)
}

func (s *site) logged(text string) int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return strings.Count(s.log.String(), text)
}

func (s *site) logger() *slog.Logger { return slog.New(slog.NewTextHandler(s, nil)) }

func (s *site) open(hook ...func(*site) Hook) {
	config := engine.Config{Logger: s.logger(), AppMode: s.appMode}
	for _, h := range hook {
		config.BeforePost = h(s)
	}
	s.Start(config)
	s.sender = startSender(s.Engine, s.client, notify.NewRule(s.Engine, notifyDelay), s.logger())
	s.OnStop(s.sender.Close)
}

func (s *site) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	body, _ := io.ReadAll(r.Body)
	got := request{r.URL.Path, r.Header, body}
	if r.Header.Get("webhook-timestamp") != fmt.Sprint(time.Now().Unix()) {
		s.t.Errorf("%s is dated %s", got, r.Header.Get("webhook-timestamp"))
	}
	s.mu.Lock()
	s.requests = append(s.requests, got)
	respond := s.respond
	s.mu.Unlock()
	if respond != nil {
		respond(w, got)
	}
}

func (s *site) respondWith(respond func(http.ResponseWriter, request)) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.respond = respond
}

// refuse makes the receiver return a status for requests that contain a text.
func (s *site) refuse(text string, status int) {
	s.respondWith(func(w http.ResponseWriter, r request) {
		if bytes.Contains(r.body, []byte(text)) {
			w.WriteHeader(status)
			w.Write(r.body)
		}
	})
}

// take returns the requests since the last call, after some time.
func (s *site) take(after time.Duration) []request {
	time.Sleep(after)
	synctest.Wait()
	s.mu.Lock()
	defer s.mu.Unlock()
	got := s.requests
	s.requests = nil
	return got
}

func (s *site) expect(after time.Duration, want ...string) []request {
	s.t.Helper()
	got := s.take(after)
	if !slices.EqualFunc(got, want, func(r request, text string) bool { return r.String() == text }) {
		s.t.Fatalf("received %q, want %q", got, want)
	}
	return got
}

func (s *site) user(n accounts.NewAccount) *engine.Identity {
	a, _, err := accounts.AddAccount(bg, s.Engine, engine.TheOperator, n)
	check(s.t, err)
	return &engine.Identity{User: a.ID}
}

func (s *site) room(n rooms.NewRoom) engine.ID {
	r, _, err := roomadmin.AdminCreateRoom(bg, s.Engine, engine.TheOperator, s.ann.User, n)
	check(s.t, err)
	return r.ID
}

func (s *site) post(room engine.ID, body string) engine.ID {
	s.t.Helper()
	return s.AddPost(s.ann, room, body).ID
}

// done checks the last result of a call.
func (s *site) done(results ...any) {
	s.t.Helper()
	err, _ := results[len(results)-1].(error)
	check(s.t, err)
}

func (s *site) call(webhook engine.ID) *feature.Call {
	return &feature.Call{Engine: s.Engine, Who: engine.TheOperator, Object: webhook}
}

const botURL = "http://bot.test/hook"

func (s *site) add(n NewOutgoingWebhook) OutgoingWebhook {
	s.t.Helper()
	if n.URL == "" {
		n.URL = botURL
	}
	w, err := create(bg, s.call(engine.ID{}), n)
	check(s.t, err)
	return w
}

func (s *site) show(id engine.ID) *OutgoingWebhook {
	s.t.Helper()
	w, err := show(bg, s.call(id), feature.None{})
	check(s.t, err)
	return &w
}
