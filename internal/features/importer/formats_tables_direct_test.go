package importer

import (
	"context"
	"io"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/importer/record"
	"github.com/klatch-chat/klatch/internal/features/rooms"
)

func (s appSite) direct(token, other string) engine.ID {
	view, _, err := rooms.DirectRoom(s.t.Context(), s.Engine, s.signIn(token), []engine.ID{s.signIn(other).User})
	return must(view, err).ID
}

// wantPosts checks the text, the names of the files and the data of each message.
func (s appSite) wantPosts(room engine.ID, want ...string) {
	s.t.Helper()
	var got []string
	for _, m := range must(s.store.History(room, engine.Range{Limit: engine.MaxPage}, engine.ID{})).Items {
		post := m.Body
		for _, f := range m.Files {
			post += "+" + f.Name
		}
		if !m.Deleted {
			got = append(got, post+string(m.Data))
		}
	}
	if !slices.Equal(got, want) {
		s.t.Errorf("the room has %q, want %q", got, want)
	}
}

const threeUsers = "id,name\n1,Ada\n2,Bob\n3,Eve\n"

func TestTablesSenderAndReceiver(t *testing.T) {
	s := newAppSite(t)
	a := appTables{"users": threeUsers, "messages": "id,senderId,receiverId,text,createdAt\n" +
		"1,1,2,hi,1600000001\n2,2,1,hello,1600000002\n3,3,1,psst,1600000003\n4,2,2,buy tea,1600000004\n5,99,2,from a deleted user,1600000005\n"}
	before := s.direct("1", "2")
	s.happen(engine.KindPosted, before, s.signIn("1").User, &engine.Posted{Body: "new"})
	for range 2 {
		wantCount(t, s.bring(a), record.KindMessage, Count{Imported: 5})
		wantCount(t, s.bring(a), record.KindMessage, Count{Present: 5})
		s.wantPosts(s.direct("2", "1"), "hi", "hello", "new")
		s.wantPosts(s.direct("1", "3"), "psst")
		s.wantPosts(s.direct("2", "3"))
		s.wantRead("2", "notes", "buy tea")
		s.wantRead("1", "notes", hiddenRoom)
		if members := must(s.store.Room(before)).Members; members != 2 {
			t.Errorf("the direct room has %d members", members)
		}
		s.undo(a)
		s.wantPosts(before, "new")
	}
}

func TestTablesFilesAndData(t *testing.T) {
	s := newAppSite(t)
	uploads := fstest.MapFS{"a.png": {Data: []byte("png")}, "large.png": {Data: make([]byte, 101)}}
	s.options.Files = uploads
	a := appTables{"users": threeUsers, "messages": `id,from,to,text,image,data,createdAt
1,1,2,,a.png,,1600000001
2,1,2,late,late.png,"{""n"": 1}",1600000002
3,1,2,,https://cdn.example/b.png,,1600000003
4,1,2,,"data:image/gif;base64,R0lG",,1600000004
5,1,2,,large.png,,1600000005
6,1,2,press,,"{""Klatch"":{}}",1600000006
7,1,2,long,,"""` + strings.Repeat("x", 5000) + `""",1600000007
`}
	r := s.bring(a)
	wantCount(t, r, record.KindMessage, Count{Imported: 5, Skipped: 2})
	wantCount(t, r, record.KindFile, Count{Imported: 2, Skipped: 3})
	s.wantReported(r, BadData)
	wantCount(t, s.bring(a), record.KindFile, Count{Present: 2, Skipped: 3})
	room := s.direct("1", "2")
	large := notePrefix + "`large.png`"
	s.wantPosts(room, "+a.png", "late\n\n"+notePrefix+"`late.png`"+`{"n":1}`, "https://cdn.example/b.png", "+file.gif", large)

	uploads["late.png"] = &fstest.MapFile{Data: []byte("png")}
	download := func(context.Context, record.File) (io.ReadCloser, error) {
		return io.NopCloser(strings.NewReader("png")), nil
	}
	for range 2 {
		must(s.read(a).Run(t.Context(), Target{Node: s.node, Download: download}))
		s.wantPosts(room, "+a.png", `late{"n":1}`, "+late.png", "https://cdn.example/b.png", "+b.png", "+file.gif", large)
	}

	s.options.Files, s.options.Undo = nil, true
	s.undo(a)
	s.wantPosts(room)
}

// v0.6.0 had no column for files, and skipped the messages without a text.
func TestTablesFilesOfEarlierImport(t *testing.T) {
	s := newAppSite(t)
	s.options.Files = fstest.MapFS{"a.png": {Data: []byte("png")}, "b.png": {Data: []byte("png")}}
	a := smallApp()
	a["messages"] = "id,room_id,user_id,body,created_at\n1,3,1,look,1600000001\n2,3,1,,1600000002\n"
	s.bring(a)
	a["messages"] = "id,room_id,user_id,body,created_at,image\n1,3,1,look,1600000001,a.png\n2,3,1,,1600000002,b.png\n"
	wantCount(t, s.bring(a), record.KindFile, Count{Imported: 2})
	wantCount(t, s.bring(a), record.KindFile, Count{Present: 2})
	s.wantPosts(s.direct("1", "2"), "look", "+a.png", "+b.png")
}

func TestTablesZoneAfterImportAsUTC(t *testing.T) {
	s := newAppSite(t)
	a := appTables{"users": threeUsers, "messages": "id,from,to,text,createdAt\n1,1,2,old,2024-05-17 09:30:00\n"}
	s.options.Zone = time.UTC
	s.bring(a)
	a["messages"] += "2,1,2,new,2024-05-18 09:30:00\n"
	s.options.Zone = time.FixedZone("", 9*3600)
	r := s.bring(a)
	wantCount(t, r, record.KindMessage, Count{Imported: 1, Present: 1})
	s.wantReported(r, KeepsTime)
	s.wantPosts(s.direct("1", "2"), "old", "new")
	withImage := appTables{"users": threeUsers, "messages": "id,from,to,text,createdAt,image\n1,1,2,old,2024-05-17 09:30:00,\"data:;base64,aGk=\"\n"}
	s.wantReported(s.bring(withImage), "undo that import first")
	s.undo(a)
	s.wantPosts(s.direct("1", "2"))
}

// VerbatimIDs reads mongoexport's CSV as v0.6.0 did.
func TestTablesMisreadIDs(t *testing.T) {
	const ada, room, post = "6b3b000000000000000000aa", "6b3b000000000000000000bb", "6b3b000000000000000000cc"
	a := appTables{
		"users":    "_id,username\nObjectId(" + ada + "),ada\n",
		"rooms":    "_id,private\nObjectId(" + room + "),false\n",
		"messages": "_id,room_id,user_id,body,createdAt\nObjectId(" + post + "),ObjectId(" + room + "),ObjectId(" + ada + "),hi,1600000000\n",
	}
	s := newAppSite(t)
	old := s
	old.options.VerbatimIDs = true
	wantRefusal := func(about string) {
		t.Helper()
		_, err := s.read(a).Run(t.Context(), Target{Node: s.node})
		if err == nil || !strings.Contains(err.Error(), "an earlier import gave this "+about) {
			t.Fatalf("want a refusal about the %s: %v", about, err)
		}
	}
	old.bring(a)
	wantRefusal("user")
	wantCount(t, old.bring(a), record.KindMessage, Count{Present: 1})
	s.happen(engine.KindAccountSet, engine.ID{}, s.user("ada").User, &engine.AccountSet{Deleted: true})
	wantRefusal("room")
	old.undo(a)
	s.bring(a)
	s.wantRead(ada, "key:"+room, "hi")
	s.wantName(ada, "ada")

	// With its own subjects and keys, such an import was right.
	a = a.with("users", "_id,username\n", "sub,_id,username\nbob,").with("rooms", "_id,private\n", "key,_id,private\ntea,")
	old.bring(a)
	wantCount(t, s.bring(a), record.KindMessage, Count{Present: 1})
}

func TestTablesMisreadDisplayName(t *testing.T) {
	s := newAppSite(t)
	s.bring(appTables{"users": "id,username,name\n1,ada,\"\\N\"\n", "rooms": "id\n7\n"})
	s.bring(appTables{"users": "id,username,name\n1,ada,\\N\n", "rooms": "id\n7\n"})
	if got := must(s.store.User(s.signIn("1").User)).DisplayName; got != "ada" {
		t.Errorf("the display name is %q", got)
	}
}
