//go:build linux || darwin

package bucket

import (
	"syscall"

	"golang.org/x/sys/unix"
)

// limitUnsent makes writes to a socket follow the network. Otherwise the kernel accepts megabytes at
// once, and a slow upload looks stalled while they drain. Data in flight is not limited.
func limitUnsent(_, _ string, c syscall.RawConn) error {
	return c.Control(func(fd uintptr) {
		_ = unix.SetsockoptInt(int(fd), unix.IPPROTO_TCP, unix.TCP_NOTSENT_LOWAT, 32<<10) // maxBuffered covers a kernel without it
	})
}
