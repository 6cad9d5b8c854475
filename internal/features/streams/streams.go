// Package streams lets readers stop a bot's streamed message. A stop is an interruption, which every
// client knows, and a record that keeps the writer from finishing anyway. The record comes first: after a
// crash between the two, the stream's timeout does the rest.
package streams

import (
	"context"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
)

// Feature declares the operation.
var Feature = feature.Feature{Operations: []feature.Operation{{
	ID: "stopStream", Access: feature.RoomWrite, Summary: "Stop a bot's streamed message, and keep its text so far. Without an open stream it changes nothing",
	Method: "POST", Path: "/rooms/{room}/messages/{id}/stop", Errors: feature.Conflict, Handler: feature.Handle(stop),
}}}

var errPerson = &engine.Error{Code: engine.CodeForbidden, Message: "only streams of bots can be stopped"}

func stop(ctx context.Context, c *feature.Call, none feature.None) (feature.None, error) {
	if _, err := c.Engine.Authorize(c.Who, c.Room, engine.RightPost); err != nil {
		return none, err
	}
	err := c.Update(ctx, func(u *engine.Update) error {
		m, err := u.Message(c.Room, c.Message, engine.ID{})
		if err != nil || m.Stream != engine.StreamOpen {
			return err
		}
		if author, err := u.User(m.User); err != nil || !author.Bot {
			return engine.FirstError(err, errPerson)
		}
		return engine.StreamStops.Set(u, engine.RecordOwner{Room: m.Room, Message: m.ID}, "", true)
	})
	if err == nil {
		err = c.Engine.InterruptStream(c.Message)
	}
	c.Receipt.Position = c.Receipt.Position.Merge(c.Engine.Position())
	return none, err
}
