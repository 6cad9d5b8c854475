package client

// receive handles one frame.
func (l *link) receive(data []byte) error {
	c := l.client
	t, err := c.codec.frameType(data)
	if err != nil {
		return err
	}
	ev := Event{Type: t, Data: data, Format: c.cfg.Format, Client: c}
	switch t {
	case "ack", "pong", TypeError:
		return l.answer(ev)
	case TypeReady:
		return l.ready(ev)
	case TypeReset:
		l.deliver(ev, l.pendingCursor)
		return nil
	case TypeCheckpoint:
		return l.checkpoint(ev)
	case "interaction":
		if c.cfg.OnInteraction != nil {
			return l.interact(ev)
		}
	}
	l.deliver(ev, "")
	return nil
}

// deliver passes an event to OnEvent, and then moves the cursor unless that is "". It may not return,
// so it is the last step for a frame.
func (l *link) deliver(ev Event, cursor string) {
	l.client.callbacks.deliver(l, callback{event: ev, cursor: cursor})
}

func (l *link) answer(ev Event) error {
	var r reply
	if err := ev.Decode(&r); err != nil {
		return err
	}
	if l.client.answer(l, &r) || ev.Type != TypeError {
		return nil
	}
	l.refusal = r.err().(*Error)
	l.deliver(ev, "")
	return nil
}

// ready opens the session. If the server did not accept the cursor, the client keeps it
// until reset arrives: if the connection ends before that, the next one must send it again.
func (l *link) ready(ev Event) error {
	c := l.client
	var r Ready
	if err := ev.Decode(&r); err != nil {
		return err
	}
	cursor := r.Cursor
	if l.sent != "" && !r.Resumed {
		l.pendingCursor, cursor = r.Cursor, ""
	}
	l.wasReady = true
	l.watch.relax(watchLimits{
		ping: r.Heartbeat.interval() + r.Heartbeat.timeout()/2,
		dead: r.Heartbeat.interval() + r.Heartbeat.timeout(),
	})
	if c.cfg.OnInteraction != nil {
		c.listen()
	}
	c.goLive(l)
	l.deliver(ev, cursor)
	return nil
}

// checkpoint moves the cursor. Everything before it has been delivered.
func (l *link) checkpoint(ev Event) error {
	var p Checkpoint
	if err := ev.Decode(&p); err != nil {
		return err
	}
	l.deliver(ev, p.Cursor)
	return nil
}
