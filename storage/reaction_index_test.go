package storage

import (
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/klatch-chat/klatch/engine"
)

func TestReactionIndex(t *testing.T) {
	t.Parallel()
	disk := vfs.NewMem()
	s := openMem(t, disk)
	w := newWriter(t, s)
	var messages []engine.ID
	for range 3 {
		post := w.event(engine.KindPosted, lobby, ann, &engine.Posted{Body: "hello"})
		w.append(post, w.event(engine.KindReacted, lobby, ann, &engine.Reacted{Message: post.ID(), Emoji: "👍"}))
		messages = append(messages, post.ID())
	}
	w.append(w.event(engine.KindExpired, lobby, engine.ID{}, &engine.Expired{Before: messages[1]}))
	compare := func(when string) {
		t.Helper()
		indexed, err := s.reactedMessages(ann, engine.ID{}, engine.MessageRef{}, authorPlaces)
		if err != nil || len(indexed) != 2 || indexed[0].Message != messages[1] {
			t.Errorf("%s: the index has %v, %v; want %v", when, indexed, err, messages[1:])
		}
	}
	compare("after the expiry")

	lower, upper := bounds(threadPrefix(indexReaction))
	noError(t, s.db.DeleteRange(lower, upper, nil))
	noError(t, s.db.Set(threadKey(threadComplete), []byte{6}, nil))
	noError(t, s.db.Set(localKey(localAppliedBefore), appliedValue(s.heads.events), nil))
	noError(t, s.Close())
	s = openMem(t, disk)
	defer s.Close()
	compare("after the upgrade from v0.8.0")
}
