package bench

import (
	"bufio"
	"errors"
	"fmt"
	"os"
	"strings"
	"time"
)

const browserConnections = 6 // to one host, in HTTP/1.1

// fetch sends an HTTP request, or queues it while all the page's connections are busy.
func (p *webPage) fetch(c *call) {
	r := p.run
	if p.busy >= min(browserConnections, max(1, r.IdleHTTP/r.size)) || r.ctx.Err() != nil {
		p.queued = append(p.queued, c)
		return
	}
	p.busy++
	p.shard.requests[c.verb]++
	conn, body := p.takeConnection(), ""
	if c.verb != "GET" {
		body = p.body(c.task)
	}
	request := fmt.Appendf(conn.out[:0], "%s /api/v1%s HTTP/1.1\r\nHost: %s\r\nCookie: %s\r\nX-Forwarded-For: %s\r\n"+
		"Sec-Fetch-Site: same-origin\r\nAccept-Encoding: gzip\r\nCache-Control: max-age=0\r\nContent-Type: application/json\r\nContent-Length: %d\r\n\r\n%s",
		c.verb, c.paths[0], conn.address, p.cookie(conn.address), p.address(), len(body), body)
	r.requests.Go(func() {
		reused := conn.conn != nil
		response, err := conn.exchange(request)
		if err != nil && reused && !errors.Is(err, os.ErrDeadlineExceeded) { // the server had closed the idle connection
			response, err = conn.exchange(request)
		}
		r.on(p.shard.loop, func() { p.fetched(c, response, err); p.release(conn) })
	})
}

func (p *webPage) takeConnection() (c *caller) {
	if last := len(p.idle) - 1; last >= 0 {
		p.run.idleHTTP.Add(-1)
		c, p.idle = p.idle[last], p.idle[:last]
		return c
	}
	address, secure := splitBase(p.client.base)
	return &caller{ctx: p.run.ctx, address: address, secure: secure, in: bufio.NewReader(nil)}
}

func (p *webPage) release(conn *caller) {
	p.busy--
	p.idle = append(p.idle, conn)
	if idle := p.run.idleHTTP.Add(1); len(p.queued) > 0 {
		next := p.queued[0]
		p.queued = p.queued[1:]
		p.fetch(next)
	} else if idle > int64(p.run.IdleHTTP) {
		p.takeConnection().close()
	}
}

func (p *webPage) fetched(c *call, response reply, err error) {
	switch {
	case !p.awaits(c):
		return
	case temporary(response.status), err != nil && p.run.restarting.Load():
		p.retry(c, time.Second)
		return
	case err != nil:
		p.shard.fail("%s %s: %v", c.verb, c.paths[0], err)
	case response.status/100 != 2:
		p.shard.fail("%s %s: %d %s", c.verb, c.paths[0], response.status, upTo(response.body, 200))
	}
	p.stepDone(c.task)
}

// cookie returns the session cookie for the node at an address. Its name has the port.
func (p *webPage) cookie(address string) string {
	return "klatch_session_" + address[strings.LastIndex(address, ":")+1:] + "=" + p.Token
}
