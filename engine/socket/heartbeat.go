package socket

import "math/rand/v2"

// awaited is the value of Conn.seen after a ping, until a frame arrives.
const awaited int64 = -1

// look is called by the timer wheel when c is due. It returns the tick of the next call.
func (c *Conn) look(now int64) int64 {
	if by := c.closeBy.Load(); by != 0 {
		if now < by {
			return by
		}
		c.abort(&ending{code: CloseAbnormal, err: ErrClosed})
		return never
	}
	whole := c.wholeBy.Load()
	if whole != 0 && now >= whole {
		c.tally.evictedUnfinished.Add(1)
		c.abort(&ending{code: CloseAbnormal, err: ErrFrameTimeout})
		return never
	}
	next := c.heartbeat(now)
	if whole != 0 && next != never {
		next = min(next, whole)
	}
	return next
}

func (c *Conn) heartbeat(now int64) int64 {
	if frame := c.steady.Load(); frame != nil {
		return c.steadyBeat(now, *frame)
	}
	w := c.server.timerWheel
	seen := c.seen.Load()
	switch {
	case seen == awaited && now < c.pinged+w.ticks(c.server.config.HeartbeatTimeout):
		return c.pinged + w.ticks(c.server.config.HeartbeatTimeout)
	case seen == awaited:
		return c.silent(now)
	case now-seen < c.server.beatAfter(1):
		return seen + c.server.beatAfter(rand.Float64())
	case !c.seen.CompareAndSwap(seen, awaited): // a frame has just arrived
		return now + c.server.beatAfter(rand.Float64())
	}
	c.pinged = now
	_ = c.call(func() { c.handler.Beat(c) })
	c.ping()
	return now + w.ticks(c.server.config.HeartbeatTimeout)
}

// silent ends a connection whose peer has not answered, unless this process was just paused.
func (c *Conn) silent(now int64) int64 {
	if now < c.server.timerWheel.graceUntil {
		return now + 1
	}
	c.tally.evictedSilent.Add(1)
	c.abort(&ending{code: CloseAbnormal, err: ErrHeartbeat})
	return never
}

// steadyBeat is heartbeat after PingWith. It sends the next ping only after the peer has
// answered the previous one.
func (c *Conn) steadyBeat(now int64, frame []byte) int64 {
	w := c.server.timerWheel
	interval, timeout := w.ticks(c.server.config.HeartbeatInterval), w.ticks(c.server.config.HeartbeatTimeout)
	deadline := c.seen.Load() + interval + timeout // if nothing is sent
	if len(frame) > 0 {
		deadline = never
		if c.seen.Load() == awaited {
			deadline = c.pinged + timeout
		}
	}
	switch {
	case deadline != never && now >= deadline:
		return c.silent(now)
	case c.pinged != 0 && now < c.pinged+interval:
		return earlier(c.pinged+interval, deadline)
	case deadline != never && len(frame) > 0:
		return deadline
	}
	c.pinged = now
	if len(frame) > 0 { // set this first, because the answer may arrive at once
		c.seen.Store(awaited)
		deadline = now + timeout
	}
	_ = c.call(func() { c.handler.Beat(c) })
	c.Send(frame)
	return earlier(now+interval, deadline)
}

func earlier(a, b int64) int64 {
	if b == never {
		return a
	}
	return min(a, b)
}

// beatAfter returns the silence, in ticks, after which a heartbeat is due: the interval,
// less a random part (jitter, 0 to 1) of its last eighth. So connections that were opened
// together do not have their heartbeats together.
func (s *Server) beatAfter(jitter float64) int64 {
	interval := s.timerWheel.ticks(s.config.HeartbeatInterval)
	return max(1, interval-int64(jitter*float64(interval)/8))
}
