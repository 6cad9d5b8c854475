package notify

import "github.com/klatch-chat/klatch/internal/core"

// MayRing reports whether a call in a direct room may disturb a user now. It does not if they block the
// caller, have paused notifications, have silenced the room, or have quiet hours.
func MayRing(e *core.Engine, user, caller core.ID, room core.Room) (bool, error) {
	blocked, err1 := e.BlocksOf(user)
	until, _, err2 := pauses.Get(e.Store(), ofUser(user), "")
	level, err3 := (&Rule{engine: e}).levelNow(&Subject{News: News{Room: room.ID}, InRoom: room, Reminder: true}, user, false)
	if err := core.FirstError(err1, err2, err3); err != nil {
		return false, err
	}
	return !blocked.Has(caller) && !until.Std().After(e.Now()) && level != levelNothing, nil
}
