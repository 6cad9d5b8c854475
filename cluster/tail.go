package cluster

import (
	"strings"
	"sync"

	"github.com/klatch-chat/klatch/cluster/internal/peering"
	"github.com/klatch-chat/klatch/engine"
)

// tailBytes bounds the events that are kept in memory for links. Beyond it the oldest are
// dropped, and links that still need them read the log.
const tailBytes = 8 << 20

// tail holds the newest events of this node, encoded once for all links.
type tail struct {
	mu     sync.Mutex
	first  uint64 // seq of events[0]
	events [][]byte
	size   int
}

// add appends committed events, in order of seq.
func (t *tail) add(events []*engine.Event) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, e := range events {
		if e.Seq != t.first+uint64(len(t.events)) || reportsErasure(e) {
			t.first, t.events, t.size = e.Seq, nil, 0
		}
		b, err := e.AppendBinary(make([]byte, 0, engine.EventHeaderSize+len(e.Data)))
		if err != nil {
			continue // it cannot fail; the gap would send readers to the log
		}
		t.events = append(t.events, b)
		t.size += len(b)
	}
	drop := 0
	for t.size > tailBytes && drop < len(t.events) {
		t.size -= len(t.events[drop])
		t.events[drop] = nil
		drop++
	}
	t.events = t.events[drop:]
	t.first += uint64(drop)
}

// reportsErasure reports whether an event may follow an erasure on this node. Earlier events must then come
// from the log, because the tail still has their erased content.
func reportsErasure(e *engine.Event) bool {
	p, ok := e.Payload.(*engine.RecordSet)
	return ok && strings.HasPrefix(p.Type, engine.RecordErasure)
}

// appendTo appends events from seq on to a frame, up to a size limit, and returns the seq
// of the last one. ok is false if the tail no longer has the event seq.
func (t *tail) appendTo(frame []byte, seq uint64, limit int) (_ []byte, last uint64, n int, ok bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if seq < t.first || len(t.events) == 0 || seq >= t.first+uint64(len(t.events)) {
		return frame, 0, 0, false
	}
	for _, b := range t.events[seq-t.first:] {
		if n > 0 && len(frame)+len(b) > limit {
			break
		}
		frame = peering.AppendEvent(frame, b)
		n++
	}
	return frame, seq + uint64(n) - 1, n, true
}

// clear removes all events.
func (t *tail) clear() {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.first, t.events, t.size = 0, nil, 0
}
