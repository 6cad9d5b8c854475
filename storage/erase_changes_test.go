package storage

import (
	"fmt"
	"testing"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/klatch-chat/klatch/engine"
)

// wantErasedWhole fails if an examination of all events finds more than the last erasure.
func wantErasedWhole(t testing.TB, s *Store, order engine.ID) {
	t.Helper()
	noError(t, s.db.Delete(localKey(localExamined), pebble.NoSync))
	more, err := s.Erase(t.Context(), order, nil)
	noError(t, err)
	if more != (Erased{}) {
		t.Errorf("an examination of all events has erased more: %+v", more)
	}
}

func (c *scribe) wantErased(what string, want Erased) {
	c.t.Helper()
	if got := c.erase(); got != want {
		c.t.Errorf("after %s: %+v, want %+v", what, got, want)
	}
	wantErasedWhole(c.t, c.s, engine.MakeID(c.stamp, 7))
}

func TestErasureExaminesWhatHasChanged(t *testing.T) {
	t.Parallel()
	c := newScribe(t, vfs.NewMem())
	secret := c.post(lobby, &engine.Posted{Body: "zqsecret"})
	c.add(engine.KindExpired, engine.ID{}, engine.ID{}, &engine.Expired{})
	const readers = 1000
	for i := range readers {
		c.add(engine.KindRead, lobby, engine.ID{1, byte(i >> 8), byte(i)}, &engine.Read{Message: secret})
	}
	c.erase()

	c.add(engine.KindDeleted, lobby, ann, &engine.Deleted{Message: secret})
	lookups := func() uint64 { return c.s.cache.hits.Load() + c.s.cache.misses.Load() }
	before := lookups()
	c.erase()
	c.wantGone("zqsecret")
	if n := lookups() - before; n > readers/10 {
		t.Errorf("%d lookups after one deletion", n)
	}
}

func TestLaterEventsMakeExaminedOnesObsolete(t *testing.T) {
	t.Parallel()
	c := newScribe(t, vfs.NewMem())
	set := func(user engine.ID, typ, key, value string) {
		c.add(engine.KindRecordSet, engine.ID{}, user, &engine.RecordSet{Type: typ, Key: key, Value: value})
	}
	root := c.post(lobby, &engine.Posted{Body: "root"})
	reply := c.post(lobby, &engine.Posted{Body: "reply", ReplyTo: root})
	last := c.post(lobby, &engine.Posted{Body: "last"})
	c.add(engine.KindExpired, engine.ID{}, engine.ID{}, &engine.Expired{})
	c.add(engine.KindRead, lobby, ann, &engine.Read{Message: root})
	c.add(engine.KindReacted, lobby, ann, &engine.Reacted{Message: root, Emoji: "👍"})
	c.add(engine.KindEdited, lobby, ann, &engine.Edited{Message: last, Body: "second"})
	set(ann, "note", "a", `"first"`)
	set(ann, "note", "b", `"first"`)
	set(ann, engine.RecordThreadRead, lobby.String()+"/"+root.String(), fmt.Sprintf("%q", reply))
	c.wantErased("the history", Erased{Blanked: 1})

	c.add(engine.KindRead, lobby, ann, &engine.Read{Message: last})
	c.wantErased("a marker", Erased{Dropped: 1})
	c.add(engine.KindReacted, lobby, ann, &engine.Reacted{Message: root, Emoji: "👍", Remove: true})
	c.wantErased("a removed reaction", Erased{Dropped: 1})
	c.add(engine.KindEdited, lobby, ann, &engine.Edited{Message: last, Body: "third"})
	c.wantErased("an edit", Erased{Blanked: 1})
	set(ann, "note", "a", `"second"`)
	c.wantErased("a record", Erased{Dropped: 1})
	c.add(engine.KindExpired, lobby, engine.ID{}, &engine.Expired{Before: last})
	c.wantErased("an expiry", Erased{Dropped: 2}) // the reaction, and the thread's marker
	c.add(engine.KindAccountSet, engine.ID{}, ann, &engine.AccountSet{Deleted: true})
	c.wantErased("the account's deletion", Erased{Dropped: 2})
}

// A hold that begins during an erasure keeps events that the erasure then counts as examined.
func TestHoldBetweenTwoErasures(t *testing.T) {
	t.Parallel()
	c := newScribe(t, vfs.NewMem())
	hold := func(value string) {
		c.add(engine.KindRecordSet, engine.ID{}, engine.ID{}, &engine.RecordSet{Type: engine.RecordHold, Key: lobby.String(), Value: value})
		c.commit()
	}
	secret := c.post(lobby, &engine.Posted{Body: "zqsecret"})
	c.add(engine.KindDeleted, lobby, ann, &engine.Deleted{Message: secret})
	c.commit()
	held := false
	_, err := c.s.Erase(t.Context(), engine.MakeID(c.stamp, 7), func(CheckProgress) {
		if !held {
			held = true
			hold("{}")
		}
	})
	noError(t, err)
	if len(c.onDisk("zqsecret")) == 0 {
		t.Fatal("the hold has not kept the message")
	}
	hold("")
	c.erase()
	c.wantGone("zqsecret")
}
