package realtime

import (
	"cmp"
	"net/http"
	"sync"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/engine/internal/inprocess"
	"github.com/klatch-chat/klatch/engine/socket"
)

var (
	_ socket.Handler = (*webSocket)(nil)
	_ link           = (*webSocketLink)(nil)
)

// webSocket is one client of klatch's own protocol, and the handler of its socket.
type webSocket struct {
	own webSocketLink // the link of connection; beside it, which saves each delivery a cache miss
	connection
	release func()

	// Owned by the goroutine that calls Message.
	format  wire      // of the subprotocol; set by the first Message
	begun   bool      // hello has arrived
	checked time.Time // time of the last checkpoint that was requested here
}

// webSocketLink is the link of a WebSocket, with frames in one format.
type webSocketLink struct {
	*socket.Conn
	wire
}

func (l *webSocketLink) tell(_ *int64, answer any) {
	if a, ok := answer.(*getAck); !ok || !l.sendReused(a) {
		l.Send(l.Encode(answer))
	}
}

func newWebSocket(h *Handler, r *http.Request, release func()) *webSocket {
	offered := h.offeredToken(r)
	c := &webSocket{connection: connection{handler: h, address: addressOf(r.RemoteAddr), name: sessionName(r.Header)}, release: release}
	c.routes = inprocess.From(r.Context())
	c.sessionOpening.Store(newSessionOpening(offered))
	return c
}

// spareFrames has the frames of posts, which nothing keeps after handle. Other frames may run beside the reader.
var spareFrames = sync.Pool{New: func() any { return new(frame) }}

// Message implements socket.Handler.
func (c *webSocket) Message(conn *socket.Conn, binary bool, data []byte) {
	if c.link == nil {
		c.format = wireOf(conn)
		c.own = webSocketLink{conn, c.format}
		c.link, c.wire = &c.own, c.format
	}
	if binary != c.format.binary() {
		c.violate(nil, "the subprotocol sends text for JSON and binary for CBOR")
		return
	}
	f := spareFrames.Get().(*frame)
	err := c.format.decode(data, f)
	switch {
	case !c.begun:
		c.begin(f, err)
	case c.admitted() && !c.expired(conn, c.who):
		isPost := f.Type == typePost
		c.handle(f, err)
		if isPost {
			*f = frame{}
			spareFrames.Put(f)
		}
		c.checkpoint()
	}
}

// begin handles the first frame, which must be hello.
func (c *webSocket) begin(f *frame, err error) {
	c.begun = true
	c.checked = c.handler.config.Now()
	if err == nil {
		err = cmp.Or(c.selectArchived(f.Archived), f.checkMaxReplay())
	}
	if err == nil && f.Watch != nil {
		c.sessionOpening.Load().watch, err = f.Watch.parse()
	}
	switch {
	case err != nil:
		c.fail(f.Ref, err)
		c.link.Close(engine.CloseProtocolError, "the first frame was not hello")
		return
	case f.Type != typeHello:
		c.violate(f.Ref, "the first frame must be hello")
		return
	}
	c.enter(f, c.handler.config.Sockets)
}

// checkpoint sends checkpoints to busy clients. Silent ones receive theirs with the
// socket's heartbeat.
func (c *webSocket) checkpoint() {
	now := c.handler.config.Now()
	if now.Sub(c.checked) < c.handler.config.CheckpointEvery {
		return
	}
	if s := c.session.Load(); s != nil {
		c.checked = now
		s.Checkpoint()
	}
}

// LogName returns the connection's name in the log.
func (c *webSocket) LogName() string { return c.name }

// Beat implements socket.Handler.
func (c *webSocket) Beat(conn *socket.Conn) { c.beat(conn) }

// Closed implements socket.Handler.
func (c *webSocket) Closed(_ *socket.Conn, code engine.CloseCode, err error) {
	c.end("code", code, "err", err)
	c.release()
}
