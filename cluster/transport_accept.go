package cluster

import (
	"context"
	"crypto/tls"
	"errors"
	"net"
	"net/netip"
	"time"

	"github.com/klatch-chat/klatch/internal/lib/retry"
)

// acceptAll accepts connections until Shutdown. It never waits for one of them.
func (t *transport) acceptAll() {
	var wait time.Duration
	for {
		conn, err := t.tcp.Accept()
		if err != nil {
			if wait, err = t.pause(wait, err); err != nil {
				return
			}
			continue
		}
		wait = 0
		t.startHandshake(conn)
	}
}

func (t *transport) startHandshake(conn net.Conn) {
	host := hostOf(conn.RemoteAddr())
	if !t.handshakeLimiter.enter(host) {
		_ = conn.Close()
		t.refused.add(host, errTooManyHandshakes)
		return
	}
	t.wg.Go(func() {
		defer t.handshakeLimiter.leave(host)
		t.admit(conn, host)
	})
}

// admit runs the handshake, then hands the connection to the protocol that the peer asked
// for.
func (t *transport) admit(conn net.Conn, host netip.Addr) {
	session, protocol, err := t.hands.accept(t.live, &meteredConn{Conn: conn})
	if err != nil {
		_ = conn.Close()
		if t.live.Err() == nil {
			t.refused.add(host, err)
		}
		return
	}
	switch protocol {
	case linkALPN:
		t.offer(t.linked, session)
	case tunnelALPN:
		t.admitTunnel(session)
	default:
		t.admitGossip(session)
	}
}

func (t *transport) admitGossip(session *tls.Conn) {
	if s, ok := t.track(session); ok {
		t.offer(t.gossip, s)
	} else {
		_ = session.NetConn().Close()
	}
}

func (t *transport) admitTunnel(session *tls.Conn) {
	if t.tunnelName != "" && session.ConnectionState().ServerName != t.tunnelName {
		_ = session.NetConn().Close()
		return
	}
	if s, err := t.tunnels.accepted(session); err == nil {
		t.offer(t.tunnels.came, s)
	} else {
		_ = session.NetConn().Close()
	}
}

// offer hands a connection over, and closes it if nobody takes it within acceptTimeout.
func (t *transport) offer(to chan<- net.Conn, conn net.Conn) {
	ctx, cancel := context.WithTimeout(t.live, acceptTimeout)
	defer cancel()
	select {
	case to <- conn:
	case <-ctx.Done():
		_ = conn.Close()
	}
}

// pause waits after a socket error, longer each time: errors such as a lack of file
// descriptors pass. It returns an error once the transport has been shut down.
func (t *transport) pause(last time.Duration, err error) (time.Duration, error) {
	if t.live.Err() != nil || errors.Is(err, net.ErrClosed) {
		return 0, net.ErrClosed
	}
	if last == 0 {
		t.logger.Warn("cluster: error on the cluster port; retrying", "err", err)
	}
	wait := retry.Next(last, 5*time.Millisecond, maxAcceptWait)
	if retry.Sleep(t.live, wait) != nil {
		return 0, net.ErrClosed
	}
	return wait, nil
}
