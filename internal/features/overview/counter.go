package overview

import (
	"context"
	"sync"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
	"github.com/klatch-chat/klatch/internal/lib/background"
)

const (
	requestWait = 2 * time.Second       // for a count, after which a request gets the previous figures
	slowCount   = 50 * time.Millisecond // a longer count is followed by a rest
	restFactor  = 10                    // so that counting takes a tenth of a CPU at most
)

// counter runs one count at a time, and keeps the last result.
type counter struct {
	engine *engine.Engine
	ctx    context.Context
	cancel context.CancelFunc

	mu        sync.Mutex
	latest    *figures      // nil at first
	err       error         // of the last count
	running   chan struct{} // closed at the end of the running count; nil if there is none
	restUntil time.Time
}

func start(e *engine.Engine, _ feature.Settings) (stop func() error, err error) {
	c := &counter{engine: e}
	c.ctx, c.cancel = context.WithCancel(context.Background())
	engine.Slot[counter](e).Store(c)
	return c.stop, nil
}

func (c *counter) stop() error {
	engine.Slot[counter](c.engine).Store(nil)
	c.mu.Lock()
	c.cancel()
	running := c.running
	c.mu.Unlock()
	if running != nil {
		<-running
	}
	return nil
}

// current returns an engine's newest figures, which may be nil while counting is true.
func current(ctx context.Context, e *engine.Engine) (f *figures, counting bool, err error) {
	c := engine.Slot[counter](e).Load()
	if c == nil { // the program has started no features
		f, err := count(ctx, e, nil, func(*figures) {})
		return f, false, err
	}
	if running := c.begin(); running != nil {
		select {
		case <-running:
		case <-time.After(requestWait):
		case <-ctx.Done():
		}
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.latest, c.running != nil, c.err
}

// begin starts a count unless one is running or the counter rests. It returns the channel of the running count, or nil.
func (c *counter) begin() <-chan struct{} {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.running == nil && c.ctx.Err() == nil && !time.Now().Before(c.restUntil) {
		c.running = make(chan struct{})
		c.err = nil
		go c.run(c.latest)
	}
	return c.running
}

func (c *counter) run(before *figures) {
	background.Enter()
	began := time.Now()
	f, err := count(c.ctx, c.engine, before, c.publish)
	took := time.Since(began)

	c.mu.Lock()
	defer c.mu.Unlock()
	c.err = err
	if err == nil {
		c.latest = f
	}
	if took > slowCount {
		c.restUntil = time.Now().Add(restFactor * took)
	}
	close(c.running)
	c.running = nil
}

func (c *counter) publish(f *figures) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.latest = f
}
