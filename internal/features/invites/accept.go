package invites

import (
	"context"
	"errors"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
)

// GuestInvitation is a further invitation of a guest.
type GuestInvitation struct {
	Invite string `json:"invite"` // its code or token
}

// AcceptedInvitation is where an invitation has led.
type AcceptedInvitation struct {
	Rooms []engine.ID `json:"rooms"` // those that the guest has joined; if there are none, the invitation remains unused
}

var errOtherRole = &engine.Error{Code: engine.CodeConflict, Message: "only a guest can accept a further invitation, and only one for guests"}

func accept(ctx context.Context, c *feature.Call, in GuestInvitation) (out AcceptedInvitation, _ error) {
	invite, err := OpenInvite(ctx, c.Engine, in.Invite)
	switch {
	case errors.Is(err, engine.ErrNotCaughtUp):
		return out, err
	case err != nil:
		return out, errInvalid(err)
	case !ForGuest(invite) || !c.Engine.IsGuest(c.Who.User):
		return out, errOtherRole
	}
	var joined []engine.ID
	c.Receipt, err = c.Engine.Write(ctx, func(b *engine.Batch) (err error) {
		if err := engine.FirstError(CheckUnused(b.Tx, invite), CheckInviter(c.Engine, b.Tx, invite)); err != nil {
			return err
		}
		if joined, err = JoinRooms(b, c.Who.User, invite); err != nil || len(joined) == 0 {
			return err
		}
		if invite.Uses > 1 {
			return TakeInvite(b, c.Who.User, invite.ID)
		}
		if err := noteRecipient(b, c.Who.User, invite); err != nil {
			return err
		}
		return revoke(b, invite.ID, engine.Time(invite.Expires.UnixMilli())) // only a new account can mark it as used
	})
	if err == nil {
		out.Rooms = append([]engine.ID{}, joined...)
	}
	return out, err
}

// JoinRooms adds an existing guest to the rooms of an invitation, and returns those that are new to them. It
// skips rooms that are deleted or archived, or have banned the guest.
func JoinRooms(b *engine.Batch, user engine.ID, invite engine.Claims) (joined []engine.ID, _ error) {
	rooms, err := engine.Each(invite.GuestRooms, b.Tx.Room)
	for _, r := range rooms {
		role, err1 := b.Tx.Role(r.ID, user)
		_, banned, err2 := engine.RoomBans.GetOf(b.Tx, r.ID, user.String())
		if err = engine.FirstError(err, err1, err2); err == nil && role == engine.RoleNone && !banned && !r.Archived {
			joined, err = append(joined, r.ID), b.Join(r.ID, user, engine.RoleMember, user)
		}
	}
	return joined, err
}
