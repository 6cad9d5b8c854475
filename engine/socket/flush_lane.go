package socket

// lane is a list of connections in order of arrival, from which any can be removed.
type lane struct {
	head, tail *Conn
	count      int
}

func (l *lane) push(c *Conn) {
	c.lane, c.prevFlush = l, l.tail
	if l.tail == nil {
		l.head = c
	} else {
		l.tail.nextFlush = c
	}
	l.tail = c
	l.count++
}

func (l *lane) remove(c *Conn) {
	if c == l.head {
		l.head = c.nextFlush
	} else {
		c.prevFlush.nextFlush = c.nextFlush
	}
	if c == l.tail {
		l.tail = c.prevFlush
	} else {
		c.nextFlush.prevFlush = c.prevFlush
	}
	c.lane, c.prevFlush, c.nextFlush = nil, nil, nil
	l.count--
}

// take removes the first n connections, and returns them in front of rest, linked by nextFlush.
func (l *lane) take(n int, rest *Conn) *Conn {
	if n == 0 {
		return rest
	}
	first, last := l.head, l.head
	for range n {
		last = l.head
		l.head, last.lane, last.prevFlush = last.nextFlush, nil, nil
	}
	if l.count -= n; l.count == 0 {
		l.tail = nil
	} else {
		l.head.prevFlush = nil
	}
	last.nextFlush = rest
	return first
}
