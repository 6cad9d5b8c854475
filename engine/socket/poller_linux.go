package socket

import (
	"errors"
	"os"
	"sync/atomic"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
)

// roundEvents is how many connections one epoll_wait reports.
const roundEvents = 64

// poller waits for all parked connections with one epoll set and one goroutine. The
// runtime's poller waits for the set itself. A blocking epoll_wait would use a thread, and
// occupy a processor until the runtime noticed.
type poller struct {
	// Static after newPoller.
	server *Server
	file   *os.File
	set    syscall.RawConn

	events [roundEvents]unix.EpollEvent // owned by run
	rounds atomic.Uint64                // calls of round; for tests
}

func newPoller(s *Server) (*poller, error) {
	fd, err := unix.EpollCreate1(unix.EPOLL_CLOEXEC)
	if err != nil {
		return nil, os.NewSyscallError("epoll_create1", err)
	}
	_ = unix.SetNonblock(fd, true) // makes os.NewFile use the runtime's poller
	p := &poller{server: s, file: os.NewFile(uintptr(fd), "epoll")}
	if err = p.file.SetReadDeadline(time.Time{}); err == nil {
		p.set, err = p.file.SyscallConn()
	}
	if err != nil {
		_ = p.file.Close()
		return nil, err
	}
	return p, nil
}

// run wakes the connections that have data to read, until stop.
func (p *poller) run() {
	_ = p.set.Read(func(set uintptr) bool {
		for p.take(set, p.events[:]) == roundEvents {
		}
		return false
	})
}

// stop ends run, which takes Server.mu, so the caller must not hold it. Connections that
// are not in the set yet keep their goroutine.
func (p *poller) stop() { _ = p.file.Close() }

// round is take for any goroutine.
func (p *poller) round() {
	p.rounds.Add(1)
	_ = p.set.Control(func(set uintptr) {
		var events [roundEvents]unix.EpollEvent
		p.take(set, events[:])
	})
}

// take wakes the connections that are ready now, and returns their number.
func (p *poller) take(set uintptr, events []unix.EpollEvent) int {
	n, err := pollNow(set, events)
	for err == unix.EINTR {
		n, err = pollNow(set, events)
	}
	for _, e := range events[:n] {
		// IDs are never reused, so a late report for a closed descriptor matches no connection.
		if c := p.server.find(eventID(e)); c != nil {
			c.notify(e.Events&^unix.EPOLLIN != 0)
		}
	}
	return n
}

// arm adds c to the set, which from then on reports each arrival of data once, beginning with
// data that is waiting. Errors and the end of the connection are reported too. Closing c's
// descriptor removes it from the set.
func (p *poller) arm(c *Conn) error {
	event := newEvent(c.id)
	var armed, closed error
	err := p.set.Control(func(set uintptr) {
		closed = c.raw.Control(func(fd uintptr) { armed = unix.EpollCtl(int(set), unix.EPOLL_CTL_ADD, int(fd), event) })
	})
	return errors.Join(err, closed, armed)
}

// An event carries 64 bits of user data, which package unix names Fd and Pad.
func newEvent(id uint64) *unix.EpollEvent {
	return &unix.EpollEvent{
		Events: unix.EPOLLIN | unix.EPOLLRDHUP | unix.EPOLLET,
		Fd:     int32(id), Pad: int32(id >> 32),
	}
}

func eventID(e unix.EpollEvent) uint64 { return uint64(uint32(e.Fd)) | uint64(uint32(e.Pad))<<32 }
