package engine

import "unsafe"

// ShrinkRing makes the hub forget all but a few recent events, so that sessions
// that were away are served from the log. The ring then also fills while the node has no session.
func (e *Engine) ShrinkRing(events int) {
	e.hub.ringMax = events
	e.hub.opening.Add(1)
}

// LimitBans sets how many bans there may be of each sort.
func (e *Engine) LimitBans(most int) { e.bans.most = most }

// StopPresence ends the telling once a second; TellPresence does it at a test's word.
func (e *Engine) StopPresence() {
	e.presence.close()
	e.presence.stop = make(chan struct{}) // for Close
}

func (e *Engine) TellPresence() { e.presence.tell() }

// Waiters is how many requests wait for a position.
func (e *Engine) Waiters() int {
	e.hub.mu.Lock()
	defer e.hub.mu.Unlock()
	return len(e.hub.waiters)
}

// HoldCommitter has the committer hang until release.
func (e *Engine) HoldCommitter() (release func(), err error) {
	held, hold := make(chan struct{}), make(chan struct{})
	err = e.submit(write{
		between: func() error { close(held); <-hold; return nil },
		done:    func(Receipt, error) {},
	})
	if err == nil {
		<-held
	}
	return func() { close(hold) }, err
}

// FillQueue submits writes until no more are taken.
func (e *Engine) FillQueue() (n int) {
	w := write{size: 1 << 20, prepare: func(*Batch) error { return ErrForbidden }, done: func(Receipt, error) {}}
	for e.submit(w) == nil {
		n++
	}
	return n
}

// StopMarkers ends the storing of pending markers once a second; TickMarkers counts seconds instead.
func (e *Engine) StopMarkers() {
	e.markers.close()
	e.markers.stop = make(chan struct{}) // for Close
}

func (e *Engine) TickMarkers(ticks int) {
	for range ticks {
		e.markers.flush(e.markers.takeDue(false))
	}
}

// MarkerDelay is the number of ticks after which a marker is stored.
const MarkerDelay = markerDelay

// LimitMarkers sets how many markers may be pending.
func (e *Engine) LimitMarkers(most int) { e.markers.limit = most }

// PendingMarkers returns how many markers are pending.
func (e *Engine) PendingMarkers() int {
	e.markers.mu.Lock()
	defer e.markers.mu.Unlock()
	return e.markers.count
}

// OverloadWrites is the length of the queue from which posts may be refused.
const OverloadWrites = overloadWrites

// StopFolds keeps the timer of folds from starting; SendFolds serves some slots instead.
func (e *Engine) StopFolds() {
	e.hub.mu.Lock()
	defer e.hub.mu.Unlock()
	e.hub.folds.ticking = true
}

func (e *Engine) SendFolds(slots int) {
	e.hub.mu.Lock()
	defer e.hub.mu.Unlock()
	for range slots {
		e.hub.sendSlotLocked()
	}
}

// FoldsKept returns the number of folds in all tables.
func (e *Engine) FoldsKept() (n int) {
	e.hub.mu.Lock()
	defer e.hub.mu.Unlock()
	for _, t := range e.hub.folds.tables {
		n += len(t.folds)
	}
	return n
}

// ForgetTallies empties the cache of tallies.
func (e *Engine) ForgetTallies() { e.tallies.forget() }

// The constants of hub_fold.go.
const FoldSlots, FoldRounds, MaxFolds = foldSlots, foldRounds, maxFolds

// The constants of presence_delay.go.
const DelayCrowd, DelayRounds = delayCrowd, delayRounds

// ReplayEvents is how many events one step of a replay has.
const ReplayEvents = replayEvents

// LimitMarkerIndex sets the memory for markers in the log index. Call it while nothing is written.
func (e *Engine) LimitMarkerIndex(bytes int) { e.recent.markers.budget = bytes }

// LogIndexSize returns how many log entries the index spans, and the bytes of its markers.
func (e *Engine) LogIndexSize() (entries uint64, markerBytes int) {
	x := e.recent
	x.mu.RLock()
	defer x.mu.RUnlock()
	for _, list := range x.markers.lists {
		markerBytes += markerListBytes + cap(list)*int(unsafe.Sizeof(list[0]))
	}
	return e.store.Position().Behind(x.segments[0].base()), markerBytes
}
