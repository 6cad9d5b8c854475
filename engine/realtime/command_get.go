package realtime

import (
	"context"
	"fmt"
	"net/http"
	"runtime/debug"
	"slices"
	"sync"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/engine/internal/buffers"
	"github.com/klatch-chat/klatch/engine/internal/inflight"
	"github.com/klatch-chat/klatch/engine/internal/inprocess"
)

const (
	mostPaths  = 32        // of one get
	getsAtOnce = 8         // gets of a connection without an ack; past it no frame is read
	getBytes   = 512 << 10 // of the bodies in one ack
)

// getAck is the response to get.
type getAck struct {
	Type      string                   `json:"type"`
	Ref       *int64                   `json:"ref,omitempty" schema:"FrameRef"`
	Responses []inprocess.PathResponse `json:"responses"` // in the order of the paths
}

// gets are the frames of that type that a connection is running.
type gets struct {
	ctx     context.Context // ends with the connection
	cancel  context.CancelFunc
	running chan struct{} // holds one value for each
	sending chan struct{} // holds a value while one waits for room in the connection's queue

	mu   sync.Mutex
	open []*openGet
}

// openGet is a get that the frame cancel can still end.
type openGet struct {
	paths  []string
	cancel context.CancelFunc
}

// checkGet validates a get, and returns the position that its responses must cover.
func (c *connection) checkGet(f *frame) (after engine.Position, err error) {
	switch {
	case len(f.Paths) == 0:
		return after, invalid("paths", "required", "paths is missing")
	case len(f.Paths) > mostPaths:
		return after, invalid("paths", "too_long", fmt.Sprintf("a get may have at most %d paths", mostPaths))
	case f.ETags != nil && len(f.ETags) != len(f.Paths):
		return after, invalid("etags", "malformed", `etags must have one entry for each path: use "" where you hold none`)
	case f.Position == "":
		return after, nil
	}
	if after, err = c.handler.engine.ParseCursor(f.Position); err != nil && engine.AsError(err).Code != engine.CodeNotCaughtUp {
		err = invalid("position", "malformed", "position must be the unchanged position of one write")
	}
	return after, err
}

// refuseGet responds to a get that startGet has not taken.
func (c *connection) refuseGet(f *frame) (any, error) {
	if _, err := c.checkGet(f); err != nil {
		return nil, err
	}
	return &getAck{typeAck, f.Ref, slices.Repeat([]inprocess.PathResponse{{Status: http.StatusBadRequest}}, len(f.Paths))}, nil
}

// startGet runs a valid get beside the connection's later frames, and reports whether it does. Its paths
// count against the rate limits of their routes, and not against that of frames.
func (c *connection) startGet(f *frame) bool {
	after, err := c.checkGet(f)
	if err != nil || c.routes == nil {
		return false
	}
	ctx, end := c.ownGets().begin(f.Paths)
	c.beside(f, func() error {
		defer end()
		return c.get(ctx, f, after)
	})
	return true
}

func (c *connection) ownGets() *gets {
	if c.gets == nil {
		c.gets = &gets{running: make(chan struct{}, getsAtOnce), sending: make(chan struct{}, 1)}
		c.gets.ctx, c.gets.cancel = context.WithCancel(context.Background())
	}
	return c.gets
}

func (g *gets) begin(paths []string) (_ context.Context, end func()) {
	ctx, cancel := context.WithCancel(g.ctx)
	own := &openGet{paths, cancel}
	g.mu.Lock()
	defer g.mu.Unlock()
	g.open = append(g.open, own)
	return ctx, func() {
		cancel()
		g.mu.Lock()
		defer g.mu.Unlock()
		g.open = slices.DeleteFunc(g.open, func(o *openGet) bool { return o == own })
	}
}

func (c *connection) cancelGets(f *frame) (any, error) {
	if len(f.Paths) == 0 {
		return nil, invalid("paths", "required", "paths is missing")
	}
	g := c.ownGets()
	g.mu.Lock()
	defer g.mu.Unlock()
	for _, o := range g.open {
		if slices.Equal(o.paths, f.Paths) {
			o.cancel()
		}
	}
	return done(f, nil)
}

// beside runs a read without holding up the connection's later frames.
func (c *connection) beside(f *frame, read func() error) {
	c.ownGets().running <- struct{}{}
	c.handler.config.Sockets.Do(func() {
		defer func() { <-c.gets.running }()
		defer func() {
			if p := recover(); p != nil {
				c.fail(f.Ref, fmt.Errorf("panic: %v\n%s", p, debug.Stack()))
			}
		}()
		if err := read(); err != nil && c.gets.ctx.Err() == nil {
			c.fail(f.Ref, err)
		}
	})
}

// get sends the ack when the connection's queue is at most half full. An ack takes at most a quarter,
// so it never evicts the client.
func (c *connection) get(ctx context.Context, f *frame, after engine.Position) error {
	if err := c.awaitRoomIfBehind(); err != nil {
		return err
	}
	if f.Interactive {
		ctx = inflight.Interactive(ctx)
	}
	responses, hold := c.routes.Get(ctx, inprocess.Batch{
		Who: c.who, Address: c.address, Session: c.name, Paths: f.Paths, ETags: f.ETags, After: after,
		MaxBytes: min(getBytes, c.handler.config.Sockets.Config().QueueBytes/4),
	})
	hold.Sending(c.abort)
	c.gets.sending <- struct{}{}
	defer func() { <-c.gets.sending }()
	if err := c.awaitRoomIfBehind(); err != nil {
		hold.Release()
		return err
	}
	if ack := (&getAck{typeAck, f.Ref, responses}); !f.Compress || !c.sendCompressed(ack) {
		c.link.tell(f.Ref, ack)
	}
	for _, r := range responses {
		if r.Own {
			buffers.Put(r.Body)
		}
	}
	if hold != nil {
		c.whenSent(hold.Release)
	}
	return nil
}

func (c *connection) awaitRoomIfBehind() error {
	if c.link.Queued() <= inflight.Small {
		return nil
	}
	return c.awaitRoom()
}

// stop ends the gets and waits for them. g may be nil.
func (g *gets) stop() {
	if g == nil {
		return
	}
	g.cancel()
	for range getsAtOnce {
		g.running <- struct{}{}
	}
}
