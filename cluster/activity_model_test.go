package cluster

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/inbox"
	"github.com/klatch-chat/klatch/internal/features/rooms"
	"github.com/klatch-chat/klatch/internal/features/seen"
	"github.com/klatch-chat/klatch/internal/testenv"
)

var activityHistories = flag.Int("cluster.activities", 1, "histories of TestActivityModel")

// modelMessage is a message as the model keeps it.
type modelMessage struct {
	id, room, root  engine.ID
	author          int
	mentions        []string // names, or room
	only, old, gone bool     // ThreadOnly; an aside by its data; deleted
}

type userAndID struct {
	user int
	id   engine.ID
}

// activityModel is a plain list of what was done, which it scans for every answer.
type activityModel struct {
	users    []*engine.Identity
	direct   engine.ID // of the first two users
	rooms    []engine.ID
	messages []*modelMessage         // in order of ID
	markers  map[userAndID]engine.ID // of rooms and threads
	follows  map[userAndID]bool
}

func (a *activityModel) roomsOf(user int) []engine.ID {
	return slices.DeleteFunc(slices.Clone(a.rooms), func(id engine.ID) bool { return id == a.direct && user > 1 })
}

func (m *modelMessage) namesUser(user int) bool {
	return slices.Contains(m.mentions, fmt.Sprint("user", user))
}

func (m *modelMessage) concerns(user int) bool {
	return m.author != user && !m.gone && (m.namesUser(user) || slices.Contains(m.mentions, "room"))
}

func (a *activityModel) replies(root engine.ID) []*modelMessage {
	return slices.DeleteFunc(slices.Clone(a.messages), func(m *modelMessage) bool { return m.root != root || m.gone })
}

func (a *activityModel) following(user int, root *modelMessage) bool {
	if said, ok := a.follows[userAndID{user, root.id}]; ok {
		return said
	}
	return root.room == a.direct || root.author == user ||
		slices.ContainsFunc(a.replies(root.id), func(m *modelMessage) bool { return m.author == user || m.namesUser(user) })
}

func (a *activityModel) unread(user int, m *modelMessage) bool {
	after := func(of engine.ID) bool { return m.id.Compare(a.markers[userAndID{user, of}]) > 0 }
	if !m.only && !after(m.room) || !after(m.root) {
		return false
	}
	return m.root.IsZero() || !slices.ContainsFunc(a.replies(m.root), func(r *modelMessage) bool { return r.author == user && r.id.Compare(m.id) >= 0 })
}

func count(c *engine.Counts, mention bool) {
	if c.Unread++; mention {
		c.Mentions++
	}
}

// expected returns the lines of a user's badges and activity.
func (a *activityModel) expected(user int) (lines []string) {
	var entries []string
	for _, room := range a.roomsOf(user) {
		var inRoom, inThreads engine.Counts
		for _, m := range a.messages {
			if m.room != room {
				continue
			}
			if !m.gone && m.author != user && !m.only && (!m.old || m.concerns(user)) && m.id.Compare(a.markers[userAndID{user, room}]) > 0 {
				count(&inRoom, m.concerns(user))
			}
			if m.concerns(user) {
				entries = append(entries, fmt.Sprint(m.id, " mention ", a.unread(user, m)))
			}
			var inThread engine.Counts
			replies, following := a.replies(m.id), a.following(user, m)
			for _, r := range replies {
				if a.unread(user, r) && (following || r.concerns(user)) {
					if count(&inThread, r.concerns(user)); r.only {
						count(&inThreads, r.concerns(user))
					}
				}
			}
			if following && len(replies) > 0 {
				entries = append(entries, fmt.Sprint(replies[len(replies)-1].id, " thread ", inThread.Unread > 0, " ", m.id, " ", len(replies), " ", inThread))
			}
		}
		lines = append(lines, fmt.Sprint(room, inRoom, inThreads))
	}
	slices.Sort(entries)
	slices.Reverse(entries)
	return append(lines, entries...)
}

// shown returns the same lines from a node.
func (a *activityModel) shown(n *node, user, limit int) (lines []string, err error) {
	var entries []string
	inThreads := map[engine.ID]engine.Counts{}
	for after := new(""); after != nil; {
		page, err := inbox.ListActivity(n.t.Context(), n.Engine, a.users[user], *after, limit)
		if err != nil {
			return nil, err
		}
		for _, e := range page.Items {
			line := fmt.Sprint(e.Message.ID, " ", e.Kind, " ", e.Unread)
			if e.Root != nil {
				line += fmt.Sprint(" ", e.Root.ID, " ", e.Root.Thread.Replies, " ", engine.Counts{Unread: e.State.Unread, Mentions: e.State.Mentions})
			}
			entries = append(entries, line)
		}
		for _, r := range page.Rooms {
			inThreads[r.Room] = r.Counts
		}
		after = page.Next
	}
	for _, room := range a.roomsOf(user) {
		v, err := n.Room(a.users[user], room)
		if err != nil {
			return nil, err
		}
		lines = append(lines, fmt.Sprint(room, engine.Counts{Unread: v.Unread, Mentions: v.Mentions}, inThreads[room]))
	}
	return append(lines, entries...), nil
}

// step does one thing as a user on a node. It concerns one of the messages that all nodes have.
func (a *activityModel) step(n *node, rng *rand.Rand, known []*modelMessage, changed map[userAndID]bool) (err error) {
	ctx, target, user := n.t.Context(), known[max(0, len(known)-1-rng.IntN(12))], rng.IntN(len(a.users))
	if target.room == a.direct {
		user %= 2
	}
	var mentions []string
	for range rng.IntN(5) - 2 {
		if name := []string{"user0", "user1", "user2", "room"}[rng.IntN(4)]; name != "user2" || target.room != a.direct {
			mentions = append(mentions, name)
		}
	}
	body := strings.Join(append([]string{"text"}, mentions...), " @")
	// Between two convergences each value that the last writer wins has one writer, and markers have many.
	first := func(k userAndID) bool { was := changed[k]; changed[k] = true; return !was }
	mark := func(of engine.ID) {
		k := userAndID{user, of}
		a.markers[k] = slices.MaxFunc([]engine.ID{a.markers[k], target.id}, engine.ID.Compare)
	}
	switch op := rng.IntN(12); {
	case op < 6:
		m := &modelMessage{room: target.room, author: user, mentions: mentions, only: op > 2, old: op == 2}
		post := engine.NewMessage{Room: m.room, Body: body, ThreadOnly: m.only}
		if m.root = target.root; op == 0 {
			m.root = engine.ID{}
		} else if m.root.IsZero() {
			m.root = target.id
		}
		if post.ReplyTo = m.root; m.old {
			post.Data = engine.AsideData
		}
		var stored engine.Message
		stored, _, err = n.Post(ctx, a.users[user], post)
		m.id, a.messages = stored.ID, append(a.messages, m)
	case op == 6 && !target.gone && first(userAndID{-1, target.id}):
		_, _, err = n.Edit(ctx, a.users[target.author], target.room, target.id, body)
		target.mentions = mentions
	case op == 7 && !target.gone && first(userAndID{-1, target.id}):
		_, err = n.Delete(ctx, a.users[target.author], target.room, target.id)
		target.gone = true
	case op == 8:
		_, err = n.MoveMarker(ctx, a.users[user], target.room, target.id, false)
		mark(target.room)
	case op == 9 && target.root.IsZero() && first(userAndID{user, target.id}):
		follow := rng.IntN(2) == 0
		_, err = n.FollowThread(ctx, a.users[user], target.room, target.id, follow)
		a.follows[userAndID{user, target.id}] = follow
	case op > 9 && !target.root.IsZero():
		_, err = seen.ReadThread(ctx, n.Engine, a.users[user], target.room, target.id)
		mark(target.root)
	}
	return err
}

// Users post, reply, edit, delete, read and follow, each time on a random one of three nodes, as with
// several devices. Every badge and every entry of the activity is compared with a plain scan.
func TestActivityModel(t *testing.T) {
	testenv.Long(t, "starts a cluster")
	t.Parallel()
	for seed := range testenv.Seeds(t, *activityHistories) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) { runActivityModel(t, rand.New(rand.NewPCG(seed, 37))) })
	}
}

func runActivityModel(t *testing.T, rng *rand.Rand) {
	first := openNode(t, vfs.NewMem(), engine.DurableLocal)
	nodes := []*node{first, openNode(t, vfs.NewMem(), engine.DurableLocal, first), openNode(t, vfs.NewMem(), engine.DurableLocal, first)}
	eventually(t, "linked", linked(nodes...))
	a := &activityModel{users: []*engine.Identity{first.AddUser("user0"), first.AddUser("user1"), first.AddUser("user2")}, markers: map[userAndID]engine.ID{}, follows: map[userAndID]bool{}}
	must := func(err error) {
		if t.Helper(); err != nil {
			t.Fatal(err)
		}
	}
	lobby := first.AddRoom("lobby", a.users[0])
	for _, who := range a.users[1:] {
		_, _, err := rooms.Join(t.Context(), first.Engine, who, lobby)
		must(err)
	}
	direct, _, err := rooms.DirectRoom(t.Context(), first.Engine, a.users[0], []engine.ID{a.users[1].User})
	must(err)
	a.direct, a.rooms = direct.ID, []engine.ID{lobby, direct.ID}
	for _, room := range []engine.ID{lobby, direct.ID, lobby} {
		m, _, err := first.Post(t.Context(), a.users[0], engine.NewMessage{Room: room, Body: "first"})
		must(err)
		a.messages = append(a.messages, &modelMessage{id: m.ID, room: room})
		for user, who := range a.users { // else a first post in the direct room would move the marker
			if slices.Contains(a.roomsOf(user), room) {
				_, err = first.MoveMarker(t.Context(), who, room, m.ID, false)
				must(err)
				a.markers[userAndID{user, room}] = m.ID
			}
		}
	}

	for round := range 40 {
		converge(t, nodes...)
		if round == 30 { // a new node derives all from the log or a snapshot
			nodes = append(nodes, openNode(t, vfs.NewMem(), engine.DurableLocal, first))
			converge(t, nodes...)
		}
		slices.SortFunc(a.messages, func(m, n *modelMessage) int { return m.id.Compare(n.id) })
		for user := range a.users {
			got, err := a.shown(nodes[(round+user)%len(nodes)], user, 1+rng.IntN(40))
			if want := a.expected(user); err != nil || !slices.Equal(got, want) {
				t.Fatalf("round %d, user %d: %v\n got %s\nwant %s", round, user, err, strings.Join(got, "\n"), strings.Join(want, "\n"))
			}
		}
		known, changed := slices.Clone(a.messages), map[userAndID]bool{}
		for range 6 {
			must(a.step(nodes[rng.IntN(3)], rng, known, changed))
		}
	}
}
