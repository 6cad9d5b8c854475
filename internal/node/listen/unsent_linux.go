package listen

import (
	"net"

	"golang.org/x/sys/unix"
)

// maxUnsent is how many bytes the kernel accepts for a connection before it can send them. By default
// it takes up to 4 MiB for a client that does not read. That memory counts against a container's
// limit, and the node would consider those bytes sent. Data in flight does not count, so fast and
// distant clients lose no throughput.
const maxUnsent = 32 << 10

// limitUnsent sets TCP_NOTSENT_LOWAT on each connection of a listener.
func limitUnsent(l net.Listener) net.Listener { return unsentLimiter{l} }

type unsentLimiter struct{ net.Listener }

// Accept implements net.Listener.
func (l unsentLimiter) Accept() (net.Conn, error) {
	conn, err := l.Listener.Accept()
	if tcp, ok := conn.(*net.TCPConn); ok {
		if raw, err := tcp.SyscallConn(); err == nil {
			// A kernel without the option serves the connection all the same.
			_ = raw.Control(func(fd uintptr) { _ = unix.SetsockoptInt(int(fd), unix.IPPROTO_TCP, unix.TCP_NOTSENT_LOWAT, maxUnsent) })
		}
	}
	return conn, err
}
