package groups_test

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/groups"
	"github.com/klatch-chat/klatch/internal/features/notify"
	"github.com/klatch-chat/klatch/internal/testenv/enginetest"
)

// socket is a connection that keeps its frames.
type socket struct {
	mu     sync.Mutex
	frames [][]byte
}

func (*socket) Drained(context.Context) error  { return nil }
func (*socket) Close(engine.CloseCode, string) {}

func (s *socket) Send(frame []byte) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.frames = append(s.frames, frame)
}

func (s *socket) first(typ string) []byte {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, f := range s.frames {
		if strings.HasPrefix(string(f), `{"type":"`+typ+`"`) {
			return f
		}
	}
	return nil
}

type wire struct{}

func (wire) Encode(notice any) []byte {
	text, _ := json.Marshal(notice)
	return text
}

func (x team) connect(user engine.ID, cursor string) *socket {
	s := &socket{}
	session, err := x.Connect(x.T.Context(), &engine.Identity{User: user}, s, wire{}, cursor)
	x.Must(err)
	x.T.Cleanup(session.Close)
	return s
}

func TestMentionOfCrowd(t *testing.T) {
	for _, size := range []int{300, 3000} {
		t.Run(fmt.Sprint(size), func(t *testing.T) { mentionCrowd(t, size) })
	}
}

func mentionCrowd(t *testing.T, size int) {
	x := newTeam(t)
	staff := x.fill("staff", size)
	slices.SortFunc(staff, engine.ID.Compare)
	x.grant("staff", `"add":[]`)
	x.grant("others", `"add":["cyd"]`)
	last, sockets := staff[size-1], map[engine.ID]*socket{}
	for _, user := range slices.Concat(staff[size-64:], []engine.ID{x.Bob.User, x.Cyd.User}) {
		sockets[user] = x.connect(user, "")
	}
	var ready struct{ Cursor string }
	x.Must(json.Unmarshal(sockets[last].first("ready"), &ready))
	receives := func(s *socket, user engine.ID, typ string) *byte {
		t.Helper()
		var got engine.Message
		frame := s.first(typ)
		x.Must(json.Unmarshal(frame, &got))
		if slices.Contains(got.Mentions, user) == (user == x.Cyd.User) || got.Mentions[0] != x.Bob.User || got.MentionCount != size+1 || len(frame) > 2500 {
			t.Fatalf("%s receives %s", user, frame)
		}
		return &frame[0]
	}
	allReceive := func(typ string) {
		t.Helper()
		x.Succeeds(x.Settled(t.Context()))
		encoded := map[*byte]bool{}
		for user, s := range sockets {
			encoded[receives(s, user, typ)] = true
		}
		if len(encoded) > 5 {
			t.Errorf("%s was encoded %d times", typ, len(encoded))
		}
	}
	counts := func(want int) {
		t.Helper()
		for _, user := range staff {
			if u, err := x.Store().Unread(x.Tea, user); err != nil || u.Mentions != want {
				t.Fatalf("%s has %d mentions, want %d: %v", user, u.Mentions, want, err)
			}
		}
	}

	m := x.AddPost(x.Ann, x.Tea, "@staff and @bob")
	allReceive("message")
	receives(x.connect(last, ready.Cursor), last, "message") // from memory
	counts(1)
	rule := notify.NewRule(x.Engine, 0)
	posted, err := x.Storage.Posted(x.Tea, m.ID)
	x.Must(err)
	news, audience, err := rule.Candidates(&engine.Event{Origin: m.ID.Origin(), Stamp: m.ID.Stamp(), Room: x.Tea, User: m.User, Payload: posted})
	x.Must(err)
	subject, err := rule.Load(news)
	x.Must(err)
	if why, err := rule.Decide(subject, last); why != notify.Mention || len(audience.Users) != size+1 || audience.Rank(last) == notify.Named {
		t.Errorf("%d are notified, the last for %q with rank %d: %v", len(audience.Users), why, audience.Rank(last), err)
	}

	edit := func(who *engine.Identity, id engine.ID, body string) {
		_, _, err := x.Edit(t.Context(), who, x.Tea, id, body)
		x.Must(err)
	}
	edit(x.Ann, m.ID, "@bob and @staff")
	allReceive("message_edited")
	other := x
	other.Team = &enginetest.Team{T: t, Node: enginetest.Open(t, engine.Config{})}
	other.Learn(x.Node)
	receives(other.connect(last, ready.Cursor), last, "message") // from the log

	x.Do(enginetest.As(x.Root), "adminChangeCommunity", `{"mention_everyone":"moderators"}`)
	edit(x.Bob, x.AddPost(x.Bob, x.Tea, "@staff").ID, "@staff!")
	counts(1)
	edit(x.Ann, m.ID, "never mind")
	counts(0)

	for range 4 {
		x.AddPost(x.Ann, x.Tea, "@staff")
	}
	page, err := x.History(x.Ann, x.Tea, engine.Range{Limit: 50})
	if text := (wire{}).Encode(page); err != nil || len(page.Items) != 6 || len(text) > 6000 {
		t.Errorf("the history has %d messages in %d bytes: %v", len(page.Items), len(text), err)
	}
}

func TestMentionOfCrowdInThread(t *testing.T) {
	x := newTeam(t)
	staff := x.fill("staff", 300)
	x.grant("staff", `"add":[]`)
	root := x.AddPost(x.Bob, x.Tea, "a question").ID
	for _, body := range []string{"@staff", "@staff and @room"} {
		_, _, err := x.Post(t.Context(), x.Ann, engine.NewMessage{Room: x.Tea, Body: body, ReplyTo: root, ThreadOnly: true})
		x.Must(err)
	}
	counts := func(user engine.ID, want int) {
		t.Helper()
		if s, err := x.ThreadState(&engine.Identity{User: user}, x.Tea, root); err != nil || s.Unread != 2 || s.Mentions != want {
			t.Fatalf("%s has %+v, want %d mentions: %v", user, s, want, err)
		}
	}
	for _, user := range staff {
		counts(user, 2)
	}
	counts(x.Bob.User, 1)
	x.Must(x.Storage.LiveRepliesFor(staff[:1], x.Tea, root, func(r engine.Reply) bool {
		if len(r.Mentions) > 2 {
			t.Errorf("one reader gets %d mentions", len(r.Mentions))
		}
		return true
	}))
}

func TestManyGroups(t *testing.T) {
	x := newTeam(t)
	people := x.fill("staff", 30)
	x.Succeeds(x.Write(t.Context(), func(b *engine.Batch) (err error) {
		for i := 0; err == nil && i < 1998; i++ {
			name := fmt.Sprint("team", i)
			id := x.about(name).Object
			err = engine.RecordType[any]{Name: "server.group"}.SetIn(b, engine.OfServer, id.String(), map[string]any{"id": id, "name": name, "members": people})
		}
		return err
	}))
	x.set("last", `"add":["bob"]`)
	x.Refused(x.about(""), "adminSetGroup", `{"name":"beyond"}`, engine.CodeConflict)
	if got := x.AddPost(x.Ann, x.Tea, "@last").Mentions; !slices.Equal(got, []engine.ID{x.Bob.User}) {
		t.Errorf("a post mentions %v", got)
	}
	for op, limit := range map[string]int{"listGroupNames": 130_000, "listGroups": 460_000} {
		var list groups.GroupList
		text := x.Do(enginetest.As(x.Ann), op, "")
		if x.Must(json.Unmarshal([]byte(text), &list)); len(list.Items) != 2000 || len(text) > limit || list.Items[1].Partial != (op == "listGroups") {
			t.Errorf("%s has %d groups in %d bytes, such as %+v", op, len(list.Items), len(text), list.Items[1])
		}
	}
	for _, user := range people {
		x.Shows(x.about("staff"), "getGroup", user.String(), true)
	}
}
