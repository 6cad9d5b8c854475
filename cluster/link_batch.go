package cluster

import (
	"net"
	"sync"
)

// batchConn can join several writes into one, so that the peer wakes once for them.
type batchConn struct {
	net.Conn
	mu       sync.Mutex // the link's reader writes too, when it closes the WebSocket
	batching bool
	held     []byte
}

func (c *batchConn) Write(b []byte) (int, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if !c.batching {
		return c.Conn.Write(b)
	}
	c.held = append(c.held, b...)
	return len(b), nil
}

// hold keeps what is written until flush.
func (c *batchConn) hold() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.batching = true
}

func (c *batchConn) flush() error {
	c.mu.Lock()
	defer c.mu.Unlock()
	_, err := c.Conn.Write(c.held)
	c.batching, c.held = false, c.held[:0]
	return err
}
