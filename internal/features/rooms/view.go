package rooms

import (
	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/seen"
)

// Viewed returns a room as it is after a write, even if the write ended the caller's
// access.
func Viewed(e *engine.Engine, who *engine.Identity, id engine.ID, receipt engine.Receipt, err error) (engine.RoomView, engine.Receipt, error) {
	if err != nil {
		return engine.RoomView{}, engine.Receipt{}, err
	}
	r, err := e.Store().Room(id)
	if err != nil {
		return engine.RoomView{}, engine.Receipt{}, err
	}
	role, err := e.Store().Role(id, who.User)
	if err != nil {
		return engine.RoomView{}, engine.Receipt{}, err
	}
	v, err := e.ViewOf(r, role, who.User)
	if err == nil {
		err = seen.Recount(e, who.User, &v)
	}
	return v, receipt, err
}
