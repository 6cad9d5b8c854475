package e2e_test

import (
	"bytes"
	"encoding/json"
	"flag"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/lxzan/gws"
	"golang.org/x/sys/unix"

	"github.com/klatch-chat/klatch/internal/testenv/nodetest"
	"github.com/klatch-chat/klatch/internal/testenv/released"
	"github.com/klatch-chat/klatch/internal/testenv/serve"
)

var connectionRounds = flag.Int("connections.rounds", 0, "measure a start, an idle node and a reconnect this often, alternating with the last release")

const (
	chatUsers     = 200
	chatRoomSize  = 20
	reconnects    = 500
	reconnectRate = 100 // a second
	idleTime      = 3 * time.Second
)

// TestConnectionCosts compares what a small chat costs while nobody writes. Its clients are plain: they have no TLS,
// watch nothing, and request nothing after a reconnect.
func TestConnectionCosts(t *testing.T) {
	if *connectionRounds == 0 {
		t.Skip("a measurement: set -connections.rounds")
	}
	binaries := []string{buildKlatch(t), released.Last(t).Binary(t)}
	for i, binary := range binaries { // how a file came into the page cache decides how much of it a process maps
		content, err := os.ReadFile(binary)
		mustSucceed(t, err)
		binaries[i] = filepath.Join(t.TempDir(), "klatch")
		mustSucceed(t, os.WriteFile(binaries[i], content, 0o700))
	}
	chats := []*smallChat{newSmallChat(t, binaries[0]), newSmallChat(t, binaries[1])} // so that no start is an upgrade
	figures := map[string]*[2][]float64{}
	var names []string
	for range *connectionRounds {
		for i, binary := range binaries {
			chats[i].measure(t, binary, func(name string, value float64) {
				if figures[name] == nil {
					figures[name] = new([2][]float64)
					names = append(names, name)
				}
				figures[name][i] = append(figures[name][i], value)
			})
		}
	}
	for _, name := range names {
		now := slices.Sorted(slices.Values(figures[name][0]))[*connectionRounds/2]
		before := slices.Sorted(slices.Values(figures[name][1]))[*connectionRounds/2]
		t.Logf("%s: %.3g, the release %.3g, ratio %.2f", name, now, before, now/before)
	}
}

// smallChat is a data directory with users who have signed in, and are in rooms.
type smallChat struct {
	dir    string
	tokens []string
}

func startOn(t *testing.T, binary, dir string) (*serve.Process, serve.Greeting) {
	process, err := serve.Start(serve.Command(binary, "--data", dir, "--addr", "127.0.0.1:0", "--ops-addr", "127.0.0.1:0",
		"--registration", "open", "--rate-limit", "off", "--max-address-connections", "0"))
	mustSucceed(t, err)
	t.Cleanup(process.Kill)
	greeting, err := process.Greeting()
	mustSucceed(t, err)
	return process, greeting
}

func newSmallChat(t *testing.T, binary string) *smallChat {
	chat := &smallChat{dir: t.TempDir()}
	process, greeting := startOn(t, binary, chat.dir)
	post := func(path, token string, body, response any) {
		if status := nodetest.Call(t, http.MethodPost, greeting.Public+"/api/v1"+path, token, body, response); status >= 300 {
			t.Fatalf("POST %s returned %d", path, status)
		}
	}
	var room struct{ ID string }
	for i := range chatUsers {
		var account nodetest.Account
		post("/register", "", map[string]string{"username": fmt.Sprint("user", i), "password": "a long password"}, &account)
		chat.tokens = append(chat.tokens, account.Token)
		if i%chatRoomSize == 0 {
			post("/rooms", account.Token, map[string]string{"name": fmt.Sprint("room", i)}, &room)
		} else {
			post("/rooms/"+room.ID+"/join", account.Token, struct{}{}, nil)
		}
		post("/rooms/"+room.ID+"/messages", account.Token, map[string]string{"body": "Hello"}, nil)
	}
	mustSucceed(t, process.Signal(os.Interrupt))
	mustSucceed(t, process.Wait())
	return chat
}

func (c *smallChat) measure(t *testing.T, binary string, report func(name string, value float64)) {
	dir := filepath.Join(t.TempDir(), "data")
	mustSucceed(t, os.CopyFS(dir, os.DirFS(c.dir)))
	process, greeting := startOn(t, binary, dir)
	defer process.Kill()

	time.Sleep(time.Second) // for work that continues in the background
	started := cpuMilliseconds(t, process.Pid)
	report("a start, ms of CPU", started)
	report("MiB after it", statusMiB(t, process.Pid, "VmRSS"))
	report("MiB without the binary's pages", statusMiB(t, process.Pid, "RssAnon"))
	time.Sleep(idleTime)
	report("an idle second, ms of CPU", (cpuMilliseconds(t, process.Pid)-started)/idleTime.Seconds())

	var clients []*plainClient
	for _, token := range c.tokens {
		client := &plainClient{url: "ws" + strings.TrimPrefix(greeting.Public, "http") + "/api/v1/ws", token: token}
		client.connect(t)
		defer func() { _ = client.conn.NetConn().Close() }()
		clients = append(clients, client)
	}
	time.Sleep(2 * time.Second) // until everybody's presence has been sent
	before := cpuMilliseconds(t, process.Pid)
	pace := time.Tick(time.Second / reconnectRate)
	for i := range reconnects {
		<-pace
		client := clients[i%len(clients)]
		mustSucceed(t, client.conn.NetConn().Close())
		client.connect(t)
	}
	report("a reconnect, ms of CPU", (cpuMilliseconds(t, process.Pid)-before)/reconnects)
}

// plainClient is a WebSocket client that keeps the cursor of its last ready.
type plainClient struct {
	url, token, cursor string
	conn               *gws.Conn
}

func (c *plainClient) connect(t *testing.T) {
	frames := &readyFrames{ready: make(chan []byte, 1)}
	conn, _, err := gws.NewClient(frames, &gws.ClientOption{Addr: c.url})
	mustSucceed(t, err)
	c.conn = conn
	go conn.ReadLoop()
	mustSucceed(t, conn.WriteString(fmt.Sprintf(`{"type":"hello","token":%q,"cursor":%q}`, c.token, c.cursor)))
	var ready struct {
		Cursor  string
		Resumed bool
	}
	select {
	case frame := <-frames.ready:
		mustSucceed(t, json.Unmarshal(frame, &ready))
	case <-time.After(10 * time.Second):
		t.Fatal("no ready has arrived")
	}
	if c.cursor != "" && !ready.Resumed {
		t.Fatal("the session did not resume")
	}
	c.cursor = ready.Cursor
}

type readyFrames struct {
	gws.BuiltinEventHandler
	ready chan []byte
}

func (f *readyFrames) OnMessage(_ *gws.Conn, m *gws.Message) {
	defer m.Close()
	if bytes.HasPrefix(m.Bytes(), []byte(`{"type":"ready"`)) {
		f.ready <- bytes.Clone(m.Bytes())
	}
}

// cpuMilliseconds returns the CPU time of a process, more precisely than the ticks of /proc.
func cpuMilliseconds(t *testing.T, pid int) float64 {
	var used unix.Timespec
	clock := int32(^pid<<3 | 2) // as clock_getcpuclockid(3) computes it
	mustSucceed(t, unix.ClockGettime(clock, &used))
	return float64(used.Nano()) / 1e6
}

func statusMiB(t *testing.T, pid int, field string) float64 {
	status, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", pid))
	mustSucceed(t, err)
	_, rest, _ := strings.Cut(string(status), field+":")
	kib, err := strconv.ParseFloat(strings.Fields(rest)[0], 64)
	mustSucceed(t, err)
	return kib / 1024
}
