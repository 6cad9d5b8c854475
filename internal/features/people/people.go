// Package people finds users by their names, among those whom the caller may see.
package people

import (
	"cmp"
	"errors"
	"maps"
	"slices"
	"strings"

	"github.com/klatch-chat/klatch/internal/core"
	"github.com/klatch-chat/klatch/internal/nameindex"
)

// FindPeopleOf is FindPeople among the users whom the caller may see.
func FindPeopleOf(e *core.Engine, who *core.Identity, text string, limit int) ([]core.User, error) {
	if !e.Restricted(who) {
		return FindPeople(e, text, limit)
	}
	if err := core.CheckText("search", text, 0, core.MaxSearch); err != nil {
		return nil, err
	}
	words, found := nameindex.WordsOf(text), map[core.ID]core.User{}
	if len(words) == 0 {
		return nil, nil
	}
	// The index of all accounts would mostly find strangers, so this reads the caller's rooms.
	var large []core.ID
	for after, read := (core.ID{}), 0; read < maxAcquaintances; {
		rooms, err := e.MembershipsOf(who, after, core.RoomsPage)
		if err != nil {
			return nil, err
		}
		for _, m := range rooms {
			members, err := e.Store().Members(m.Room, core.ID{}, core.PresenceLimit+1)
			if err != nil {
				return nil, err
			}
			if after, read = m.Room, read+len(members); len(members) > core.PresenceLimit {
				large = append(large, m.Room)
			}
			for _, m := range members {
				if nameindex.HasWords(nameindex.Searchable(m.DisplayName, m.Username), words) {
					found[m.ID] = m.User
				}
			}
		}
		if len(rooms) < core.RoomsPage {
			break
		}
	}
	for _, room := range large {
		members, err := MembersNamed(e, who, room, text, limit)
		if err != nil && !errors.Is(err, core.ErrNotFound) {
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
func ranked(users map[core.ID]core.User, text string) (ids []core.ID) {
	exact := core.NormalName(strings.TrimPrefix(text, "@"))
	order := func(id core.ID) string {
		if name := users[id].Username; name != exact {
			return name
		}
		return ""
	}
	return slices.SortedFunc(maps.Keys(users), func(a, b core.ID) int { return cmp.Compare(order(a), order(b)) })
}

// MembersNamed is FindPeople among the members of a room.
func MembersNamed(e *core.Engine, who *core.Identity, room core.ID, text string, limit int) ([]core.User, error) {
	if _, _, err := e.Enter(who, room, core.ActRead); err != nil {
		return nil, err
	}
	ids, err := e.IDsNamed(text, nameindex.MaxCandidates)
	if err != nil {
		return nil, err
	}
	members := ids[:0]
	for _, id := range ids {
		role, err := e.Store().Role(room, id)
		if err != nil {
			return nil, err
		}
		if role != core.RoleNone && len(members) < limit {
			members = append(members, id)
		}
	}
	return e.LoadUsers(members, true)
}

// FindPeople returns users who can be written to, and whose names have the words of the text, or
// words that begin with them. The user who has the text as username is the first.
func FindPeople(e *core.Engine, text string, limit int) ([]core.User, error) {
	ids, err := e.IDsNamed(text, limit)
	if err != nil {
		return nil, err
	}
	return e.LoadUsers(ids, true)
}
