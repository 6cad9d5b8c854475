package feature

import (
	"context"

	"github.com/klatch-chat/klatch/engine"
)

// OfMessage owns the records of the call's message.
func (c *Call) OfMessage() engine.RecordOwner {
	return engine.RecordOwner{Room: c.Room, Message: c.Message}
}

// ReadMessage returns the call's message, if the caller may read it and it is not deleted.
func (c *Call) ReadMessage() (engine.Message, error) {
	if _, err := c.Engine.Authorize(c.Who, c.Room, engine.RightRead); err != nil {
		return engine.Message{}, err
	}
	m, err := c.Engine.Store().Message(c.Room, c.Message, engine.ID{})
	if m.Deleted {
		err = engine.ErrNotFound
	}
	return m, err
}

// AuthorizeAsDeletion checks that the caller may delete a message: as its author, or as a moderator.
// A moderator's write with the returned context enters the audit log as action.
func (c *Call) AuthorizeAsDeletion(ctx context.Context, m engine.Message, action string) (context.Context, error) {
	if m.User == c.Who.User {
		if _, err := c.Engine.Authorize(c.Who, c.Room, engine.Right(engine.ActDeleteOwn)); err == nil {
			return ctx, nil
		}
	}
	if !c.Admin { // engine/api audits all routes below /admin
		ctx = engine.Auditing(ctx, c.Who, engine.AuditEntry{Action: action, Room: m.Room, User: m.User, Object: m.ID.String()})
	}
	_, err := c.Engine.Authorize(c.Who, c.Room, engine.RightDelete)
	return ctx, err
}
