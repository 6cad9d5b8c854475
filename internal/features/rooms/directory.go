package rooms

import "github.com/klatch-chat/klatch/internal/core"

// PublicRooms lists the public rooms, each as the caller sees it.
func PublicRooms(e *core.Engine, who *core.Identity, after string, limit int) (views []core.RoomView, next string, err error) {
	if e.Restricted(who) || core.ScopeOf(who).HasRooms() {
		return nil, "", nil
	}
	rooms, next, err := e.Store().PublicRooms(after, limit)
	for _, r := range rooms {
		role, err := e.Store().Role(r.ID, who.User)
		if err != nil {
			return nil, "", err
		}
		v, err := e.ViewOf(r, role, who.User)
		if err != nil {
			return nil, "", err
		}
		views = append(views, v)
	}
	return views, next, err
}
