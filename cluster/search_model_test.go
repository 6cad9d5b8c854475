package cluster

import (
	"context"
	"errors"
	"flag"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/rooms"
	"github.com/klatch-chat/klatch/internal/features/search"
	"github.com/klatch-chat/klatch/internal/testenv"
)

var searchedPhases = flag.Int("cluster.searches", 3, "phases of TestSearchThreeNodes; each changes some messages and members, then searches")

// searchCluster is three nodes, people who write on any of them, and who is in which room.
type searchCluster struct {
	t       *testing.T
	rng     *rand.Rand
	nodes   []*node
	people  []*engine.Identity // the first one owns the rooms, and never leaves them
	rooms   []engine.ID
	members map[engine.ID][]*engine.Identity
	posts   []*engine.Message
	wrote   map[engine.ID]*engine.Identity // by message
}

func pick[T any](rng *rand.Rand, list []T) T { return list[rng.IntN(len(list))] }

func (c *searchCluster) sync() {
	c.t.Helper()
	eventually(c.t, "all at one position", func() bool {
		return !slices.ContainsFunc(c.nodes, func(n *node) bool { return !n.store.Position().Equal(c.nodes[0].store.Position()) })
	})
}

var searchedWords = strings.Fields("red green greenish blue deploy deployment klatch node nodes the a")

func (c *searchCluster) text() string {
	var words []string
	for range 1 + c.rng.IntN(6) {
		words = append(words, pick(c.rng, searchedWords))
	}
	return strings.Join(words, " ")
}

// move lets somebody enter or leave a room, or removes them.
func (c *searchCluster) move() {
	room, who := pick(c.rng, c.rooms), pick(c.rng, c.people[1:])
	n, owner := pick(c.rng, c.nodes), c.people[0]
	var err error
	switch i := slices.Index(c.members[room], who); {
	case i < 0:
		_, _, err = rooms.Join(c.t.Context(), n.Engine, who, room)
		c.members[room] = append(c.members[room], who)
	case c.rng.IntN(2) == 0:
		_, err = rooms.Leave(c.t.Context(), n.Engine, who, room)
		c.members[room] = slices.Delete(c.members[room], i, i+1)
	default:
		_, err = rooms.RemoveMember(c.t.Context(), n.Engine, owner, room, who.User)
		c.members[room] = slices.Delete(c.members[room], i, i+1)
	}
	if err != nil {
		c.t.Fatal(err)
	}
	c.sync()
}

// write posts, edits or deletes. Only what was posted in an earlier phase is on all nodes.
func (c *searchCluster) write(earlier []*engine.Message) {
	n := pick(c.rng, c.nodes)
	if len(earlier) > 0 && c.rng.IntN(3) == 0 {
		m := pick(c.rng, earlier)
		who, err := c.wrote[m.ID], error(nil)
		if !slices.Contains(c.members[m.Room], who) {
			return
		}
		if c.rng.IntN(2) == 0 {
			_, err = n.Delete(c.t.Context(), who, m.Room, m.ID)
		} else {
			_, _, err = n.Edit(c.t.Context(), who, m.Room, m.ID, c.text())
		}
		if err != nil && !errors.Is(err, engine.ErrNotFound) { // it may have been deleted
			c.t.Fatal(err)
		}
		return
	}
	room := pick(c.rng, c.rooms)
	who := pick(c.rng, c.members[room])
	m, _, err := n.Post(c.t.Context(), who, engine.NewMessage{Room: room, Body: c.text()})
	if err != nil {
		c.t.Fatal(err)
	}
	c.posts, c.wrote[m.ID] = append(c.posts, &m), who
}

// plainSearch is a search by its parts, for the comparison.
type plainSearch struct {
	beginning, phrase, not string
	from                   *engine.Identity
}

func (c *searchCluster) search() (s plainSearch) {
	word := pick(c.rng, searchedWords)
	s.beginning = word[:1+c.rng.IntN(len(word))]
	if c.rng.IntN(3) == 0 {
		s.phrase = pick(c.rng, searchedWords) + " " + pick(c.rng, searchedWords)
	}
	if c.rng.IntN(3) == 0 {
		s.not = pick(c.rng, searchedWords)
	}
	if c.rng.IntN(3) == 0 {
		s.from = pick(c.rng, c.people)
	}
	return s
}

func (s plainSearch) text() string {
	text := s.beginning
	if s.phrase != "" {
		text += ` "` + s.phrase + `"`
	}
	if s.not != "" {
		text += ` -"` + s.not + `"`
	}
	if s.from != nil {
		text += " from:" + s.from.User.String()
	}
	return text
}

func (s plainSearch) matches(m *engine.Message) bool {
	body := " " + m.Body + " "
	stem := map[string]string{"nodes": "node", "deployment": "deploy"}[s.beginning]
	return !m.Deleted && (strings.Contains(body, " "+s.beginning) || stem != "" && strings.Contains(body, " "+stem+" ")) &&
		(s.phrase == "" || strings.Contains(body, " "+s.phrase+" ")) &&
		(s.not == "" || !strings.Contains(body, " "+s.not+" ")) &&
		(s.from == nil || m.User == s.from.User)
}

// scan reads all messages of somebody's rooms, and returns those that match, newest first.
func (c *searchCluster) scan(who *engine.Identity, s plainSearch) (found []engine.ID) {
	for room, members := range c.members {
		if !slices.Contains(members, who) {
			continue
		}
		for after := (engine.ID{15: 1}); ; {
			p, err := c.nodes[0].store.History(room, engine.Range{After: after, Limit: 200}, engine.ID{})
			if err != nil {
				c.t.Fatal(err)
			}
			for i := range p.Items {
				if s.matches(&p.Items[i]) {
					found = append(found, p.Items[i].ID)
				}
			}
			if p.Next == nil {
				break
			}
			after = *p.Next
		}
	}
	slices.SortFunc(found, func(a, b engine.ID) int { return b.Compare(a) })
	return found
}

func (n *node) find(who *engine.Identity, text string, limit int) (found []engine.ID, err error) {
	for r := (search.SearchRequest{Text: text, Limit: limit}); ; {
		p, err := search.Messages(context.Background(), n.Engine, who, r)
		if err != nil {
			return nil, err
		}
		if p.Incomplete { // the index is behind: the same page again
			continue
		}
		for _, m := range p.Items {
			found = append(found, m.ID)
		}
		if p.Next == nil {
			return found, nil
		}
		r.Cursor = *p.Next
	}
}

// TestSearchThreeNodes changes messages and memberships on random nodes. Each node then has to find
// what a scan of the searcher's rooms finds, and nothing of other rooms.
func TestSearchThreeNodes(t *testing.T) {
	a := openNode(t, vfs.NewMem(), engine.DurableLocal)
	b := openNode(t, vfs.NewMem(), engine.DurableLocal, a)
	c := &searchCluster{t: t, rng: rand.New(rand.NewPCG(24+testenv.Seed(t), 3)), members: map[engine.ID][]*engine.Identity{}, wrote: map[engine.ID]*engine.Identity{}}
	c.nodes = []*node{a, b, openNode(t, vfs.NewMem(), engine.DurableLocal, b)}
	eventually(t, "linked", linked(c.nodes...))
	for _, name := range []string{"ann", "bob", "cat"} {
		c.people = append(c.people, a.AddUser(name))
	}
	for _, name := range []string{"one", "two", "three", "four"} {
		id := a.AddRoom(name, c.people[0])
		c.rooms, c.members[id] = append(c.rooms, id), c.people[:1:1]
	}
	c.sync()
	results, hidden := 0, 0
	for range testenv.Seeds(t, *searchedPhases) {
		for range 3 {
			c.move()
		}
		earlier := slices.Clone(c.posts)
		for range 40 {
			c.write(earlier)
		}
		c.sync()
		for range 6 {
			who, s := pick(c.rng, c.people), c.search()
			want := c.scan(who, s)
			results, hidden = results+len(want), hidden+len(c.scan(c.people[0], s))-len(want)
			for i, n := range c.nodes {
				if got, err := n.find(who, s.text(), 1+c.rng.IntN(30)); err != nil || !slices.Equal(got, want) {
					t.Fatalf("node %d finds %d messages for %s, and there are %d: %v\n%v\n%v", i, len(got), s.text(), len(want), err, got, want)
				}
			}
		}
	}
	if results == 0 || hidden == 0 {
		t.Errorf("%d results, %d in rooms of others: the test shows little", results, hidden)
	}
}
