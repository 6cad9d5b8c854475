package realtime

import (
	"context"
	"encoding/binary"
	"fmt"
	"math"
	"net/http"
	"runtime/debug"
	"slices"
	"strconv"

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
}

// checkGet validates a get, and returns the position that its responses must cover.
func (c *connection) checkGet(f *frame) (after engine.Position, err error) {
	switch {
	case len(f.Paths) == 0:
		return after, invalid("paths", "required", "paths is missing")
	case len(f.Paths) > mostPaths:
		return after, invalid("paths", "too_long", fmt.Sprintf("a get may have at most %d paths", mostPaths))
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
	c.beside(f, func() error { return c.get(f, after) })
	return true
}

// beside runs a read without holding up the connection's later frames.
func (c *connection) beside(f *frame, read func() error) {
	if c.gets == nil {
		c.gets = &gets{running: make(chan struct{}, getsAtOnce), sending: make(chan struct{}, 1)}
		c.gets.ctx, c.gets.cancel = context.WithCancel(context.Background())
	}
	c.gets.running <- struct{}{}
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
func (c *connection) get(f *frame, after engine.Position) error {
	if err := c.awaitRoomIfBehind(); err != nil {
		return err
	}
	responses, hold := c.routes.Get(c.gets.ctx, inprocess.Batch{
		Who: c.who, Address: c.address, Session: c.name, Paths: f.Paths, After: after,
		MaxBytes: min(getBytes, c.handler.config.Sockets.Config().QueueBytes/4),
	})
	hold.Sending(c.abort)
	c.gets.sending <- struct{}{}
	defer func() { <-c.gets.sending }()
	if err := c.awaitRoomIfBehind(); err != nil {
		hold.Release()
		return err
	}
	c.link.tell(f.Ref, &getAck{typeAck, f.Ref, responses})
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

// sendReused sends an ack of a usual size from a buffer that is reused once it has been written, and reports
// whether it did.
func (l *webSocketLink) sendReused(a *getAck) bool {
	const header = "\x81\x7e\x00\x00" // of a whole text frame with a length of 16 bits (RFC 6455, section 5.2)
	size := len(header) + a.maxSize()
	if l.wire != (jsonWire{}) || !buffers.Reuses(size) || size > math.MaxUint16 {
		return false
	}
	frame := a.appendJSON(append(buffers.Get(size), header...)) // at least a sixth of size, so too long for 7 bits
	binary.BigEndian.PutUint16(frame[2:], uint16(len(frame)-len(header)))
	l.SendTimed(frame, func() { buffers.Put(frame) })
	return true
}

func (b *jsonBuffer) encodeGet(a *getAck) []byte {
	b.Reset()
	b.Grow(a.maxSize())
	return a.appendJSON(b.AvailableBuffer())
}

func (a *getAck) maxSize() int {
	const envelope = 80 // at most, of the ack and of each response
	size := envelope
	for _, r := range a.Responses {
		size += envelope + len(r.Body)
	}
	return size
}

// appendJSON copies the bodies, which encoding/json would parse again.
func (a *getAck) appendJSON(out []byte) []byte {
	out = append(out, `{"type":"ack"`...)
	if a.Ref != nil {
		out = strconv.AppendInt(append(out, `,"ref":`...), *a.Ref, 10)
	}
	out = append(out, `,"responses":[`...)
	for i, r := range a.Responses {
		if i > 0 {
			out = append(out, ',')
		}
		out = strconv.AppendInt(append(out, `{"status":`...), int64(r.Status), 10)
		if len(r.Body) > 0 {
			out = append(append(out, `,"body":`...), r.Body...)
		}
		if r.RetryAfterMS > 0 {
			out = strconv.AppendInt(append(out, `,"retry_after_ms":`...), r.RetryAfterMS, 10)
		}
		out = append(out, '}')
	}
	return append(out, "]}"...)
}

// plainBodies returns the ack with its bodies as plain values, for CBOR.
func (a *getAck) plainBodies() any {
	type response struct {
		inprocess.PathResponse
		Body any `json:"body,omitempty"`
	}
	responses := make([]response, len(a.Responses))
	for i, r := range a.Responses {
		if responses[i].PathResponse = r; len(r.Body) == 0 {
			continue
		}
		var err error
		if responses[i].Body, err = plainJSON(r.Body); err != nil { // a list is longer than clients decode
			responses[i].Status = http.StatusRequestEntityTooLarge
		}
	}
	return &struct {
		getAck
		Responses []response `json:"responses"`
	}{*a, responses}
}
