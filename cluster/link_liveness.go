package cluster

import (
	"errors"
	"net"
	"sync/atomic"
	"time"
)

// This file decides whether a link is alive. Every byte counts, because one frame, or even one TLS
// record, can take longer than any timeout. Time in which this node does not read does not count.

const (
	heartbeatEvery = time.Second
	// linkTimeout is how long a read may wait on a fast network, and maxLinkTimeout on any.
	linkTimeout, maxLinkTimeout = 4 * time.Second, 30 * time.Second
	// writeTimeout is for a peer that sends heartbeats and reads nothing. It may be installing a snapshot.
	writeTimeout = 5 * time.Minute
)

var (
	errLinkTimeout  = errors.New("heartbeat timeout")
	errWriteTimeout = errors.New("it has stopped reading")
)

// processStart is the base of atomicTime: unlike the time of day, nobody can set the time since then.
var processStart = time.Now()

// atomicTime is a moment for concurrent use. It is unset at first.
type atomicTime struct{ elapsed atomic.Int64 }

func (t *atomicTime) set()   { t.elapsed.Store(int64(time.Since(processStart))) }
func (t *atomicTime) unset() { t.elapsed.Store(0) }

// age returns the time from t to now, or 0 if t is unset.
func (t *atomicTime) age(now time.Time) time.Duration {
	if elapsed := t.elapsed.Load(); elapsed != 0 {
		return now.Sub(processStart) - time.Duration(elapsed)
	}
	return 0
}

// meteredConn is the connection below TLS. It records its progress.
type meteredConn struct {
	net.Conn
	reading, writing atomicTime // the start of the call that is blocked
	lastRead         atomicTime
	received         atomic.Int64 // bytes
}

func (c *meteredConn) Read(b []byte) (int, error) {
	c.reading.set()
	n, err := c.Conn.Read(b)
	c.reading.unset()
	if n > 0 {
		c.lastRead.set()
		c.received.Add(int64(n))
	}
	return n, err
}

func (c *meteredConn) Write(b []byte) (int, error) {
	c.writing.set()
	defer c.writing.unset()
	return c.Conn.Write(b)
}

// heartbeat sends a status on every link, and ends the dead ones, until Close. It never waits for the disk.
func (c *Cluster) heartbeat() {
	t := time.NewTicker(heartbeatEvery)
	defer t.Stop()
	for {
		select {
		case <-c.ctx.Done():
			return
		case <-t.C:
		}
		for _, l := range c.allLinks() {
			if err := l.checkAlive(time.Now()); err != nil {
				l.fail(err)
				continue
			}
			l.mu.Lock()
			l.out.positionDue, l.out.usersDue = true, true
			l.mu.Unlock()
			l.nudge()
		}
	}
}

// timeout returns how long a read may wait. After a lost packet TCP delivers nothing for a few round
// trips, and those take seconds on a saturated network.
func (l *link) timeout() time.Duration {
	return min(linkTimeout+4*l.peerStatus.Load().rtt, maxLinkTimeout)
}

// checkAlive returns an error if the link makes no progress, and that is not this node's fault.
func (l *link) checkAlive(now time.Time) error {
	switch {
	case l.raw.reading.age(now) >= l.timeout():
		return errLinkTimeout
	case l.raw.writing.age(now) >= writeTimeout:
		return errWriteTimeout
	}
	return nil
}
