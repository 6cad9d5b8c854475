package rooms

import (
	"errors"
	"slices"
	"time"

	"github.com/klatch-chat/klatch/internal/core"
)

// Clients ask for a caller's rights instead of deriving them from roles. Each right runs the check of
// the call that needs it, so the two cannot disagree.

// namedActions are the rights that are a row of the table of permissions.
var namedActions = []struct {
	name  core.RightName
	right core.Right
}{
	{"read", core.Right(core.ActRead)}, {"join", core.Right(core.ActJoin)}, {"leave", core.Right(core.ActLeave)}, {"post", core.Right(core.ActPost)}, {"react", core.Right(core.ActReact)},
	{"edit_own", core.Right(core.ActEditOwn)}, {"delete_own", core.Right(core.ActDeleteOwn)}, {"delete_others", core.Right(core.ActDeleteOthers)},
	{"change_room", core.Right(core.ActRename)}, {"make_public", core.Right(core.ActOpen)}, {"add_members", core.Right(core.ActInvite)}, {"set_roles", core.Right(core.ActPromote)},
	{"remove_members", core.Right(core.ActRemove)}, {"delete_room", core.Right(core.ActDeleteRoom)},
}

// RoomRights returns what the caller may do in a room that they may read, and how long slow mode makes
// their next post wait.
func RoomRights(e *core.Engine, who *core.Identity, room core.ID) (rights []core.RightName, wait time.Duration, err error) {
	r, role, err := e.Enter(who, room, core.ActRead)
	if err != nil {
		return nil, 0, err
	}
	posts, alone := false, ""
	if e.Config().StrictRooms && r.Direct && r.Members < 2 {
		if alone, err = WhyAlone(e, who.User, room); err != nil {
			return nil, 0, err
		}
	}
	for _, a := range namedActions {
		if a.right == core.Right(core.ActJoin) && role != core.RoleNone || a.right == core.Right(core.ActOpen) && !r.Private {
			continue // permitted, but without effect
		}
		if a.right == core.RightPost && alone == "deleted" {
			continue // Authorize still permits pins
		}
		_, err := e.Authorize(who, room, a.right)
		if err == nil {
			rights, posts = append(rights, a.name), posts || a.right == core.Right(core.ActPost)
		} else if !core.Denied(err) {
			return nil, 0, err
		}
	}
	if !posts {
		return rights, 0, nil
	}
	if !slices.Contains(rights, "change_room") {
		if err := OrAsMember(e, who, room, core.ErrForbidden); err == nil {
			rights = append(rights, "add_members", "set_topic")
		} else if !core.Denied(err) {
			return nil, 0, err
		}
	}
	everyone, err1 := e.MayMentionEveryone(who, room)
	trusted, err2 := e.Trusted(who, role)
	if err = core.FirstError(err1, err2); everyone {
		rights = append(rights, "mention_everyone")
	}
	if trusted {
		rights = append(rights, "skip_slow_mode")
	} else if err == nil && r.SlowMode > 0 {
		wait, err = e.SlowWait(e.Store(), room, who.User, time.Duration(r.SlowMode)*time.Second)
	}
	return rights, wait, err
}

// ServerRights returns what the caller may do outside of rooms.
func ServerRights(e *core.Engine, who *core.Identity) (rights []core.RightName, err error) {
	for _, r := range []struct {
		name  core.RightName
		check func(*core.Identity) error
	}{{"create_room", e.MayCreateRoom}, {"administer", e.Administers}} {
		if err := r.check(who); err == nil {
			rights = append(rights, r.name)
		} else if !core.Denied(err) {
			return nil, err
		}
	}
	return rights, nil
}

// RuleMembersManage is the key of the rule that lets members add people, pin and set the topic. 1: on.
const RuleMembersManage = "members_manage"

// MembersManage reports whether a room has that rule.
func MembersManage(e *core.Engine, room core.ID) (bool, error) {
	on, _, err := core.RoomRules.Get(e.Store(), core.OfRoom(room), RuleMembersManage)
	return on == 1, err
}

// OrAsMember returns the result of a check of rights, but lifts a refusal if the room has
// RuleMembersManage and the caller may post in it. The rule does not apply to guests, or in app mode.
func OrAsMember(e *core.Engine, who *core.Identity, room core.ID, checked error) error {
	if !errors.Is(checked, core.ErrForbidden) || e.AppMode() || e.IsGuest(who.User) {
		return checked
	}
	if on, err := MembersManage(e, room); err != nil || !on {
		return core.FirstError(err, checked)
	}
	_, err := e.Authorize(who, room, core.RightPost)
	return err
}
