package notify

import (
	"sync"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/lifecycle"
)

// A listener is a user who has ever chosen the level "all": for a room, which then owns the record, or
// as their default, and then the server does. The key is the user's ID. The rule reads the present
// level, so the records stay. Removing one could overtake a change on another node.
var listeners = engine.RecordType[bool]{Name: "notify.listener", Owner: lifecycle.Server | lifecycle.Room, Key: lifecycle.Key{lifecycle.User}}

func addListener(u *engine.Update, room, user engine.ID) error {
	owner := engine.RecordOwner{Room: room}
	if _, found, err := listeners.Get(u, owner, user.String()); err != nil || found {
		return err
	}
	return listeners.Set(u, owner, user.String(), true)
}

const maxCachedRooms = 1 << 16

// listenerCache spares each post two scans of the store.
type listenerCache struct {
	store   engine.Store
	changed <-chan struct{}

	mu    sync.Mutex
	rooms map[engine.ID][]engine.ID
}

// of returns the listeners of a room or, for the zero ID, of the server. The result is shared.
func (c *listenerCache) of(room engine.ID) ([]engine.ID, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	select {
	case <-c.changed:
		clear(c.rooms)
	default:
	}
	users, cached := c.rooms[room]
	if cached {
		return users, nil
	}
	list, err := listeners.List(c.store, engine.RecordOwner{Room: room})
	if err != nil {
		return nil, err
	}
	for _, r := range list {
		if user, err := engine.ParseID(r.Key); err == nil {
			users = append(users, user)
		}
	}
	if len(c.rooms) >= maxCachedRooms {
		clear(c.rooms)
	}
	c.rooms[room] = users
	return users, nil
}
