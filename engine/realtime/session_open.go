package realtime

import (
	"cmp"
	"context"
	"fmt"
	"runtime/debug"
	"sync"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/engine/internal/inflight"
	"github.com/klatch-chat/klatch/engine/socket"
)

// sessionOpening is the state of a connection until its session is live.
type sessionOpening struct {
	offered string        // the token in the request
	reset   *engine.Reset // sent after ready, because the session cannot resume; nil if it can

	watch     *engine.Watch // of hello
	archived  []engine.ID   // of hello
	hello     *frame        // set when it arrives
	turn      socket.Turn   // at the handler's gate
	again     socket.Turn   // at the gate for new users; see yieldGate
	ready     chan struct{} // closed when ready is queued, or never will be
	readyOnce sync.Once
	done      chan struct{} // closed when the goroutine has ended

	// Owned by the goroutine.
	hold      *inflight.Hold // for ready, until that is queued
	replaying bool           // the engine has waited for the client to read ready

	mu     sync.Mutex
	begun  bool
	over   bool
	timer  *time.Timer
	cancel context.CancelFunc
}

func newSessionOpening(offered string) *sessionOpening {
	return &sessionOpening{offered: offered, ready: make(chan struct{}), done: make(chan struct{})}
}

// expectHello starts the timeout for hello.
func (c *webSocket) expectHello(conn *socket.Conn) {
	o := c.sessionOpening.Load()
	if o == nil {
		return
	}
	o.mu.Lock()
	defer o.mu.Unlock()
	if !o.begun && !o.over {
		o.timer = time.AfterFunc(c.handler.config.HandshakeTimeout, func() {
			conn.Close(engine.CloseTooSlow, "no hello has arrived")
		})
	}
}

// start ends the timeout for hello. From now on the client waits for the server.
func (o *sessionOpening) start() {
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.timer != nil {
		o.timer.Stop()
	}
	o.begun = true
}

// context returns the context of the goroutine, which ends with the connection.
func (o *sessionOpening) context(limit time.Duration) context.Context {
	ctx, cancel := context.WithTimeout(context.Background(), limit)
	o.mu.Lock()
	defer o.mu.Unlock()
	o.cancel = cancel
	if o.over {
		cancel()
	}
	return ctx
}

// abandon is called when the connection has ended, after its last Message. It waits for the
// goroutine, if there is one or will be.
func (o *sessionOpening) abandon(g *socket.Gate) {
	o.mu.Lock()
	o.over = true
	begun := o.begun
	if o.timer != nil {
		o.timer.Stop()
	}
	if o.cancel != nil {
		o.cancel()
	}
	o.mu.Unlock()
	if begun && g.Leave(&o.turn) {
		<-o.done
	}
}

// enter opens the session when its turn comes.
func (c *connection) enter(hello *frame, sockets *socket.Server) {
	o := c.sessionOpening.Load()
	o.start()
	o.hello = hello
	c.handler.gate.Enter(&o.turn, func() { sockets.Do(c.open) })
}

// open creates the session.
func (c *connection) open() {
	begun := time.Now()
	o := c.sessionOpening.Load()
	f := o.hello
	defer close(o.done)
	defer c.handler.gate.Leave(&o.turn)
	defer c.handler.newcomers.Leave(&o.again)
	ctx := o.context(c.handler.config.ResumeTimeout)
	defer o.cancel()
	defer c.sessionOpening.Store(nil)
	s, err := c.connect(ctx, o, f)
	if err != nil {
		o.readyOnce.Do(func() { o.hold.Release(); c.who = nil; close(o.ready) })
		c.refuse(f.Ref, err)
		return
	}
	c.session.Store(s)
	c.handler.config.Logger.Debug("session opened", "session", c.name, "user", c.userText(), "took", time.Since(begun))
}

// connect verifies the token before it does anything else (I9).
func (c *connection) connect(ctx context.Context, o *sessionOpening, f *frame) (s *engine.Session, err error) {
	defer func() {
		if p := recover(); p != nil {
			err = fmt.Errorf("panic: %v\n%s", p, debug.Stack())
		}
	}()
	if c.who == nil {
		token, proceed := cmp.Or(f.Token, o.offered), func() {}
		if c.handler.engine.FirstSight(token) {
			proceed = c.handler.yieldGate(o)
		}
		err := c.prove(ctx, token)
		proceed()
		if err != nil {
			return nil, err
		}
	}
	return c.handler.engine.Connect(ctx, c.who, c, c.wire, f.Cursor)
}

// yieldGate gives up the place at the gate while the account of a new user is written, so
// that thousands who arrive at once share commits. Otherwise as many as there are places
// would wait for one sync, then as many for the next. proceed waits for a place at a second
// gate, which is for those whose account has been written: at the first one everybody else
// would be ahead of them.
func (h *Handler) yieldGate(o *sessionOpening) (proceed func()) {
	if h.writing.Add(1) > mostWriting {
		h.writing.Add(-1)
		return func() {}
	}
	h.gate.Leave(&o.turn)
	return func() {
		turn := make(chan struct{})
		h.newcomers.Enter(&o.again, func() { close(turn) })
		<-turn
		h.writing.Add(-1)
	}
}

// prove determines the user, and counts the connection.
func (c *connection) prove(ctx context.Context, token string) error {
	e := c.handler.engine
	if err := e.AdmitAddress(c.address); err != nil { // may have been banned after the connection was accepted
		return err
	}
	if err := e.Refusal(); err != nil {
		return err
	}
	who, err := e.Authenticate(ctx, token)
	if err != nil {
		return err
	}
	if err := e.AllowCaller(who); err != nil {
		return err
	}
	if err := c.handler.users.enter(who.User); err != nil {
		return err
	}
	c.who, c.entered = who, who.User
	return nil
}
