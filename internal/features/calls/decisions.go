package calls

import (
	"context"
	"slices"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
	"github.com/klatch-chat/klatch/internal/lifecycle"
)

// decisions has what was decided about a user in a room's call. The end of the call removes them.
var decisions = engine.RecordType[decision]{
	Name: "call.decision", Owner: lifecycle.Room, Key: lifecycle.Key{lifecycle.User}, Refs: lifecycle.Refs{"call": lifecycle.WeakMessage},
	Limit: 1000, NoCopy: true,
}

type decision struct {
	Call engine.ID `json:"call"` // another node may store it just after the end
	Kind string    `json:"kind"`
}

// The kinds of decisions. Only direct rooms ring, and they have no moderators.
const (
	muted    = "muted"
	removed  = "removed"
	declined = "declined"
	left     = "left" // they have pressed Leave, so a direct call does not wait for them
)

// decisionOf returns the kind of the decision about a user in a room's present call; "" if there is none.
func decisionOf(from engine.Reader, room, user engine.ID) (string, error) {
	d, found, err := decisions.GetOf(from, room, user.String())
	if !found {
		return "", err
	}
	call, _, err := openCalls.Get(from, engine.OfServer, room.String())
	if call.ID != d.Call {
		return "", err
	}
	return d.Kind, err
}

// allDeclined reports whether nobody has answered a call, and everybody who was rung has declined it.
func allDeclined(from engine.Reader, room engine.ID, call openCall) (bool, error) {
	if call.Answered != 0 {
		return false, nil
	}
	for _, user := range call.Invited {
		if d, err := decisionOf(from, room, user); d != declined {
			return false, err
		}
	}
	return len(call.Invited) > 0, nil
}

func decline(ctx context.Context, c *feature.Call, none feature.None) (feature.None, error) {
	c.Engine.CatchUp(ctx) // a push can be faster than the call's record
	return none, c.Update(ctx, func(u *engine.Update) error {
		call, _, err1 := openCalls.Get(u, engine.OfServer, c.Room.String())
		d, err2 := decisionOf(u, c.Room, c.Who.User)
		if err := engine.FirstError(err1, err2); err != nil || d != "" || !slices.Contains(call.Invited, c.Who.User) {
			return err
		}
		return decisions.Set(u, engine.OfRoom(c.Room), c.Who.User.String(), decision{call.ID, declined})
	})
}

// CallRestriction is a moderator's decision about a member.
type CallRestriction struct {
	// Restriction is muted to withdraw microphone, camera and screen. none lifts it, and turns nothing on.
	Restriction string `json:"restriction" schema:"enum=none|muted|removed"`
}

var (
	errNoCall = &engine.Error{Code: engine.CodeConflict, Message: "this room has no call at present"}
	errSelf   = &engine.Error{Code: engine.CodeConflict, Message: "you cannot change your own restriction"}
)

func restrict(ctx context.Context, c *feature.Call, in CallRestriction) (none feature.None, _ error) {
	if _, err := c.Engine.Authorize(c.Who, c.Room, engine.RightModerate); err != nil {
		return none, err
	}
	if !slices.Contains([]string{"none", muted, removed}, in.Restriction) {
		return none, feature.Invalid("restriction", "unknown", "restriction must be none, muted or removed")
	}
	c.Engine.CatchUp(ctx)
	user, err1 := c.Engine.UserID(c.Path["user"])
	s, err2 := serviceOf(c.Engine)
	if err := engine.FirstError(engine.IgnoreNotFound(err1), mayRestrict(c, user), err2); err != nil {
		return none, err
	}
	defer s.hurry(c.Room)
	return none, c.Update(ctx, func(u *engine.Update) error {
		switch call, open, err := openCalls.Get(u, engine.OfServer, c.Room.String()); {
		case !open:
			return engine.FirstError(err, errNoCall)
		case in.Restriction == "none":
			return decisions.Remove(u, engine.OfRoom(c.Room), user.String())
		default:
			return decisions.Set(u, engine.OfRoom(c.Room), user.String(), decision{call.ID, in.Restriction})
		}
	})
}

// mayRestrict applies the ranks of a ban from the room, for a caller who moderates it.
func mayRestrict(c *feature.Call, user engine.ID) error {
	role, err := c.Engine.Store().Role(c.Room, user)
	if err != nil || role == engine.RoleNone {
		return engine.FirstError(err, &engine.Error{Code: engine.CodeNotFound, Message: "the room has no such member"})
	}
	if user == c.Who.User {
		return errSelf
	}
	account, err := c.Engine.Store().User(user)
	if err == nil && (role > engine.RoleMember || account.Staff()) {
		_, err = c.Engine.Authorize(c.Who, c.Room, engine.RightPromote)
	}
	return err
}
