package client

import (
	"errors"
	"math/rand/v2"
	"time"

	"github.com/klatch-chat/klatch/internal/lib/retry"
)

// run reads one connection after the other, until the client ends. Another goroutine may take over
// in the middle of ReadLoop (callbacks.go), so run defers nothing, and its state is in the link.
func (c *Client) run(l *link) {
	for l != nil {
		l.conn.ReadLoop()
		l.watch.stop()
		c.detach(l, l.end)
		if l.end.final() || !l.wasReady && l.attempt == 0 { // Dial does not retry
			c.finish(l.end) // first, so that calls of OnDisconnect fail and do not wait
			c.disconnected(l.end)
			break
		}
		c.disconnected(l.end)
		attempt := l.attempt
		if time.Since(l.born) > c.cfg.Backoff.Max {
			attempt = 0 // the connection was stable: this is a new failure
		}
		var least time.Duration
		if r := l.refusal; r != nil && r.Code == "unavailable" && c.cfg.Watch != nil { // a node that stops tells a crowd when to return
			least = min(r.RetryAfter, time.Minute)
		}
		l = c.reconnect(attempt, least)
	}
	c.finish(ErrClosed)
	c.cancel()
	c.workers.Wait()
	c.callbacks.wait()
	close(c.done)
}

func (c *Client) disconnected(why error) {
	c.callbacks.deliver(nil, callback{f: func() { c.cfg.OnDisconnect(why) }})
}

// wasOpened reports whether there has been a session. If not, Dial fails.
func (c *Client) wasOpened() bool {
	select {
	case <-c.opened:
		return true
	default:
		return false
	}
}

// reconnect tries until there is a connection. It returns nil when the client is closed.
func (c *Client) reconnect(attempt int, least time.Duration) *link {
	for {
		if retry.Sleep(c.ctx, max(least, c.cfg.Backoff.wait(attempt))) != nil {
			return nil
		}
		attempt++
		l, err := c.connect(c.url)
		if err == nil {
			l.attempt = attempt
			l.greet()
			return l
		}
		var refused *handshakeError
		if least = 0; errors.As(err, &refused) {
			least = refused.retryAfter
		}
		c.disconnected(err)
	}
}

// wait uses full jitter. Of the ways to spread the clients of a failed server it causes the
// least work in total (M. Brooker, "Exponential Backoff And Jitter", 2015).
func (b Backoff) wait(attempt int) time.Duration {
	return rand.N(retry.Nth(attempt, b.Min, b.Max)) + 1
}
