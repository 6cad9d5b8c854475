package groups

import (
	"cmp"
	"math"
	"slices"
	"strings"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/lifecycle"
)

const (
	maxGroups = 2000
	maxListed = 100 // IDs that fit into a group's record
)

var (
	// records list the first people whom administrators add. Older releases know only those.
	records = engine.RecordType[group]{
		Name: "server.group", Owner: lifecycle.Server, Limit: maxGroups,
		Refs: lifecycle.Refs{"id": lifecycle.Other, "members": lifecycle.WeakUser},
	}
	// members has all others, and overrides the list. A removal from the list stores false, because another
	// node may write the old list again.
	members = engine.RecordType[bool]{Name: "server.group-member", Owner: lifecycle.Server, Key: lifecycle.Key{lifecycle.Other, lifecycle.Other, lifecycle.User}}
	// generations grow when a group is created or deleted. Records of an earlier one have no effect.
	generations = engine.RecordType[engine.ID]{Name: "server.group-generation", Owner: lifecycle.Server, Refs: lifecycle.Refs{"": lifecycle.Other}}
)

type group struct {
	ID     engine.ID   `json:"id"`
	Name   string      `json:"name"`
	Listed []engine.ID `json:"members"`

	key string // the ID and the generation, as in the keys of other records
}

func idOf(name string) engine.ID { return engine.DerivedID("group", name) }

func keyOf(a, b engine.ID) string { return a.String() + "/" + b.String() }

// idAt returns a part of a key; zero if it is malformed.
func idAt(key string, i int) (id engine.ID) {
	if parts := strings.Split(key, "/"); i < len(parts) {
		id, _ = engine.ParseID(parts[i])
	}
	return id
}

// load returns a group, or engine.ErrNotFound.
func load(from engine.Reader, id engine.ID) (group, error) {
	g, found, err := records.Get(from, engine.OfServer, id.String())
	if !found {
		return g, engine.FirstError(err, engine.ErrNotFound)
	}
	generation, _, err := generations.Get(from, engine.OfServer, id.String())
	g.key = keyOf(id, generation)
	return g, err
}

// loadAll returns all groups, in order of name.
func loadAll(from engine.Reader) ([]group, error) {
	stored, err1 := records.List(from, engine.OfServer)
	ids := make([]engine.ID, len(stored))
	for i, r := range stored {
		ids[i] = r.Value.ID
	}
	all, err2 := engine.Each(ids, func(id engine.ID) (group, error) { return load(from, id) })
	slices.SortFunc(all, func(a, b group) int { return cmp.Compare(a.Name, b.Name) })
	return all, cmp.Or(err1, err2)
}

// renew starts a generation.
func (g *group) renew(b *engine.Batch) error {
	generation := b.Id(b.Stamp())
	g.key = keyOf(g.ID, generation)
	return generations.SetIn(b, engine.OfServer, g.ID.String(), generation)
}

func (g *group) memberKey(user engine.ID) string { return g.key + "/" + user.String() }

func (g *group) has(from engine.Reader, user engine.ID) (bool, error) {
	in, found, err := members.Get(from, engine.OfServer, g.memberKey(user))
	return in || !found && slices.Contains(g.Listed, user), err
}

// add adds a person. With list it may change Listed, which the caller then saves.
func (g *group) add(b *engine.Batch, user engine.ID, list bool) error {
	if in, err := g.has(b.Tx, user); err != nil || in {
		return err
	}
	if !slices.Contains(g.Listed, user) {
		if !list || len(g.Listed) >= maxListed {
			return members.SetIn(b, engine.OfServer, g.memberKey(user), true)
		}
		g.Listed = append(g.Listed, user)
	}
	return members.RemoveIn(b, engine.OfServer, g.memberKey(user))
}

// remove removes a person. It may change Listed.
func (g *group) remove(b *engine.Batch, user engine.ID) error {
	in, err := g.has(b.Tx, user)
	at := slices.Index(g.Listed, user)
	switch {
	case err != nil || !in:
		return err
	case at < 0:
		return members.RemoveIn(b, engine.OfServer, g.memberKey(user))
	}
	g.Listed = slices.Delete(g.Listed, at, at+1)
	return members.SetIn(b, engine.OfServer, g.memberKey(user), false)
}

// scan calls fn for the server's records whose keys have a prefix, until it returns false.
func scan(store engine.Store, typ, prefix string, fn func(engine.RecordSet) bool) error {
	for after, n := prefix, 2; ; n = min(4*n, 128) {
		page, err := store.RecordsAfter(engine.ID{}, typ, after, n)
		for _, r := range page {
			if after = r.Key; !strings.HasPrefix(r.Key, prefix) || !fn(r) {
				return nil
			}
		}
		if err != nil || len(page) < n {
			return err
		}
	}
}

// people returns a group's people in order of ID, with deleted accounts. It reads at most limit records.
func (g *group) people(store engine.Store, limit int) (ids []engine.ID, whole bool, err error) {
	listed, whole := slices.Clone(g.Listed), true
	err = scan(store, members.Name, g.key+"/", func(r engine.RecordSet) bool {
		user := idAt(r.Key, 2)
		if listed = slices.DeleteFunc(listed, func(id engine.ID) bool { return id == user }); r.Value == "true" {
			ids = append(ids, user)
		}
		limit--
		whole = limit > 0
		return whole
	})
	return sorted(append(ids, listed...)), whole, err
}

func sorted(ids []engine.ID) []engine.ID {
	slices.SortFunc(ids, engine.ID.Compare)
	return slices.Compact(ids)
}

// catalog caches all groups, in order of name.
var catalog = engine.Derived[[]group]{Build: func(e *engine.Engine, _ engine.ID, marks *engine.Marks) ([]group, error) {
	marks.Add(e, records.Subject())
	marks.Add(e, generations.Subject())
	return loadAll(e.Store())
}}

// rosters caches all people of each group, at 16 bytes a person. A deleted group has none.
var rosters = engine.Derived[[]engine.ID]{Build: func(e *engine.Engine, id engine.ID, marks *engine.Marks) ([]engine.ID, error) {
	for _, s := range subjects(e) {
		marks.Add(e, s)
	}
	g, err := load(e.Store(), id)
	if err != nil {
		return nil, engine.IgnoreNotFound(err)
	}
	ids, _, err := g.people(e.Store(), math.MaxInt)
	return ids, err
}}

// sizes caches the number of each group's people, without deleted, disabled and suspended accounts.
var sizes = engine.Derived[int]{Build: func(e *engine.Engine, id engine.ID, marks *engine.Marks) (int, error) {
	for _, s := range subjects(e) {
		marks.Add(e, s)
	}
	people, err := rosters.Get(e, id)
	if err != nil {
		return 0, err
	}
	var size int
	for _, user := range people {
		s, err := e.Store().Standing(user)
		if engine.IgnoreNotFound(err) != nil { // the account may be on its way from another node
			return 0, err
		}
		if !s.Deleted && !s.Disabled {
			size++
		}
	}
	return size, nil
}}

func subjects(e *engine.Engine) []engine.Subject {
	return []engine.Subject{records.Subject(), members.Subject(), generations.Subject(), engine.AboutDeletedAccounts}
}

func withoutDeleted(from engine.Reader, users []engine.ID) ([]engine.ID, error) {
	return engine.Each(users, func(id engine.ID) (engine.ID, error) {
		s, err := from.Standing(id)
		if s.Deleted {
			return id, engine.ErrNotFound
		}
		return id, engine.IgnoreNotFound(err) // the account may be on its way from another node
	})
}
