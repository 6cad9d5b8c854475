package storage

import (
	"crypto/sha256"
	"slices"
	"strings"

	"github.com/klatch-chat/klatch/engine"
)

// Two nodes may give away the same name before they exchange events (I3). So each name has a list
// of claims in order of (version, owner). The first owner is shown with the plain name, all later
// ones with a suffix that is made from their ID. The shown name is computed when it is read, so
// nothing has to be rewritten when the order changes. Names that users choose contain no '~', so a
// name with a suffix is never a claim.
//
// A private room has the plain name in any case, and no suffix at another room's name comes from
// it. Otherwise anybody could find out that there is a private room of some name.

const (
	suffixMark  = '~'
	suffixChars = 5
	crockford   = "0123456789abcdefghjkmnpqrstvwxyz"
)

// suffix returns the suffix that marks a later claim.
func suffix(id engine.ID) string {
	sum := sha256.Sum256(id[:])
	b := []byte{suffixMark}
	for i := range suffixChars {
		b = append(b, crockford[sum[i]&31])
	}
	return string(b)
}

// claim is an entity's claim to a name. An empty name claims nothing.
type claim struct {
	name    string
	version engine.ID
}

// shownName returns the name under which an entity is shown.
func shownName(g getter, space byte, name string, id engine.ID) (string, error) {
	if name == "" {
		return "", nil
	}
	list, err := readClaims(g, nameKey(space, name))
	if err != nil {
		return "", err
	}
	if len(list) == 0 || list[0].b == id {
		return name, nil
	}
	if space == spaceRoom {
		list, err = contenders(g, space, list)
		if err != nil || !slices.ContainsFunc(list, ownedBy(id)) || list[0].b == id {
			return name, err
		}
	}
	return name + suffix(id), nil
}

func ownedBy(id engine.ID) func(idPair) bool { return func(p idPair) bool { return p.b == id } }

// contenders returns the claims that compete for the plain name: all but those of private rooms.
func contenders(g getter, space byte, list []idPair) (out []idPair, err error) {
	if space != spaceRoom {
		return list, nil
	}
	for _, c := range list {
		r, err := readRoomRecord(g, c.b)
		if err != nil {
			return nil, err
		}
		if !r.Private.Value {
			out = append(out, c)
		}
	}
	return out, nil
}

// readRoomsNamed lists the rooms that claim a name, private ones too, in order of their claims.
func readRoomsNamed(g getter, name string) (ids []engine.ID, err error) {
	list, err := readClaims(g, nameKey(spaceRoom, name))
	for _, c := range list {
		ids = append(ids, c.b)
	}
	return ids, err
}

// RoomsNamed implements engine.Reader.
func (s *Store) RoomsNamed(name string) ([]engine.ID, error) {
	a := engine.AboutRoomName(name)
	ids, err := cached(s.cache, engine.AboutRoomName(string(suffixMark)+name), a, a, 32,
		func() ([]engine.ID, error) { return readRoomsNamed(s, name) })
	return slices.Clone(ids), err
}

// RoomsNamed implements engine.Reader.
func (t *Tx) RoomsNamed(name string) ([]engine.ID, error) { return readRoomsNamed(t, name) }

func cutSuffix(name string) (plain, sfx string) {
	if i := len(name) - suffixChars - 1; i > 0 && name[i] == suffixMark && strings.IndexByte(name, suffixMark) == i {
		return name[:i], name[i:]
	}
	return name, ""
}

// PossibleUsernames drops the names that no user claims. One iterator passes over the claims in order,
// so the cost is at most one seek for each name or each user, and unknown names do not fill the cache.
func (s *Store) PossibleUsernames(names []string) (possible []string, err error) {
	type query struct {
		name string
		key  []byte
	}
	queries := make([]query, len(names))
	for i, name := range names {
		plain, _ := cutSuffix(name)
		queries[i] = query{name, nameKey(spaceUser, plain)}
	}
	slices.SortFunc(queries, func(a, b query) int { return compare(a.key, b.key) })
	it, err := s.iter([]byte{kindName, spaceUser})
	if err != nil {
		return nil, err
	}
	for i, q := range queries {
		if (i == 0 || compare(it.Key(), q.key) < 0) && !it.SeekGE(q.key) {
			break
		}
		if compare(it.Key(), q.key) == 0 {
			possible = append(possible, q.name)
		}
	}
	return possible, done(it, nil)
}

// named finds the entity that is shown under a name.
func named(g getter, space byte, name string) (engine.ID, error) {
	plain, sfx := cutSuffix(name)
	list, err := readClaims(g, nameKey(space, plain))
	if err != nil {
		return engine.ID{}, err
	}
	for i, c := range list {
		if (sfx == "" && i == 0) || (sfx != "" && i > 0 && suffix(c.b) == sfx) {
			return c.b, nil
		}
	}
	return engine.ID{}, engine.ErrNotFound
}

// named finds the entity through the cache, which also holds names that nobody has.
func (s *Store) named(space byte, name string) (engine.ID, error) {
	a := nameTag(space, name)
	return cached(s.cache, a, a, a, 0, func() (engine.ID, error) { return named(s, space, name) })
}

// reclaim changes an entity's claim, and records which others are shown under another name
// because of that.
func (t *Tx) reclaim(space byte, id engine.ID, before, after claim) error {
	if before == after {
		return nil
	}
	if before.name == after.name {
		return t.rewrite(space, id, before.name, before, after)
	}
	if err := t.rewrite(space, id, before.name, before, claim{}); err != nil {
		return err
	}
	return t.rewrite(space, id, after.name, claim{}, after)
}

// rewrite replaces one claim in the list of a name. A zero claim stands for none.
func (t *Tx) rewrite(space byte, id engine.ID, name string, before, after claim) error {
	if name == "" {
		return nil
	}
	k := nameKey(space, name)
	list, err := readClaims(t, k)
	if err != nil {
		return err
	}
	t.invalidateName(space, name, list)
	t.invalidateNamesakes(space, list)
	rivals, err := contenders(t, space, list)
	if err != nil {
		return err
	}
	first := firstOwner(rivals)
	list = slices.DeleteFunc(list, func(p idPair) bool { return before != claim{} && p == idPair{before.version, id} })
	if (after != claim{}) {
		p := idPair{after.version, id}
		i, _ := slices.BinarySearchFunc(list, p, comparePair)
		list = slices.Insert(list, i, p)
		t.invalidate(nameTag(space, name+suffix(id)))
	}
	t.invalidateNamesakes(space, list)
	if rivals, err = contenders(t, space, list); err != nil {
		return err
	}
	if (after != claim{}) && len(rivals) > 1 && slices.ContainsFunc(rivals, ownedBy(id)) { // an entity claims a name once
		t.effects.Contested = name
	}
	if now := firstOwner(rivals); now != first {
		t.renamed(space, id, first, list)
		t.renamed(space, id, now, list)
	}
	if len(list) == 0 {
		return t.del(k)
	}
	return t.set(k, appendPairs(nil, list))
}

// invalidateNamesakes invalidates the rooms that claim one name. Whether a room has a suffix depends
// on which of the others are private.
func (t *Tx) invalidateNamesakes(space byte, list []idPair) {
	if space != spaceRoom || len(list) < 2 {
		return
	}
	for _, c := range list {
		t.invalidate(engine.About(engine.AboutRoom, c.b, engine.ID{}))
	}
	t.invalidate(publicTag) // it may be one of them
}

// reveal records which other room is shown under another name because a room has become private or
// public.
func (t *Tx) reveal(id engine.ID, name string) error {
	list, err := readClaims(t, nameKey(spaceRoom, name))
	if err != nil || len(list) < 2 {
		return err
	}
	t.invalidateNamesakes(spaceRoom, list)
	rivals, err := contenders(t, spaceRoom, list)
	if err != nil {
		return err
	}
	rivals = slices.DeleteFunc(rivals, ownedBy(id))
	if i := slices.IndexFunc(list, ownedBy(id)); i >= 0 && len(rivals) > 0 && comparePair(list[i], rivals[0]) < 0 {
		t.renamed(spaceRoom, id, rivals[0].b, list)
	}
	return nil
}

func firstOwner(list []idPair) engine.ID {
	if len(list) == 0 {
		return engine.ID{}
	}
	return list[0].b
}

// renamed records that another entity is shown under another name, if it still has a claim
// here.
func (t *Tx) renamed(space byte, subject, id engine.ID, list []idPair) {
	if id.IsZero() || id == subject || !slices.ContainsFunc(list, func(p idPair) bool { return p.b == id }) {
		return
	}
	t.effects.Renamed = append(t.effects.Renamed, id)
	if space == spaceUser {
		t.invalidate(engine.About(engine.AboutUser, id, engine.ID{}))
	} else {
		t.invalidate(engine.About(engine.AboutRoom, id, engine.ID{}))
		t.invalidate(publicTag) // it may be one of them
	}
}

// Conflicts implements engine.Store. It reads the claims of all names.
func (s *Store) Conflicts(limit int) (out []engine.Conflict, err error) {
	limit = max(limit, 1)
	prefix := []byte{kindName}
	start, _ := bounds(prefix)
	err = s.listAfter(prefix, start, func(k key, v []byte) (bool, error) {
		list, err := parsePairs(v)
		if err == nil && len(list) > 1 {
			list, err = contenders(s, k.space, list)
		}
		if err == nil && len(list) > 1 {
			out = append(out, conflict(k, list))
		}
		return len(out) < limit, err
	})
	return out, err
}

// conflict describes a name with more than one claim. Owners are in the order of their claims: the
// first has the plain name.
func conflict(k key, list []idPair) engine.Conflict {
	c := engine.Conflict{Space: "user", Name: k.text, First: list[0].b}
	if k.space == spaceRoom {
		c.Space = "room"
	}
	for _, p := range list[1:] {
		c.Later = append(c.Later, p.b)
	}
	return c
}
