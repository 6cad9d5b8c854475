package core

import "time"

// Clients ask for a caller's rights instead of deriving them from roles. Each right runs the check of
// the call that needs it, so the two cannot disagree.

// RightName names a right for clients.
type RightName string

// namedActions are the rights that are a row of the table of permissions.
var namedActions = []struct {
	name RightName
	action
}{
	{"read", ActRead}, {"join", actJoin}, {"leave", actLeave}, {"post", actPost}, {"react", actReact},
	{"edit_own", actEditOwn}, {"delete_own", actDeleteOwn}, {"delete_others", actDeleteOthers},
	{"change_room", ActRename}, {"make_public", actOpen}, {"add_members", actInvite}, {"set_roles", actPromote},
	{"remove_members", actRemove}, {"delete_room", actDeleteRoom},
}

// RoomRights returns what the caller may do in a room that they may read, and how long slow mode makes
// their next post wait.
func (e *Engine) RoomRights(who *Identity, room ID) (rights []RightName, wait time.Duration, err error) {
	r, role, err := e.Enter(who, room, ActRead)
	if err != nil {
		return nil, 0, err
	}
	posts := false
	for _, a := range namedActions {
		if a.action == actJoin && role != RoleNone || a.action == actOpen && !r.Private {
			continue // permitted, but without effect
		}
		_, err := e.Authorize(who, room, Right(a.action))
		if err == nil {
			rights, posts = append(rights, a.name), posts || a.action == actPost
		} else if !Denied(err) {
			return nil, 0, err
		}
	}
	if !posts {
		return rights, 0, nil
	}
	everyone, err1 := e.mayMentionEveryone(who.User, room)
	trusted, err2 := e.trusted(who.User, role)
	if err = FirstError(err1, err2); everyone {
		rights = append(rights, "mention_everyone")
	}
	if trusted {
		rights = append(rights, "skip_slow_mode")
	} else if err == nil && r.SlowMode > 0 {
		wait, err = e.slowWait(e.store, room, who.User, time.Duration(r.SlowMode)*time.Second)
	}
	return rights, wait, err
}

// ServerRights returns what the caller may do outside of rooms.
func (e *Engine) ServerRights(who *Identity) (rights []RightName, err error) {
	for _, r := range []struct {
		name  RightName
		check func(*Identity) error
	}{{"create_room", e.mayCreateRoom}, {"administer", e.Administers}} {
		if err := r.check(who); err == nil {
			rights = append(rights, r.name)
		} else if !Denied(err) {
			return nil, err
		}
	}
	return rights, nil
}

// Denied reports whether a check of rights has said no, as opposed to having failed.
func Denied(err error) bool {
	code := AsError(err).Code
	return code == CodeForbidden || code == CodeNotFound || code == CodeConflict
}
