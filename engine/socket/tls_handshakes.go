package socket

import (
	"crypto/tls"
	"runtime"
	"time"
)

// handshakeWait is the longest wait for a place. On an overloaded node a queue would grow until its handshakes
// time out, and their clients would begin again.
const handshakeWait = 100 * time.Millisecond

// PaceHandshakes returns a GetConfigForClient for the connections of UnderTLS. Each handshake holds a place of
// the gate while it computes: from the ClientHello to the server's first write. Dozens would otherwise be
// runnable at once, and every goroutine of an open session would wait behind them.
func PaceHandshakes(gate *Gate) func(*tls.ClientHelloInfo) (*tls.Config, error) {
	return func(hello *tls.ClientHelloInfo) (*tls.Config, error) {
		t, ok := hello.Conn.(*transport)
		if !ok {
			return nil, nil
		}
		turn := new(Turn)
		begun := make(chan struct{})
		gate.Enter(turn, func() { close(begun) })
		t.computed = func() { gate.Leave(turn) }
		select {
		case <-begun:
			return nil, nil
		default:
		}
		select {
		case <-begun:
			runtime.Gosched() // or a chain of handshakes would keep the processor, as each wakes the next
		case <-time.After(handshakeWait):
			t.endHandshakeTurn()
		}
		return nil, nil
	}
}

// endHandshakeTurn gives up the place of PaceHandshakes, if the connection has one.
func (t *transport) endHandshakeTurn() {
	if t.computed != nil {
		t.computed()
		t.computed = nil
	}
}
