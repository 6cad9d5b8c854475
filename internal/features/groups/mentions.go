package groups

import (
	"fmt"
	"slices"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
)

const maxMentioned = 10 // groups in a message

// Install lets an engine's messages mention groups.
func Install(e *engine.Engine) {
	resolve := engine.MentionResolver(mentioned)
	engine.Slot[engine.MentionResolver](e).Store(&resolve)
}

func mentioned(e *engine.Engine, author *engine.Identity, room engine.ID, names []string, users []engine.ID) ([]engine.ID, error) {
	if e.AppMode() {
		return users, nil
	}
	found, err := named(e, names)
	if err != nil || len(found) == 0 || e.IsGuest(author.User) {
		return users, err
	}
	limit, err := e.MentionLimit(author, room)
	if err != nil {
		return nil, err
	}
	most := engine.MaxCrowd
	if limit > 0 {
		most = limit + 1 // the author does not count
	}
	if len(found) > maxMentioned && limit > 0 {
		return users, nil // as with groups that are too large for this author
	}
	if len(found) > maxMentioned {
		return nil, feature.Invalid("body", "too_long", fmt.Sprintf("a message may mention at most %d groups", maxMentioned))
	}
	var people []engine.ID
	for _, id := range found {
		roster, err := rosters.Get(e, id)
		if err != nil {
			return nil, err
		}
		people = append(people, roster...)
	}
	return appendPresent(users, e.Store(), room, sorted(people), most)
}

// appendPresent appends those people who are in a room. It reads the shorter of the two lists, and stops when
// there are more than most.
func appendPresent(users []engine.ID, store engine.Store, room engine.ID, people []engine.ID, most int) ([]engine.ID, error) {
	named := sorted(slices.Clone(users))
	r, err := store.Room(room)
	for after := (engine.ID{}); err == nil && r.Members < len(people); {
		var page []engine.ID
		page, err = store.MemberIDs(room, after, engine.MaxPage)
		for _, user := range page {
			after = user
			if engine.HasID(people, user) && !engine.HasID(named, user) {
				users = append(users, user)
			}
		}
		if len(page) < engine.MaxPage || len(users) > most {
			return users, err
		}
	}
	for i := 0; err == nil && i < len(people) && len(users) <= most; i++ {
		var role engine.Role
		if role, err = store.Role(room, people[i]); role != engine.RoleNone && !engine.HasID(named, people[i]) {
			users = append(users, people[i])
		}
	}
	return users, err
}

// idsByName spares each mention a read.
var idsByName = engine.Derived[map[string]engine.ID]{Build: func(e *engine.Engine, _ engine.ID, marks *engine.Marks) (map[string]engine.ID, error) {
	marks.Add(e, records.Subject())
	all, err := records.List(e.Store(), engine.OfServer)
	ids := map[string]engine.ID{}
	for _, r := range all {
		ids[r.Value.Name] = r.Value.ID
	}
	return ids, err
}}

// named returns the groups of some names.
func named(e *engine.Engine, names []string) (found []engine.ID, err error) {
	ids, err := idsByName.Get(e, engine.ID{})
	for _, name := range names {
		if id, ok := ids[name]; ok {
			found = append(found, id)
		}
	}
	return found, err
}
