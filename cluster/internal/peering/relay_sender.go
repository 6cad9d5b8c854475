package peering

import (
	"sync"
	"sync/atomic"
	"time"

	"github.com/klatch-chat/klatch/engine"
)

const (
	bundleEvery = 250 * time.Millisecond
	// bundleSize notices leave at once, so that a bundle stays far below RelayBytes.
	bundleSize = 512
)

// Relayer sends a node's notices, within a RelayLimit.
//
// Read markers and typing are most of them, and waking a peer costs more than handling one. So they
// leave together, once in bundleEvery; after a quiet time the first one does not wait. Each keeps its
// own frame. Other notices are never held.
//
// Rejected: sending them along with events. It saves four writes a second, and delays the events.
type Relayer struct {
	Dropped atomic.Uint64

	limit RelayLimit
	send  func(notices ...[]byte)

	mu              sync.Mutex // held during send, so that bundles keep their order
	typing, markers map[member]Relay
	holding         bool // a timer runs
}

type member struct{ room, user engine.ID }

// NewRelayer returns a Relayer that passes encoded notices to send, which must not block.
func NewRelayer(send func(notices ...[]byte)) *Relayer {
	return &Relayer{limit: NewRelayLimit(), send: send, typing: map[member]Relay{}, markers: map[member]Relay{}}
}

// Relay sends the argument of Peers.Relay. newest is Engine.Newest.
func (s *Relayer) Relay(notice any, newest engine.Stamp) {
	r, ok := RelayOf(notice)
	if !ok {
		return
	}
	if r.Type != "typing" && r.Type != "read" {
		s.sendAny(s.appendAllowed(nil, r))
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if who := (member{r.Room, r.User}); r.Type == "typing" {
		r.After = newest
		s.typing[who] = r
	} else if r.ID.Compare(s.markers[who].ID) > 0 {
		s.markers[who] = r
	}
	if !s.holding {
		s.nextBundleLocked()
	} else if len(s.typing)+len(s.markers) >= bundleSize {
		s.flushLocked()
	}
}

// Published drops the typing that these events have ended. Peers ignore Relay.After in large rooms, and
// would count the user as typing after the post.
func (s *Relayer) Published(events []*engine.Event) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, e := range events {
		if e.Kind == engine.KindPosted {
			delete(s.typing, member{e.Room, e.User})
		}
	}
}

func (s *Relayer) nextBundleLocked() {
	if s.holding = len(s.typing)+len(s.markers) > 0; !s.holding {
		return
	}
	s.flushLocked()
	time.AfterFunc(bundleEvery, func() {
		s.mu.Lock()
		defer s.mu.Unlock()
		s.nextBundleLocked()
	})
}

func (s *Relayer) flushLocked() {
	notices := make([][]byte, 0, len(s.typing)+len(s.markers))
	for _, held := range []map[member]Relay{s.typing, s.markers} {
		for _, r := range held {
			notices = s.appendAllowed(notices, r)
		}
		clear(held)
	}
	s.sendAny(notices)
}

func (s *Relayer) appendAllowed(notices [][]byte, r Relay) [][]byte {
	if b := Append(nil, r); s.limit.Allow(r, len(b)) {
		return append(notices, b)
	}
	s.Dropped.Add(1)
	return notices
}

func (s *Relayer) sendAny(notices [][]byte) {
	if len(notices) > 0 {
		s.send(notices...)
	}
}
