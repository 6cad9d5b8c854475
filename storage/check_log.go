package storage

import (
	"encoding/binary"
	"errors"
	"fmt"

	"github.com/klatch-chat/klatch/engine"
)

// checkLog checks the log (I2) and the positions, and derives the views of all events other
// than posts in the scratch store.
func (c *checkRun) checkLog() error {
	l := &logCheck{c: c, last: map[engine.Origin]mark{}, derive: newDeriver(c)}
	whole, err := c.each("log", []byte{kindLog}, l.add)
	if c.logRead = whole; err == nil {
		err = l.derive.send()
	}
	if derr := l.derive.close(); derr != nil {
		err = derr // it is why the other ended
	}
	if err != nil {
		return err
	}
	return c.checkPositions(l)
}

// deriver derives views in a goroutine of its own, because that takes longer than reading the
// log.
type deriver struct {
	c     *checkRun
	lists chan []*engine.Event
	over  chan struct{}
	err   error // the goroutine's, until over
	list  []*engine.Event
	bytes int
}

// Limits of the queue between the log's reader and the deriver.
const (
	derivedLists = 4
	derivedCount = 256       // events in a list
	derivedBytes = 256 << 10 // of a list's content
)

func newDeriver(c *checkRun) *deriver {
	d := &deriver{c: c, lists: make(chan []*engine.Event, derivedLists), over: make(chan struct{})}
	go d.run()
	return d
}

func (d *deriver) run() {
	defer close(d.over)
	for list := range d.lists {
		for _, e := range list {
			if d.err == nil {
				d.err = d.c.scratch.do(e, func(t *Tx, e *engine.Event) { t.note(t.views(e)) })
			}
		}
		if d.err != nil {
			d.c.cancel()
		}
	}
	if d.err == nil {
		d.err = d.c.scratch.flush()
	}
}

func (d *deriver) add(e *engine.Event) error {
	d.list, d.bytes = append(d.list, e), d.bytes+len(e.Data)
	if len(d.list) < derivedCount && d.bytes < derivedBytes {
		return nil
	}
	return d.send()
}

func (d *deriver) send() error {
	select {
	case d.lists <- d.list:
		d.list, d.bytes = nil, 0
		return nil
	case <-d.c.ctx.Done():
		return d.c.ctx.Err()
	}
}

// close waits until everything is derived.
func (d *deriver) close() error {
	close(d.lists)
	<-d.over
	return d.err
}

// logCheck checks the logs of all origins, one after the other.
type logCheck struct {
	c      *checkRun
	last   map[engine.Origin]mark
	derive *deriver
	buf    []byte
}

func (l *logCheck) add(raw, value []byte) error {
	k, err := parseKey(raw)
	if err != nil {
		l.c.found.malformed(raw)
		return nil
	}
	l.c.events++
	last := l.last[k.origin]
	now := mark{k.seq, last.stamp}
	head, e, err := readEntry(&k, value)
	switch {
	case err != nil:
		l.c.found.add(CodeLogMalformed, k.String(), false, "%v", err)
	case head.Stamp <= last.stamp:
		l.c.found.add(CodeLogOrder, k.String(), false, "%v", errOrder)
	default:
		now.stamp = head.Stamp
	}
	switch first := firstOfEntry(&k, e); {
	case first > last.seq+1:
		l.c.gaps.add(logGap{k.origin, last.seq + 1, first - 1, last.stamp, head.Stamp})
	case first <= last.seq && last.seq > 0:
		l.c.found.add(CodeLogMalformed, k.String(), true, "it skips events that are in the log")
	}
	l.last[k.origin] = now
	if err != nil {
		return nil
	}
	return l.follow(&k, &head, e)
}

// follow records the message that an entry points to, or derives the entry's views.
func (l *logCheck) follow(k *key, head *engine.LogEntry, e *engine.Event) error {
	if e == nil {
		l.buf = appendPointerEntry(l.buf[:0], head.Room, engine.MakeID(head.Stamp, k.origin), k.seq)
		l.c.pointers.expected.add(l.buf)
		return nil
	}
	if e.Kind == engine.KindLost {
		l.c.lost++
	}
	l.c.decode(e)
	return l.derive.add(e)
}

// decode sets an event's payload. It stays nil if the kind is unknown, or if the content does
// not match the kind: then the node that accepted the event ran a version that did not know
// the kind.
func (c *checkRun) decode(e *engine.Event) {
	e.Data = append([]byte(nil), e.Data...)
	if c.s.DecodePayload(e) != nil {
		e.Payload = nil
	}
}

var (
	errEntry = errors.New("it is another event's entry")
	errOrder = errors.New("its stamp is not later than that of the event before it")
)

// readEntry parses a log entry and checks it against its key.
func readEntry(k *key, value []byte) (head engine.LogEntry, e *engine.Event, err error) {
	head, e, err = parseEntry(value)
	switch {
	case err != nil:
	case e == nil && head.Kind != engine.KindPosted:
		err = fmt.Errorf("%w: it points to a message, and is of kind %d", errRecord, head.Kind)
	case e != nil && head.Kind == engine.KindPosted:
		err = fmt.Errorf("%w: a post that is not a pointer", errRecord)
	case e != nil && (e.Origin != k.origin || e.Seq != k.seq):
		err = fmt.Errorf("%w: %s/%d", errEntry, e.Origin, e.Seq)
	}
	return head, e, err
}

func appendPointerEntry(dst []byte, room, id engine.ID, seq uint64) []byte {
	dst = append(append(dst, room[:]...), id[:]...)
	return binary.BigEndian.AppendUint64(dst, seq)
}

// checkPositions compares the end of each log with the stored position.
func (c *checkRun) checkPositions(l *logCheck) error {
	said := map[engine.Origin]bool{}
	whole, err := c.each("log", []byte{kindPosition}, func(raw, v []byte) error {
		k, err := parseKey(raw)
		if err != nil {
			c.found.malformed(raw)
			return nil
		}
		said[k.origin] = true
		c.checkPosition(&k, v, l.last[k.origin])
		return nil
	})
	if err != nil || !c.logRead || !whole {
		return err
	}
	for o, last := range l.last {
		if !said[o] {
			c.found.view(originKey(kindPosition, o), isMissing, fmt.Sprintf("the log ends at %d", last.seq))
		}
	}
	return nil
}

func (c *checkRun) checkPosition(k *key, v []byte, last mark) {
	if !c.logRead {
		return
	}
	if len(v) != 8 {
		c.found.add(viewCode(k, isWrong), k.String(), true, "it is not a number")
		return
	}
	switch seq := binary.BigEndian.Uint64(v); {
	case seq > last.seq:
		c.gaps.add(logGap{k.origin, last.seq + 1, seq, last.stamp, 0})
	case seq < last.seq:
		c.found.add(viewCode(k, isWrong), k.String(), true, "it says %d, and the log ends at %d", seq, last.seq)
	case seq == 0:
		c.found.add(viewCode(k, isExtra), k.String(), true, "it says nothing")
	}
}

// logGap is a range of consecutive events that are missing.
type logGap struct {
	origin        engine.Origin
	first, last   uint64
	before, after engine.Stamp // of its neighbours; 0: there is none
}

// gapList lists up to maxGaps gaps, and counts the rest.
type gapList struct {
	list []logGap
	more int
}

const maxGaps = 10_000

func (g *gapList) add(gap logGap) {
	if len(g.list) < maxGaps {
		g.list = append(g.list, gap)
		return
	}
	g.more++
}

// settleGaps reports the gaps. A gap can be repaired if all its events are posts whose
// messages are still there, each with its sequence number: then the pointers can be made
// again.
func (c *checkRun) settleGaps(unlogged map[eventRef]engine.Stamp) {
	for _, g := range c.gaps.list {
		k := key{kind: kindLog, origin: g.origin, seq: g.first}
		what := "the event is missing"
		if g.last > g.first {
			what = fmt.Sprintf("the events %d to %d are missing", g.first, g.last)
		}
		mendable := g.covered(unlogged)
		if mendable {
			what += " from the log, but they are posts, and their messages are there"
		}
		c.found.add(CodeLogGap, k.String(), mendable, "%s", what)
	}
	if c.gaps.more > 0 {
		c.found.add(CodeLogGap, "", false, "and in %d more places", c.gaps.more)
	}
}

// eventRef names an event.
type eventRef struct {
	origin engine.Origin
	seq    uint64
}

func (g *logGap) covered(unlogged map[eventRef]engine.Stamp) bool {
	if g.last-g.first >= uint64(len(unlogged)) {
		return false
	}
	last := g.before
	for seq := g.first; seq <= g.last; seq++ {
		stamp, ok := unlogged[eventRef{g.origin, seq}]
		if !ok || stamp <= last {
			return false
		}
		last = stamp
	}
	return g.after == 0 || last < g.after
}
