package rooms

import (
	"errors"
	"slices"
	"time"

	"github.com/klatch-chat/klatch/engine"
)

// Clients ask for a caller's rights instead of deriving them from roles. Each right runs the check of
// the call that needs it, so the two cannot disagree.

// namedActions are the rights that are a row of the table of permissions.
var namedActions = []struct {
	name  engine.RightName
	right engine.Right
}{
	{"read", engine.Right(engine.ActRead)}, {"join", engine.Right(engine.ActJoin)}, {"leave", engine.Right(engine.ActLeave)}, {"post", engine.Right(engine.ActPost)}, {"react", engine.Right(engine.ActReact)},
	{"edit_own", engine.Right(engine.ActEditOwn)}, {"delete_own", engine.Right(engine.ActDeleteOwn)}, {"delete_others", engine.Right(engine.ActDeleteOthers)},
	{"change_room", engine.Right(engine.ActRename)}, {"make_public", engine.Right(engine.ActOpen)}, {"add_members", engine.Right(engine.ActInvite)}, {"set_roles", engine.Right(engine.ActPromote)},
	{"make_private", engine.Right(engine.ActHide)},
	{"remove_members", engine.Right(engine.ActRemove)}, {"delete_room", engine.Right(engine.ActDeleteRoom)},
}

// RoomRights returns what the caller may do in a room that they may read, and how long slow mode makes
// their next post wait.
func RoomRights(e *engine.Engine, who *engine.Identity, room engine.ID) (rights []engine.RightName, wait time.Duration, err error) {
	r, role, err := e.Enter(who, room, engine.ActRead)
	if err != nil {
		return nil, 0, err
	}
	adds, err := e.Has(e.Store(), who, engine.PermitAddMembers)
	if err != nil {
		return nil, 0, err
	}
	posts, alone := false, ""
	if r.Direct && r.Members < 2 {
		if alone, err = WhyAlone(e, who.User, room); err != nil {
			return nil, 0, err
		}
	}
	authorize, err := e.Authorizer(who, room)
	if err != nil {
		return nil, 0, err
	}
	rights = make([]engine.RightName, 0, len(namedActions))
	for _, a := range namedActions {
		if a.right == engine.Right(engine.ActJoin) && role != engine.RoleNone && !r.Direct || a.right == engine.Right(engine.ActOpen) && !r.Private {
			continue // permitted, but without effect
		}
		if a.right == engine.Right(engine.ActHide) && r.Private {
			continue // likewise
		}
		if a.right == engine.RightPost && alone == "deleted" {
			continue // Authorize still permits pins
		}
		if a.right == engine.Right(engine.ActInvite) && !adds {
			continue
		}
		if a.right == engine.Right(engine.ActDeleteOwn) {
			err = e.MayDeleteOwnIn(who, room)
		} else {
			_, err = authorize(a.right)
		}
		if err == nil {
			rights, posts = append(rights, a.name), posts || a.right == engine.Right(engine.ActPost)
		} else if !engine.Denied(err) {
			return nil, 0, err
		}
	}
	if slices.Contains(rights, "delete_room") {
		archives, err := mayToggleArchived(e, who, r)
		if err != nil {
			return nil, 0, err
		}
		if archives {
			rights = append(rights, "archive_room")
		}
	}
	if !posts {
		if !r.ThreadReplies {
			return rights, 0, nil
		}
		if _, err := authorize(engine.RightReply); engine.Denied(err) {
			return rights, 0, nil
		} else if err != nil {
			return nil, 0, err
		}
		rights = append(rights, "reply")
	}
	if !slices.Contains(rights, "change_room") {
		err := orByRoomRule(e, who, room, engine.ErrForbidden)
		if err == nil && adds {
			rights = append(rights, "add_members")
		} else if err != nil && !engine.Denied(err) {
			return nil, 0, err
		}
		err = OrAsMember(e, who, room, engine.ErrForbidden)
		if err == nil {
			rights = append(rights, "set_topic")
		} else if !engine.Denied(err) {
			return nil, 0, err
		}
	}
	limit, err := e.MentionLimit(who, room)
	if err != nil {
		return nil, 0, err
	}
	if engine.MayMentionEveryone(r, limit) {
		rights = append(rights, "mention_everyone")
	}
	trusted, err := e.Trusted(who, role)
	if trusted {
		rights = append(rights, "skip_slow_mode")
	} else if err == nil && r.SlowMode > 0 {
		wait, err = e.SlowWait(e.Store(), room, who.User, time.Duration(r.SlowMode)*time.Second)
	}
	return rights, wait, err
}

// ServerRights returns what the caller may do outside of rooms.
func ServerRights(e *engine.Engine, who *engine.Identity) (rights []engine.RightName, err error) {
	may := func(p engine.Permission) func(*engine.Identity) error {
		return func(who *engine.Identity) error { return e.May(e.Store(), who, p) }
	}
	for _, r := range []struct {
		name  engine.RightName
		check func(*engine.Identity) error
	}{{"create_room", may(engine.PermitCreateRooms)}, {"invite", may(engine.PermitInvite)}, {"moderate", e.Moderates}, {"administer", e.Administers}} {
		if err := r.check(who); err == nil {
			rights = append(rights, r.name)
		} else if !engine.Denied(err) {
			return nil, err
		}
	}
	return rights, nil
}

// RuleMembersManage is the key of the rule that lets members add people, pin and set the topic. 1: on.
const RuleMembersManage = "members_manage"

// MembersManage reports whether a room has that rule.
func MembersManage(e *engine.Engine, room engine.ID) (bool, error) {
	on, _, err := engine.RoomRules.Get(e.Store(), engine.OfRoom(room), RuleMembersManage)
	return on == 1, err
}

// OrAsMember returns the result of a check of rights, but lifts a refusal if the room has
// RuleMembersManage and the caller may post in it. The rule does not apply to guests or newcomers, or in app mode.
func OrAsMember(e *engine.Engine, who *engine.Identity, room engine.ID, checked error) error {
	if checked == nil {
		return nil
	}
	if err := orByRoomRule(e, who, room, checked); err != nil {
		return err
	}
	probation, err := e.ProbationOf(e.Store(), who.User)
	if err != nil {
		return err
	}
	if probation.Active {
		return probation.Refusal("manage rooms")
	}
	return nil
}

// orByRoomRule is OrAsMember for adding people, where engine.PermitAddMembers decides about newcomers.
func orByRoomRule(e *engine.Engine, who *engine.Identity, room engine.ID, checked error) error {
	if !errors.Is(checked, engine.ErrForbidden) || e.AppMode() || e.IsGuest(who.User) {
		return checked
	}
	on, err := MembersManage(e, room)
	if err != nil {
		return err
	}
	if !on {
		return checked
	}
	_, err = e.Authorize(who, room, engine.RightPost)
	return err
}
