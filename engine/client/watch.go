package client

import (
	"sync"
	"sync/atomic"
	"time"
)

// watch detects a server that has died silently. It is a timer, not a goroutine.
type watch struct {
	dead atomic.Bool // the watch has cut the link

	mu     sync.Mutex
	timer  *time.Timer // nil when stopped
	limits watchLimits
	heard  int64 // link.heard at the last check
	steps  int   // steps begun since the unanswered ping; 0 if there is none
}

// watchLimits are two durations of silence: after the first the client sends a ping, and
// after the second it gives up. The server pings silent clients, so the client needs to
// ping only while it sends and receives nothing.
type watchLimits struct{ ping, dead time.Duration }

const never = 1<<63 - 1

// answerSteps is the number of timer periods into which the wait after a ping is divided.
// A pause of this process, however long, uses up only one of them. With a single deadline
// the client would give up on resuming, before it has sent the ping or read the response.
const answerSteps = 4

func (w *watch) start(l *link, limits watchLimits) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.limits = limits
	w.timer = time.AfterFunc(limits.first(), func() { w.look(l) })
}

func (w *watch) stop() {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.timer.Stop()
	w.timer = nil
}

// relax sets the limits for a session that is ready.
func (w *watch) relax(limits watchLimits) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.limits = limits
	if w.timer != nil {
		w.timer.Reset(limits.first())
	}
}

// look must not block: it exists to end writes that hang.
func (w *watch) look(l *link) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.timer == nil {
		return
	}
	if heard := l.heard.Load(); heard != w.heard {
		w.heard, w.steps = heard, 0
	}
	silence := time.Since(l.born) - time.Duration(w.heard)
	switch {
	case silence < w.limits.first():
		w.timer.Reset(w.limits.first() - silence)
	case w.limits.ping == never || w.steps == answerSteps:
		w.dead.Store(true)
		l.cut()
	default:
		if w.steps == 0 {
			go l.ping()
		}
		w.steps++
		w.timer.Reset((w.limits.dead - w.limits.ping) / answerSteps)
	}
}

// first returns the silence after which the watch first acts.
func (w watchLimits) first() time.Duration { return min(w.ping, w.dead) }

// ping requests a sign of life. It sends a frame of the protocol instead of a WebSocket
// ping, because only the former brings a checkpoint.
func (l *link) ping() {
	if payload, err := l.client.codec.marshal(&request{Type: "ping"}); err == nil {
		l.write(payload)
	}
}
