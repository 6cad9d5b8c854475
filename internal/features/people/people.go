// Package people finds users by their names, among those whom the caller may see.
package people

import (
	"cmp"
	"errors"
	"maps"
	"slices"
	"strings"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/text/nameindex"
)

// FindPeopleOf is FindPeople among the users whom the caller may see.
func FindPeopleOf(e *engine.Engine, who *engine.Identity, text string, limit int) ([]engine.User, error) {
	if !e.Restricted(who) {
		return FindPeople(e, text, limit)
	}
	if err := engine.CheckText("search", text, 0, engine.MaxSearch); err != nil {
		return nil, err
	}
	words, found := nameindex.WordsOf(text), map[engine.ID]engine.User{}
	if len(words) == 0 {
		return nil, nil
	}
	// The index of all accounts would mostly find strangers, so this reads the caller's rooms.
	var large []engine.ID
	for after, read := (engine.ID{}), 0; read < maxAcquaintances; {
		rooms, err := e.MembershipsOf(who, after, engine.RoomsPage)
		if err != nil {
			return nil, err
		}
		for _, m := range rooms {
			members, err := e.Store().Members(m.Room, engine.ID{}, engine.PresenceLimit+1)
			if err != nil {
				return nil, err
			}
			if after, read = m.Room, read+len(members); len(members) > engine.PresenceLimit {
				large = append(large, m.Room)
			}
			for _, m := range members {
				if nameindex.HasWords(nameindex.Searchable(m.DisplayName, m.Username), words) {
					found[m.ID] = m.User
				}
			}
		}
		if len(rooms) < engine.RoomsPage {
			break
		}
	}
	for _, room := range large {
		members, err := MembersNamed(e, who, room, text, limit)
		if err != nil && !errors.Is(err, engine.ErrNotFound) {
			return nil, err
		}
		for _, u := range members {
			found[u.ID] = u
		}
	}
	users, err := e.LoadUsers(ranked(found, text), true)
	return users[:min(len(users), limit)], err
}

// maxAcquaintances is about how many members of their rooms one search of a restricted user reads.
const maxAcquaintances = 20_000

// ranked orders users by username, with the one who has the text as username first.
func ranked(users map[engine.ID]engine.User, text string) (ids []engine.ID) {
	exact := engine.NormalName(strings.TrimPrefix(text, "@"))
	order := func(id engine.ID) string {
		if name := users[id].Username; name != exact {
			return name
		}
		return ""
	}
	return slices.SortedFunc(maps.Keys(users), func(a, b engine.ID) int { return cmp.Compare(order(a), order(b)) })
}

// MembersNamed is FindPeople among the members of a room.
func MembersNamed(e *engine.Engine, who *engine.Identity, room engine.ID, text string, limit int) ([]engine.User, error) {
	r, _, err := e.Enter(who, room, engine.ActRead)
	if err != nil {
		return nil, err
	}
	var ids []engine.ID
	if r.Members <= engine.PresenceLimit {
		ids, err = namedInSmallRoom(e, room, text)
	} else {
		ids, err = namedInLargeRoom(e, room, text, limit)
	}
	if err != nil {
		return nil, err
	}
	return e.LoadUsers(ids[:max(0, min(len(ids), limit))], true)
}

func namedInSmallRoom(e *engine.Engine, room engine.ID, text string) ([]engine.ID, error) {
	members, err := e.Store().Members(room, engine.ID{}, engine.PresenceLimit)
	if err != nil {
		return nil, err
	}
	ids := make([]engine.ID, len(members))
	for i := range members {
		ids[i] = members[i].ID
	}
	return e.IDsNamedAmong(text, ids)
}

// namedInLargeRoom takes more and more accounts with the name, until enough of them are members.
func namedInLargeRoom(e *engine.Engine, room engine.ID, text string, limit int) (members []engine.ID, err error) {
	for n := max(limit, 1); ; n = min(8*n, nameindex.MaxCandidates) {
		ids, err := e.IDsNamed(text, n)
		members = members[:0]
		for i := 0; err == nil && i < len(ids) && len(members) < limit; i++ {
			var role engine.Role
			if role, err = e.Store().Role(room, ids[i]); role != engine.RoleNone {
				members = append(members, ids[i])
			}
		}
		if err != nil || len(members) >= limit || len(ids) < n || n >= nameindex.MaxCandidates {
			return members, err
		}
	}
}

// FindPeople returns users who can be written to, and whose names have the words of the text, or
// words that begin with them. The user who has the text as username is the first.
func FindPeople(e *engine.Engine, text string, limit int) ([]engine.User, error) {
	ids, err := e.IDsNamed(text, limit)
	if err != nil {
		return nil, err
	}
	return e.LoadUsers(ids, true)
}

// KnownUsers is UsersOf without the users whom app mode hides from the caller.
func KnownUsers(e *engine.Engine, who *engine.Identity, ids []engine.ID) ([]engine.User, error) {
	return engine.Each(ids, func(id engine.ID) (engine.User, error) {
		if err := e.MayKnow(who, id); err != nil {
			return engine.User{}, err
		}
		return e.Store().User(id)
	})
}

// AuthorsOf lists who wrote some messages, each once, in order of their first message.
func AuthorsOf(items []engine.Message) (users []engine.ID) {
	for i := range items {
		if !slices.Contains(users, items[i].User) {
			users = append(users, items[i].User)
		}
	}
	return users
}
