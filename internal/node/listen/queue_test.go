package listen

import (
	"bufio"
	"context"
	"crypto/tls"
	"encoding/json"
	"errors"
	"io"
	"log/slog"
	"net"
	"net/http"
	"net/http/httptest"
	"strconv"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/klatch-chat/klatch/internal/testenv"
)

// waitTimeout ends a wait: a test that needs it has failed.
const waitTimeout = 30 * time.Second

var silent = slog.New(slog.DiscardHandler)

// ample returns bounds that no test reaches, except by the field that it changes.
func ample() Bounds {
	return Bounds{slots: 1, slotTime: time.Hour, queued: 1000, connections: 1000, hijacked: func() int { return 0 }}
}

func testQueue(t *testing.T, h http.Handler, conf *tls.Config, bounds Bounds) (*Listener, *queue) {
	t.Helper()
	l, err := Open("--addr", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	server := NewServer(h, conf, silent)
	l.Queue(server, bounds, silent)
	l.Start(server)
	t.Cleanup(func() {
		ctx, cancel := context.WithCancel(context.Background())
		cancel()
		l.Stop(ctx)
	})
	return l, l.queue
}

func testTLS(t *testing.T) *tls.Config {
	t.Helper()
	s := httptest.NewTLSServer(nil)
	s.Close()
	return &tls.Config{Certificates: s.TLS.Certificates}
}

func knock(t *testing.T, l *Listener) net.Conn {
	t.Helper()
	conn, err := net.Dial("tcp", l.net.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { conn.Close() })
	_ = conn.SetDeadline(time.Now().Add(waitTimeout))
	return conn
}

// ask sends a request and reads the answer, with its body.
func ask(t *testing.T, conn net.Conn) (*http.Response, string) {
	t.Helper()
	if _, err := io.WriteString(conn, "GET / HTTP/1.1\r\nHost: klatch\r\n\r\n"); err != nil {
		t.Fatal(err)
	}
	return hear(t, conn)
}

func hear(t *testing.T, conn net.Conn) (*http.Response, string) {
	t.Helper()
	r, err := http.ReadResponse(bufio.NewReader(conn), nil)
	if err != nil {
		t.Fatal(err)
	}
	defer r.Body.Close()
	body, err := io.ReadAll(r.Body)
	if err != nil {
		t.Fatal(err)
	}
	return r, string(body)
}

func hearOK(t *testing.T, conn net.Conn) {
	t.Helper()
	if r, _ := ask(t, conn); r.StatusCode != http.StatusOK {
		t.Fatalf("status %d", r.StatusCode)
	}
}

var until = testenv.Poller(waitTimeout)

var nothing = http.HandlerFunc(func(http.ResponseWriter, *http.Request) {})

// TestQueueCrowd (I6): of many clients that connect at once, only as many are served
// at the same time as there are slots, and all are served in the end.
func TestQueueCrowd(t *testing.T) {
	const crowd, slots = 500, 3
	var inside, most atomic.Int64
	bounds := ample()
	bounds.slots = slots
	l, queue := testQueue(t, http.HandlerFunc(func(http.ResponseWriter, *http.Request) {
		n := inside.Add(1)
		for m := most.Load(); n > m && !most.CompareAndSwap(m, n); m = most.Load() {
		}
		inside.Add(-1)
	}), nil, bounds)
	var all sync.WaitGroup
	for range crowd {
		conn := knock(t, l)
		all.Go(func() {
			_, _ = io.WriteString(conn, "GET / HTTP/1.1\r\nHost: klatch\r\n\r\n")
			if r, err := http.ReadResponse(bufio.NewReader(conn), nil); err != nil || r.StatusCode != http.StatusOK {
				t.Errorf("%v, %+v", err, r)
			}
		})
	}
	all.Wait()
	if most.Load() > slots || queue.rejections.Load() != 0 {
		t.Errorf("%d were served at once, %d rejected", most.Load(), queue.rejections.Load())
	}
}

// TestQueueFreesSlots: a connection that is kept alive, was hijacked or was closed
// occupies no slot.
func TestQueueFreesSlots(t *testing.T) {
	hijack := http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		conn, _, err := http.NewResponseController(w).Hijack()
		if err != nil {
			t.Error(err)
			return
		}
		t.Cleanup(func() { conn.Close() })
		_, _ = io.WriteString(conn, "HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n")
	})
	for name, h := range map[string]http.Handler{"kept alive": nothing, "hijacked": hijack} {
		t.Run(name, func(t *testing.T) {
			l, queue := testQueue(t, h, nil, ample())
			for range 3 {
				hearOK(t, knock(t, l)) // and stays
			}
			quiet := knock(t, l)
			until(t, "its turn", func() bool { return queue.gate.Waiting() == 0 })
			quiet.Close()
			hearOK(t, knock(t, l))
		})
	}
}

// TestQueueFreesSlotsUnderTLS: http.Server knows the connection by another name there.
func TestQueueFreesSlotsUnderTLS(t *testing.T) {
	l, _ := testQueue(t, nothing, testTLS(t), ample())
	for range 3 {
		conn := tls.Client(knock(t, l), &tls.Config{InsecureSkipVerify: true}) //nolint:gosec // what it is, we just made
		hearOK(t, conn)
	}
}

// TestQueueSlowloris (I6): clients that connect and send nothing delay others only
// for slotTime.
func TestQueueSlowloris(t *testing.T) {
	bounds := ample()
	bounds.slots, bounds.slotTime = 2, time.Millisecond
	l, _ := testQueue(t, nothing, nil, bounds)
	for range 200 {
		knock(t, l)
	}
	hearOK(t, knock(t, l))
}

// TestQueueRejects (I6): a full queue answers 503 with Retry-After, and the client can
// read that whether it has sent its request or not.
func TestQueueRejects(t *testing.T) {
	for name, change := range map[string]func(*Bounds){
		"too many wait":        func(b *Bounds) { b.queued = 1 },
		"too many connections": func(b *Bounds) { b.connections = 2 },
		"too many sessions":    func(b *Bounds) { b.hijacked = func() int { return 998 } },
	} {
		t.Run(name, func(t *testing.T) {
			bounds := ample()
			change(&bounds)
			l, queue := testQueue(t, nothing, nil, bounds)
			first := knock(t, l)
			until(t, "the first one", func() bool { return queue.stats().Connections == 1 && queue.gate.Waiting() == 0 })
			second := knock(t, l)
			until(t, "the second one", func() bool { return queue.gate.Waiting() == 1 })
			for i := range 20 {
				conn := knock(t, l)
				var r *http.Response
				var body string
				if i%2 == 0 {
					r, body = ask(t, conn)
				} else {
					r, body = hear(t, conn)
				}
				var p struct{ Code, Title string }
				after, err := strconv.Atoi(r.Header.Get("Retry-After"))
				if r.StatusCode != http.StatusServiceUnavailable || err != nil || after < 1 || after > 5 || !r.Close ||
					json.Unmarshal([]byte(body), &p) != nil || p.Code != "unavailable" {
					t.Fatalf("%+v %s", r, body)
				}
				if n, err := conn.Read(make([]byte, 1)); !errors.Is(err, io.EOF) {
					t.Fatalf("after the answer: %d, %v", n, err)
				}
			}
			if n := queue.stats().Rejected; n != 20 {
				t.Errorf("%d were rejected", n)
			}
			first.Close()
			hearOK(t, second)
		})
	}
}

// TestQueueRejectsUnderTLS: a client that expects TLS gets no response in plain text.
func TestQueueRejectsUnderTLS(t *testing.T) {
	bounds := ample()
	bounds.connections = 0
	l, _ := testQueue(t, nothing, testTLS(t), bounds)
	if n, err := knock(t, l).Read(make([]byte, 1)); n != 0 || err == nil {
		t.Fatalf("%d bytes, %v", n, err)
	}
}

// TestQueueClose: Close ends the queued connections and the goroutines, and does not
// deadlock with http.Server, which calls it under its own lock.
func TestQueueClose(t *testing.T) {
	bounds := ample()
	bounds.queued = 50
	l, queue := testQueue(t, nothing, nil, bounds)
	var crowd []net.Conn
	for range 100 {
		crowd = append(crowd, knock(t, l))
	}
	until(t, "the crowd", func() bool { return queue.gate.Waiting() == 50 && queue.rejections.Load() == 49 })
	ctx, cancel := context.WithCancel(context.Background())
	cancel()
	l.Stop(ctx)
	for i, conn := range crowd {
		if _, err := io.ReadAll(conn); errors.Is(err, syscall.ETIMEDOUT) {
			t.Errorf("connection %d: %v", i, err)
		}
	}
	if _, err := queue.Accept(); !errors.Is(err, net.ErrClosed) {
		t.Errorf("Accept after Close: %v", err)
	}
	until(t, "the end of all connections", func() bool { return queue.stats().Connections == 0 })
}

// scripted is a listener whose Accept returns the given results.
type scripted struct {
	net.Listener
	answers chan any
}

func (s scripted) Accept() (net.Conn, error) {
	switch a := (<-s.answers).(type) {
	case net.Conn:
		return a, nil
	case error:
		return nil, a
	}
	return nil, net.ErrClosed
}

func (s scripted) Close() error { close(s.answers); return nil }

// TestQueueShortage: the queue waits for a lack of descriptors to end. Accept returns
// other errors.
func TestQueueShortage(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := scripted{answers: make(chan any, 10)}
		q := newQueue(s, ample(), false, silent)
		mine, theirs := net.Pipe()
		defer theirs.Close()
		broken := errors.New("broken")
		s.answers <- &net.OpError{Op: "accept", Err: syscall.EMFILE}
		s.answers <- &net.OpError{Op: "accept", Err: syscall.ENFILE}
		s.answers <- mine
		s.answers <- broken
		if conn, err := q.Accept(); conn != mine || err != nil {
			t.Fatal(conn, err)
		}
		if _, err := q.Accept(); err != broken {
			t.Fatal(err)
		}
		if err := q.Close(); err != nil {
			t.Fatal(err)
		}
		if _, err := q.Accept(); !errors.Is(err, net.ErrClosed) {
			t.Fatal(err)
		}
		mine.Close()
	})
}

// TestQueueListenerBreaks: when somebody else closes the listener, the server ends with an error.
func TestQueueListenerBreaks(t *testing.T) {
	l, queue := testQueue(t, nothing, nil, ample())
	queue.Listener.Close()
	select {
	case err := <-l.failed:
		if err == nil {
			t.Fatal("ended without an error")
		}
	case <-time.After(waitTimeout):
		t.Fatal("continues without a listener")
	}
}
