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

// Any reports whether the server publishes a room. If not, it has none of the paths of this package.
func Any(e *engine.Engine) (bool, error) {
	if e.AppMode() {
		return false, nil
	}
	return anyListed.Get(e, engine.ID{})
}

// addToList lists a room. If it fails for lack of space, it has written nothing.
func addToList(b *engine.Batch, room engine.ID) error {
	_, found, err := listed.Get(b.Tx, engine.OfServer, room.String())
	if err != nil || found {
		return err
	}
	records, err := listed.List(b.Tx, engine.OfServer)
	if err != nil {
		return err
	}
	if len(records) >= maxRooms {
		if err := unlistOne(b, records); err != nil {
			return err
		}
	}
	return listed.SetIn(b, engine.OfServer, room.String(), true)
}

// unlistOne removes the first of some records whose room is no longer published.
func unlistOne(b *engine.Batch, records []engine.Record[bool]) error {
	for _, r := range records {
		id, _ := engine.ParseID(r.Key) // any other key names no room
		_, err := publishedRoom(b.Tx, id)
		if errors.Is(err, engine.ErrNotFound) {
			return listed.RemoveIn(b, engine.OfServer, r.Key)
		}
		if err != nil {
			return err
		}
	}
	return errTooMany
}
