package storage

import (
	"slices"

	"github.com/klatch-chat/klatch/engine"
)

// nameHistory checks which rooms ever had each name, and who gave it to them last.
func (c *check) nameHistory() {
	for _, name := range worldNames {
		if name == "" {
			continue
		}
		given := map[engine.ID]*engine.Event{}
		for _, e := range c.o.events {
			switch p := e.Payload.(type) {
			case *engine.RoomCreated:
				if p.Name == name {
					given[e.Room] = e
				}
			case *engine.RoomUpdated:
				if p.Name != nil && *p.Name == name {
					given[e.Room] = e
				}
			}
		}
		var want []engine.ID
		for room, e := range given {
			wantBy := e.User
			if p, ok := e.Payload.(*engine.RoomUpdated); ok {
				wantBy = p.By
			}
			by, at, err := c.s.NamedBy(room, name)
			c.same("who named a room", []any{by, at}, []any{wantBy, e.Stamp.Time()}, err)
			if r := c.o.room(room); !r.deleted || r.private || r.name != name {
				want = append(want, room)
			}
		}
		slices.SortFunc(want, engine.ID.Compare)
		got, err := c.s.RoomsEverNamed(name)
		c.same("rooms ever named "+name, got, want, err)
	}
}
