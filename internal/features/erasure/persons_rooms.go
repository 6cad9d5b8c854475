package erasure

import (
	"context"
	"slices"

	"github.com/klatch-chat/klatch/engine"
)

// personRoom is a room that a person is or was in, or has written in.
type personRoom struct {
	id      engine.ID
	isExtra bool // see extraRooms
}

// roomsOfPerson lists those in which they have messages first.
func roomsOfPerson(ctx context.Context, e *engine.Engine, person engine.ID) ([]personRoom, error) {
	entered, err := e.Store().RoomsEverOf(person)
	if err != nil {
		return nil, err
	}
	written, err := roomsWrittenIn(ctx, e, person)
	if err != nil {
		return nil, err
	}
	var rooms []personRoom
	for _, id := range written {
		state, err := e.Store().RoomState(id)
		if err != nil {
			return nil, err
		}
		rooms = append(rooms, personRoom{id: id, isExtra: (state.Private || state.Direct) && !containsID(entered, id)})
	}
	for _, id := range entered {
		if !containsID(written, id) {
			rooms = append(rooms, personRoom{id: id})
		}
	}
	return rooms, nil
}

func containsID(sorted []engine.ID, id engine.ID) bool {
	_, found := slices.BinarySearchFunc(sorted, id, engine.ID.Compare)
	return found
}

// roomsWrittenIn lists the rooms that have a message of a person, also a deleted one, in order of ID. Each call
// of the store walks the person's part of the search index, so the pages are large.
func roomsWrittenIn(ctx context.Context, e *engine.Engine, person engine.ID) ([]engine.ID, error) {
	var rooms []engine.ID
	query := engine.AuthorQuery{User: person, Deleted: true, Limit: 2000}
	for {
		page, err := e.Store().MessagesBy(ctx, query)
		if err != nil {
			return nil, err
		}
		for _, m := range page.Items {
			rooms = append(rooms, m.Room)
		}
		rooms = slices.Compact(rooms)
		if page.Next == nil {
			return rooms, nil
		}
		query.After = *page.Next
		if len(rooms) > 0 && rooms[len(rooms)-1] == query.After.Room { // skip the rest of that room
			query.After.Message = engine.MakeID(e.Newest()+1, 0)
		}
	}
}
