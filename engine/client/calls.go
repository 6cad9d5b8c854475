package client

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"time"
)

// call is a request that has no answer yet.
type call struct {
	request request
	repeat  bool  // safe to send again, like a post with a nonce
	link    *link // the link on which it was sent; nil if it was not; guarded by Client.mu
	done    func(*reply, error)
	async   bool // done runs the program's code
}

// end reports the outcome of a call. l is as for callbacks.deliver.
func (c *Client) end(l *link, k *call, r *reply, err error) {
	if !k.async {
		k.done(r, err)
		return
	}
	c.callbacks.deliver(l, callback{f: func() { k.done(r, err) }, result: true})
}

// start registers a call and sends it, or keeps it for the next connection. Unless start
// returns an error it calls done once.
func (c *Client) start(k *call) (ref int64, err error) {
	c.sending.Lock()
	defer c.sending.Unlock()
	l, err := c.register(k)
	if err != nil {
		return 0, err
	}
	if l == nil {
		return k.request.Ref, nil
	}
	payload, err := c.codec.marshal(&k.request)
	if err != nil {
		c.forget(k.request.Ref)
		return 0, err
	}
	l.write(payload) // if this fails the link ends, and detach decides about the call
	return k.request.Ref, nil
}

// register stores a call, and returns the link on which to send it; nil means the next one.
// Once c.mu is free, the call may be detached from its link at any time.
func (c *Client) register(k *call) (*link, error) {
	results := 0
	if k.async {
		results = c.callbacks.waitingResults()
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	switch {
	case c.err != nil:
		return nil, c.err
	case len(c.calls)+results >= c.cfg.MaxPending:
		return nil, ErrTooMany
	}
	c.lastRef++
	k.request.Ref, k.link = c.lastRef, c.live
	c.calls[c.lastRef] = k
	return c.live, nil
}

// forget removes a call, and returns nil if it has been answered.
func (c *Client) forget(ref int64) *call {
	c.mu.Lock()
	defer c.mu.Unlock()
	k := c.calls[ref]
	delete(c.calls, ref)
	return k
}

// call is start for callers that wait for the answer.
func (c *Client) call(ctx context.Context, r request, repeat bool) (*reply, error) {
	type answer struct {
		reply *reply
		err   error
	}
	answered := make(chan answer, 1)
	if c.callbacks.blocking() != 0 && inCallback() {
		c.callbacks.startQueueing()
	}
	ref, err := c.start(&call{request: r, repeat: repeat, done: func(r *reply, err error) { answered <- answer{r, err} }})
	if err != nil {
		return nil, err
	}
	check := time.NewTicker(stuckAfter / 2)
	defer check.Stop()
	for blocking := uint64(0); ; {
		select {
		case a := <-answered:
			return a.reply, a.err
		case <-ctx.Done():
			c.forget(ref)
			return nil, ctx.Err()
		case <-check.C: // a callback may be waiting for this goroutine
			before := blocking
			if blocking = c.callbacks.blocking(); blocking != 0 && blocking == before {
				c.callbacks.startQueueing()
			}
		}
	}
}

// answer passes a reply to its call, and reports whether there was one.
func (c *Client) answer(l *link, r *reply) bool {
	if r.Ref == 0 {
		return false
	}
	k := c.forget(r.Ref)
	if k == nil {
		return r.Type != TypeError // the caller no longer waits
	}
	err := r.err()
	if err == nil && k.request.Watch != nil { // a refused watch would make every later hello fail
		c.watch.Store(k.request.Watch)
	}
	if err != nil {
		c.end(l, k, nil, err)
	} else {
		c.end(l, k, r, nil)
	}
	return true
}

// goLive allows calls on a link, and first sends those that wait, in their order. It must
// not block the reader, because the server may read only after its own frames were read.
func (c *Client) goLive(l *link) {
	c.mu.Lock()
	waiting := c.waitingLocked()
	if len(waiting) == 0 {
		c.live = l
		c.mu.Unlock()
		return
	}
	c.mu.Unlock()
	c.workers.Go(func() { c.resend(l) })
}

func (c *Client) waitingLocked() []*call {
	waiting := slices.Collect(maps.Values(c.calls))
	waiting = slices.DeleteFunc(waiting, func(k *call) bool { return k.link != nil })
	slices.SortFunc(waiting, func(a, b *call) int { return cmp.Compare(a.request.Ref, b.request.Ref) })
	return waiting
}

// resend sends the waiting calls. Holding c.sending keeps newer calls behind them.
func (c *Client) resend(l *link) {
	c.sending.Lock()
	defer c.sending.Unlock()
	c.mu.Lock()
	if l.over {
		c.mu.Unlock()
		return
	}
	waiting := c.waitingLocked()
	for _, k := range waiting {
		k.link = l
	}
	c.live = l
	c.mu.Unlock()
	for _, k := range waiting {
		payload, err := c.codec.marshal(&k.request)
		if err != nil {
			if c.forget(k.request.Ref) != nil {
				c.workers.Go(func() { c.end(nil, k, nil, err) }) // not while holding c.sending
			}
			continue
		}
		l.write(payload)
	}
}

// detach decides about the calls of a link that has ended: posts wait for the next link,
// and the others fail. Posts also fail after a close because of a frame that was too large:
// one of them was that frame, and would be too large again.
func (c *Client) detach(l *link, end *CloseError) {
	c.mu.Lock()
	if c.live == l {
		c.live = nil
	}
	l.over = true
	var failed []*call
	for ref, k := range c.calls {
		switch {
		case k.link != l:
		case k.repeat && end.Code != closeTooLarge:
			k.link = nil
		default:
			delete(c.calls, ref)
			failed = append(failed, k)
		}
	}
	c.mu.Unlock()
	for _, k := range failed {
		c.end(nil, k, nil, disconnected(end))
	}
}

func disconnected(end *CloseError) error {
	if end.Code == closeTooLarge {
		return &Error{Code: "too_large", Message: "the frame is larger than the server accepts"}
	}
	return ErrDisconnected
}

// finish ends the client, so that every call fails.
func (c *Client) finish(err error) {
	c.mu.Lock()
	if c.err == nil {
		c.err = err
	}
	err = c.err
	calls := c.calls
	c.calls = map[int64]*call{}
	c.mu.Unlock()
	for _, k := range calls {
		c.end(nil, k, nil, err)
	}
}
