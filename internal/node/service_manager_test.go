package node

import (
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/klatch-chat/klatch/internal/lib/systemd"
)

// managed gives a node a service manager, and returns a function that expects its next message.
func managed(t *testing.T, n *node) (m *serviceManager, expect func(prefix string)) {
	dir, err := os.MkdirTemp("", "klatch") // a test's own directory may be too long for a socket
	succeed(t, err)
	t.Cleanup(func() { os.RemoveAll(dir) })
	conn, err := net.ListenPacket("unixgram", filepath.Join(dir, "notify"))
	succeed(t, err)
	t.Cleanup(func() { conn.Close() })
	m = &serviceManager{}
	m.notifier, err = systemd.NewNotifier(func(string) string { return conn.LocalAddr().String() })
	succeed(t, err)
	t.Cleanup(func() { succeed(t, m.close()) })
	m.running(n)
	return m, func(prefix string) {
		t.Helper()
		succeed(t, conn.SetReadDeadline(time.Now().Add(time.Minute)))
		message := make([]byte, 4096)
		size, _, err := conn.ReadFrom(message)
		if err != nil || !strings.HasPrefix(string(message[:size]), prefix) {
			t.Fatalf("the manager receives %q, %v; want %q", message[:size], err, prefix)
		}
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
	expectLate("RELOADING=1")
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
