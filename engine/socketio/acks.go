package socketio

import (
	"slices"
	"sync"
)

// firstBroadcastID starts the IDs of broadcasts, which are the same for all sockets so that
// they share a frame. The Java client reads an ID as 32 bits with a sign.
const firstBroadcastID = 1 << 30

// acks tracks the acknowledgements for which a socket's program waits.
type acks struct {
	mu      sync.Mutex
	last    int64
	over    bool
	waiting map[int64]func(*Payload) // each is called once, with nil if no answer will arrive
}

// expect returns the ID for a new event. answered receives its acknowledgement, and must not
// block.
func (a *acks) expect(most int, answered func(*Payload)) (id int64, err error) {
	a.mu.Lock()
	defer a.mu.Unlock()
	id = a.last % firstBroadcastID
	if err = a.addLocked(id, most, answered); err == nil {
		a.last++
	}
	return id, err
}

// expectID is expect for the ID of a broadcast.
func (a *acks) expectID(id int64, most int, answered func(*Payload)) error {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.addLocked(id, most, answered)
}

func (a *acks) addLocked(id int64, most int, answered func(*Payload)) error {
	switch {
	case a.over:
		return ErrNotConnected
	case len(a.waiting) >= most:
		return ErrTooManyAcks
	case a.waiting == nil:
		a.waiting = make(map[int64]func(*Payload))
	}
	a.waiting[id] = answered
	return nil
}

// forget stops waiting for an acknowledgement.
func (a *acks) forget(id int64) {
	a.mu.Lock()
	defer a.mu.Unlock()
	delete(a.waiting, id)
}

// answer delivers an acknowledgement. It ignores one for which nobody waits. It copies data;
// the attachments were copied when they arrived.
func (a *acks) answer(id int64, data []byte, attachments [][]byte) {
	a.mu.Lock()
	answered := a.waiting[id]
	delete(a.waiting, id)
	a.mu.Unlock()
	if answered != nil {
		answered(&Payload{JSON: slices.Clone(data), Attachments: attachments})
	}
}

// end tells all waiting callers that no answer will arrive.
func (a *acks) end() {
	a.mu.Lock()
	waiting := a.waiting
	a.over, a.waiting = true, nil
	a.mu.Unlock()
	for _, answered := range waiting {
		answered(nil)
	}
}
