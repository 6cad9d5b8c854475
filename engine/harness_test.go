package engine_test

import (
	"context"
	"encoding/json"
	"fmt"
	"sync"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
	"go.uber.org/goleak"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/testenv"
	"github.com/klatch-chat/klatch/internal/testenv/enginetest"
	"github.com/klatch-chat/klatch/storage"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// patience is how long a test waits for what must happen.
const patience = 30 * time.Second

// node is the fixture, with helpers for this package's tests.
type node struct {
	*enginetest.Node
	t     testing.TB
	store *storage.Store
}

func openNode(t testing.TB, change ...func(*engine.Config)) *node {
	t.Helper()
	return openNodeOn(t, vfs.NewMem(), change...)
}

// openNodeOn opens a node on a file system that may have one already.
func openNodeOn(t testing.TB, fs *vfs.MemFS, change ...func(*engine.Config)) *node {
	t.Helper()
	return startNode(t, enginetest.New(t, "", storage.Options{FS: fs}), change...)
}

func startNode(t testing.TB, n *enginetest.Node, change ...func(*engine.Config)) *node {
	t.Helper()
	cfg := engine.Config{Store: n.Storage}
	for _, f := range change {
		f(&cfg)
	}
	n.Start(cfg)
	return &node{n, t, n.Storage}
}

// plain is a wire format for tests: the notice as JSON, nothing around it.
type plain struct{}

func (plain) Encode(notice any) []byte {
	b, err := json.Marshal(notice)
	if err != nil {
		panic(err)
	}
	return b
}

// notice is a decoded frame.
type notice struct {
	Type      string    `json:"type"`
	ID        engine.ID `json:"id"`
	Room      engine.ID `json:"room"`
	User      any       `json:"user"`
	Body      string    `json:"body"`
	Cursor    string    `json:"cursor"`
	Resumed   bool      `json:"resumed"`
	Reason    string    `json:"reason"`
	Emoji     string    `json:"emoji"`
	Status    string    `json:"status"`
	Count     int       `json:"count"`
	Duplicate bool      `json:"duplicate"`
	Deleted   bool      `json:"deleted"`
	Blocked   bool      `json:"blocked"`
	Remove    bool      `json:"remove"`
	Online    *int      `json:"online"`
	Name      string    `json:"name"`
	Role      string    `json:"role"`
	Members   int       `json:"members"`
	By        engine.ID `json:"by"`
	Before    engine.ID `json:"before"`

	Author     *engine.User `json:"author"`
	CatchingUp bool         `json:"catching_up"`

	Data   json.RawMessage `json:"data"`
	Stream string          `json:"stream"`
	Offset int             `json:"offset"`
	Text   string          `json:"text"`
}

// client is the far end of a session: it keeps all frames that it was sent.
type client struct {
	t       testing.TB
	session *engine.Session

	mu      sync.Mutex
	more    sync.Cond
	notices []notice
	code    engine.CloseCode
	bytes   int
}

func newClient(t testing.TB) *client {
	c := &client{t: t}
	c.more.L = &c.mu
	return c
}

// connect opens a session that the test's end closes.
func (n *node) connect(who *engine.Identity, cursor string) *client {
	n.t.Helper()
	return n.connectOver(plain{}, who, cursor)
}

func (n *node) connectOver(w engine.Wire, who *engine.Identity, cursor string) *client {
	n.t.Helper()
	c := newClient(n.t)
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()
	s, err := n.Connect(ctx, who, c, w, cursor)
	if err != nil {
		n.t.Fatal(err)
	}
	c.session = s
	n.t.Cleanup(s.Close)
	return c
}

func (c *client) Send(frame []byte) {
	var v notice
	if err := json.Unmarshal(frame, &v); err != nil {
		c.t.Errorf("frame %s: %v", frame, err)
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.notices = append(c.notices, v)
	c.bytes += len(frame)
	c.more.Broadcast()
}

func (c *client) Drained(context.Context) error { return nil }

func (c *client) Close(code engine.CloseCode, _ string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.code == 0 {
		c.code = code
	}
	c.more.Broadcast()
}

// await returns the first frame that matches.
func (c *client) await(what string, match func(notice) bool) notice {
	c.t.Helper()
	found, ok := c.until(func() (notice, bool) {
		for _, v := range c.notices {
			if match(v) {
				return v, true
			}
		}
		return notice{}, false
	})
	if !ok {
		c.t.Fatalf("no %s among %s", what, fmt.Sprint(c.all()))
	}
	return found
}

func (c *client) awaitClose(code engine.CloseCode) {
	c.t.Helper()
	if _, ok := c.until(func() (notice, bool) { return notice{}, c.code != 0 }); !ok || c.code != code {
		c.t.Fatalf("closed with %d, not %d", c.code, code)
	}
}

// until waits for a condition over what has come.
func (c *client) until(cond func() (notice, bool)) (notice, bool) {
	timeout := false
	timer := time.AfterFunc(patience, func() {
		c.mu.Lock()
		defer c.mu.Unlock()
		timeout = true
		c.more.Broadcast()
	})
	defer timer.Stop()
	c.mu.Lock()
	defer c.mu.Unlock()
	for {
		if v, ok := cond(); ok {
			return v, true
		}
		if timeout {
			return notice{}, false
		}
		c.more.Wait()
	}
}

func (c *client) all() []notice {
	c.mu.Lock()
	defer c.mu.Unlock()
	return append([]notice(nil), c.notices...)
}

func is(typ string, id engine.ID) func(notice) bool {
	return func(v notice) bool { return v.Type == typ && v.ID == id }
}

// slyStore lets a test act in the middle of what the engine does.
type slyStore struct {
	*storage.Store
	credentials func() // once, after they have been read
	begin       func() // before each batch
}

func openSly(t testing.TB, change ...func(*engine.Config)) (*node, *slyStore) {
	s := &slyStore{begin: func() {}}
	n := openNode(t, append(change, func(c *engine.Config) {
		s.Store = c.Store.(*storage.Store)
		c.Store = s
	})...)
	return n, s
}

var eventually = testenv.Poller(patience)

func (s *slyStore) Credentials(user engine.ID) (string, engine.ID, error) {
	phc, changed, err := s.Store.Credentials(user)
	if f := s.credentials; f != nil {
		s.credentials = nil
		f()
	}
	return phc, changed, err
}

func (s *slyStore) Begin() (engine.Tx, error) {
	s.begin()
	return s.Store.Begin()
}
