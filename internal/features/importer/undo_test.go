package importer

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net/url"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
	"github.com/klatch-chat/klatch/internal/features/accounts"
	"github.com/klatch-chat/klatch/internal/features/erasure"
	"github.com/klatch-chat/klatch/internal/features/importer/record"
	"github.com/klatch-chat/klatch/internal/features/pins"
	"github.com/klatch-chat/klatch/internal/features/rooms"
	"github.com/klatch-chat/klatch/internal/testenv"
	"github.com/klatch-chat/klatch/storage"
)

func (s *site) exportOf(c chat) *Export {
	x := s.newExport(Options{Format: "test"})
	for _, name := range c.people {
		s.check(x.Person(record.Person{Key: name, Identity: name, Username: name}))
	}
	for _, r := range c.rooms {
		s.check(x.Room(r))
	}
	for _, m := range c.messages {
		s.check(x.Message(m))
	}
	return x
}

// takeBack undoes an import, after a dry run that must say the same and store nothing.
func (s *site) takeBack(c chat) Undone {
	s.t.Helper()
	x, before := s.exportOf(c), s.store.Position()
	planned := must(x.Undo(s.t.Context(), s.node, true))
	if !s.store.Position().Equal(before) {
		s.t.Error("a dry run has stored events")
	}
	done := must(x.Undo(s.t.Context(), s.node, false))
	if !reflect.DeepEqual(planned, done) {
		s.t.Errorf("the dry run says %+v, the undo %+v", planned, done)
	}
	return done
}

// wantUndone compares the numbers of removed messages, rooms, accounts and mappings.
func wantUndone(t *testing.T, u Undone, want string) {
	t.Helper()
	if fmt.Sprint(u.Removed["message"], u.Removed["room"], u.Removed["account"], u.Removed["mapping"]) != want {
		t.Errorf("%+v, want %s removed", u, want)
	}
}

// describe returns what people can see of the chat, without IDs.
func (s *site) describe() string {
	var all []string
	names := map[engine.ID]string{}
	for _, id := range must(s.store.Users(engine.ID{}, 100)) {
		if a := must(s.store.Account(id)); !a.Deleted {
			names[id], all = a.Username, append(all, fmt.Sprintln(a.Username, a.DisplayName, a.Role, a.Disabled))
		}
	}
	if list, _ := s.store.Record(engine.ID{}, engine.ID{}, "category.list", ""); len(list.Value) > len("[]") {
		all = append(all, list.Value)
	}
	for _, id := range must(s.store.Rooms(engine.ID{}, 100)) {
		var members []string
		for _, m := range must(s.store.Members(id, engine.ID{}, 100)) {
			members = append(members, fmt.Sprint(m.Username, "/", m.RoomRole, "/", must(s.store.Unread(id, m.ID)).Messages))
		}
		slices.Sort(members)
		r, pinned := must(s.store.Room(id)), must(pins.In(s.store, id))
		category, _ := s.store.Record(engine.ID{}, engine.ID{}, "category.room", id.String())
		text := fmt.Sprintln(r.Name, r.Title, r.Topic, r.Private, category.Value, members)
		for after := new(engine.MakeID(1, 0)); after != nil; {
			page := must(s.store.History(id, engine.Range{After: *after}, engine.ID{}))
			for _, m := range page.Items {
				if !m.Deleted {
					names[m.ID] = m.Body
					text += fmt.Sprintln(" ", m.At, names[m.User], m.Body, names[m.ReplyTo], m.ThreadOnly, m.EditedAt, m.Reactions, len(m.Files), pinned[m.ID])
				}
			}
			after = page.Next
		}
		all = append(all, text)
	}
	slices.Sort(all)
	return strings.Join(all, "")
}

func (s *site) wantChat(want string) {
	s.t.Helper()
	if got := s.describe(); got != want {
		s.t.Fatalf("the chat is\n%s\nwant\n%s", got, want)
	}
}

func (s *site) write(who string, room, replyTo engine.ID) {
	_, _, err := s.Engine.Post(s.t.Context(), s.user(who), engine.NewMessage{Room: room, Body: "live", ReplyTo: replyTo})
	s.check(err)
}

func randomChat(rng *rand.Rand) chat {
	c := chat{people: []string{"ann", "bob", "cy", "di"}, rooms: []record.Room{
		room("general", record.Public, "ann", "bob", "cy", "di"), room("new", record.Public, "bob", "cy"), room("hr", record.Private, "ann", "cy"),
		room("d1", record.Direct, "ann", "bob"), room("d2", record.Direct, "cy", "di"), room("d3", record.Direct, "di"),
	}}
	c.rooms[1].Category = "Teams"
	roots := map[string]record.Ref{}
	for i := range 60 {
		r := c.rooms[i%len(c.rooms)]
		m := say(r.Key, r.Members[rng.IntN(len(r.Members))], i, strings.Repeat(fmt.Sprint("word", i, " "), 1+rng.IntN(5)))
		if m.Edited, m.Pinned = rng.IntN(4) == 0, rng.IntN(4) == 0; rng.IntN(3) == 0 {
			m.Parent = roots[r.Key]
		} else {
			roots[r.Key] = m.Ref
		}
		for _, who := range r.Members[rng.IntN(len(r.Members)+1):] {
			m.Reactions = append(m.Reactions, record.Reaction{Person: who, Emoji: "👍"})
		}
		m.Files = slices.Repeat([]record.File{{Name: "a", URL: "a"}}, rng.IntN(2))
		c.messages = append(c.messages, m)
	}
	return c
}

// An undo that the node's death interrupts at any commit, and that is repeated, gives the chat from before the
// import. A new import then gives the chat from before the undo, also with what people had written.
func TestImportUndoImport(t *testing.T) {
	for seed := range uint64(testenv.Rounds(10, 30)) {
		rng, s, ctx := rand.New(rand.NewPCG(seed, 2)), newSite(t), t.Context()
		s.MaxMessage = 24 // splits some
		general, _, err := rooms.CreateRoom(ctx, s.Engine, s.addUser("boss"), rooms.NewRoom{Name: "general"})
		s.check(err)
		s.write("boss", general.ID, engine.ID{})
		c, before, apply := randomChat(rng), s.describe(), s.Apply
		to := Target{Accounts: map[string]string{"ann": "boss"}, Download: func(context.Context, record.File) (io.ReadCloser, error) {
			return io.NopCloser(strings.NewReader("a")), nil
		}}
		must(s.try(c, to))
		for round := range 3 {
			for range 2 * round {
				list := slices.DeleteFunc(s.history([]string{"general", "hr"}[rng.IntN(2)]), func(m engine.Message) bool { return m.Deleted })
				m := list[rng.IntN(len(list))]
				s.write("boss", m.Room, m.ID)
			}
			imported, commits := s.describe(), int(seed%10)
			s.Apply = func(ctx context.Context, events []*engine.Event) error {
				if commits--; commits < 0 {
					return errCut
				}
				return apply(ctx, events)
			}
			if _, err := s.exportOf(c).Undo(ctx, s.node, false); errors.Is(err, errCut) != (commits < 0) {
				t.Fatalf("seed %d: %v", seed, err)
			}
			s.Apply = apply
			if s.takeBack(c); round == 0 {
				s.wantChat(before)
				must(s.store.Erase(ctx, engine.MakeID(s.Engine.Newest()+1, 0), nil))
			}
			must(s.try(c, to))
			wantCount(t, must(s.try(c, to)), record.KindMessage, Count{Present: len(c.messages)})
			s.wantChat(imported)
		}
		if report := must(s.store.Check(ctx, storage.CheckOptions{})); !report.OK() {
			t.Fatalf("seed %d: %+v", seed, report)
		}
	}
}

func TestUndoLeavesWhatPeopleDid(t *testing.T) {
	s, ctx := newSite(t), t.Context()
	c := chat{
		people: []string{"ann", "bob", "cy", "di", "eve"},
		rooms:  []record.Room{room("a", record.Public), room("d", record.Direct, "ann", "eve")},
		messages: []record.Message{
			say("a", "bob", 1, "root"), say("a", "cy", 2, "goes"), say("a", "ann", 3, "typo"), say("a", "ann", 4, "regret"), say("d", "eve", 5, "psst"),
		},
	}
	s.bring(c)
	ann, list := s.user("ann"), s.history("a")
	s.write("ann", list[0].Room, list[0].ID)
	_, _, err := s.Engine.Edit(ctx, ann, list[0].Room, list[2].ID, "fixed")
	s.check(err)
	must(s.Engine.Delete(ctx, ann, list[0].Room, list[3].ID))
	_, _, err = accounts.ChangeAccount(ctx, s.Engine, engine.TheOperator, s.user("eve").User, accounts.AccountChange{Password: new("correct horse")})
	s.check(err)
	direct := func(name string) engine.ID {
		r, _, err := rooms.DirectRoom(ctx, s.Engine, ann, []engine.ID{s.user(name).User})
		s.check(err)
		return r.ID
	}
	s.write("ann", direct("di"), engine.ID{})

	wantUndone(t, s.takeBack(c), "2 0 1 0") // only cy goes
	s.wantSaid("a", "bob: root", "ann: fixed (edited)", "ann: live")
	s.write("eve", direct("eve"), engine.ID{})
	s.bring(c)
	s.wantSaid("a", "bob: root", "cy: goes", "ann: fixed (edited)", "ann: live")
}

func TestUndoCorrectsMappings(t *testing.T) {
	s := newSite(t)
	adam := s.addUser("adam")
	s.addUser("lovelace")
	s.addUser("robert")
	c := chat{[]string{"ada", "bob"}, []record.Room{room("hr", record.Private, "ada", "bob")}, []record.Message{say("hr", "ada", 1, "a"), say("hr", "bob", 2, "b")}}
	hr := must(s.try(c, Target{Accounts: map[string]string{"ada": "adam"}})).Rooms[0].ID
	s.write("bob", hr, engine.ID{})
	if wantUndone(t, s.takeBack(c), "2 0 0 1"); must(s.store.Role(hr, adam.User)) != engine.RoleNone {
		t.Error("the wrong account is still in the room")
	}
	must(s.try(c, Target{Accounts: map[string]string{"ada": "lovelace", "bob": "robert"}}))
	s.wantSaid("hr", "lovelace: a", "robert: b", "bob: live")
	if _, err := s.try(c, Target{Accounts: map[string]string{"bob": "adam"}}); err == nil {
		t.Error("a mapping changes without an undo")
	}
}

func TestUndoLeavesOtherExports(t *testing.T) {
	s := newSite(t)
	older := chat{[]string{"ann", "bob"}, []record.Room{room("hr", record.Private, "ann", "bob")}, []record.Message{say("hr", "ann", 1, "a")}}
	later := chat{older.people, older.rooms, []record.Message{say("hr", "bob", 2, "b")}}
	s.bring(older)
	before := s.describe()
	s.bring(later)
	s.takeBack(later)
	s.wantChat(before)
}

func TestUndoLeavesThePeopleOfOtherExports(t *testing.T) {
	s, people := newSite(t), []string{"ada", "bob", "carl", "idle"}
	s.addUser("boss")
	empty := s.describe()
	first := chat{people, []record.Room{room("a", record.Public, "ada", "bob", "carl")}, []record.Message{say("a", "bob", 1, "one")}}
	other := chat{append(people, "zed"), []record.Room{room("b", record.Public, "bob", "zed")}, []record.Message{say("b", "bob", 2, "two")}}
	must(s.try(first, Target{Accounts: map[string]string{"ada": "boss"}}))
	before := s.describe()
	wantUndone(t, s.takeBack(other), "0 0 0 0") // it was never imported
	s.bring(other)
	wantUndone(t, s.takeBack(other), "1 1 1 0")
	s.wantChat(before)

	// A later export that has all of the first takes that with it.
	first.messages = append(first.messages, say("a", "ada", 3, "three"))
	s.bring(first)
	wantUndone(t, s.takeBack(first), "2 1 3 1")
	if s.wantChat(empty); len(must(manifests.List(s.store, engine.OfServer))) > 0 {
		t.Error("manifests are left")
	}
}

func TestUndoLeavesTheMembersOfAnEarlierVersion(t *testing.T) {
	s, people := newSite(t), []string{"bob", "carl"}
	s.bring(chat{people, []record.Room{room("a", record.Public, people...)}, []record.Message{say("a", "bob", 1, "one")}})
	for _, m := range must(manifests.List(s.store, engine.OfServer)) {
		must(s.Engine.Update(t.Context(), func(u *engine.Update) error { return manifests.Remove(u, engine.OfServer, m.Key) }))
	}
	wantUndone(t, s.takeBack(chat{people: people}), "0 0 0 0")
}

func TestUndoneAccountsAreNotListed(t *testing.T) {
	s, c := newSite(t), chat{}
	s.addUser("boss")
	must(accounts.DeleteAccount(t.Context(), s.Engine, engine.TheOperator, s.addUser("left").User))
	for i := range manifestIDs + 1 {
		c.people = append(c.people, fmt.Sprint("user", i))
	}
	s.bring(c)
	s.takeBack(c)
	if list, next, err := accounts.FilterAccounts(s.Engine, engine.TheOperator, feature.ListFilter{}, engine.ID{}, 3); len(list) != 2 || !next.IsZero() {
		t.Errorf("the list is %+v, then %s: %v", list, next, err)
	}
}

func TestUndoOfTwoExportsInOneRoom(t *testing.T) {
	s := newSite(t)
	first := chat{[]string{"ann"}, []record.Room{room("a", record.Public)}, []record.Message{say("a", "ann", 1, "one")}}
	other := chat{[]string{"bob"}, []record.Room{room("A", record.Public)}, []record.Message{say("A", "bob", 2, "two")}}
	s.bring(first)
	s.bring(other)
	s.takeBack(other)
	s.wantSaid("a", "ann: one")
	s.takeBack(first)
	s.bring(other)
	s.wantSaid("a", "bob: two")
}

// A hold or a reply that arrives after the undo has judged a room still counts.
func TestUndoLooksAgain(t *testing.T) {
	for _, held := range []bool{true, false} {
		s, c := newSite(t), chat{[]string{"ann", "bob"}, []record.Room{room("a", record.Private, "ann", "bob")}, []record.Message{say("a", "ann", 1, "root")}}
		id, want := s.bring(c).Rooms[0].ID, ""
		must(s.exportOf(c).Undo(t.Context(), func(ctx context.Context, step string, query url.Values, body io.Reader) (io.ReadCloser, error) {
			s.Away = func() string {
				if step != stepUndoRoom || want != "" {
					return ""
				}
				if held {
					must(s.Engine.Update(ctx, func(u *engine.Update) error {
						return erasure.Holds.Set(u, engine.OfServer, id.String(), erasure.Hold{})
					}))
				} else {
					s.write("bob", id, s.history("a")[0].ID)
				}
				want = s.describe()
				return ""
			}
			return s.node(ctx, step, query, body)
		}, false))
		s.wantChat(want)
	}
}
