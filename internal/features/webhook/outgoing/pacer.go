package outgoing

import (
	"context"
	"sync"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/lib/background"
	"github.com/klatch-chat/klatch/internal/lib/retry"
)

// A request costs more CPU than a post, so a webhook that kept up with a busy node would halve its speed.
// While the log grows by busyEvents, a webhook makes busyAttempts at once, and further ones one at a time.
// Both are for one processor and one paceWindow: 1,000 and 250 a second.
const (
	paceWindow   = 40 * time.Millisecond
	busyEvents   = 40
	busyAttempts = 10
)

// pacer makes the attempts of a dispatcher give way to posts.
type pacer struct {
	head func() engine.Position // of the log

	mu      sync.Mutex
	since   time.Time       // the start of this window
	from    engine.Position // the head then
	busy    bool            // the last window was
	left    int             // attempts, if busy
	running int
}

// wait returns when an attempt may start, or ctx ends. Call done after the attempt.
func (p *pacer) wait(ctx context.Context) {
	for pause := p.take(); pause > 0; pause = p.take() {
		if retry.Sleep(ctx, pause) != nil {
			return
		}
	}
}

// take counts an attempt, or returns the time until the next window.
func (p *pacer) take() time.Duration {
	p.mu.Lock()
	defer p.mu.Unlock()
	elapsed := time.Since(p.since)
	if elapsed >= paceWindow {
		head, processors := p.head(), background.Processors()
		p.busy = float64(head.Behind(p.from))*paceWindow.Seconds() >= float64(busyEvents*processors)*elapsed.Seconds()
		p.since, p.from, p.left, elapsed = time.Now(), head, busyAttempts*processors, 0
	}
	if p.left--; p.busy && p.left < 0 && p.running > 0 {
		return paceWindow - elapsed
	}
	p.running++
	return 0
}

func (p *pacer) done() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.running--
}
