package transcript

import (
	"archive/zip"
	"bytes"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/accounts"
	"github.com/klatch-chat/klatch/internal/features/archive"
	"github.com/klatch-chat/klatch/internal/features/rooms"
	"github.com/klatch-chat/klatch/internal/testenv"
)

// engine/api tests the audit log, and cli/e2e the command, moderators and an account on hold.

var operator = engine.TheOperator

func TestConversationsOfAPerson(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	hall := w.AddRoom("hall", w.ann, w.bob, w.cleo)
	w.post(w.bob, hall, "unrelated @ann")
	question := w.post(w.bob, hall, "question")
	w.reply(w.cleo, question, "guess")
	w.reply(w.ann, question, "answer")
	w.reply(w.bob, w.post(w.ann, hall, "news"), "thanks")

	direct := w.direct(w.bob, w.ann)
	received := w.post(w.bob, direct, "received", "contract ü.pdf")
	w.Succeeds(w.React(t.Context(), w.ann, direct, received.ID, "👍", false))
	left := w.private("left", w.bob, w.ann)
	w.post(w.bob, left, "before")
	w.Succeeds(rooms.Leave(t.Context(), w.Engine, w.ann, left))
	w.post(w.bob, left, "after")
	w.post(w.admin, w.private("shared", w.admin, w.ann), "shared")
	w.post(w.bob, w.direct(w.bob, w.cleo), "foreign")

	u := w.export(operator, "user=ann")
	u.wantTexts("question guess answer news thanks received before after shared")
	u.wantNowhere("unrelated", "foreign")
	u.wantIn("index.html", "the server", "operator", "@ann", "Direct messages of @ann, @bob", "outside those threads")
	u.wantIn(firstPage(direct), "👍 by @ann", "contract ü.pdf", fmt.Sprintf("%x", received.Files[0].Hash))
	u.wantIn(firstPage(left), "@ann", ", a member until 20")
	u.wantIn(archive.RoomFolder(direct)+archive.FilePath(&received, 0), "contract ü.pdf")
	if got := len(u.rows("participants")); got != 6 || u.Limited || u.Conversations != 4 || u.Files != 1 {
		t.Errorf("%d participants in %+v", got, u.Contents)
	}
	w.export(operator, "user=ann&room=hall").wantTexts("question guess answer news thanks")
	w.export(operator, "user=cleo&room=left").wantTexts("")
	w.export(operator, "room=left").wantTexts("before after")

	for _, query := range []string{"user=ann", "since=" + timeParameter(question.At)} {
		u = w.export(w.admin, query)
		u.wantTexts("question guess answer news thanks shared")
		u.wantNowhere(direct.String(), left.String(), "#left", "contract")
		u.wantIn("index.html", "An administrator made", "@admin")
	}
}

func TestRefusals(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.private("den", w.ann)
	for _, c := range []struct {
		who   *engine.Identity
		query string
		want  engine.Code
	}{
		{w.ann, "user=ann", engine.CodeForbidden},
		{w.admin, "user=ann&everything=true", engine.CodeForbidden},
		{w.admin, "room=den", engine.CodeNotFound},
		{operator, "room=" + engine.ID{1}.String(), engine.CodeNotFound},
		{operator, "", engine.CodeInvalidField},
		{operator, "user=&room=den", engine.CodeInvalidField},
		{operator, "user=nobody", engine.CodeInvalidField},
		{operator, "user=ann&time_zone=Mars", engine.CodeInvalidField},
		{operator, "user=ann&everything=yes", engine.CodeInvalidField},
		{operator, "since=2026-02-01T00:00:00Z&until=2026-01-01T00:00:00Z", engine.CodeInvalidField},
	} {
		var b bytes.Buffer
		var got *engine.Error
		if err := w.write(&b, c.who, c.query); !errors.As(err, &got) || got.Code != c.want || b.Len() > 0 {
			t.Errorf("%q: %d bytes and %v, want %s", c.query, b.Len(), err, c.want)
		}
	}
}

// A random history of replies, also to replies, against a model of what belongs to a person.
func TestThreadsHaveEachMessageOnce(t *testing.T) {
	t.Parallel()
	for seed := range uint64(testenv.Rounds(4, 50)) {
		rng := rand.New(rand.NewPCG(seed, 0))
		w := newWorld(t)
		people := []*engine.Identity{w.ann, w.bob, w.cleo, w.bob, w.cleo}
		hall := w.AddRoom("hall", w.ann, w.bob, w.cleo)
		var all []engine.Message
		for i := range 120 {
			n := engine.NewMessage{Room: hall, Body: fmt.Sprint("m", i)}
			if i > 0 && rng.IntN(4) > 0 {
				n.ReplyTo = all[rng.IntN(1+rng.IntN(i))].ID
			}
			all = append(all, w.send(people[rng.IntN(len(people))], n))
		}
		for i := range all {
			if all[i].Deleted = rng.IntN(5) == 0; all[i].Deleted {
				w.remove(w.admin, all[i])
			}
		}
		for _, everything := range []bool{false, true} {
			first, end := rng.IntN(30), len(all)-1-rng.IntN(30)
			period := all[first:end]
			roots := map[engine.ID]bool{}
			for _, m := range period {
				if m.User == w.ann.User {
					roots[m.ID] = true
					roots[m.ReplyTo] = !m.ReplyTo.IsZero()
				}
			}
			want := ""
			for _, m := range period {
				if (roots[m.ID] || roots[m.ReplyTo]) && (everything || !m.Deleted) {
					want += m.Body + " "
				}
			}
			query := fmt.Sprintf("user=ann&since=%s&until=%s&everything=%t", timeParameter(all[first].At), timeParameter(all[end].At), everything)
			w.export(operator, query).wantTexts(want)
			if t.Failed() {
				t.Fatalf("seed %d: %s", seed, query)
			}
		}
	}
}

func TestPeriodAndZone(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	room := w.direct(w.ann, w.bob)
	first := w.reply(w.bob, w.post(w.ann, room, "too-early"), "first")
	end := w.post(w.ann, room, "too-late")
	u := w.export(operator, "user=ann&time_zone=Asia/Kolkata&since="+timeParameter(first.At)+"&until="+timeParameter(end.At))
	u.wantTexts("first")
	u.wantNowhere("too-early", "too-late")
	local := first.At.Std().UTC().Add(330 * time.Minute)
	u.wantIn(firstPage(room), local.Format(time.TimeOnly), "Asia/Kolkata")
	u.wantIn("index.html", "From "+local.Format(time.DateTime)+" UTC+05:30")
	if row := u.rows("messages")[0]; row["time"] != local.Format(time.DateTime) || row["utc_offset"] != "UTC+05:30" {
		t.Errorf("the row is %v", row)
	}
}

func TestEverything(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	hall := w.AddRoom("hall", w.ann, w.bob)
	edited := w.post(w.ann, hall, "draft-1")
	w.edit(w.ann, edited, "draft-2")
	w.edit(w.ann, edited, "final")
	deleted := w.post(w.ann, hall, "rude", "proof.txt")
	w.edit(w.ann, deleted, "ruder")
	w.remove(w.admin, deleted)
	gone := w.private("gone", w.bob, w.ann)
	w.post(w.bob, gone, "of-a-deleted-room")
	w.Succeeds(rooms.DeleteRoom(t.Context(), w.Engine, w.bob, gone))

	for _, selection := range []string{"user=ann", "since=2020-01-01T00:00:00Z"} {
		u := w.export(operator, selection)
		u.wantTexts("final")
		u.wantNowhere("draft", "rude", "proof", "of-a-deleted-room", gone.String())

		u = w.export(operator, selection+"&everything=true")
		u.wantTexts("draft-1 draft-2 final rude ruder of-a-deleted-room")
		u.wantIn(firstPage(hall), "draft-1", "draft-2", "ruder", "Deleted by", "@admin")
		u.wantIn(firstPage(gone), "#gone", "Room deleted")
		u.wantIn(archive.RoomFolder(hall)+archive.FilePath(&deleted, 0), "proof.txt")
	}

	w.Succeeds(w.Storage.Erase(t.Context(), w.post(w.bob, hall, "order").ID, nil))
	u := w.export(operator, "since=2020-01-01T00:00:00Z&everything=true")
	u.wantNowhere("draft", "rude", "proof", "of-a-deleted-room", "#gone", "#~")
	u.wantIn(firstPage(hall), "final", "Its content is no longer stored")
	if u.Files != 0 {
		t.Errorf("after an erasure: %+v", u.Contents)
	}
}

func TestOnlyTheOperatorSeesNamesOfDeletedAccounts(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	den := w.private("den", w.admin, w.cleo)
	w.post(w.cleo, den, "farewell")
	w.Succeeds(accounts.DeleteAccount(t.Context(), w.Engine, operator, w.cleo.User))
	w.export(operator, "room=den").wantIn(firstPage(den), "farewell", "@cleo", "[deleted account]")
	for _, query := range []string{"room=den", "user=" + w.cleo.User.String()} {
		u := w.export(w.admin, query)
		u.wantTexts("farewell")
		u.wantNowhere("cleo")
	}
}

func TestUsersTextStaysText(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	hall := w.AddRoom("hall", w.ann)
	const markup = `<script>x</script>`
	w.post(w.ann, hall, markup, markup+".txt")
	w.post(w.ann, hall, "=1+1")
	long := strings.Repeat("日本", cellBytes/2)
	w.postMany(w.ann, hall, 1, long+"%d")
	u := w.export(operator, "room=hall")
	if texts := u.texts(); texts[0] != markup || texts[1] != "'=1+1" || len(texts) < 5 || strings.Join(texts[2:], "") != long+"0" {
		t.Errorf("the CSV has %.100q", texts)
	}
	if strings.Contains(u.files[firstPage(hall)], "<script") {
		t.Error("the page has a user's markup")
	}
}

// No cell may begin a formula, whichever separator the spreadsheet expects.
func FuzzQuoteCell(f *testing.F) {
	for _, text := range []string{"=1+1", " +1", "-2", "@a", "＝1", "\t=1", "\r=1", "a;=1", "a\n\n=1", `a;"=1`, "a;;-1;+1", "a - b", "a,=1"} {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		cell := quoteCell(text)
		for part := range strings.FieldsFuncSeq(cell, func(r rune) bool { return strings.ContainsRune(";\t\r\n", r) }) {
			if strings.IndexAny(strings.TrimLeft(part, `" `), "=+-@＝") == 0 {
				t.Errorf("%q becomes %s", text, cell)
			}
		}
		if plain := strings.NewReplacer("'", "", `"`, ""); plain.Replace(cell) != plain.Replace(text) {
			t.Errorf("%q loses text: %s", text, cell)
		}
	})
}

func TestMissingFileIsMarked(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.post(w.ann, w.AddRoom("hall", w.ann), "two files", "kept", "lost")
	delete(w.files, engine.DerivedID("upload", "lost"))
	u := w.export(operator, "user=ann")
	u.wantIn("index.html", "could not read 1 of the files")
	u.wantIn("messages-1.csv", "-1-kept\n", "-2-lost (could not be read)")
}

// Pages, CSV files, the index and one message's versions all continue in further files.
func TestLongTranscript(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	hall := w.AddRoom("hall", w.ann)
	const messages, edits, rooms = 2*archive.PageEntries + 1, 700, 2*archive.PageEntries + 1
	w.postMany(w.ann, hall, messages, "m%d")
	m := w.post(w.ann, hall, "v0")
	padding := strings.Repeat(" x", 4000)
	w.appendMany(edits, func(i int) *engine.Event {
		return &engine.Event{Kind: engine.KindEdited, Room: hall, User: w.ann.User, Payload: &engine.Edited{Message: m.ID, Body: fmt.Sprint("v", i+1, padding)}}
	})
	var want []string
	for i := range messages {
		want = append(want, fmt.Sprint("m", i))
	}
	want = append(want, fmt.Sprint("v", edits))
	for i := range edits {
		want = append(want, fmt.Sprint("v", i))
	}
	u := w.export(operator, "room=hall&everything=true")
	got := u.texts()
	for i := range got {
		got[i] = strings.TrimSuffix(got[i], padding)
	}
	if !slices.Equal(got, want) || u.files["messages-2.csv"] == "" {
		t.Errorf("%d of %d texts, in %d files", len(got), len(want), len(u.files))
	}
	for name, content := range u.files {
		if strings.HasSuffix(name, ".html") && len(content) > 2*archive.PageBytes {
			t.Errorf("%s has %d bytes", name, len(content))
		}
	}

	w.appendMany(2*rooms, func(i int) *engine.Event {
		e := &engine.Event{Kind: engine.KindPosted, Room: engine.DerivedID("room", fmt.Sprint(i/2)), User: w.bob.User, Payload: &engine.Posted{Body: "hi"}}
		if i%2 == 0 {
			e.Kind = engine.KindRoomCreated
			e.Payload = &engine.RoomCreated{Name: fmt.Sprint("r", i), Private: true}
		}
		return e
	})
	if u := w.export(operator, "user=bob"); u.Conversations != rooms || u.files["index-3.html"] == "" {
		t.Errorf("%d files for %+v", len(u.files), u.Contents)
	}
}

type writerFunc func([]byte) error

func (f writerFunc) Write(b []byte) (int, error) { return len(b), f(b) }

// An administrator who loses the room gets neither its later messages nor an archive that opens.
func TestRightsEndDuringTheExport(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	den := w.private("den", w.ann, w.admin)
	w.postMany(w.ann, den, 50*engine.MaxPage, "m%d")
	var b bytes.Buffer
	expel := sync.OnceFunc(func() { w.Succeeds(rooms.RemoveMember(t.Context(), w.Engine, w.ann, den, w.admin.User)) })
	err := w.write(writerFunc(func(p []byte) error {
		b.Write(p)
		if b.Len() > 2000 { // beyond README.txt
			expel()
		}
		return nil
	}), w.admin, "room=den")
	if !errors.Is(err, engine.ErrNotFound) || !strings.Contains(err.Error(), "continue in room") {
		t.Errorf("the export ends with %v", err)
	}
	if _, err := zip.NewReader(bytes.NewReader(b.Bytes()), int64(b.Len())); err == nil {
		t.Error("the archive opens")
	}
	if err := w.write(writerFunc(func([]byte) error { return io.ErrClosedPipe }), operator, "room=den"); !errors.Is(err, io.ErrClosedPipe) {
		t.Errorf("a client that leaves: %v", err)
	}
}
