package rooms

import (
	"errors"

	"github.com/klatch-chat/klatch/engine"
)

// In a public room, a moderator of the server may do what the room's moderators may. This file has the exceptions.

var (
	errHiding      = &engine.Error{Code: engine.CodeForbidden, Message: "moderators of the server cannot make a room private: ask its owner or an administrator"}
	errRemoveStaff = &engine.Error{Code: engine.CodeForbidden, Message: "moderators of the server cannot remove moderators or administrators: ask the room's owner or an administrator"}
)

// mayHide checks that a caller who may change a public room may also make it private.
func mayHide(e *engine.Engine, who *engine.Identity, room engine.ID) error {
	_, _, err := e.Enter(who, room, engine.ActHide)
	if errors.Is(err, engine.ErrForbidden) {
		return errHiding
	}
	return err
}

// mayRemoveStaff checks that a caller who may remove members may remove this one. For one of the staff, the
// rank of moderator does not suffice.
func mayRemoveStaff(e *engine.Engine, who *engine.Identity, room, user engine.ID) error {
	target, err := e.Store().User(user)
	if err != nil || !target.Staff() {
		return engine.IgnoreNotFound(err)
	}
	role, err := e.Store().Role(room, who.User)
	if err != nil || role >= engine.RoleModerator {
		return err
	}
	_, _, err = e.Enter(who, room, engine.ActPromote)
	if errors.Is(err, engine.ErrForbidden) {
		return errRemoveStaff
	}
	return err
}

// repairsRooms reports whether a user is a bot or an administrator. Moderators cannot appoint an owner.
func repairsRooms(e *engine.Engine, user engine.ID) (bool, error) {
	u, err := e.Store().User(user)
	if err != nil {
		return false, err
	}
	if u.Role == engine.RoleServerModerator && !u.Bot {
		return false, nil
	}
	return e.Trusted(&engine.Identity{User: user}, engine.RoleNone)
}
