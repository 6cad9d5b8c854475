package notify

import (
	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/seen"
)

// badgeRooms bounds what one notification reads.
const badgeRooms = 500

// Badge returns the number for the app's icon of a user who is being notified: their unread mentions and
// direct messages, and at least 1. The page replaces it with its own count when it opens.
func (r *Rule) Badge(user engine.ID) (n int, err error) {
	store := r.engine.Store()
	joined, err := store.RoomsOf(user, engine.ID{}, badgeRooms)
	if len(joined) == badgeRooms { // archived rooms must not take the places of open ones
		if open, failed := store.OpenRoomsOf(user, engine.ID{}, badgeRooms); failed == nil {
			joined = open
		}
	}
	for _, m := range joined {
		var view engine.RoomView
		var muted bool
		room, err := store.Room(m.Room)
		if err == nil {
			view, err = r.engine.ViewOf(room, m.Role, user)
		}
		if err == nil {
			err = seen.Recount(r.engine, user, &view)
		}
		if err == nil && room.Direct {
			muted, _, err = mutes.Get(store, ofUser(user), m.Room.String())
		}
		switch {
		case engine.IgnoreNotFound(err) != nil:
			return 0, err
		case room.Direct && !muted:
			n += view.Unread
		default:
			n += view.Mentions
		}
	}
	return max(n, 1), err
}
