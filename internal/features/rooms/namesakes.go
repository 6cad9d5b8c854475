package rooms

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/base64"
	"errors"
	"fmt"
	"hash/maphash"
	"slices"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
	"github.com/klatch-chat/klatch/internal/jsonout"
	"github.com/klatch-chat/klatch/internal/text/lookalike"
)

// Anybody can choose any display name, so a client shows the usernames of people whose names look alike.
// It needs only those members for that. A response follows from the member list and the request alone,
// so it reveals nothing else.

const maxComparedNames = 20

// NamesakeList is a page of the members whose display name or username looks like another.
type NamesakeList struct {
	Items []engine.User `json:"items"`
	Next  *string       `json:"next" schema:"Cursor"`
	// Members are the ids of all members, in a room of up to 250 and without the parameter name.
	Members []engine.ID `json:"members,omitempty"`
	// Version accompanies members. It changes with them, and with their names and avatars.
	Version string `json:"version,omitempty"`
}

// AppendJSON implements jsonout.Appender.
func (l NamesakeList) AppendJSON(b []byte) ([]byte, error) {
	b = jsonout.List(append(b, `{"items":`...), l.Items, jsonout.User)
	b = jsonout.OptionalString(append(b, `,"next":`...), l.Next)
	if len(l.Members) > 0 {
		b = jsonout.List(append(b, `,"members":`...), l.Members, appendID)
	}
	b = jsonout.Text(b, `,"version":`, l.Version)
	return append(b, '}'), nil
}

func appendID(b []byte, id *engine.ID) []byte { return jsonout.ID(b, *id) }

func listNamesakes(_ context.Context, c *feature.Call, _ feature.None) (NamesakeList, error) {
	names := c.Query["name"]
	if err := checkComparedNames(names); err != nil {
		return NamesakeList{}, err
	}
	r, _, err := c.Engine.Enter(c.Who, c.Room, engine.ActRead)
	if err != nil {
		return NamesakeList{}, err
	}
	index, err := lookalikesOf(c.Engine, r, names)
	if err != nil {
		return NamesakeList{}, err
	}
	page, err := feature.Page(c, func(after engine.ID, n int) ([]engine.User, engine.ID, error) {
		ids, next := feature.PageOfIDs(index.find(names, after, n+1), n)
		users, err := presentMembers(c.Engine, r.ID, ids)
		return users, next, err
	})
	if err != nil {
		return NamesakeList{}, err
	}
	l := NamesakeList{Items: page.Items, Next: page.Next}
	if len(names) == 0 {
		l.Members, l.Version = index.members, index.version
	}
	return l, nil
}

func checkComparedNames(names []string) error {
	if len(names) > maxComparedNames {
		return feature.Invalid("name", "too_long", fmt.Sprintf("a request may have %d names: send the others in another", maxComparedNames))
	}
	for _, name := range names {
		if err := engine.CheckText("name", name, 1, engine.MaxDisplayName); err != nil {
			return err
		}
	}
	return nil
}

// presentMembers reads users, without those who have left since a large room's index was built.
func presentMembers(e *engine.Engine, room engine.ID, ids []engine.ID) ([]engine.User, error) {
	var users []engine.User
	for _, id := range ids {
		role, err := e.Store().Role(room, id)
		if err != nil {
			return nil, err
		}
		u, err := e.Store().User(id)
		if engine.IgnoreNotFound(err) != nil {
			return nil, err
		}
		if err == nil && role != engine.RoleNone {
			users = append(users, u)
		}
	}
	return users, nil
}

// lookalikes indexes a room's members by the outlines of their names. It is immutable after finish.
type lookalikes struct {
	looks     []look      // in order; nil in a small room until somebody compares names
	namesakes []engine.ID // in order: the members who share an outline

	// Only of a small room.
	members []engine.ID
	version string
}

// look is the outline of a member's display name or username.
type look struct {
	outline uint64 // its hash
	member  engine.ID
}

func (a look) compare(b look) int {
	return cmp.Or(cmp.Compare(a.outline, b.outline), a.member.Compare(b.member))
}

var outlineSeed = maphash.MakeSeed()

func hashOutline(name string) uint64 { return maphash.String(outlineSeed, lookalike.Outline(name)) }

func (x *lookalikes) add(u engine.User) {
	x.looks = append(x.looks, look{hashOutline(u.Username), u.ID})
	if u.DisplayName != "" {
		x.looks = append(x.looks, look{hashOutline(u.DisplayName), u.ID})
	}
}

func (x *lookalikes) finish() {
	slices.SortFunc(x.looks, look.compare)
	x.looks = slices.Compact(x.looks) // nobody is their own namesake
	for i := 1; i < len(x.looks); i++ {
		if x.looks[i-1].outline == x.looks[i].outline {
			x.namesakes = append(x.namesakes, x.looks[i-1].member, x.looks[i].member)
		}
	}
	slices.SortFunc(x.namesakes, engine.ID.Compare)
	x.namesakes = slices.Compact(x.namesakes)
}

// find returns the first n members after an ID who look like one of some names; without names, like each other.
func (x *lookalikes) find(names []string, after engine.ID, n int) []engine.ID {
	if len(names) == 0 {
		return firstAfter(x.namesakes, after, n, engine.ID.Compare)
	}
	var ids []engine.ID
	for _, name := range names {
		outline := hashOutline(name)
		for _, l := range firstAfter(x.looks, look{outline, after}, n, look.compare) {
			if l.outline == outline {
				ids = append(ids, l.member)
			}
		}
	}
	slices.SortFunc(ids, engine.ID.Compare)
	ids = slices.Compact(ids)
	return ids[:min(n, len(ids))]
}

func firstAfter[T any](sorted []T, after T, n int, compare func(a, b T) int) []T {
	i, found := slices.BinarySearchFunc(sorted, after, compare)
	if found {
		i++
	}
	return sorted[i:min(i+n, len(sorted))]
}

// lookalikesOf returns the present index of a small room. That of a large room is built with its sorted
// names, and may be as far behind.
func lookalikesOf(e *engine.Engine, r engine.Room, compared []string) (*lookalikes, error) {
	if r.Members > engine.PresenceLimit {
		names, err := namesOf(e, r)
		if err != nil {
			return nil, err
		}
		return &names.lookalikes, nil
	}
	// Every client that opens the room asks without names, and needs no looks. They are most of the index.
	withLooks := len(compared) > 0
	usable := func(x *lookalikes) bool { return x.looks != nil || !withLooks }
	return engine.Part(e, slices.Concat([]byte("lookalikes"), r.ID[:]), usable, func(marks *engine.Marks) (*lookalikes, int, error) {
		x, err := indexSmallRoom(e, r.ID, marks)
		if err != nil {
			return nil, 0, err
		}
		if !withLooks {
			x.looks = nil
		}
		const idSize = len(engine.ID{})
		return x, cap(x.looks)*(8+idSize) + (cap(x.members)+cap(x.namesakes))*idSize, nil
	})
}

func indexSmallRoom(e *engine.Engine, room engine.ID, marks *engine.Marks) (*lookalikes, error) {
	marks.Add(e, engine.About(engine.AboutRoom, room, engine.ID{}))
	members, err := e.Store().MemberIDs(room, engine.ID{}, engine.PresenceLimit)
	if err != nil {
		return nil, err
	}
	x := &lookalikes{looks: make([]look, 0, 2*len(members)), members: make([]engine.ID, 0, len(members))}
	*marks = slices.Grow(*marks, len(members))
	digest := sha256.New()
	var text []byte
	for _, id := range members {
		marks.Add(e, engine.About(engine.AboutUser, id, engine.ID{}))
		u, err := e.Store().User(id)
		if errors.Is(err, engine.ErrNotFound) {
			continue
		}
		if err != nil {
			return nil, err
		}
		x.add(u)
		x.members = append(x.members, u.ID)
		text = jsonout.User(text[:0], &u)
		digest.Write(text)
	}
	x.finish()
	x.version = base64.RawURLEncoding.EncodeToString(digest.Sum(nil)[:16])
	return x, nil
}
