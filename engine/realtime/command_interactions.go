package realtime

import (
	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/interactions"
)

func (c *connection) listen(f *frame) (any, error) {
	err := interactions.MayListen(c.handler.engine, c.who)
	if err == nil && c.listener == nil {
		c.listener = interactions.Listen(c.handler.engine, c.who, c.sendInteraction)
	}
	return done(f, err)
}

// sendInteraction never fills the queue, so that a crowd cannot cost a bot its connection.
func (c *connection) sendInteraction(n *interactions.InteractionNotice) bool {
	frame := c.wire.Encode(n)
	if c.Behind(len(frame)) {
		return false
	}
	c.link.Send(frame)
	return true
}

func (c *connection) answerInteraction(f *frame) (any, error) {
	id, err := required("id", f.ID)
	if err != nil {
		return nil, err
	}
	if c.listener == nil {
		return done(f, interactions.MayListen(c.handler.engine, c.who))
	}
	var body string
	if f.Body != nil {
		body = *f.Body
	}
	return done(f, c.listener.Answer(id, body, f.Failed))
}

// owes reports whether an answer is the first to an interaction, which has counted against its user's rate.
func (c *connection) owes(f *frame) bool {
	id, err := engine.ParseID(f.ID)
	return err == nil && c.listener != nil && c.listener.Owes(id)
}
