package rooms

import (
	"context"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
	"github.com/klatch-chat/klatch/internal/text/eventline"
)

// AnnounceParams are the parameters that Announcing reads.
var AnnounceParams = []feature.Parameter{{
	Name: "announce", Schema: "type=boolean", Description: "If the user was not a member, post a message with the event added, which mentions them",
}}

// Announcing runs set, which gives a user a role in the call's room. If that adds them, and the call
// asks for it, it then posts an event line.
func Announcing(ctx context.Context, c *feature.Call, user engine.ID, set func() (engine.Receipt, error)) (engine.Receipt, error) {
	announce, err1 := feature.BoolParameter(c.Query, "announce")
	had, err2 := c.Engine.Store().Role(c.Room, user)
	if err := engine.FirstError(err1, err2); err != nil {
		return engine.Receipt{}, err
	}
	receipt, err := set()
	if err != nil || !announce || had != engine.RoleNone || user == c.Who.User {
		return receipt, err
	}
	added, err := c.Engine.Store().User(user)
	if err != nil {
		return receipt, err
	}
	line := engine.NewMessage{Room: c.Room, Body: eventline.AddedBody(added.Username), Data: eventline.AddedData, EventLine: true}
	_, posted, err := c.Engine.Post(ctx, c.Who, line)
	if err != nil && engine.Denied(err) { // the caller may add people, but not post
		_, posted, err = c.Engine.PostSystem(ctx, engine.TheOperator, line)
	}
	if err != nil && engine.Denied(err) { // the room is archived
		return receipt, nil
	}
	return posted, err
}
