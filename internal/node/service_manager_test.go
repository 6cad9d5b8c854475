package node

import (
	"context"
	"errors"
	"net"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"testing/synctest"
	"time"
)

// fakeManager returns a service manager, and a function that expects its next message.
func fakeManager(t *testing.T) (m *serviceManager, expect func(prefix string)) {
	states := make(chan string, 100)
	m = &serviceManager{notify: func(state string) error {
		states <- state
		return nil
	}}
	return m, func(prefix string) {
		t.Helper()
		select {
		case state := <-states:
			if !strings.HasPrefix(state, prefix) {
				t.Fatalf("the manager receives %q, want %q", state, prefix)
			}
		default:
			t.Fatalf("the manager receives nothing, want %q", prefix)
		}
	}
}

// managed gives a node a service manager.
func managed(t *testing.T, n *node) (m *serviceManager, expect func(prefix string)) {
	m, expect = fakeManager(t)
	m.running(n)
	return m, expect
}

func TestWatchdogFollowsHealth(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var beats atomic.Int32
		m := &serviceManager{interval: time.Minute, notify: func(state string) error {
			if state == "WATCHDOG=1" {
				beats.Add(1)
			}
			return nil
		}}
		var hangs atomic.Bool
		stop := m.watch(silent, func(ctx context.Context) error {
			if hangs.Load() {
				<-ctx.Done()
			}
			return ctx.Err()
		})
		defer stop()
		time.Sleep(time.Second)
		for _, c := range []struct {
			hangs bool
			want  int32
		}{{false, 2}, {true, 0}, {false, 2}} {
			hangs.Store(c.hangs)
			time.Sleep(m.interval)
			if got := beats.Swap(0); got != c.want {
				t.Errorf("hangs=%v: %d notifications in an interval, want %d", c.hangs, got, c.want)
			}
		}
	})
}

func TestManagerThatDoesNotRead(t *testing.T) {
	dir, err := os.MkdirTemp("", "klatch") // a test's own directory may be too long for a socket
	succeed(t, err)
	defer os.RemoveAll(dir)
	t.Setenv("NOTIFY_SOCKET", filepath.Join(dir, "notify"))
	conn, err := net.ListenPacket("unixgram", os.Getenv("NOTIFY_SOCKET"))
	succeed(t, err)
	defer conn.Close() // ends the blocked call
	notify := newNotifier()
	succeed(t, notify("STATUS=first"))
	for err == nil {
		err = notify("STATUS=more")
	}
	if !errors.Is(err, os.ErrDeadlineExceeded) && !errors.Is(err, syscall.ENOBUFS) { // BSD does not block
		t.Errorf("with a full queue: %v", err)
	}
}

// TestServiceStatusOfAMember starts an empty member before the node that it joins.
func TestServiceStatusOfAMember(t *testing.T) {
	reserved, err := net.Listen("tcp", "127.0.0.1:0")
	succeed(t, err)
	other := reserved.Addr().String()
	n, _ := startNode(t, t.TempDir(), values{"join": other})
	const waiting = "EXTEND_TIMEOUT_USEC=300000000\nSTATUS=not ready: "

	late, expectLate := managed(t, n)
	expectLate(waiting)
	late.report(n, late.deadline) // systemctl start must return, so that the operator starts the other node
	expectLate("READY=1\nSTATUS=not ready: ")
	late.reloading(n, func() {})
	expectLate("RELOADING=1\nMONOTONIC_USEC=")
	expectLate("READY=1\nSTATUS=not ready: ")

	soon, expectSoon := managed(t, n)
	expectSoon(waiting)

	succeed(t, reserved.Close())
	startNode(t, t.TempDir(), values{"cluster-addr": other})
	await(t, "the member to be ready", n.control.engine.Ready)
	serving := "STATUS=serving on " + n.public.URL()
	late.report(n, time.Now())
	expectLate(serving)
	soon.report(n, soon.deadline.Add(-time.Second))
	expectSoon("READY=1\n" + serving)

	late.report(n, time.Now()) // nothing has changed
	late.stopping(n)
	expectLate("STOPPING=1")
}
