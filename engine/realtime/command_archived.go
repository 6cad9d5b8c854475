package realtime

import (
	"fmt"

	"github.com/klatch-chat/klatch/engine"
)

const maxArchived = 200 // rooms that one frame names

func parseArchived(list []string) (ids []engine.ID, err error) {
	if len(list) > maxArchived {
		return nil, invalid("archived", "too_long", fmt.Sprintf("archived may name %d rooms: list only those in use", maxArchived))
	}
	ids = make([]engine.ID, len(list))
	for i, text := range list {
		if ids[i], err = engine.ParseID(text); err != nil {
			return nil, invalid("archived", "malformed", "archived takes the ids of rooms, not their names or keys")
		}
	}
	return ids, nil
}

// selectArchived takes the field archived of hello, which is nil if it is absent.
func (c *connection) selectArchived(list []string) (err error) {
	if c.selective = list != nil; c.selective {
		c.sessionOpening.Load().archived, err = parseArchived(list)
	}
	return err
}

// ArchivedRooms returns the archived rooms that hello names, or nil for all. The engine calls it.
func (c *connection) ArchivedRooms() []engine.ID { return c.sessionOpening.Load().archived }

func (c *connection) subscribe(f *frame) (any, error) {
	if f.Archived == nil {
		return nil, invalid("archived", "required", "archived is missing: a list of the ids of rooms")
	}
	rooms, err := parseArchived(f.Archived)
	if err != nil {
		return nil, err
	}
	s, err := c.live()
	if err != nil {
		return nil, err
	}
	return done(f, engine.Subscribe(s, rooms))
}
