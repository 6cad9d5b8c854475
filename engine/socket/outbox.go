package socket

import (
	"sync"
	"sync/atomic"
)

// frameOverhead is what a queued frame counts besides its bytes, for its place in the
// queue, so that a million empty frames also reach the bound.
const frameOverhead = 32

// controlSlack is the most that the control frames of an otherwise empty outbox count.
const controlSlack = 2 * (2 + maxControlPayload + frameOverhead)

// largeFrame is the size above which one frame of an outbox does not count against its bound. Otherwise
// the next small frame would evict a client that is reading a large response.
const largeFrame = 512 << 10

// drainedBytes is the most that an outbox holds when it counts as drained, however large its bound. Those
// who wait for that add frames that no other connection shares.
const drainedBytes = 512 << 10

// verdict is the result of pushing a frame, and says what the caller must do.
type verdict uint8

const (
	queued   verdict = iota // queued, and somebody is writing already
	wake                    // queued; the caller must pass on the writer's role
	promote                 // queued, and somebody has the role, but may wait in the bulk lane
	overflow                // dropped: the outbox exceeded its bound
	refused                 // dropped: the outbox is closing
)

// outbox is the bounded queue of one connection. It guarantees:
//
//  1. push never blocks, and no lock is held while bytes are written.
//  2. Frames are written completely, and in the order in which they were pushed.
//  3. There is at most one writer at a time. Its role is passed on, never shared.
//  4. While nothing waits, nobody has that role.
//
// The writer calls next, writes some of the bytes, calls wrote, and repeats this while
// wrote returns true.
type outbox struct {
	bound int // fixed

	mu       sync.Mutex
	frames   queue
	bytes    int         // cost of all frames in the queue
	offset   int         // of the first frame, already written
	inFlight int         // bytes from offset on that the writer is writing
	busy     bool        // somebody has the writer's role
	closing  bool        // the close frame is, or was, the last one in the queue
	dead     bool        // nothing will be written any more
	urgent   atomic.Bool // a frame waits that is not bulk; the flush queue reads it without mu
	ping     bool        // send a ping with the next write
	pong     []byte      // payload of a pong to send; only the newest, as RFC 6455, section 5.5.3, allows
	drained  chan struct{}
	finished chan struct{}

	written   func() // callback of the timed frame; nil if there is none
	unwritten int    // frames up to that one

	large int // cost of the frame that does not count; 0 if there is none
}

func cost(frame []byte) int { return len(frame) + frameOverhead }

// push queues a frame. An outbox that holds at most control frames accepts a frame of any
// size.
func (b *outbox) push(frame []byte) verdict {
	b.mu.Lock()
	v := b.urgeLocked(b.pushLocked(frame))
	b.mu.Unlock() // not deferred, because this is the hottest path
	return v
}

// pushTimed is push, and calls written when the frame has been written, unless another
// frame is being timed.
func (b *outbox) pushTimed(frame []byte, written func()) verdict {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.urgeLocked(b.pushTimedLocked(frame, written))
}

// pushBulk is pushTimed for a frame that does not make the outbox urgent. written may be nil.
func (b *outbox) pushBulk(frame []byte, written func()) verdict {
	b.mu.Lock()
	v := b.pushTimedLocked(frame, written)
	b.mu.Unlock()
	return v
}

func (b *outbox) pushTimedLocked(frame []byte, written func()) verdict {
	v := b.pushLocked(frame)
	if written != nil && (v == queued || v == wake) && b.written == nil {
		b.written, b.unwritten = written, b.frames.frames
	}
	return v
}

// urgeLocked makes the outbox urgent after a push.
func (b *outbox) urgeLocked(v verdict) verdict {
	if b.urgent.Load() {
		return v
	}
	if b.urgent.Store(true); v == queued {
		return promote
	}
	return v
}

func (b *outbox) pushLocked(frame []byte) verdict {
	switch {
	case b.closing || b.dead:
		return refused
	case len(frame) > largeFrame && b.large == 0:
		b.large = cost(frame)
	case b.bytes > controlSlack && b.bytes+cost(frame) > b.bound && b.bytes+cost(frame)-b.large > b.bound:
		return overflow
	}
	b.appendLocked(frame)
	return b.wakeLocked()
}

// pushPing and pushPong store what to send outside the queue, so that a peer that does not
// read cannot accumulate them.
func (b *outbox) pushPing() verdict {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.closing || b.dead {
		return refused
	}
	b.ping = true
	return b.wakeLocked()
}

func (b *outbox) pushPong(payload []byte) verdict {
	frame := newFrame(opPong, payload)
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.closing || b.dead {
		return refused
	}
	b.pong = frame
	return b.wakeLocked()
}

// close makes frame the last one. If drop is set it drops the frames that are not being
// written.
func (b *outbox) close(frame []byte, drop bool) verdict {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.closing || b.dead {
		return refused
	}
	b.closing = true
	b.ping, b.pong = false, nil
	if drop {
		b.dropLocked()
	}
	b.appendLocked(frame)
	b.notifyDrainedLocked()
	return b.wakeLocked()
}

// kill empties the outbox permanently, and reports whether anything was unsent.
func (b *outbox) kill() (unsent bool) {
	b.mu.Lock()
	defer b.mu.Unlock()
	unsent = b.frames.frames > 0
	b.dead = true
	for b.frames.frames > 0 {
		b.frames.pop()
	}
	b.bytes, b.offset, b.inFlight = 0, 0, 0
	b.ping, b.pong, b.written = false, nil, nil
	b.notifyDrainedLocked()
	b.notifyFinishedLocked()
	return unsent
}

// next returns the bytes to write now: several frames copied into buf, or one frame if it
// is large or the only one. The bytes are read-only. An empty result means that the outbox
// is dead, and ends the writer's role.
func (b *outbox) next(buf []byte) []byte {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.dead {
		return nil
	}
	b.takeControlsLocked()
	data := b.frames.front()[b.offset:]
	if b.frames.frames > 1 && len(data) < len(buf) {
		data = b.gatherLocked(buf)
	}
	b.inFlight = len(data)
	if b.urgent.Load() && b.offset+len(data)+b.frames.frames*frameOverhead == b.bytes { // the writer has all
		b.urgent.Store(false)
	}
	return data
}

// wrote records that n bytes of next's result were written. If it returns false the
// writer's role has ended.
func (b *outbox) wrote(n int) (frames int, more bool) {
	b.mu.Lock()
	frames, more = b.wroteLocked(n)
	written := b.timedLocked(frames)
	b.mu.Unlock()
	if written != nil {
		written()
	}
	return frames, more
}

// timedLocked returns whom to tell when so many more frames are written.
func (b *outbox) timedLocked(frames int) (written func()) {
	if b.written == nil {
		return nil
	}
	if b.unwritten -= frames; b.unwritten <= 0 {
		written, b.written = b.written, nil
	}
	return written
}

func (b *outbox) wroteLocked(n int) (frames int, more bool) {
	if b.dead {
		return 0, false
	}
	frames = b.advanceLocked(n)
	b.inFlight = 0
	if b.bytes <= min(b.bound/2, drainedBytes) {
		b.notifyDrainedLocked()
	}
	if b.frames.frames > 0 || b.ping || b.pong != nil {
		return frames, true
	}
	b.busy = false
	if b.closing {
		b.notifyFinishedLocked()
	}
	return frames, false
}

func (b *outbox) queuedBytes() int {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.bytes
}

// whenDrained returns a channel that is closed when at most half of the bound is in use, or
// nothing more can be pushed.
func (b *outbox) whenDrained() <-chan struct{} {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.closing || b.dead || b.bytes <= min(b.bound/2, drainedBytes) {
		return closedChan
	}
	if b.drained == nil {
		b.drained = make(chan struct{})
	}
	return b.drained
}

// whenFinished returns a channel that is closed when the close frame has been written, or
// never will be.
func (b *outbox) whenFinished() <-chan struct{} {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.dead || b.closing && b.frames.frames == 0 {
		return closedChan
	}
	if b.finished == nil {
		b.finished = make(chan struct{})
	}
	return b.finished
}

func (b *outbox) appendLocked(frame []byte) {
	b.frames.push(frame)
	b.bytes += cost(frame)
}

func (b *outbox) wakeLocked() verdict {
	if b.busy {
		return queued
	}
	b.busy = true
	return wake
}

func (b *outbox) takeControlsLocked() {
	if b.pong != nil {
		b.appendLocked(b.pong)
	}
	if b.ping {
		b.appendLocked(pingFrame)
	}
	b.pong, b.ping = nil, false
}

// gatherLocked copies as many whole frames as fit into buf, but at least one.
func (b *outbox) gatherLocked(buf []byte) []byte {
	n, skip := 0, b.offset
	b.frames.each(func(frame []byte) bool {
		frame = frame[skip:]
		skip = 0
		if len(frame) > len(buf)-n {
			return false
		}
		n += copy(buf[n:], frame)
		return true
	})
	return buf[:n]
}

func (b *outbox) advanceLocked(n int) (frames int) {
	for n > 0 {
		frame := b.frames.front()
		rest := len(frame) - b.offset
		if n < rest {
			b.offset += n
			return frames
		}
		n -= rest
		b.offset = 0
		b.bytes -= cost(frame)
		if len(frame) > largeFrame && cost(frame) == b.large {
			b.large = 0
		}
		b.frames.pop()
		frames++
	}
	return frames
}

// dropLocked keeps frames that are partly written, or that the writer is writing: half a
// frame would make the close frame unreadable.
func (b *outbox) dropLocked() {
	begun := b.offset + b.inFlight
	kept := queue{}
	b.bytes, b.written = 0, nil
	for b.frames.frames > 0 {
		if frame := b.frames.front(); begun > 0 {
			kept.push(frame)
			b.bytes += cost(frame)
			begun -= len(frame)
		}
		b.frames.pop()
	}
	b.frames = kept
}

func (b *outbox) notifyDrainedLocked() {
	if b.drained != nil {
		close(b.drained)
		b.drained = nil
	}
}

func (b *outbox) notifyFinishedLocked() {
	if b.finished != nil {
		close(b.finished)
		b.finished = nil
	}
}

var closedChan = func() chan struct{} {
	c := make(chan struct{})
	close(c)
	return c
}()
