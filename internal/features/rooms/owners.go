package rooms

import (
	"github.com/klatch-chat/klatch/engine"
)

// A room can lose its last owner: they leave, or their account is deleted, disabled, banned or made a guest.
// Those calls succeed, because released programs rely on them, and two nodes could each accept one anyway.
// Everybody else keeps their role, and administrators list such rooms and appoint an owner (package roomadmin).
//
// Rejected: promoting a member, who could then publish or delete a private room's history without anybody
// having chosen them. A stored mark: older releases would not write it, and bans end by themselves.

var (
	errLastOwner = &engine.Error{Code: engine.CodeConflict, Message: "you are the last owner of this room: make another member an owner first"}
	errGuestRole = &engine.Error{Code: engine.CodeConflict, Message: "a guest cannot moderate or own a room"}
)

// Ownerless reports whether a room should have an owner, and has none who can act. It may read all members.
func Ownerless(e *engine.Engine, r engine.Room) (bool, error) {
	return ownerlessWithout(e, r, engine.ID{})
}

func ownerlessWithout(e *engine.Engine, r engine.Room, user engine.ID) (bool, error) {
	if r.Direct || r.Archived || e.AppMode() {
		return false, nil
	}
	if key, err := e.KeyOf(r.ID); err != nil || key != "" { // a backend manages it
		return false, err
	}
	owned, err := hasActive(e, r.ID, func(m engine.Member) bool { return m.RoomRole == engine.RoleOwner && m.ID != user })
	return !owned && err == nil, err
}

// hasActive reports whether a room has a matching member who can sign in and is not a guest.
func hasActive(e *engine.Engine, room engine.ID, match func(engine.Member) bool) (bool, error) {
	for after := (engine.ID{}); ; {
		members, err := e.Store().Members(room, after, engine.MaxPage)
		for _, m := range members {
			if after = m.ID; !match(m) || m.Role == engine.RoleGuest {
				continue
			}
			err := e.CheckAccountIn(e.Store(), m.ID)
			if err == nil || !engine.Denied(err) && engine.AsError(err).Code != engine.CodeUnauthorized {
				return err == nil, err
			}
		}
		if err != nil || len(members) < engine.MaxPage {
			return false, err
		}
	}
}

// checkRole refuses to promote a guest, and to let the last owner step down while a person could succeed
// them. It exempts administrators, who can repair either, and their bots.
func checkRole(e *engine.Engine, by engine.ID, r engine.Room, user engine.ID, had, role engine.Role) error {
	promotesGuest := role > max(had, engine.RoleMember) && e.IsGuest(user)
	if stepsDown := had == engine.RoleOwner && role < had; !stepsDown && !promotesGuest {
		return nil
	}
	if exempt, err := repairsRooms(e, by); err != nil || exempt {
		return err
	}
	if promotesGuest {
		return errGuestRole
	}
	if last, err := ownerlessWithout(e, r, user); !last {
		return err
	}
	if successor, err := hasActive(e, r.ID, func(m engine.Member) bool { return m.ID != user && !m.Bot }); !successor {
		return err
	}
	return errLastOwner
}
