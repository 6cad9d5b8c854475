//go:build unix

package redisadapter

import (
	"context"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"net"
	"net/http/httptest"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/klatch-chat/klatch/engine/socketio"
	"github.com/klatch-chat/klatch/internal/testenv/redistest"
)

func TestURLErrorsHideThePassword(t *testing.T) {
	for _, text := range []string{
		"hunter2", "127.0.0.1:6379", "http://:hunter2@127.0.0.1", "redis://:hunter2@", "redis://:hunter2@127.0.0.1:port",
		"redis://:hunter2%@127.0.0.1", "redis://user:1/hunter2@127.0.0.1", "redis://user:1?hunter2@127.0.0.1", "redis://user:1#hunter2@127.0.0.1",
		"redis://:hunter2@127.0.0.1/db", "redis://127.0.0.1?password=hunter2", "redis://:hunter2@127.0.0.1?ca_file=x", "rediss://:hunter2@127.0.0.1?ca_file=missing",
	} {
		if _, err := (Config{URL: text}).complete(); err == nil || strings.Contains(err.Error(), "hunter2") {
			t.Errorf("%s: %v", text, err)
		}
	}
}

// TestSilentRedis uses a Redis that accepts connections and never responds. With a timeout of
// an hour, anything that waited for it would hang.
func TestSilentRedis(t *testing.T) {
	t.Parallel()
	silent, err := net.Listen("tcp", "127.0.0.1:0")
	check(t, err)
	t.Cleanup(func() { _ = silent.Close() }) // after the adapter
	s := startServer(t, Config{URL: "redis://" + silent.Addr().String(), Timeout: time.Hour, QueueBytes: 4 << 10})
	q := s.adapter.queue
	defer func() { q.fail(q.take(), errExpired) }() // or Close would wait for the timeout
	c := s.dial(t)
	s.Of("/new")
	check(t, s.To(c.id).Join("tea"))
	for i := range 100 {
		check(t, s.To("tea").Emit("count", i))
	}
	for i := range 100 {
		c.receives(fmt.Sprintf(`42["count",%d]`, i))
	}
	s.logs(t, errQueueFull.Error())
	q.mu.Lock()
	if q.bytes > 4<<10 {
		t.Errorf("%d bytes are queued", q.bytes)
	}
	q.mu.Unlock()
	q.fail(q.take(), errExpired) // makes room for the request

	ctx, cancel := context.WithTimeout(t.Context(), 10*time.Millisecond)
	defer cancel()
	if sockets, err := s.FetchSockets(ctx); !errors.Is(err, ErrUnavailable) || len(sockets) != 1 {
		t.Errorf("fetched %d sockets: %v", len(sockets), err)
	}
}

func TestQueuedMessagesExpire(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var dropped []error
		q := newQueue(1<<20, 5*time.Second, func(err error) { dropped = append(dropped, err) })
		q.setDown(errors.New("refused"))
		q.put(message{channel: "old"}, nil)
		time.Sleep(4 * time.Second)
		q.put(message{channel: "new"}, nil)
		time.Sleep(2 * time.Second)
		q.setDown(nil)
		entries := q.take()
		if len(entries) != 1 || entries[0].channel != "new" || len(dropped) != 1 {
			t.Fatalf("took %v, dropped %v", entries, dropped)
		}
		if q.finish(&entries[0], result{}); !q.empty() {
			t.Errorf("%d bytes are left", q.bytes)
		}
	})
}

// exchanges checks that an event of one server reaches a client of another.
func exchanges(t *testing.T, from, to *server) {
	t.Helper()
	c := to.connected(t).dial(t)
	check(t, from.connected(t).To(c.id).Emit("hello", []byte{1}))
	c.receives(`451-["hello",{"_placeholder":true,"num":0}]`, "bAQ==")
}

func TestPasswordAndTLS(t *testing.T) {
	t.Parallel()
	web := httptest.NewTLSServer(nil) // for its certificate of 127.0.0.1
	web.Close()
	key, err := x509.MarshalPKCS8PrivateKey(web.TLS.Certificates[0].PrivateKey)
	check(t, err)
	certFile, keyFile := filepath.Join(t.TempDir(), "cert.pem"), filepath.Join(t.TempDir(), "key.pem")
	check(t, os.WriteFile(certFile, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: web.Certificate().Raw}), 0o600))
	check(t, os.WriteFile(keyFile, pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: key}), 0o600))
	const password = "hunter2/@#"
	secure := redistest.Start(t, "--port", "0", "--tls-port", "PORT", "--tls-cert-file", certFile, "--tls-key-file", keyFile, "--tls-auth-clients", "no",
		"--requirepass", password, "--user", "chat", "on", ">hunter2", "&*", "+@pubsub", "+ping")
	withoutAuth := redistest.Start(t, "--rename-command", "AUTH", "", "--rename-command", "HELLO", "")
	trusted := "@" + secure.Addr + "?ca_file=" + url.QueryEscape(certFile)

	a := startServer(t, Config{URL: "rediss://" + url.UserPassword("", password).String() + trusted})
	b := startServer(t, Config{URL: "rediss://chat:hunter2" + trusted})
	exchanges(t, a, b)
	check(t, secure.Restart())
	a.logs(t, "no connection")
	b.logs(t, "no connection")
	exchanges(t, b, a)
	logs := a.log.String() + b.log.String()
	for address, cause := range map[string]string{
		"rediss://:hunter2" + trusted:          "WRONGPASS",
		"rediss://" + trusted[1:]:              "NOAUTH",
		"rediss://chat:hunter2@" + secure.Addr: "unknown authority",
		"redis://:hunter2@" + withoutAuth.Addr: "unknown command",
	} {
		s := startServer(t, Config{URL: address})
		s.logs(t, cause)
		_, err := s.FetchSockets(t.Context())
		if !errors.Is(err, ErrUnavailable) || !strings.Contains(err.Error(), cause) {
			t.Errorf("%s: %v", cause, err)
		}
		logs += fmt.Sprint(s.log.String(), err)
	}
	if strings.Contains(logs, "hunter2") {
		t.Errorf("the password was shown:\n%s", logs)
	}
}

// TestPausedRedis checks that the heartbeat notices a Redis that stops responding.
func TestPausedRedis(t *testing.T) {
	t.Parallel()
	server := redistest.Start(t)
	s := startServer(t, Config{URL: "redis://" + server.Addr, Timeout: 300 * time.Millisecond}).connected(t)
	check(t, server.Signal(syscall.SIGSTOP))
	s.logs(t, "no connection")
	check(t, server.Signal(syscall.SIGCONT))
	eventually(t, "a request", func() bool {
		_, err := s.FetchSockets(t.Context())
		return err == nil
	})
}

// TestSubscriptions checks who counts as a server, and that channels are kept apart.
func TestSubscriptions(t *testing.T) {
	t.Parallel()
	address := "redis://" + redistest.Start(t).Addr
	s, other := startServer(t, Config{URL: address + "?key=app"}).connected(t), startServer(t, Config{URL: address, Key: "app"}).connected(t)
	startServer(t, Config{URL: address}).connected(t).dial(t) // another fleet
	listener, err := New(Config{URL: address, Key: "app", Logger: s.adapter.config.Logger})
	check(t, err)
	defer listener.Close()
	heard := make(chan string, 10)
	for _, namespace := range []string{"/", "/[a]"} {
		listener.Listen(namespace, func(c *socketio.Command) { heard <- namespace + string(c.Event.JSON) })
	}
	check(t, listener.Flush(t.Context()))

	c := other.dial(t)
	if sockets, err := s.FetchSockets(t.Context()); err != nil || len(sockets) != 1 || sockets[0].ID != c.id {
		t.Errorf("fetched %v: %v", sockets, err)
	}
	for _, namespace := range []string{"/a", "/[a]#b", "/[a]", "/"} {
		check(t, s.Of(namespace).Emit("hello"))
	}
	eventually(t, "two broadcasts", func() bool { return len(heard) >= 2 })
	if got := <-heard + <-heard; got != `/[a]["hello"]/["hello"]` {
		t.Errorf("heard %s", got)
	}

	// A dynamic namespace that was removed still reaches the fleet.
	parent := s.OfMatching(func(string) bool { return true })
	gone := make(chan error, 1)
	parent.OnConnection(func(socket *socketio.Socket) {
		socket.OnDisconnect(func(string) {
			acks, err := socket.Namespace().ServerSideEmitWithAck(context.Background(), "gone")
			if err == nil && len(acks) != 1 {
				err = fmt.Errorf("%d acknowledgements", len(acks))
			}
			gone <- err
		})
		socket.Disconnect(false)
	})
	other.Of("/dynamic").OnServerSideEmit("gone", func(e *socketio.ServerEvent) { _ = e.Ack(nil) })
	other.connected(t)
	s.dial(t).send("40/dynamic,")
	eventually(t, "the listener", func() bool { return len(gone) == 1 })
	check(t, <-gone)
}

// TestOtherPublishers sends the requests of older adapters, and malformed messages.
func TestOtherPublishers(t *testing.T) {
	t.Parallel()
	address := redistest.Start(t).Addr
	s := startServer(t, Config{NewClient: func() *redis.Client { return redis.NewClient(&redis.Options{Addr: address, MaxRetries: -1}) }}).connected(t)
	c := s.dial(t)
	raw := redis.NewClient(&redis.Options{Addr: address, Protocol: 2})
	defer raw.Close()
	responses := raw.Subscribe(t.Context(), "socket.io-response#/#")
	defer responses.Close()
	_, err := responses.ReceiveTimeout(t.Context(), timeout)
	check(t, err)

	broadcast := func(args ...any) []byte {
		return appendMsgpack(nil, []any{"other", object{{"type", packetEvent}, {"data", args}}, object{}})
	}
	for _, payload := range [][]byte{
		[]byte("nonsense"), broadcast(), broadcast(true), broadcast("disconnect"),
		broadcast("forged", []byte{1}, object{{"_placeholder", true}, {"num", int64(5)}}),
		broadcast("many", []any{[]byte{}, []byte{}, []byte{}, []byte{}, []byte{}, []byte{}, []byte{}, []byte{}, []byte{}, []byte{}, []byte{}}),
		broadcast("valid"),
	} {
		check(t, raw.Publish(t.Context(), "socket.io#/#", payload).Err())
	}
	c.receives(`42["valid"]`)
	s.logs(t, "is malformed")

	for _, step := range [][2]string{
		{`{"type":4}`}, {`{"type":5,"opts":{}}`}, {`{"type":99}`}, {`{`},
		{`{"type":2,"requestId":"0","sid":"elsewhere","room":"tea"}`},
		{`{"type":2,"requestId":"1","sid":"ID","room":"~tea"}`, `{"requestId":"1"}`},
		{`{"type":0,"requestId":"2","rooms":["~tea"]}`, `{"requestId":"2","sockets":["ID"]}`},
		{`{"type":1,"requestId":"3"}`, `{"requestId":"3","rooms":["ID","~tea"]}`},
		{`{"type":3,"requestId":"4","sid":"ID","room":"~tea"}`, `{"requestId":"4"}`},
		{`{"type":0,"requestId":"5","rooms":["~tea"]}`, `{"requestId":"5","sockets":[]}`},
		{`{"type":4,"requestId":"6","sid":"ID"}`, `{"requestId":"6"}`},
	} {
		check(t, raw.Publish(t.Context(), "socket.io-request#/#", strings.ReplaceAll(step[0], "ID", c.id)).Err())
		if step[1] != "" {
			got, err := responses.ReceiveTimeout(t.Context(), timeout)
			check(t, err)
			if want := strings.ReplaceAll(step[1], "ID", c.id); got.(*redis.Message).Payload != want {
				t.Fatalf("%s: got %v, want %s", step[0], got, want)
			}
		}
	}
	c.receives("41")
}

// TestClosePublishesTheRest is a worker that emits and exits at once.
func TestClosePublishesTheRest(t *testing.T) {
	t.Parallel()
	address := "redis://" + redistest.Start(t).Addr
	s := startServer(t, Config{URL: address}).connected(t)
	c := s.dial(t)
	worker := startServer(t, Config{URL: address}).connected(t)
	for i := range 500 {
		check(t, worker.Emit("count", i))
	}
	check(t, worker.adapter.Close())
	for i := range 500 {
		c.receives(fmt.Sprintf(`42["count",%d]`, i))
	}
}
