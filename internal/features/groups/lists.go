package groups

import (
	"cmp"
	"context"
	"slices"
	"strconv"
	"strings"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
)

// Group is a named list of people.
type Group struct {
	ID      engine.ID   `json:"id"`
	Name    string      `json:"name" schema:"Name"`
	Members []engine.ID `json:"members"`                               // at most 100
	Partial bool        `json:"partial,omitempty" schema:"const=true"` // members may lack some of its people
}

// Fields implements feature.Details.
func (g *Group) Fields(string) []string { return []string{"id", g.ID.String(), "name", g.Name} }

// view lists at most n people. It costs the same for all large groups.
func (g *group) view(store engine.Store, n int) (Group, error) {
	ids, whole, err1 := g.people(store, 2*maxListed)
	ids, err2 := withoutDeleted(store, ids)
	return Group{g.ID, g.Name, ids[:min(len(ids), n)], !whole || len(ids) > n}, cmp.Or(err1, err2)
}

const maxInList = 100 * maxListed // people of all groups in a GroupList

// GroupList is all groups, in order of name. With more than 100 groups, each lists its share of 10,000 people.
type GroupList feature.WholeList[Group]

func shared(e *engine.Engine, who *engine.Identity) []engine.Subject {
	if e.Restricted(who) {
		return nil
	}
	return subjects(e)
}

func list(_ context.Context, c *feature.Call, _ feature.None) (GroupList, error) {
	if c.Engine.Restricted(c.Who) {
		return feature.All[Group](nil, nil)
	}
	all, err := catalog.Get(c.Engine, engine.ID{})
	items := make([]Group, len(all))
	for i := 0; err == nil && i < len(all); i++ {
		items[i], err = all[i].view(c.Engine.Store(), min(maxListed, maxInList/len(all)))
	}
	return feature.All(items, err)
}

func get(_ context.Context, c *feature.Call, _ feature.None) (Group, error) {
	g, err := load(c.Engine.Store(), c.Object)
	if err != nil || c.Engine.Restricted(c.Who) {
		return Group{}, engine.FirstError(err, engine.ErrNotFound)
	}
	return g.view(c.Engine.Store(), maxListed)
}

// GroupName is a group without its people.
type GroupName struct {
	ID   engine.ID `json:"id"`
	Name string    `json:"name" schema:"Name"`
	Size int       `json:"size" schema:"minimum=0"` // the number of its people who are not disabled or suspended; it may be ten minutes old
}

// GroupNameList is some groups, in order of name.
type GroupNameList feature.WholeList[GroupName]

// sharedNames leaves out the members' records: each sign-on may change them, and all groups would be counted again.
func sharedNames(e *engine.Engine, who *engine.Identity) []engine.Subject {
	return slices.DeleteFunc(shared(e, who), func(s engine.Subject) bool { return s == members.Subject() })
}

func listNames(_ context.Context, c *feature.Call, _ feature.None) (GroupNameList, error) {
	return namesWith(c, func([]engine.ID) bool { return true })
}

func listOfUser(_ context.Context, c *feature.Call, _ feature.None) (GroupNameList, error) {
	user, err := feature.IDField("user", c.Query.Get("user"))
	if err != nil {
		return GroupNameList{}, err
	}
	existing, err := withoutDeleted(c.Engine.Store(), []engine.ID{cmp.Or(user, c.Who.User)})
	if len(existing) == 0 {
		return feature.All[GroupName](nil, err)
	}
	return namesWith(c, func(people []engine.ID) bool { return engine.HasID(people, existing[0]) })
}

// namesWith lists the groups whose people match.
func namesWith(c *feature.Call, match func(people []engine.ID) bool) (GroupNameList, error) {
	if c.Engine.Restricted(c.Who) {
		return feature.All[GroupName](nil, nil)
	}
	var items []GroupName
	all, err := catalog.Get(c.Engine, engine.ID{})
	for i := 0; err == nil && i < len(all); i++ {
		var people []engine.ID
		if people, err = rosters.Get(c.Engine, all[i].ID); err == nil && match(people) {
			var size int
			size, err = sizes.Get(c.Engine, all[i].ID)
			items = append(items, GroupName{all[i].ID, all[i].Name, size})
		}
	}
	return feature.All(items, err)
}

// AdminGroup is a group as administrators see it.
type AdminGroup struct {
	ID    engine.ID   `json:"id"`
	Name  string      `json:"name" schema:"Name"`
	Size  int         `json:"size" schema:"minimum=0"` // the number of its people who are not disabled or suspended
	Claim string      `json:"claim,omitempty"`         // of the identity provider, which it follows
	Rooms []GroupRoom `json:"rooms"`
}

// GroupRoom is a room that a group grants.
type GroupRoom struct {
	ID   engine.ID `json:"id"`
	Name string    `json:"name"`
}

// AdminGroupList is all groups, in order of name.
type AdminGroupList feature.WholeList[AdminGroup]

// Rows implements feature.Table.
func (l *AdminGroupList) Rows() [][]string {
	return feature.Rows("NAME,PEOPLE,CLAIM,ROOMS", l.Items, func(g AdminGroup) []string {
		var rooms []string
		for _, r := range g.Rooms {
			rooms = append(rooms, r.Name)
		}
		return []string{g.Name, strconv.Itoa(g.Size), cmp.Or(g.Claim, "-"), cmp.Or(strings.Join(rooms, ","), "-")}
	})
}

func adminList(_ context.Context, c *feature.Call, _ feature.None) (AdminGroupList, error) {
	store := c.Engine.Store()
	all, err1 := catalog.Get(c.Engine, engine.ID{})
	attached, err2 := attachedRooms(store)
	items, err := make([]AdminGroup, len(all)), cmp.Or(err1, err2)
	for i, g := range all {
		size, err1 := sizes.Get(c.Engine, g.ID)
		claim, _, err2 := claims.Get(store, engine.OfServer, g.key)
		rooms, err3 := engine.Each(attached[g.key], func(id engine.ID) (GroupRoom, error) {
			r, err := store.Room(id)
			return GroupRoom{id, r.Name}, err
		})
		items[i], err = AdminGroup{g.ID, g.Name, size, claim, rooms}, cmp.Or(err, err1, err2, err3)
	}
	return feature.All(items, err)
}

// GroupMemberList is a page of a group's people, in order of ID.
type GroupMemberList feature.List[engine.User]

// Rows implements feature.Table.
func (l *GroupMemberList) Rows() [][]string {
	return feature.Rows("ID,USERNAME,NAME", l.Items, func(u engine.User) []string { return []string{u.ID.String(), u.Username, u.DisplayName} })
}

func listMembers(_ context.Context, c *feature.Call, _ feature.None) (GroupMemberList, error) {
	return feature.Page(c, func(after engine.ID, n int) ([]engine.User, engine.ID, error) {
		_, err1 := load(c.Engine.Store(), c.Object)
		ids, err2 := rosters.Get(c.Engine, c.Object)
		at, found := slices.BinarySearchFunc(ids, after, engine.ID.Compare)
		if found {
			at++
		}
		ids, next := feature.PageOfIDs(ids[at:], n)
		ids, err3 := withoutDeleted(c.Engine.Store(), ids)
		users, err4 := c.Engine.UsersOf(ids)
		return users, next, cmp.Or(err1, err2, err3, err4)
	})
}

func personalData(_ context.Context, e *engine.Engine, user engine.ID) (any, error) {
	theirs, err := groupsOf(e.Store(), user)
	names := []string{}
	for _, g := range theirs {
		names = append(names, g.Name)
	}
	return names, err
}
