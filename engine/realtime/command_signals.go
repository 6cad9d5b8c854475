package realtime

import (
	"github.com/klatch-chat/klatch/engine"
)

// live waits until the session has caught up, and returns it. Frames that are sent to
// others and not stored need a live session.
func (c *connection) live() (*engine.Session, error) {
	if o := c.sessionOpening.Load(); o != nil {
		<-o.done
	}
	if s := c.session.Load(); s != nil {
		return s, nil
	}
	return nil, engine.ErrUnavailable
}

// done answers a frame that stores nothing, if the client expects an answer.
func done(f *frame, err error) (any, error) {
	if err != nil || f.Ref == nil {
		return nil, err
	}
	return &plainAck{typeAck, *f.Ref}, nil
}

func (c *connection) typing(f *frame) (any, error) {
	room, err := c.room(f)
	if err != nil {
		return nil, err
	}
	s, err := c.live()
	if err != nil {
		return nil, err
	}
	return done(f, s.Typing(room))
}

func (c *connection) presence(f *frame) (any, error) {
	s, err := c.live()
	if err != nil {
		return nil, err
	}
	return done(f, s.SetStatus(f.Status))
}

func (c *connection) signal(f *frame) (any, error) {
	room, err := c.room(f)
	if err != nil {
		return nil, err
	}
	data, err := c.link.value(f.Data)
	if err != nil {
		return nil, err
	}
	s, err := c.live()
	if err != nil {
		return nil, err
	}
	return done(f, s.Signal(room, f.Name, data))
}

// signalBacklog is how much may wait for a client that still receives signals. Events and
// responses have the rest of its queue.
const signalBacklog = 256 << 10

// Behind reports whether the client does not receive a signal of this size. The engine calls it.
func (c *connection) Behind(size int) bool {
	queued := c.link.Queued()
	return queued > 0 && queued+size > signalBacklog
}
