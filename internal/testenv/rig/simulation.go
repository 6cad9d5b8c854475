package rig

import (
	"context"
	"net"
	"net/http"
	"net/http/httptest"
	"os/signal"
	"runtime"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/klatch-chat/klatch/internal/lib/network"
	"github.com/klatch-chat/klatch/internal/testenv"
	"github.com/klatch-chat/klatch/internal/testenv/pipenet"
)

var simulating atomic.Bool

// Simulate runs a test on fake time, and with a network in memory. Nodes that the test opens in its own process,
// their commands, callers and the servers of this file work in it as usual. The disk is real, and takes no time.
// It replaces the network of the whole process, so the test must not be parallel.
func Simulate(t *testing.T, test func(*testing.T)) {
	// Commands handle signals, whose goroutines must not start inside the bubble.
	_, stop := signal.NotifyContext(t.Context(), syscall.SIGUSR2)
	stop()
	if testenv.Race() {
		// The timers of a bubble share one context in the race detector, which crashes if two threads use it
		// at once (go.dev/issue/78156). On one processor they cannot, and the detector still reports races.
		defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1))
	}
	synctest.Test(t, func(t *testing.T) {
		time.Sleep(time.Until(time.Date(2027, time.January, 4, 9, 0, 0, 0, time.UTC)))
		memory := pipenet.NewNetwork()
		restore := network.Simulate(memory)
		usual := http.DefaultTransport
		http.DefaultTransport = &http.Transport{DialContext: memory.DialContext, DisableKeepAlives: true}
		simulating.Store(true)
		t.Cleanup(func() {
			time.Sleep(10 * time.Minute) // memberlist and HTTP leave goroutines that end with a timeout
			simulating.Store(false)
			http.DefaultTransport = usual
			restore()
		})
		test(t)
	})
}

// Simulating reports whether [Simulate] runs a test.
func Simulating() bool { return simulating.Load() }

// Listen opens a free port of loopback, also in a simulation.
func Listen(t testing.TB) net.Listener {
	t.Helper()
	l, err := network.Listen(net.ListenConfig{}, "tcp", "127.0.0.1:0")
	check(t, err)
	return l
}

// Dial opens a TCP connection, also in a simulation.
func Dial(ctx context.Context, address string) (net.Conn, error) {
	return network.Dialer(new(net.Dialer).DialContext)(ctx, "tcp", address)
}

// Serve is httptest.NewServer, also in a simulation. The server ends with the test.
func Serve(t testing.TB, h http.Handler) *httptest.Server {
	t.Helper()
	server := &httptest.Server{Listener: Listen(t), Config: &http.Server{Handler: h}}
	server.Start()
	t.Cleanup(server.Close)
	return server
}

// ServeTCP serves each connection to a new address until the test ends, also in a simulation.
func ServeTCP(t testing.TB, serve func(net.Conn)) (address string) {
	t.Helper()
	l := Listen(t)
	var running sync.WaitGroup
	t.Cleanup(func() {
		l.Close()
		running.Wait()
	})
	running.Go(func() {
		for {
			conn, err := l.Accept()
			if err != nil {
				return
			}
			running.Go(func() {
				defer conn.Close()
				defer context.AfterFunc(t.Context(), func() { conn.Close() })()
				serve(conn)
			})
		}
	})
	return l.Addr().String()
}
