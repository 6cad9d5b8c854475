package storage

import (
	"fmt"
	"math/rand/v2"
	"reflect"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/testenv"
)

// TestChangedMessagesAreReplaced (I8) compares cached pages and messages with the disk after few and many changes.
// Expired roots, and those of an undone import, enter and leave the timeline with their replies.
func TestChangedMessagesAreReplaced(t *testing.T) {
	t.Parallel()
	for seed := range uint64(testenv.Rounds(3, 30)) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) { changeMessages(t, rand.New(rand.NewPCG(seed, 0))) })
	}
}

func changeMessages(t *testing.T, rng *rand.Rand) {
	s := must(Open("data", Options{FS: vfs.NewMem(), Memory: 32 << 20}))
	defer s.Close()
	w, undo := newWriter(t, s), newWriter(t, s)
	undo.origin = 0x696d7074 << 32
	room, users := engine.ID{1}, []engine.ID{{2}, {3}}
	var ids []engine.ID
	next := func() *engine.Event {
		user, text := users[rng.IntN(2)], fmt.Sprint(rng.Int())
		if len(ids) == 0 {
			return w.event(engine.KindPosted, room, user, &engine.Posted{Body: text})
		}
		id := ids[rng.IntN(len(ids))]
		switch n := rng.IntN(100); {
		case n < 15:
			return w.event(engine.KindPosted, room, user, &engine.Posted{Body: text})
		case n < 35:
			return w.event(engine.KindPosted, room, user, &engine.Posted{Body: text, ReplyTo: id, ThreadOnly: n < 30})
		case n < 65:
			return w.event(engine.KindReacted, room, user, &engine.Reacted{Message: id, Emoji: "+1", Remove: n < 45})
		case n < 80:
			return w.event(engine.KindEdited, room, user, &engine.Edited{Message: id, Body: text})
		case n < 86:
			return w.event(engine.KindRecordSet, room, engine.ID{}, &engine.RecordSet{Type: engine.RecordMessageData, Message: id, Value: text})
		case n < 96:
			return w.event(engine.KindDeleted, room, user, &engine.Deleted{Message: id})
		case n < 99:
			undo.stamp = max(undo.stamp, w.stamp+20<<16) // one of the next deletions would win over it
			return undo.event(engine.KindDeleted, room, user, &engine.Deleted{Message: id})
		}
		return w.event(engine.KindExpired, room, engine.ID{}, &engine.Expired{Before: ids[len(ids)/8]})
	}
	for range 150 {
		size := 1
		if rng.IntN(15) == 0 {
			size = 2 * maxChanges
		}
		var batch []*engine.Event
		for i := range size {
			e := next()
			if batch = append(batch, e); e.Kind == engine.KindPosted {
				ids = append(ids, e.ID())
			}
			if i == size-1 || rng.IntN(10) == 0 {
				w.append(batch...)
				batch = nil
			}
		}
		s.cache.wait()
		checkNewest(t, s, room, users, defaultPage)
		for _, id := range ids {
			got, err := s.Message(room, id, engine.ID{})
			if want, wantErr := s.readMessage(room, id); err != wantErr || !reflect.DeepEqual(got, want) {
				t.Fatalf("cached: %+v, %v\nstored: %+v, %v", got, err, want, wantErr)
			}
		}
	}
	if m := s.Metrics(); m.PageExtensions < 100 {
		t.Errorf("only %d pages were updated, and %d read again", m.PageExtensions, m.PageMisses)
	}
}
