package storage

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/testenv/residue"
)

// scribe writes the events of one origin to a store.
type scribe struct {
	t     testing.TB
	s     *Store
	disk  vfs.FS
	stamp engine.Stamp
	tx    engine.Tx
	seq   uint64
}

func newScribe(t testing.TB, disk vfs.FS) *scribe {
	c := &scribe{t: t, s: openMem(t, disk), disk: disk, stamp: engine.StampAt(time.Unix(1_700_000_000, 0))}
	t.Cleanup(func() { noError(t, c.s.Close()) })
	c.s.searchMemory = 8 << 10
	c.s.Index()
	return c
}

func (c *scribe) add(kind engine.Kind, room, user engine.ID, payload any) engine.ID {
	c.t.Helper()
	var err error
	if c.tx == nil {
		c.tx, err = c.s.Begin()
		noError(c.t, err)
	}
	c.seq, c.stamp = c.seq+1, c.stamp+1<<16
	e := &engine.Event{Origin: 7, Seq: c.seq, Stamp: c.stamp, Kind: kind, Room: room, User: user, Payload: payload, Data: must(encMode.Marshal(payload))}
	_, _, err = c.tx.Append(e)
	noError(c.t, err)
	return e.ID()
}

func (c *scribe) post(room engine.ID, p *engine.Posted) engine.ID {
	return c.add(engine.KindPosted, room, ann, p)
}

// commit also waits for the search index.
func (c *scribe) commit() {
	c.t.Helper()
	if c.tx != nil {
		noError(c.t, c.tx.Commit())
		c.tx = nil
	}
	for x := c.s.indexer.Load(); !x.await(c.t.Context(), c.s.Position()); {
		noError(c.t, c.t.Context().Err())
	}
}

// chatter writes enough for several segments of the search index.
func (c *scribe) chatter() {
	for i := range 300 {
		c.post(lobby, &engine.Posted{Body: fmt.Sprint("everyday talk about number ", i)})
	}
	c.commit()
}

func (c *scribe) erase() Erased {
	c.t.Helper()
	c.commit()
	done, err := c.s.Erase(c.t.Context(), engine.MakeID(c.stamp, 7), nil)
	noError(c.t, err)
	return done
}

// onDisk returns those of the words that are in the store's files.
func (c *scribe) onDisk(words ...string) []string {
	c.t.Helper()
	found, err := residue.Find(c.disk, "data", words...)
	noError(c.t, err)
	return slices.DeleteFunc(slices.Clone(words), func(word string) bool {
		return !slices.ContainsFunc(found, func(f string) bool { return strings.HasSuffix(f, ": "+word) })
	})
}

func (c *scribe) wantGone(words ...string) {
	c.t.Helper()
	if found, err := residue.Find(c.disk, "data", words...); err != nil || len(found) > 0 {
		c.t.Errorf("still on the disk: %v, %v", found, err)
	}
}

var (
	ann, lobby   = engine.ID{0xA}, engine.ID{0xB}
	gone, closed = engine.ID{0xC}, engine.ID{0xD}
)

// secrets writes a word into each place that erasure must clear, and returns them with a function
// that deletes or replaces them.
func (c *scribe) secrets() (words []string, remove func()) {
	word := func(name string) string { words = append(words, "zq"+name); return "zq" + name }
	none := engine.ID{}
	c.add(engine.KindUserCreated, none, ann, &engine.UserCreated{Username: "ann", DisplayName: word("olddisplay"), Password: word("oldhash")})
	c.add(engine.KindUserCreated, none, gone, &engine.UserCreated{Username: word("username"), DisplayName: word("display"), Password: word("hash")})
	c.add(engine.KindUserUpdated, none, gone, &engine.UserUpdated{Username: new(word("renamed")), Password: new(word("newhash"))})
	c.add(engine.KindTokenIssued, none, gone, &engine.TokenIssued{Token: engine.MakeID(c.stamp+1, 7), Expires: 1 << 45, Agent: word("agent")})
	c.add(engine.KindUserBanned, none, gone, &engine.UserBanned{Reason: word("reason")})
	c.add(engine.KindRecordSet, none, gone, &engine.RecordSet{Type: "t", Key: word("userkey"), Sealed: []byte(word("sealed"))})
	c.add(engine.KindRecordSet, none, none, &engine.RecordSet{Type: "t", Value: word("record")})
	c.add(engine.KindRoomCreated, lobby, ann, &engine.RoomCreated{Name: "lobby", Topic: word("oldtopic")})
	c.add(engine.KindRoomCreated, closed, ann, &engine.RoomCreated{Name: word("roomname"), Topic: word("topic")})
	c.add(engine.KindRoomDetails, closed, ann, &engine.RoomDetails{Title: new(word("title"))})
	c.post(closed, &engine.Posted{Body: word("inroom")})
	files := []engine.Attachment{{ID: engine.ID{1}, Name: word("file") + ".pdf", Description: word("alt"), Hash: engine.FileHash{1}}}
	twice := &engine.Posted{Body: word("body"), Nonce: "n", Files: files, Data: `"` + word("data") + `"`}
	deleted, repeat := c.post(lobby, twice), c.post(lobby, twice)
	c.add(engine.KindAttached, lobby, ann, &engine.Attached{Message: repeat, Files: []engine.StoredFile{{Hash: engine.FileHash{1}, Size: 5}}})
	edited := c.post(lobby, &engine.Posted{Body: word("first"), Files: []engine.Attachment{{Name: "kept.png"}}, Data: `"` + word("olddata") + `"`})
	c.add(engine.KindEdited, lobby, ann, &engine.Edited{Message: edited, Body: word("second")})
	c.chatter()
	c.add(engine.KindEdited, lobby, ann, &engine.Edited{Message: deleted, Body: word("lastedit")})
	c.commit()
	return words, func() {
		c.add(engine.KindUserUpdated, none, ann, &engine.UserUpdated{DisplayName: new("Ann"), Password: new("hash")})
		c.add(engine.KindAccountSet, none, gone, &engine.AccountSet{Deleted: true})
		c.add(engine.KindRecordSet, none, none, &engine.RecordSet{Type: "t"})
		c.add(engine.KindRoomUpdated, lobby, ann, &engine.RoomUpdated{Topic: new("tea")})
		c.add(engine.KindRoomDeleted, closed, ann, &engine.RoomDeleted{})
		c.add(engine.KindDeleted, lobby, ann, &engine.Deleted{Message: deleted})
		c.add(engine.KindEdited, lobby, ann, &engine.Edited{Message: edited, Body: "zqshown"})
		c.add(engine.KindRecordSet, lobby, none, &engine.RecordSet{Type: engine.RecordMessageData, Message: edited, Value: "1"})
		c.commit()
	}
}

func TestErasureLeavesNothingOnDisk(t *testing.T) {
	t.Parallel()
	compact := func(c *scribe) { _, err := c.s.Compact(c.t.Context(), nil); noError(c.t, err) }
	for name, between := range map[string]func(c *scribe, remove func()){
		"in the write-ahead log": func(_ *scribe, remove func()) { remove() },
		"in tables":              func(c *scribe, remove func()) { compact(c); remove() },
		"in a log that is used again": func(c *scribe, remove func()) {
			for remove(); c.s.db.Metrics().Flush.Count < 4; {
				c.post(lobby, &engine.Posted{Body: "short"})
				c.commit()
				noError(c.t, c.s.flush())
			}
		},
		"compacted under a snapshot": func(c *scribe, remove func()) {
			snapshot := c.s.db.NewSnapshot()
			remove()
			_, err := c.s.Erase(c.t.Context(), lastPossibleID, func(p CheckProgress) {
				if p.Phase == "waiting" && snapshot != nil {
					compact(c)
					noError(c.t, snapshot.Close())
					snapshot = nil
				}
			})
			if noError(c.t, err); snapshot != nil {
				c.t.Fatal("the erasure did not wait for the snapshot")
			}
		},
		"as the bounds of a table": func(c *scribe, remove func()) {
			compact(c)
			noError(c.t, c.s.db.Delete(nameKey(spaceUser, "zqusername"), nil))
			compact(c)
			remove()
		},
		"from a peer that has not erased": func(c *scribe, remove func()) {
			remove()
			chunks := takeChunks(c.t, c.s, 4000)
			c.erase()
			install(c.t, c.s, chunks, 8000)
			if erased, err := c.s.HasErased(engine.MakeID(c.stamp, 7)); erased || err != nil {
				c.t.Errorf("erased after a snapshot: %v, %v", erased, err)
			}
		},
	} {
		t.Run(name, func(t *testing.T) {
			c := newScribe(t, vfs.NewMem())
			words, remove := c.secrets()
			if found := c.onDisk(words...); !slices.Equal(found, words) {
				t.Fatalf("before: found %v of %v", found, words)
			}
			if between(c, remove); !strings.Contains(name, "snapshot") {
				c.erase()
			}
			c.wantGone(words...)
			if kept := []string{"zqshown", "kept.png", "everyday"}; !slices.Equal(c.onDisk(kept...), kept) {
				t.Errorf("of %v only %v are left", kept, c.onDisk(kept...))
			}
			if size, err := c.s.FileBytes(ann); size != 0 || err != nil {
				t.Errorf("the hidden repeat still names %d bytes of files: %v", size, err)
			}
			if r := runCheck(t, c.s); !r.OK() || c.s.Format() != 1 {
				t.Errorf("format %d: %+v", c.s.Format(), r.Findings)
			}
		})
	}
}

// The search index is the only place with a word in lower case.
func TestErasureReplacesSegments(t *testing.T) {
	t.Parallel()
	c := newScribe(t, vfs.NewMem())
	c.add(engine.KindRoomCreated, lobby, ann, &engine.RoomCreated{Name: "lobby"})
	old := c.post(lobby, &engine.Posted{Body: "ZQOLD"})
	edited := c.post(lobby, &engine.Posted{Body: "ZQEDITED"})
	for range 4 {
		c.chatter()
	}
	recent := c.post(lobby, &engine.Posted{Body: "ZQRECENT"})
	c.commit()
	if found := c.onDisk("zqold", "zqedited"); len(found) != 2 {
		t.Fatalf("the index on disk has only %v", found)
	}
	c.add(engine.KindDeleted, lobby, ann, &engine.Deleted{Message: old})
	c.add(engine.KindDeleted, lobby, ann, &engine.Deleted{Message: recent})
	c.add(engine.KindEdited, lobby, ann, &engine.Edited{Message: edited, Body: "ZQNEW"})
	c.erase()
	c.chatter() // writes what was in memory
	c.chatter()
	c.wantGone("zqold", "zqedited", "zqrecent")
	if r := runCheck(t, c.s); !r.OK() || len(c.onDisk("zqnew")) != 1 {
		t.Errorf("the index lacks something: %+v", r.Findings)
	}
}

// The documents of edits have the names of the post's files.
func TestErasureRemovesFileNamesOfEdits(t *testing.T) {
	t.Parallel()
	c := newScribe(t, vfs.NewMem())
	c.add(engine.KindRoomCreated, lobby, ann, &engine.RoomCreated{Name: "lobby"})
	id := c.post(lobby, &engine.Posted{Body: "see", Files: []engine.Attachment{{Name: "ZQFILE.pdf"}}})
	for _, body := range []string{"loses", ""} {
		for range staleBlock/300 + 1 {
			c.chatter()
		}
		c.add(engine.KindEdited, lobby, ann, &engine.Edited{Message: id, Body: body})
	}
	c.chatter()
	if c.erase(); len(c.onDisk("zqfile")) == 0 {
		t.Fatal("the index lacks the name")
	}
	c.add(engine.KindDeleted, lobby, ann, &engine.Deleted{Message: id})
	c.erase()
	c.wantGone("zqfile")
}

func TestErasureKeepsAsidesInTheirThread(t *testing.T) {
	t.Parallel()
	c := newScribe(t, vfs.NewMem())
	c.add(engine.KindRoomCreated, lobby, ann, &engine.RoomCreated{Name: "lobby"})
	aside := c.post(lobby, &engine.Posted{Body: "so", ReplyTo: c.post(lobby, &engine.Posted{Body: "why?"}), Data: engine.AsideData})
	c.add(engine.KindDeleted, lobby, ann, &engine.Deleted{Message: aside})
	c.erase()
	if p, err := c.s.Posted(lobby, aside); err != nil || !p.Aside() || p.Body != "" {
		t.Errorf("%+v, %v", p, err)
	}
}

// What expires while an erasure replaces segments is left to the next one.
func TestExpiryDuringErasure(t *testing.T) {
	t.Parallel()
	c := newScribe(t, vfs.NewMem())
	c.add(engine.KindRoomCreated, lobby, ann, &engine.RoomCreated{Name: "lobby"})
	old := c.post(lobby, &engine.Posted{Body: "ZQOLD"})
	deleted := c.post(lobby, &engine.Posted{Body: "oops"})
	for range 3 {
		c.chatter()
	}
	c.add(engine.KindDeleted, lobby, ann, &engine.Deleted{Message: deleted})
	c.commit()
	_, err := c.s.Erase(t.Context(), lastPossibleID, func(p CheckProgress) {
		if p.Phase == "search" && p.Done == 1 {
			c.expire(lobby, old.Stamp()+1)
		}
	})
	noError(t, err)
	c.erase()
	c.wantGone("zqold")
}

func TestHoldSuspendsErasure(t *testing.T) {
	t.Parallel()
	c := newScribe(t, vfs.NewMem())
	_, remove := c.secrets()
	for _, room := range []engine.ID{lobby, closed} {
		c.add(engine.KindRecordSet, engine.ID{}, engine.ID{}, &engine.RecordSet{Type: engine.RecordHold, Key: room.String(), Value: "{}"})
	}
	remove()
	c.erase()
	held := []string{"zqbody", "zqfirst", "zqfile", "zqinroom", "zqroomname"}
	var files []engine.StoredFile
	noError(t, c.s.HeldFiles(func(f engine.StoredFile) error { files = append(files, f); return nil }))
	if found := c.onDisk(held...); !slices.Equal(found, held) || len(files) != 2 {
		t.Errorf("on hold: only %v and the files %v are left", found, files)
	}
	c.wantGone("zqusername")
	for _, room := range []engine.ID{lobby, closed} {
		c.add(engine.KindRecordSet, engine.ID{}, engine.ID{}, &engine.RecordSet{Type: engine.RecordHold, Key: room.String()})
	}
	c.erase()
	c.wantGone(held...)
}

func TestLateEventsNeedAnotherErasure(t *testing.T) {
	t.Parallel()
	c := newScribe(t, vfs.NewMem())
	c.chatter()
	order := engine.MakeID(c.stamp+2<<16, 9)
	want := func(when string, order engine.ID, want bool) {
		t.Helper()
		if got, err := c.s.HasErased(order); got != want || err != nil {
			t.Errorf("%s: %v, %v", when, got, err)
		}
	}
	want("at first", order, false)
	_, err := c.s.Erase(t.Context(), order, nil)
	noError(t, err)
	want("afterwards", order, true)
	want("a later order", lastPossibleID, false)
	c.chatter()
	want("after a late event", order, false)
	_, err = c.s.Erase(t.Context(), order, nil)
	noError(t, err)
	c.chatter()
	want("after later events", order, true)

	ctx, cancel := context.WithCancel(t.Context())
	if _, err := c.s.Erase(ctx, lastPossibleID, func(CheckProgress) { cancel() }); !errors.Is(err, context.Canceled) {
		t.Errorf("cancelled: %v", err)
	}
	want("after a cancelled erasure", lastPossibleID, false)
}

// TestEraseWhileNodesReport: one node erases before another's report of that erasure arrives, and one
// after. Both must drop the same earlier reports.
func TestEraseWhileNodesReport(t *testing.T) {
	t.Parallel()
	for _, format2 := range []bool{false, true} {
		var dumps [2]bytes.Buffer
		for late := range dumps {
			c := newScribe(t, vfs.NewMem())
			report := func(value string) engine.ID {
				defer c.commit()
				return c.add(engine.KindRecordSet, engine.ID{}, engine.ID{}, &engine.RecordSet{Type: engine.RecordErasure + "node", Key: "a", Value: value})
			}
			if format2 {
				c.add(engine.KindExpired, engine.ID{}, engine.ID{}, &engine.Expired{})
			}
			report(`"zqfirst"`)
			order := report(`"zqsecond"`)
			if late == 1 {
				report(`"third"`)
			}
			_, err := c.s.Erase(t.Context(), order, nil)
			if noError(t, err); late == 0 {
				report(`"third"`)
			}
			c.wantGone("zqfirst")
			noError(t, c.s.Dump(&dumps[late]))
		}
		if !bytes.Equal(dumps[0].Bytes(), dumps[1].Bytes()) {
			t.Errorf("I3: the stores differ:\n%s\n%s", &dumps[0], &dumps[1])
		}
	}
}

// A node that erases before the winning event of a token has arrived removes the agent of the other one.
// A node that has both must do the same, or their logs differ (I3).
func TestErasureOfARepeatedSignIn(t *testing.T) {
	c := newScribe(t, vfs.NewMem())
	token := engine.MakeID(c.stamp+1, 7)
	c.add(engine.KindTokenIssued, engine.ID{}, ann, &engine.TokenIssued{Token: token, Expires: 1 << 44, Agent: "zqloser"})
	c.add(engine.KindTokenIssued, engine.ID{}, ann, &engine.TokenIssued{Token: token, Expires: 1 << 45, Agent: "zqwinner"})
	c.commit()
	c.erase()
	c.wantGone("zqloser")
	if list, err := c.s.SignIns(ann); err != nil || len(list) != 1 || list[0].Agent != "zqwinner" {
		t.Errorf("the sign-ins are %v, %v", list, err)
	}
}
