package storage

import (
	"container/heap"
	"fmt"

	"github.com/cockroachdb/pebble/v2"

	"github.com/klatch-chat/klatch/engine"
)

// merge merges the logs of all origins in order of ID: by stamp, then by origin. It reads a
// run of entries of each log at a time, through one iterator, so that memory is bounded
// whatever the number of origins.
type merge struct {
	logs    logs
	stretch int // how many entries of a log to read at a time
}

// originLog is the rest of one origin's log.
type originLog struct {
	origin engine.Origin
	next   uint64 // the next sequence number to read from the disk
	last   uint64
	stamp  engine.Stamp    // of the event that was read last
	read   []exportedEvent // read, but not merged yet
}

// Limits of the entries that are read at a time. Log entries are small except for edits.
const (
	minStretch   = 64
	maxStretch   = 4 << 10
	stretchBytes = 1 << 20
)

func newMerge(after, through engine.Position) *merge {
	m := &merge{}
	for o, seq := range through.All() {
		if have := after.Seq(o); have < seq {
			m.logs = append(m.logs, &originLog{origin: o, next: have + 1, last: seq})
		}
	}
	m.stretch = min(max(maxWindow/max(len(m.logs), 1), minStretch), maxStretch)
	return m
}

// take appends merged entries until there are n, or a window's bytes are reached, or the logs
// end.
func (m *merge) take(r pebble.Reader, out *[]exportedEvent, n int) error {
	it, err := iterOf(r, []byte{kindLog})
	if err != nil {
		return err
	}
	return done(it, m.takeFrom(it, out, n))
}

func (m *merge) takeFrom(it *pebble.Iterator, out *[]exportedEvent, n int) error {
	for _, l := range m.logs { // only the first call finds any
		if len(l.read) == 0 {
			if err := l.fill(it, m.stretch, stretchBytes/len(m.logs)); err != nil {
				return err
			}
		}
	}
	heap.Init(&m.logs)
	size := contentOf(*out)
	for len(*out) < n && size < windowBytes && len(m.logs) > 0 {
		l := m.logs[0]
		size += contentOf(l.read[:1])
		*out = append(*out, l.read[0])
		if l.read = l.read[1:]; len(l.read) == 0 {
			if l.next > l.last {
				heap.Pop(&m.logs)
				continue
			}
			if err := l.fill(it, m.stretch, stretchBytes/len(m.logs)); err != nil {
				return err
			}
		}
		heap.Fix(&m.logs, 0)
	}
	return nil
}

// contentOf counts the bytes of content that are in the log itself.
func contentOf(events []exportedEvent) (n int) {
	for i := range events {
		if !events[i].posted {
			n += len(events[i].Data)
		}
	}
	return n
}

// fill reads the next entries: at least one.
func (l *originLog) fill(it *pebble.Iterator, entries, size int) error {
	n := min(uint64(entries), l.last-l.next+1)
	l.read = make([]exportedEvent, 0, n)
	for ok := it.SeekGE(logKey(l.origin, l.next)); ok && n > 0 && size >= 0 && l.next <= l.last; ok, n = it.Next(), n-1 {
		v, err := it.ValueAndErr()
		if err != nil {
			return err
		}
		e, err := l.entry(it.Key(), v)
		if err != nil {
			return fmt.Errorf("log entry %s/%d: %w", l.origin, l.next, err)
		}
		l.read = append(l.read, e)
		l.next = e.Seq + 1
		size -= len(e.Data)
	}
	if len(l.read) == 0 {
		if err := it.Error(); err != nil {
			return err
		}
		return fmt.Errorf("%w: %s/%d", errLogGap, l.origin, l.next)
	}
	return nil
}

// entry parses one entry, which must be the next in the log.
func (l *originLog) entry(k, v []byte) (t exportedEvent, err error) {
	at, err := parseKey(k)
	if err != nil {
		return t, err
	}
	if run := parseSkip(&at, v); run != nil && at.origin == l.origin && firstSeq(run) <= l.next {
		last := min(run.Seq, l.last)
		l.stamp = placeholder(run, last).Stamp
		t.Event = *skip(l.origin, l.next, last, l.stamp)
		return t, nil
	}
	if at.origin != l.origin || at.seq != l.next {
		return t, errLogGap
	}
	if len(v) > 0 && v[0] == entryInline {
		v = append([]byte(nil), v...)
	}
	head, e, err := readEntry(&at, v)
	if err == nil && head.Stamp <= l.stamp {
		err = errOrder
	}
	if err != nil {
		return t, err
	}
	l.stamp = head.Stamp
	if e != nil {
		t.Event = *e
		return t, t.findMessage()
	}
	t.Origin, t.Seq, t.Stamp, t.Kind, t.Room = l.origin, l.next, head.Stamp, head.Kind, head.Room
	t.message, t.posted = t.ID(), true
	return t, nil
}

// findMessage finds the message that an edit changes. An edit that cannot be read has changed
// nothing.
func (t *exportedEvent) findMessage() error {
	if t.Kind != engine.KindEdited {
		return nil
	}
	e := t.Event
	if decodePayload(&e) == nil {
		t.message = e.Payload.(*engine.Edited).Message
	}
	return nil
}

// logs is a heap of logs, ordered by their next event.
type logs []*originLog

func (l logs) Len() int      { return len(l) }
func (l logs) Swap(i, j int) { l[i], l[j] = l[j], l[i] }
func (l logs) Push(x any)    { panic("a log is never added") }

func (l logs) Less(i, j int) bool {
	a, b := &l[i].read[0], &l[j].read[0]
	if a.Stamp != b.Stamp {
		return a.Stamp < b.Stamp
	}
	return a.Origin < b.Origin
}

func (l *logs) Pop() any {
	n := len(*l) - 1
	last := (*l)[n]
	*l = (*l)[:n]
	return last
}
