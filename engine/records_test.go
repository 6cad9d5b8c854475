package engine_test

import (
	"bytes"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/accounts"
	"github.com/klatch-chat/klatch/internal/features/rooms"
	"github.com/klatch-chat/klatch/storage"
)

var (
	notes   = engine.RecordType[string]{Name: "test.note", Limit: 3}
	secrets = engine.RecordType[string]{Name: "test.secret", Secret: true}
)

func (n *node) set(typ engine.RecordType[string], o engine.RecordOwner, key, value string) error {
	_, err := n.Update(n.t.Context(), func(u *engine.Update) error { return typ.Set(u, o, key, value) })
	return err
}

func (n *node) mustSet(typ engine.RecordType[string], o engine.RecordOwner, key, value string) {
	n.t.Helper()
	if err := n.set(typ, o, key, value); err != nil {
		n.t.Fatal(err)
	}
}

// wantRecord checks the record with the key "k"; "" means that there is none.
func wantRecord(t *testing.T, from engine.Reader, typ engine.RecordType[string], o engine.RecordOwner, want string) {
	t.Helper()
	if got, found, err := typ.Get(from, o, "k"); err != nil || got != want || found != (want != "") {
		t.Errorf("the record of %+v is %q, %v, %v; want %q", o, got, found, err, want)
	}
}

func TestRecordsEndWithTheirOwners(t *testing.T) {
	t.Parallel()
	n, ctx := openNode(t), t.Context()
	ann, bob := n.AddUser("ann"), n.AddUser("bob")
	room := n.AddRoom("tea", ann)
	first, second := n.AddPost(ann, room, "one").ID, n.AddPost(ann, room, "two").ID
	owners := []engine.RecordOwner{{Room: room, Message: first}, {Room: room, Message: second}, {Room: room}, {User: bob.User}, {}}
	for i, o := range owners {
		n.mustSet(notes, o, "k", "old")
		wantRecord(t, n.store, notes, o, "old")
		n.mustSet(notes, o, "k", fmt.Sprint(i))
	}
	for _, step := range []struct {
		left   int // the owners from this one on remain
		delete func() (engine.Receipt, error)
	}{
		{1, func() (engine.Receipt, error) { return n.Delete(ctx, ann, room, first) }},
		{3, func() (engine.Receipt, error) { return rooms.DeleteRoom(ctx, n.Engine, ann, room) }},
		{4, func() (engine.Receipt, error) {
			return accounts.DeleteAccount(ctx, n.Engine, engine.TheOperator, bob.User)
		}},
	} {
		if _, err := step.delete(); err != nil {
			t.Fatal(err)
		}
		for i, o := range owners {
			if i >= step.left {
				wantRecord(t, n.store, notes, o, fmt.Sprint(i))
				continue
			}
			wantRecord(t, n.store, notes, o, "")
			if err := n.set(notes, o, "k", "late"); !errors.Is(err, engine.ErrNotFound) {
				t.Errorf("a record of the deleted %+v: %v", o, err)
			}
		}
	}
}

func TestRefusedUpdateStoresNothing(t *testing.T) {
	t.Parallel()
	n := openNode(t)
	var server engine.RecordOwner
	n.mustSet(notes, server, "a", "1")
	before := n.Position()
	for name, c := range map[string]struct {
		keys  []string
		value string
		want  error
	}{
		"too many":     {[]string{"k", "b", "c"}, "1", engine.ErrRecordLimit},
		"a long key":   {[]string{"k", strings.Repeat("k", 601)}, "1", &engine.Error{Code: engine.CodeTooLarge}},
		"a long value": {[]string{"k"}, strings.Repeat("v", 4<<10), &engine.Error{Code: engine.CodeTooLarge}},
	} {
		_, err := n.Update(t.Context(), func(u *engine.Update) (err error) {
			for _, key := range c.keys {
				err = errors.Join(err, notes.Set(u, server, key, c.value))
			}
			return err
		})
		if !errors.Is(err, c.want) || !n.Position().Equal(before) {
			t.Errorf("%s: %v, and the position is %v, not %v", name, err, n.Position(), before)
		}
	}
}

// The limit holds for writes of one batch, too, and a removal makes room.
func TestRecordLimit(t *testing.T) {
	t.Parallel()
	n := openNode(t)
	var server engine.RecordOwner
	errs := make(chan error)
	for i := range 20 {
		go func() { errs <- n.set(notes, server, fmt.Sprint(i), "v") }()
	}
	refused := 0
	for range 20 {
		if errors.Is(<-errs, engine.ErrRecordLimit) {
			refused++
		}
	}
	list, err := notes.List(n.store, server)
	if err != nil || len(list) != notes.Limit || refused != 20-notes.Limit {
		t.Fatalf("%d refused; stored %v, %v", refused, list, err)
	}
	n.mustSet(notes, server, list[0].Key, "changed")
	if _, err := n.Update(t.Context(), func(u *engine.Update) error { return notes.Remove(u, server, list[1].Key) }); err != nil {
		t.Fatal(err)
	}
	n.mustSet(notes, server, "k", "new")
}

func TestSecretRecords(t *testing.T) {
	t.Parallel()
	const secret = "whsec-0123456789"
	fs := vfs.NewMem()
	n := openNodeOn(t, fs)
	owner := engine.RecordOwner{User: n.AddUser("ann").User}
	n.mustSet(secrets, owner, "k", secret)
	n.Stop()
	n = openNodeOn(t, fs) // with another key
	n.mustSet(secrets, engine.RecordOwner{}, "k", secret+"x")
	wantRecord(t, n.store, secrets, owner, secret)
	if users, err := n.store.Users(engine.ID{}, 10); err != nil || len(users) != 1 {
		t.Errorf("the keys count as users: %v, %v", users, err)
	}

	// An older version exports the events of records as they are in the log.
	for origin, seq := range n.Position().All() {
		for entry, err := range n.store.Events(origin, 0, seq) {
			data, _ := entry.AppendBinary(nil)
			if err != nil || bytes.Contains(data, []byte(secret)) || entry.Kind != engine.KindUserUpdated && bytes.Contains(data, []byte("record-key")) {
				t.Errorf("event %d has the secret, or its key outside a password: %v", entry.Seq, err)
			}
		}
	}
	for withSecrets, want := range map[bool]string{false: "", true: secret} {
		var file bytes.Buffer
		if _, err := n.store.Export(t.Context(), &file, storage.ExportOptions{Everything: true, Secrets: withSecrets}); err != nil {
			t.Fatal(err)
		}
		if strings.Contains(file.String(), "record-key") != withSecrets {
			t.Errorf("the export with secrets=%v:\n%s", withSecrets, &file)
		}
		imported, err := storage.Open("data", storage.Options{FS: vfs.NewMem(), Memory: 8 << 20})
		if err != nil {
			t.Fatal(err)
		}
		if _, err := imported.Import(t.Context(), &file, nil); err != nil {
			t.Error(err)
		}
		wantRecord(t, imported, secrets, owner, want)
		if err := imported.Close(); err != nil {
			t.Fatal(err)
		}
	}
}

// Each session receives the changes of its user's, its rooms' and the server's records, and no
// others: live, when it resumes from memory, and when it resumes from the log after a restart.
func TestRecordNotices(t *testing.T) {
	t.Parallel()
	type noteNotice struct {
		Type string `json:"type"`
		Body string `json:"body"`
	}
	fs := vfs.NewMem()
	open := func() *node {
		n := openNodeOn(t, fs)
		n.AddNotice(notes.Notice(func(r engine.Record[string], _ bool) any { return &noteNotice{"note", r.Value} }))
		return n
	}
	n := open()
	ann, bob := n.AddUser("ann"), n.AddUser("bob")
	room := n.AddRoom("tea", ann)
	message := n.AddPost(ann, room, "hi").ID
	wants := map[*engine.Identity][]string{ann: {"room", "message", "ann", "server"}, bob: {"bob", "server"}}
	live, cursors := map[*engine.Identity]*client{}, map[*engine.Identity]string{}
	for who := range wants {
		live[who] = n.connect(who, "")
		cursors[who] = live[who].await("ready", func(v notice) bool { return v.Type == "ready" }).Cursor
	}
	n.mustSet(notes, engine.RecordOwner{Room: room}, "k", "room")
	n.mustSet(notes, engine.RecordOwner{Room: room, Message: message}, "k", "message")
	n.mustSet(notes, engine.RecordOwner{User: ann.User}, "k", "ann")
	n.mustSet(notes, engine.RecordOwner{User: bob.User}, "k", "bob")
	n.mustSet(secrets, engine.RecordOwner{}, "k", "a type without a notice")
	n.mustSet(notes, engine.RecordOwner{}, "k", "server")
	check := func(how string, connect func(*engine.Identity) *client) {
		for who, want := range wants {
			c := connect(who)
			c.await("the last note", func(v notice) bool { return v.Body == "server" })
			var got []string
			for _, v := range c.all() {
				if v.Type == "note" {
					got = append(got, v.Body)
				}
			}
			if !slices.Equal(got, want) {
				t.Errorf("%s: received %q, want %q", how, got, want)
			}
		}
	}
	resume := func(who *engine.Identity) *client { return n.connect(who, cursors[who]) }
	check("live", func(who *engine.Identity) *client { return live[who] })
	check("from memory", resume)
	n.Stop()
	n = open()
	check("from the log", resume)
}
