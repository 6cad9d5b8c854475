package rooms

import "github.com/klatch-chat/klatch/engine"

// PublicRooms lists the public rooms, each as the caller sees it.
func PublicRooms(e *engine.Engine, who *engine.Identity, after string, limit int) (views []engine.RoomView, next string, err error) {
	if e.Restricted(who) || engine.ScopeOf(who).HasRooms() {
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
