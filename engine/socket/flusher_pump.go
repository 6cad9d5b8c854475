package socket

import (
	"errors"
	"os"
	"sync"
	"time"
)

// pumpBytes is what fits into one TLS record.
const pumpBytes = 16 << 10

var pumpBuffers = sync.Pool{New: func() any { return new([pumpBytes]byte) }}

// pump writes for a connection whose writes can block (pipes, and TLS without
// UnderTLS), in a goroutine that lasts as long as something waits.
func (f *flusher) pump(c *Conn) {
	buf := pumpBuffers.Get().(*[pumpBytes]byte)
	defer pumpBuffers.Put(buf)
	for more := true; more; {
		data := c.box.next(buf[:])
		if data == nil {
			return
		}
		_ = c.conn.SetWriteDeadline(time.Now().Add(f.server.config.WriteTimeout))
		n, err := c.conn.Write(data[:min(len(data), pumpBytes)])
		if errors.Is(err, os.ErrDeadlineExceeded) {
			// After this a TLS connection takes no more, not even a close frame.
			f.tally.evictedStalled.Add(1)
			err = ErrTooSlow
		}
		if err != nil {
			c.abort(&ending{code: CloseAbnormal, err: err})
			return
		}
		var frames int
		frames, more = c.box.wrote(n)
		f.tally.wrote(frames, n)
	}
}
