package publish

import (
	"errors"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/lifecycle"
)

const maxRooms = 1000 // one page lists all of them

// listed leads to the published rooms without a scan of all rooms. It keeps a room that was made private or
// deleted until its place is needed.
var listed = engine.RecordType[bool]{Name: "server.published-room", Owner: lifecycle.Server, Key: lifecycle.Key{lifecycle.Room}, NoCopy: true}

// publishedRoom returns a room. If it is not published, the error matches engine.ErrNotFound.
func publishedRoom(from engine.Reader, id engine.ID) (engine.Room, error) {
	room, err := from.Room(id)
	if err != nil {
		return engine.Room{}, err
	}
	if room.PublishedFrom.IsZero() {
		return engine.Room{}, engine.ErrNotFound
	}
	return room, nil
}

// publishedRooms returns the published rooms in order of ID, and adds what that depends on to marks.
func publishedRooms(e *engine.Engine, marks *engine.Marks) ([]engine.Room, error) {
	if e.AppMode() {
		return nil, nil
	}
	return listedRooms(e, marks)
}

// listedRooms is publishedRooms in any mode.
func listedRooms(e *engine.Engine, marks *engine.Marks) ([]engine.Room, error) {
	marks.Add(e, listed.Subject())
	records, err := listed.List(e.Store(), engine.OfServer)
	if err != nil {
		return nil, err
	}
	var rooms []engine.Room
	for _, r := range records {
		id, _ := engine.ParseID(r.Key) // any other key names no room
		marks.Add(e, engine.About(engine.AboutRoom, id, engine.ID{}))
		room, err := publishedRoom(e.Store(), id)
		if errors.Is(err, engine.ErrNotFound) {
			continue
		}
		if err != nil {
			return nil, err
		}
		rooms = append(rooms, room)
	}
	return rooms, nil
}

var anyListed = engine.Derived[bool]{Build: func(e *engine.Engine, _ engine.ID, marks *engine.Marks) (bool, error) {
	rooms, err := listedRooms(e, marks)
	return len(rooms) > 0, err
}}

// anyPublished reports whether the server publishes a room. If not, it has no pages, robots.txt or sitemap.
func anyPublished(e *engine.Engine) (bool, error) {
	if e.AppMode() {
		return false, nil
	}
	return anyListed.Get(e, engine.ID{})
}

// place is what it takes to list a room.
type place struct {
	taken    bool   // the room is listed already
	replaces string // the key of a room that is no longer published, if the list is full
}

// findPlace returns a room's place in the list, or errTooMany.
func findPlace(from engine.Reader, room engine.ID) (place, error) {
	_, found, err := listed.Get(from, engine.OfServer, room.String())
	if err != nil {
		return place{}, err
	}
	if found {
		return place{taken: true}, nil
	}
	records, err := listed.List(from, engine.OfServer)
	if err != nil {
		return place{}, err
	}
	if len(records) < maxRooms {
		return place{}, nil
	}
	for _, r := range records {
		id, _ := engine.ParseID(r.Key) // any other key names no room
		_, err := publishedRoom(from, id)
		if errors.Is(err, engine.ErrNotFound) {
			return place{replaces: r.Key}, nil
		}
		if err != nil {
			return place{}, err
		}
	}
	return place{}, errTooMany
}

func (p place) take(b *engine.Batch, room engine.ID) error {
	if p.taken {
		return nil
	}
	if p.replaces != "" {
		if err := listed.RemoveIn(b, engine.OfServer, p.replaces); err != nil {
			return err
		}
	}
	return listed.SetIn(b, engine.OfServer, room.String(), true)
}
