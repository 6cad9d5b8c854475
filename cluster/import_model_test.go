package cluster

import (
	"bytes"
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"maps"
	"math/rand/v2"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/importer"
	chat "github.com/klatch-chat/klatch/internal/features/importer/record"
	"github.com/klatch-chat/klatch/internal/testenv"
	"github.com/klatch-chat/klatch/storage"
)

var importHistories = flag.Int("cluster.imports", 2, "random histories of TestImportModel")

var (
	importPeople = []string{"ann", "bob", "cy"} // cy writes nothing after the import, and reads nothing
	importRooms  = []chat.Room{
		{Key: "hall", Name: "hall", Access: chat.Public, Members: importPeople},
		{Key: "yard", Name: "yard", Access: chat.Private, Members: importPeople},
	}
	errInterrupted = errors.New("the import is interrupted")
)

// importModel is an export that grows, and the messages that the nodes must show.
type importModel struct {
	modelCluster
	export []chat.Message // in order of time
	done   int            // so many of them are imported
	posts  map[string]importedPost
	unread map[string]int // of cy, by room
}

// importedPost is a message by its key: its time if it is imported, and otherwise its nonce.
type importedPost struct {
	room, author, root string
	body               string // empty: it is deleted
	liked              bool   // by bob
	replies            int
}

func keyOf(m engine.Message) string {
	if m.ID.Origin().Imported() {
		return fmt.Sprint(m.At.Std().Unix())
	}
	return m.Nonce
}

// grow adds messages to the export. They mention cy, and some reply to a message of any age.
func (m *importModel) grow() {
	for range 50 + m.rng.IntN(150) {
		i := len(m.export)
		post := chat.Message{Room: pick(m.rng, importRooms).Key, Author: pick(m.rng, importPeople), Text: fmt.Sprint(i, " ", chat.Mention("cy"))}
		post.Time = time.Unix(1_500_000_000+int64(i), 0)
		if i > 0 && m.rng.IntN(3) == 0 {
			if root := pick(m.rng, m.export); root.Parent.Time.IsZero() {
				post.Room, post.Parent = root.Room, root.Ref
			}
		}
		if m.rng.IntN(2) == 0 {
			post.Reactions = []chat.Reaction{{Person: "bob", Emoji: "👍"}}
		}
		m.export = append(m.export, post)
	}
}

// bring imports the export on a node, and is interrupted after some messages unless they are all. With cut the
// node is cut off before its first message.
func (m *importModel) bring(n *node, reached int, cut bool) {
	alone := false
	server := &importer.Server{
		Engine: n.Engine, Store: n.store, Now: time.Now, MaxMessage: n.MaxMessage(),
		Apply: func(ctx context.Context, events []*engine.Event) error {
			if cut && !alone && events[0].Kind == engine.KindPosted {
				m.cut(n)
				alone = true
			}
			_, err := n.Apply(ctx, events)
			return err
		},
		Flush: func(ctx context.Context) error {
			if alone {
				return nil
			}
			return n.cluster.Flush(ctx)
		},
	}
	x, err := importer.NewExport(importer.Options{Format: "test"})
	check(m.t, err)
	defer x.Close()
	for _, name := range importPeople {
		check(m.t, x.Person(chat.Person{Key: name, Identity: name, Username: name}))
	}
	for _, room := range importRooms {
		check(m.t, x.Room(room))
	}
	for _, post := range m.export[:reached] {
		check(m.t, x.Message(post))
	}
	_, err = x.Run(m.t.Context(), importer.Target{Node: func(ctx context.Context, step string, query url.Values, body io.Reader) (io.ReadCloser, error) {
		if reached < len(m.export) && strings.HasPrefix(step, "finish") {
			return nil, errInterrupted
		}
		response, err := server.Serve(ctx, step, query, body)
		return io.NopCloser(bytes.NewReader(response)), err
	}})
	switch {
	case alone && err == nil:
		m.t.Fatal("an import that no other node has reports success")
	case !alone && !errors.Is(err, errInterrupted):
		check(m.t, err)
	}
	for ; m.done < reached; m.done++ {
		source := m.export[m.done]
		p := importedPost{room: source.Room, author: source.Author, body: fmt.Sprint(m.done, " @cy"), liked: len(source.Reactions) > 0}
		if !source.Parent.Time.IsZero() {
			p.root = fmt.Sprint(source.Parent.Time.Unix())
		}
		m.posts[fmt.Sprint(source.Time.Unix())] = p
	}
}

// history returns a node's messages in all rooms, which it may not have yet.
func (m *importModel) history(n *node) (all []engine.Message) {
	for _, room := range importRooms {
		id, err := n.store.RoomNamed(room.Name)
		if errors.Is(err, engine.ErrNotFound) {
			continue
		}
		check(m.t, err)
		for r := (engine.Range{Limit: engine.MaxPage}); ; {
			page, err := n.store.History(id, r, engine.ID{})
			check(m.t, err)
			if all = append(page.Items, all...); page.Prev == nil {
				break
			}
			r.Before = *page.Prev
		}
	}
	return all
}

func (m *importModel) user(n *node, name string) *engine.Identity {
	id, err := n.store.UserNamed(name)
	check(m.t, err)
	return &engine.Identity{User: id}
}

// act has users on one node reply to, react to and delete some of the first messages of the export. Each
// has one writer until the nodes have the same events again.
func (m *importModel) act(n *node, first int, changed map[string]bool) {
	shown := map[string]engine.Message{}
	for _, message := range m.history(n) {
		shown[keyOf(message)] = message
	}
	for range min(first, 15) {
		key := fmt.Sprint(pick(m.rng, m.export[:first]).Time.Unix())
		message, p, ctx := shown[key], m.posts[key], m.t.Context()
		if message.ID.IsZero() || p.body == "" || changed[key] {
			continue
		}
		var err error
		switch changed[key] = true; m.rng.IntN(3) {
		case 0:
			reply := importedPost{room: p.room, author: "ann", root: key, body: fmt.Sprint("live", len(m.posts))}
			_, _, err = n.Post(ctx, m.user(n, "ann"), engine.NewMessage{Room: message.Room, Body: reply.body, Nonce: reply.body, ReplyTo: message.ID})
			m.posts[reply.body] = reply
			m.unread[p.room]++
		case 1:
			_, err = n.React(ctx, m.user(n, "bob"), message.Room, message.ID, "👍", p.liked)
			p.liked = !p.liked
		default:
			_, err = n.Delete(ctx, m.user(n, p.author), message.Room, message.ID)
			p.body, p.liked = "", false
		}
		check(m.t, err)
		m.posts[key] = p
	}
}

// phase imports a later export on two nodes, one after the other. Either run may be interrupted. With split the
// first node is cut off before its first message, so both import the same. Its users leave those copies alone:
// they will be hidden, with what refers to them.
func (m *importModel) phase(split bool) {
	order, changed, first := m.rng.Perm(len(m.nodes)), map[string]bool{}, m.done
	for i, at := range order[:2] {
		m.grow()
		n, shared, alone := m.nodes[at], m.done, split && i == 0
		m.bring(n, min(len(m.export), first+1+m.rng.IntN(250)), alone)
		if !alone {
			shared = m.done
		}
		m.act(n, shared, changed)
	}
	if m.sync(); split { // replaces the replies with which the first run had got further
		m.bring(pick(m.rng, m.nodes), len(m.export), false)
		m.sync()
	}
}

// compare checks that a node shows exactly the model's messages, and that only live ones are unread.
func (m *importModel) compare(n *node) {
	want := maps.Clone(m.posts)
	for _, p := range m.posts {
		if root, ok := want[p.root]; ok && p.body != "" {
			root.replies++
			want[p.root] = root
		}
	}
	names := map[engine.ID]string{{}: ""} // of users, rooms and messages
	for _, name := range importPeople {
		names[m.user(n, name).User] = name
	}
	for _, room := range importRooms {
		id, err := n.store.RoomNamed(room.Name)
		check(m.t, err)
		names[id] = room.Name
		if unread, err := n.store.Unread(id, m.user(n, "cy").User); err != nil || unread.Messages != m.unread[room.Name] || unread.Mentions != 0 {
			m.t.Fatalf("unread in %s: %+v, want %d messages: %v", room.Name, unread, m.unread[room.Name], err)
		}
	}
	for _, message := range m.history(n) {
		key := keyOf(message)
		names[message.ID] = key
		got := importedPost{room: names[message.Room], author: names[message.User], root: names[message.ReplyTo], body: message.Body, liked: len(message.Reactions) > 0}
		if message.Thread != nil {
			got.replies = message.Thread.Replies
		}
		if got != want[key] { // also for a second copy
			m.t.Errorf("message %s is %+v, want %+v", key, got, want[key])
		}
		delete(want, key)
	}
	for key := range want {
		m.t.Errorf("message %s is missing", key)
	}
	if m.t.Failed() {
		m.t.FailNow()
	}
}

// Growing versions of one export are imported on random nodes, with interruptions and on both sides of a
// partition, while users reply to, react to and delete imported messages.
func TestImportModel(t *testing.T) {
	testenv.Long(t, "starts a cluster")
	t.Parallel()
	for seed := range testenv.Seeds(t, *importHistories) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			t.Parallel()
			m := &importModel{modelCluster: modelCluster{t: t, rng: rand.New(rand.NewPCG(seed, 41))}, posts: map[string]importedPost{}, unread: map[string]int{}}
			for range 3 {
				m.add(0)
			}
			const phases = 3 // each cut doubles the time until nodes dial again
			for phase := range uint64(phases) {
				m.phase(phase != (seed+1)%phases) // linked nodes take a second to pass an import on
				eventually(t, "linked", linked(m.nodes...))
				for _, n := range m.nodes {
					m.compare(n)
				}
			}
			converge(t, m.nodes...)
			if report, err := m.nodes[0].store.Check(t.Context(), storage.CheckOptions{}); err != nil || !report.OK() {
				t.Fatalf("the check: %+v, %v", report, err)
			}
		})
	}
}
