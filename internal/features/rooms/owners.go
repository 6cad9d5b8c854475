package rooms

import (
	"github.com/klatch-chat/klatch/internal/core"
)

// A room can lose its last owner: they leave, or their account is deleted, disabled, banned or made a guest.
// Those calls succeed, because released programs rely on them, and two nodes could each accept one anyway.
// Everybody else keeps their role, and administrators list such rooms and appoint an owner (package roomadmin).
//
// Rejected: promoting a member, who could then publish or delete a private room's history without anybody
// having chosen them. A stored mark: older releases would not write it, and bans end by themselves.

var (
	errLastOwner = &core.Error{Code: core.CodeConflict, Message: "you are the last owner of this room: make another member an owner first"}
	errGuestRole = &core.Error{Code: core.CodeConflict, Message: "a guest cannot moderate or own a room"}
)

// Ownerless reports whether a room should have an owner, and has none who can act. It may read all members.
func Ownerless(e *core.Engine, r core.Room) (bool, error) { return ownerlessWithout(e, r, core.ID{}) }

func ownerlessWithout(e *core.Engine, r core.Room, user core.ID) (bool, error) {
	if r.Direct || r.Archived || e.AppMode() {
		return false, nil
	}
	if key, err := e.KeyOf(r.ID); err != nil || key != "" { // a backend manages it
		return false, err
	}
	owned, err := hasActive(e, r.ID, func(m core.Member) bool { return m.RoomRole == core.RoleOwner && m.ID != user })
	return !owned && err == nil, err
}

// hasActive reports whether a room has a matching member who can sign in and is not a guest.
func hasActive(e *core.Engine, room core.ID, match func(core.Member) bool) (bool, error) {
	for after := (core.ID{}); ; {
		members, err := e.Store().Members(room, after, core.MaxPage)
		for _, m := range members {
			if after = m.ID; !match(m) || m.Role == core.RoleGuest {
				continue
			}
			err := e.CheckAccountIn(e.Store(), m.ID)
			if err == nil || !core.Denied(err) && core.AsError(err).Code != core.CodeUnauthorized {
				return err == nil, err
			}
		}
		if err != nil || len(members) < core.MaxPage {
			return false, err
		}
	}
}

// checkRole refuses to promote a guest, and to let the last owner step down while a person could succeed
// them. It exempts administrators, who can repair either, and their bots. It needs Config.StrictRooms.
func checkRole(e *core.Engine, by core.ID, r core.Room, user core.ID, had, role core.Role) error {
	if !e.Config().StrictRooms {
		return nil
	}
	promotesGuest := role > max(had, core.RoleMember) && e.IsGuest(user)
	if stepsDown := had == core.RoleOwner && role < had; !stepsDown && !promotesGuest {
		return nil
	}
	if exempt, err := e.Trusted(&core.Identity{User: by}, core.RoleNone); err != nil || exempt {
		return err
	}
	if promotesGuest {
		return errGuestRole
	}
	if last, err := ownerlessWithout(e, r, user); !last {
		return err
	}
	if successor, err := hasActive(e, r.ID, func(m core.Member) bool { return m.ID != user && !m.Bot }); !successor {
		return err
	}
	return errLastOwner
}
