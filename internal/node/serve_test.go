package node

import (
	"bufio"
	"bytes"
	"context"
	"encoding/binary"
	"fmt"
	"io"
	"log/slog"
	"maps"
	"net"
	"net/http"
	"os"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/golang-jwt/jwt/v5"

	"github.com/klatch-chat/klatch/internal/node/config"
	"github.com/klatch-chat/klatch/internal/testenv/nodetest"
	"github.com/klatch-chat/klatch/internal/testenv/rig"
)

// startNode opens a node on a data directory and runs it. stop ends it and returns run's error.
func startNode(t *testing.T, data string, flags values) (n *node, stop func() error) {
	t.Helper()
	return startConfigured(t, nodeConfig(t, data, flags), silent)
}

// nodeConfig returns the settings of a small node on free ports.
func nodeConfig(t *testing.T, data string, flags values) config.Config {
	t.Helper()
	given := values{"addr": "127.0.0.1:0", "ops-addr": "127.0.0.1:0", "data": data, "memory": "8MiB"}
	for name, text := range flags {
		given[name] = text
	}
	c, err := load(given, nil)
	if err != nil {
		t.Fatal(err)
	}
	return c
}

func startConfigured(t *testing.T, c config.Config, log *slog.Logger) (n *node, stop func() error) {
	t.Helper()
	n, err := openNode(context.Background(), c, nil, log)
	if err != nil {
		t.Fatal(err)
	}
	signals, done := make(chan os.Signal, 2), make(chan error, 1)
	go func() { done <- n.run(signals) }()
	stopped := false
	stop = func() error {
		stopped = true
		signals <- syscall.SIGTERM
		return <-done
	}
	t.Cleanup(func() {
		if !stopped {
			if err := stop(); err != nil {
				t.Error(err)
			}
		}
	})
	return n, stop
}

func register(t *testing.T, n *node, name, invite string) (a nodetest.Account, status int) {
	t.Helper()
	status = n.caller(t).Do("POST", "/register", object{"username": name, "password": "correct horse " + name, "invite": invite}).Into(&a).StatusCode
	return a, status
}

// caller returns an unauthenticated caller of the node's public address.
func (n *node) caller(t testing.TB) rig.Caller { return rig.At(t, n.public.URL()) }

// startCluster starts one node, or several that join the first, and waits until each is ready.
func startCluster(t *testing.T, size int, flags values) (nodes []*node) {
	t.Helper()
	for range size {
		own := maps.Clone(flags)
		if size > 1 {
			own["cluster-addr"] = "127.0.0.1:0"
		}
		if len(nodes) > 0 {
			own["join"] = nodes[0].members.Addr()
		}
		n, _ := startNode(t, t.TempDir(), own)
		await(t, "readiness", func() bool { return n.caller(t).Status("/readyz") == http.StatusOK })
		nodes = append(nodes, n)
	}
	return nodes
}

// TestServe goes the way of a first evening: the link, an administrator, a
// room, a message, a restart that keeps them (I1).
func TestServe(t *testing.T) {
	data := t.TempDir()
	n, stop := startNode(t, data, values{"registration": "invite"})
	base := n.public.URL() + "/api/v1"
	if _, status := register(t, n, "eve", ""); status != http.StatusForbidden {
		t.Errorf("registering without an invite answers %d", status)
	}
	if n.setup == "" || !strings.Contains(n.greeting(io.Discard), n.public.URL()+"/#invite="+n.setup) {
		t.Errorf("no link in the greeting:\n%s", n.greeting(io.Discard))
	}
	var s syscall.Stat_t
	if err := syscall.Fstat(syscall.Stdout, &s); err != nil {
		t.Fatal(err)
	}
	t.Setenv("JOURNAL_STREAM", fmt.Sprintf("%d:%d", s.Dev, s.Ino))
	if text := n.greeting(os.Stdout); strings.Contains(text, n.setup) || !strings.Contains(text, "klatch admin invite add --admin") {
		t.Errorf("in a service's log:\n%s", text)
	}
	ada, status := register(t, n, "ada", n.setup)
	if status != http.StatusCreated || ada.User.Role != "admin" {
		t.Fatalf("registering by the link answers %d, %+v", status, ada.User)
	}
	if _, status := register(t, n, "eve", n.setup); status != http.StatusForbidden {
		t.Errorf("the link worked twice: %d", status)
	}
	rig.At(t, base).As(ada.Token).Fetch("POST", "/rooms", object{"name": "tea"}).Want(http.StatusCreated)
	rig.At(t, base).As(ada.Token).Fetch("POST", "/rooms/tea/messages", object{"body": "hello"}).Want(http.StatusCreated)
	if page := n.caller(t).Get("/").Want(http.StatusOK); !strings.Contains(page.Text(), "<html") {
		t.Errorf("the page: %s", page)
	}
	metrics := scrape(t, n)
	if !strings.Contains(metrics, "klatch_http_request_seconds_count{") || !strings.Contains(metrics, "\nklatch_ready 1\n") {
		t.Errorf("metrics:\n%s", metrics)
	}
	if err := stop(); err != nil {
		t.Fatal(err)
	}

	n, _ = startNode(t, data, nil)
	if n.setup != "" {
		t.Error("there is an administrator, and another link")
	}
	var history struct{ Items []struct{ Body string } }
	if status := n.caller(t).As(ada.Token).Do("GET", "/rooms/tea/messages", nil).Into(&history).StatusCode; status != http.StatusOK ||
		len(history.Items) != 1 || history.Items[0].Body != "hello" {
		t.Errorf("after the restart: %d, %+v", status, history)
	}
}

// TestDrain: readiness ends while clients still leave, and they are told to come back (1001).
func TestDrain(t *testing.T) {
	n, stop := startNode(t, t.TempDir(), nil)
	n.caller(t).Get("/readyz").Want(http.StatusOK)
	ada, _ := register(t, n, "ada", "")
	client := dialRaw(t, n, ada.Token)
	if frame := client.Read(); !bytes.Contains(frame, []byte(`"type":"ready"`)) {
		t.Fatalf("hello got %s", frame)
	}
	ended := make(chan error, 1)
	go func() { ended <- stop() }()
	// This client does not answer the close, so the node still waits for it.
	if code := client.ReadClose(); code != 1001 {
		t.Errorf("closed with %d, want 1001", code)
	}
	n.caller(t).Get("/readyz").Want(http.StatusServiceUnavailable)
	client.Conn.Close()
	if err := <-ended; err != nil {
		t.Error(err)
	}
}

// TestConnectionLimit: beyond --max-connections the answer is 503 with Retry-After.
func TestConnectionLimit(t *testing.T) {
	n, _ := startNode(t, t.TempDir(), values{"max-connections": "1"})
	ada, _ := register(t, n, "ada", "")
	first := dialRaw(t, n, ada.Token)
	first.Read()
	conn, resp := upgrade(t, n)
	conn.Close()
	if resp.StatusCode != http.StatusServiceUnavailable || resp.Header.Get("Retry-After") == "" {
		t.Errorf("the second connection answers %d, Retry-After %q", resp.StatusCode, resp.Header.Get("Retry-After"))
	}
	first.Conn.Close()
}

func upgrade(t *testing.T, n *node) (net.Conn, *http.Response) {
	t.Helper()
	conn, err := rig.Dial(t.Context(), n.public.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	fmt.Fprintf(conn, "GET /api/v1/ws HTTP/1.1\r\nHost: %s\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n"+
		"Sec-WebSocket-Version: 13\r\nSec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==\r\n\r\n", n.public.Addr())
	resp, err := http.ReadResponse(bufio.NewReaderSize(conn, 16), nil)
	if err != nil {
		t.Fatal(err)
	}
	return conn, resp
}

// dialRaw connects and says hello. The server is silent until then, so no
// frame is lost in the reader of the handshake.
func dialRaw(t *testing.T, n *node, token string) *nodetest.RawClient {
	t.Helper()
	conn, resp := upgrade(t, n)
	if resp.StatusCode != http.StatusSwitchingProtocols {
		t.Fatalf("the handshake answers %d", resp.StatusCode)
	}
	hello := fmt.Appendf(nil, `{"type":"hello","ref":1,"token":%q}`, token)
	header := append([]byte{0x81, 0x80 | 126}, binary.BigEndian.AppendUint16(nil, uint16(len(hello)))...)
	if _, err := conn.Write(append(append(header, 0, 0, 0, 0), hello...)); err != nil { // a mask of zeros
		t.Fatal(err)
	}
	return &nodetest.RawClient{T: t, Conn: conn, In: bufio.NewReader(conn)}
}

// TestUsersOfAnotherBackend: a JWT is enough to be somebody, in the rooms that it names.
func TestUsersOfAnotherBackend(t *testing.T) {
	secret := strings.Repeat("k", 32)
	n, _ := startNode(t, t.TempDir(), values{"app-mode": "off", "auth-jwt-secret": secret, "registration": "closed"})
	token, err := jwt.NewWithClaims(jwt.SigningMethodHS256, jwt.MapClaims{
		"sub": "grace", "name": "Grace H.", "rooms": []string{"ships"}, "exp": time.Now().Add(time.Hour).Unix(),
	}).SignedString([]byte(secret))
	if err != nil {
		t.Fatal(err)
	}
	base := n.public.URL() + "/api/v1"
	var me struct {
		Username    string
		DisplayName string `json:"display_name"`
	}
	if status := rig.At(t, base).As(token).Get("/me").Into(&me).StatusCode; status != http.StatusOK || me.Username != "grace" || me.DisplayName != "Grace H." {
		t.Errorf("me answers %d, %+v", status, me)
	}
	rig.At(t, base).As(token).Fetch("POST", "/rooms/ships/messages", object{"body": "ahoy"}).Want(http.StatusCreated)
	rig.At(t, base).As(token + "x").Get("/me").Want(http.StatusUnauthorized)
	if _, status := register(t, n, "eve", ""); status != http.StatusForbidden {
		t.Errorf("registering where it is closed answers %d", status)
	}
}
