// Package formernames keeps mentions working after a username changes.
//
// For 90 days a former name leads to its last owner, unless an account or a group has it. That covers mentions and
// look-ups, but not administration or adding people to rooms, where a guess could give access to the wrong person.
// In a stored message, a name permanently stands for the user whom it mentioned, also after an edit.
//
// Records have only hashes of names. One cached index has them all, so a mention costs no read.
//
// Rejected: rewriting messages, which are their authors' words. Former names in each user's profile, which would
// show them to people who never knew them.
package formernames

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
	"github.com/klatch-chat/klatch/internal/features/groups"
	"github.com/klatch-chat/klatch/internal/lifecycle"
	"github.com/klatch-chat/klatch/internal/text/mentions"
)

const keptFor = 90 * 24 * time.Hour

type owner struct {
	User  engine.ID   `json:"user"`
	Until engine.Time `json:"until"`
}

var (
	// reservations keep a name from others, by its hash. They outlive a deleted account.
	reservations = engine.RecordType[owner]{Name: "server.reserved-name", Owner: lifecycle.Server, Refs: lifecycle.Refs{"user": lifecycle.WeakUser}}
	// owners has every former owner of a name. Older releases write only reservations.
	owners = engine.RecordType[owner]{
		Name: "server.former-name", Owner: lifecycle.Server, Key: lifecycle.Key{lifecycle.Other, lifecycle.User}, Refs: lifecycle.Refs{"user": lifecycle.User},
	}
)

// Feature is the feature.
var Feature = feature.Feature{
	Records: lifecycle.List(reservations, owners),
	Operations: []feature.Operation{{
		ID: "listFormerNames", Access: feature.RoomRead, Summary: "The former usernames by which a message mentions people; all on one page",
		Method: "GET", Path: "/rooms/{room}/messages/{id}/former-names", Handler: feature.Handle(list),
	}},
}

// Install lets an engine resolve former names.
func Install(e *engine.Engine) {
	engine.Slot[func(*engine.Engine, string) (engine.ID, error)](e).Store(new(lastOwner))
	engine.Slot[func(*engine.Engine, engine.Message) (map[string]engine.ID, error)](e).Store(new(inMessage))
}

func hash(name string) string { return engine.DerivedID("reserved name", name).String() }

func newOwner(b *engine.Batch, u engine.User) owner {
	return owner{u.ID, b.Stamp().Time() + engine.Time(keptFor.Milliseconds())}
}

// Remember stores the name that a user is about to lose.
func Remember(b *engine.Batch, u engine.User) error {
	return owners.SetIn(b, engine.OfServer, hash(u.Username)+"/"+u.ID.String(), newOwner(b, u))
}

// Reserve keeps that name from others.
func Reserve(b *engine.Batch, u engine.User) error {
	return reservations.SetIn(b, engine.OfServer, hash(u.Username), newOwner(b, u))
}

// Reserved reports whether a name is reserved for another user.
func Reserved(b *engine.Batch, name string, user engine.ID) (bool, error) {
	r, found, err := reservations.Get(b.Tx, engine.OfServer, hash(name))
	return found && r.User != user && r.Until > b.Stamp().Time(), err
}

// Details returns both names for the audit log, which deletes them with the account.
func Details(before, after string) map[string]string {
	return map[string]string{"former_username": before, "username": after}
}

// index has the owners by hash, the latest first.
var index = engine.Derived[map[string][]owner]{Build: func(e *engine.Engine, _ engine.ID, marks *engine.Marks) (map[string][]owner, error) {
	marks.Add(e, reservations.Subject())
	marks.Add(e, owners.Subject())
	reserved, err1 := reservations.List(e.Store(), engine.OfServer)
	all, err2 := owners.List(e.Store(), engine.OfServer)
	all = append(all, reserved...)
	slices.SortFunc(all, func(a, b engine.Record[owner]) int { return cmp.Compare(b.Value.Until, a.Value.Until) })
	byHash := map[string][]owner{}
	for _, r := range all {
		key, _, _ := strings.Cut(r.Key, "/")
		byHash[key] = append(byHash[key], r.Value)
	}
	return byHash, cmp.Or(err1, err2)
}}

func ownersOf(e *engine.Engine, name string) ([]owner, error) {
	byHash, err := index.Get(e, engine.ID{})
	if len(byHash) == 0 || name == "channel" {
		return nil, err
	}
	found := byHash[hash(name)]
	if len(found) > 0 && groups.NameFree(e.Store(), name) != nil {
		return nil, err
	}
	return found, err
}

func lastOwner(e *engine.Engine, name string) (engine.ID, error) {
	found, err := ownersOf(e, name)
	if len(found) > 0 && e.Now().Before(found[0].Until.Std()) {
		if standing, err := e.Store().Standing(found[0].User); !standing.Deleted {
			return found[0].User, err
		}
	}
	return engine.ID{}, engine.FirstError(err, engine.ErrNotFound)
}

func inMessage(e *engine.Engine, m engine.Message) (map[string]engine.ID, error) {
	users := map[string]engine.ID{}
	for _, name := range mentions.Names(m.Body) {
		found, err := ownersOf(e, name)
		if i := slices.IndexFunc(found, func(o owner) bool { return slices.Contains(m.Mentions, o.User) }); i >= 0 {
			var present engine.ID
			if present, err = e.Store().UserNamed(name); !slices.Contains(m.Mentions, present) {
				users[name] = found[i].User
			}
		}
		if engine.IgnoreNotFound(err) != nil {
			return nil, err
		}
	}
	return users, nil
}

// FormerName is a name in a message, and the user whom it mentions although they no longer have it.
type FormerName struct {
	Name string    `json:"name" schema:"ShownName"`
	User engine.ID `json:"user"`
}

// FormerNameList is in order of name.
type FormerNameList feature.WholeList[FormerName]

func list(_ context.Context, c *feature.Call, _ feature.None) (FormerNameList, error) {
	m, err1 := c.Engine.Message(c.Who, c.Room, c.Message)
	blocked, err2 := c.Engine.Store().Blocked(c.Who.User, m.User)
	if err := cmp.Or(err1, err2); err != nil || blocked {
		return feature.All[FormerName](nil, err)
	}
	users, err := inMessage(c.Engine, m)
	var items []FormerName
	for _, name := range slices.Sorted(maps.Keys(users)) {
		items = append(items, FormerName{name, users[name]})
	}
	return feature.All(items, err)
}
