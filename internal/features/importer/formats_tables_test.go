package importer

import (
	"errors"
	"maps"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/importer/record"
	"github.com/klatch-chat/klatch/internal/features/importer/tables"
	"github.com/klatch-chat/klatch/internal/testenv/enginetest"
)

// appTables is an export of CSV files, by table.
type appTables map[string]string

func smallApp() appTables {
	return appTables{
		"users":       "id,username,disabled\n1,ada,f\n2,bob,f\n3,eve,f\n",
		"rooms":       "id,key,title,private,direct\n1,tea,Tea,f,f\n2,staff,order-8,t,f\n3,,,f,t\n",
		"memberships": "room_id,user_id,role\n1,1,\n1,2,\n1,3,\n2,1,owner\n2,2,\n3,1,\n3,2,\n",
		"messages":    "id,room_id,user_id,body,created_at\n10,2,2,second,1600000000\n9,2,1,first,1600000000\n11,1,3,@room hi,1600000001\n12,3,1,psst,1600000002\n",
	}
}

func (a appTables) with(table, old, replacement string) appTables {
	a = maps.Clone(a)
	a[table] = strings.Replace(a[table], old, replacement, 1)
	return a
}

// appSite accepts "SUB ROOM ..." as a token.
type appSite struct {
	*site
	options tables.Options
}

func newAppSite(t *testing.T) appSite {
	t.Parallel()
	return appSite{site: newSite(t, enginetest.PlainTokens)}
}

func (s appSite) read(a appTables) *Export {
	files := fstest.MapFS{}
	for name, text := range a {
		files[name+".csv"] = &fstest.MapFile{Data: []byte(text)}
	}
	x := must(NewExport(Options{Format: "SQL", Files: s.options.Files}))
	s.t.Cleanup(func() { x.Close() })
	return must(x, tables.Read(s.t.Context(), files, s.options, x, func(string) {}))
}

func (s appSite) bring(a appTables) *Report {
	x := s.read(a)
	for _, account := range must(x.Run(s.t.Context(), Target{Node: s.node})) {
		if account.Unclaimed {
			s.t.Errorf("%s would get a link", account.Username)
		}
	}
	return &x.Report
}

func (s appSite) undo(a appTables) Undone { return must(s.read(a).Undo(s.t.Context(), s.node, false)) }

func (s appSite) signIn(token string) *engine.Identity {
	return must(s.Engine.Authenticate(s.t.Context(), token))
}

const hiddenRoom = "(hidden)"

// wantRead checks the messages that the user of a token finds in a room.
func (s appSite) wantRead(token, ref string, want ...string) {
	s.t.Helper()
	var got []string
	if id, err := s.Engine.FindRoomOf(s.signIn(token), ref); errors.Is(err, engine.ErrNotFound) {
		got = []string{hiddenRoom}
	} else {
		for _, m := range must(s.store.History(must(id, err), engine.Range{Limit: engine.MaxPage}, engine.ID{})).Items {
			if !m.Deleted {
				got = append(got, m.Body)
			}
		}
	}
	if !slices.Equal(got, want) {
		s.t.Errorf("%s reads %q in %s, want %q", token, got, ref, want)
	}
}

func (s appSite) wantName(token, want string) {
	s.t.Helper()
	if got := must(s.store.User(s.signIn(token).User)).Username; got != want {
		s.t.Errorf("%s signs in as %s, want %s", token, got, want)
	}
}

func (s appSite) wantReported(r *Report, reason string) {
	s.t.Helper()
	if !slices.ContainsFunc(r.Problems, func(p *Problem) bool { return strings.Contains(p.Reason, reason) }) {
		s.t.Errorf("the report lacks %q", reason)
	}
}

// happen stores an event as if another node had written it.
func (s appSite) happen(kind engine.Kind, room, user engine.ID, payload any) {
	l := log{origin: 7, seq: s.store.Position().Seq(7), stamp: s.Engine.Newest()}
	l.add(s.now(), kind, room, user, payload)
	must(0, s.Server.write(&l, 1))
}

func TestTablesLaterExport(t *testing.T) {
	s, a := newAppSite(t), smallApp()
	s.bring(a)
	s.wantName("2", "bob")
	s.wantRead("2", "key:staff", "first", "second")
	s.wantRead("3", "key:staff", hiddenRoom)
	s.wantRead("new", "tea", "@room hi")
	if sub, key := must(s.Engine.LoadAccount(s.user("bob").User)).Subject, must(s.Engine.KeyOf(must(s.store.RoomNamed("staff")))); sub != "2" || key != "staff" {
		t.Errorf("webhooks would name the subject %q and the key %q", sub, key)
	}

	later := a.with("memberships", "2,2,\n", "").with("users", "eve,f", "eve,t").with("users", "ada", "renamed").with("messages", "1600000000", "2020-09-13 14:26:40.0004+02")
	later["messages"] += "13,2,1,third,1600000003\n"
	r := s.bring(later)
	wantCount(t, r, record.KindMessage, Count{Imported: 1, Present: 4})
	wantCount(t, r, record.KindPerson, Count{Present: 3})
	wantCount(t, r, record.KindRoom, Count{Present: 3})
	s.wantReported(s.bring(a), StaysDisabled) // an older export lets nobody back in
	s.wantRead("1", "key:staff", "first", "second", "third")
	s.wantRead("2", "key:staff", hiddenRoom)
	if _, err := s.Engine.Authenticate(t.Context(), "3"); err == nil {
		t.Error("a disabled user signs in")
	}
}

func TestTablesAfterTokens(t *testing.T) {
	s, a := newAppSite(t), smallApp()
	s.signIn("2 key:staff key:tea")
	s.signIn("9 key:staff")
	for range 2 {
		r := s.bring(a)
		s.wantReported(r, "whose other members can read it")
		s.wantReported(r, "private here and stays so")
		s.wantName("2", "bob")
		s.wantRead("1", "key:staff", "first", "second")
		s.wantRead("3", "key:tea", "@room hi")
		s.wantRead("new", "key:tea", hiddenRoom)
		if title := must(s.store.Room(must(s.Engine.FindRoom("key:tea")))).Title; title != "Tea" {
			t.Errorf("the title is %q", title)
		}
		s.undo(a) // it leaves what the tokens have made
		s.wantRead("2", "key:staff")
		s.wantRead("9", "key:staff")
		s.wantRead("1", "key:staff", hiddenRoom)
	}
}

func TestTablesNamesGiveNoAccess(t *testing.T) {
	s, a := newAppSite(t), smallApp()
	squatter := s.addUser("ada")
	s.signIn("9 tea staff") // public rooms with these names
	a["users"] += "4,1,f\n"
	a["memberships"] += "2,77,\n"
	s.wantReported(s.bring(a), "name of another room")
	if s.signIn("1").User == squatter.User || s.user("ada").User != squatter.User {
		t.Error("a username has led to another's account")
	}
	s.wantBodies("tea")
	s.wantBodies("staff")
	for _, token := range []string{"9", "4", "ada", "01", "77"} {
		s.wantRead(token, "key:staff", hiddenRoom)
	}
	s.wantRead("5 order-8", "order-8") // the title of staff
}

func TestTablesKeyOfAnotherRoom(t *testing.T) {
	s := newAppSite(t)
	s.signIn("9 key:staff key:tea")
	s.wantReported(s.bring(smallApp()), KeyOfOthers)
	for _, room := range []string{"key:staff", "key:tea"} {
		s.wantRead("9", room)
		s.wantRead("1", room, hiddenRoom)
	}
}

func TestTablesUndo(t *testing.T) {
	s, a := newAppSite(t), smallApp()
	wrong := a.with("users", "bob,f", "oops,t").with("rooms", "order-8,t", "order-8,f")
	for range 2 {
		s.bring(wrong)
		s.wantReported(s.bring(a), PublicHere)
		if got := s.undo(wrong).Removed; !maps.Equal(got, map[string]int{"message": 4, "room": 2}) {
			t.Errorf("removed %v", got)
		}
		s.wantRead("1", "key:staff", hiddenRoom)
		wantCount(t, s.bring(a), record.KindMessage, Count{Imported: 4})
		s.wantName("2", "bob")
		s.wantRead("2", "key:staff", "first", "second")
		s.wantRead("3", "key:staff", hiddenRoom)
		s.undo(a)
		s.undo(a)
	}

	// A room with a new message stays, and closes.
	s.bring(wrong)
	s.happen(engine.KindPosted, must(s.Engine.FindRoom("key:staff")), s.signIn("3 key:staff").User, &engine.Posted{Body: "new"})
	s.undo(wrong)
	s.bring(a)
	s.wantRead("2", "key:staff", "first", "second", "new")
	s.wantRead("3", "key:staff", hiddenRoom)
}

func TestTablesDeletedHere(t *testing.T) {
	s, a := newAppSite(t), smallApp()
	s.bring(a)
	s.happen(engine.KindRoomDeleted, must(s.Engine.FindRoom("key:staff")), engine.ID{}, &engine.RoomDeleted{})
	s.happen(engine.KindAccountSet, engine.ID{}, s.signIn("3").User, &engine.AccountSet{Deleted: true})
	wantCount(t, s.bring(a), record.KindMessage, Count{Present: 1, Skipped: 3})
	s.wantRead("1", "key:staff", hiddenRoom)
	s.undo(a)
	s.bring(a)
	s.wantRead("1", "key:staff", "first", "second")
}

// The node may fail after any event of a plan, also when the keys need new rooms.
func TestTablesInterruptedPlan(t *testing.T) {
	s, a := newAppSite(t), smallApp()
	for stored, last := 1, false; !last; stored++ {
		p := must(s.decide(t.Context(), s.read(a).request(false), false))
		last, p.events = stored >= len(p.events), p.events[:min(stored, len(p.events))]
		must(0, s.Server.write(&p.log, writeEvents))
		s.bring(a)
		s.wantRead("2", "key:staff", "first", "second")
		s.wantRead("3", "key:staff", hiddenRoom)
		if got := s.undo(a).Removed["room"]; got != 2 {
			t.Fatalf("after %d events, the undo removed %d rooms", stored, got)
		}
	}
}
