package roomadmin

import (
	"slices"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
)

// Administrators see who is in a private or direct room, as its list of members has always shown them, but
// not what is written there. Moderators of the server see neither.

// maxExaminedRooms bounds the work for a page of a member's rooms, of which a filter may match few.
const maxExaminedRooms = 1000

// RoomsOfMember is FilterRooms for the rooms that a user is in.
func RoomsOfMember(e *engine.Engine, who *engine.Identity, user engine.ID, f feature.ListFilter, after engine.ID, limit int) (items []AdminRoom, next engine.ID, err error) {
	filter, err := newRoomFilter(e, who, f)
	if err != nil {
		return nil, engine.ID{}, err
	}
	page := feature.ScannedPage{Limit: limit}
	for read := 0; read < maxExaminedRooms; read += limit + 1 {
		memberships, err := e.Store().RoomsOf(user, after, limit+1)
		if err != nil {
			return nil, engine.ID{}, err
		}
		for _, m := range memberships {
			matches, err := filter.matchesID(m.Room)
			if err != nil {
				return nil, engine.ID{}, err
			}
			if !filter.add(&page, m.Room, matches) {
				return loadPage(e, page)
			}
			after = m.Room
		}
		if len(memberships) <= limit {
			return loadPage(e, page)
		}
	}
	page.Next = after
	return loadPage(e, page)
}

// peopleOf returns the usernames of everybody for whom a direct room was opened. Those who have left can return.
func peopleOf(e *engine.Engine, room engine.ID) ([]string, error) {
	ids, err := e.Store().EverMembers(room, engine.MaxDirect)
	if err != nil {
		return nil, err
	}
	users, err := e.UsersOf(ids)
	if err != nil {
		return nil, err
	}
	names := make([]string, len(users))
	for i, u := range users {
		names[i] = u.Username
	}
	slices.Sort(names)
	return names, nil
}
