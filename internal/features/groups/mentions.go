package groups

import (
	"fmt"
	"slices"

	"github.com/klatch-chat/klatch/internal/core"
	"github.com/klatch-chat/klatch/internal/feature"
)

const maxMentioned = 10 // groups in a message

// Install lets an engine's messages mention groups. engine.Open calls it, because a program may post
// without a node or a protocol.
func Install(e *core.Engine) {
	resolve := core.MentionResolver(mentioned)
	core.Slot[core.MentionResolver](e).Store(&resolve)
}

func mentioned(e *core.Engine, author *core.Identity, room core.ID, names []string, users []core.ID) ([]core.ID, error) {
	if e.AppMode() {
		return users, nil
	}
	found, err := named(e, names)
	if err != nil || len(found) == 0 || e.IsGuest(author.User) {
		return users, err
	}
	if may, err := e.MayMentionEveryone(author, room); err != nil || !may {
		return users, err
	}
	if len(found) > maxMentioned {
		return nil, feature.Invalid("body", "too_long", fmt.Sprintf("a message may mention at most %d groups", maxMentioned))
	}
	var people []core.ID
	for _, id := range found {
		roster, err := rosters.Get(e, id)
		if err != nil {
			return nil, err
		}
		people = append(people, roster...)
	}
	return appendPresent(users, e.Store(), room, sorted(people))
}

// appendPresent appends those people who are in a room. It reads the shorter of the two lists, and stops when
// there are more than a message may mention.
func appendPresent(users []core.ID, store core.FullStore, room core.ID, people []core.ID) ([]core.ID, error) {
	named := sorted(slices.Clone(users))
	r, err := store.Room(room)
	for after := (core.ID{}); err == nil && r.Members < len(people); {
		var page []core.Member
		page, err = store.Members(room, after, core.MaxPage)
		for _, m := range page {
			if after = m.ID; core.HasID(people, m.ID) && !core.HasID(named, m.ID) {
				users = append(users, m.ID)
			}
		}
		if len(page) < core.MaxPage || len(users) > core.MaxCrowd {
			return users, err
		}
	}
	for i := 0; err == nil && i < len(people) && len(users) <= core.MaxCrowd; i++ {
		var role core.Role
		if role, err = store.Role(room, people[i]); role != core.RoleNone && !core.HasID(named, people[i]) {
			users = append(users, people[i])
		}
	}
	return users, err
}

// idsByName spares each mention a read.
var idsByName = core.Derived[map[string]core.ID]{Build: func(e *core.Engine, _ core.ID, marks *core.Marks) (map[string]core.ID, error) {
	marks.Add(e, records.Subject(e))
	all, err := records.List(e.Store(), core.OfServer)
	ids := map[string]core.ID{}
	for _, r := range all {
		ids[r.Value.Name] = r.Value.ID
	}
	return ids, err
}}

// named returns the groups of some names.
func named(e *core.Engine, names []string) (found []core.ID, err error) {
	ids, err := idsByName.Get(e, core.ID{})
	for _, name := range names {
		if id, ok := ids[name]; ok {
			found = append(found, id)
		}
	}
	return found, err
}
