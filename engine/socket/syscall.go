package socket

import (
	"syscall"

	"golang.org/x/sys/unix"
)

// fdCall makes one kind of non-blocking system call on descriptors that package net owns,
// without allocating. One goroutine at a time may use it.
type fdCall struct {
	run  func(fd uintptr)
	data []byte
	n    int
	err  error
}

func (c *fdCall) init(call func(fd uintptr, p []byte) (int, error)) {
	c.run = func(fd uintptr) {
		for c.err = unix.EINTR; c.err == unix.EINTR; {
			c.n, c.err = call(fd, c.data)
		}
	}
}

// on returns how many bytes were transferred. The error is unix.EAGAIN if the call would block.
func (c *fdCall) on(raw syscall.RawConn, data []byte) (int, error) {
	c.data = data
	err := raw.Control(c.run)
	c.data = nil
	if err != nil {
		return 0, err
	}
	return max(c.n, 0), c.err
}
