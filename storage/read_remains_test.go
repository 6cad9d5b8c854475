package storage

import (
	"errors"
	"fmt"
	"slices"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/klatch-chat/klatch/engine"
)

// replacedTexts returns all pages, and the steps that they took.
func replacedTexts(t *testing.T, s *Store, room, id engine.ID) (texts []string, steps uint64) {
	t.Helper()
	before := s.reads.steps.Load()
	for after := (engine.ID{}); ; {
		page, err := s.ReplacedTexts(t.Context(), room, id, after)
		noError(t, err)
		for _, text := range page.Items {
			texts = append(texts, text.Body)
		}
		if after = page.Next; after.IsZero() {
			return texts, s.reads.steps.Load() - before
		}
	}
}

// The texts are the same with the index, without it, and after a repair. With it, other events cost nothing.
func TestReplacedTexts(t *testing.T) {
	t.Parallel()
	disk := vfs.NewMem()
	s := openMem(t, disk)
	w, room, user := newWriter(t, s), engine.ID{1}, engine.ID{2}
	post := w.event(engine.KindPosted, room, user, &engine.Posted{Body: "0"})
	other := w.event(engine.KindPosted, room, user, &engine.Posted{Body: "other"})
	events := []*engine.Event{post, other}
	var want []string
	edit := func(of *engine.Event, body string) *engine.Event {
		return w.event(engine.KindEdited, room, user, &engine.Edited{Message: of.ID(), Body: body})
	}
	const edits = maxPage + 50
	for i := range edits {
		want = append(want, fmt.Sprint(i))
		events = append(events, edit(post, fmt.Sprint(i+1)), edit(other, "x"), edit(other, "y"))
	}
	w.append(events...)
	check := func(when string, indexed bool) {
		t.Helper()
		got, steps := replacedTexts(t, s, room, post.ID())
		if !slices.Equal(got, want) || indexed != (steps < 2*edits) {
			t.Errorf("%s: %d steps for %q", when, steps, got)
		}
	}
	check("with the index", true)

	lower, upper := bounds(threadPrefix(indexEdit))
	noError(t, s.db.DeleteRange(lower, upper, nil))
	check("after an older release", false)
	w.append(edit(post, "last"))
	want = append(want, fmt.Sprint(edits))
	check("after a further edit", false)

	noError(t, errors.Join(s.db.Delete(localKey(localApplied), nil), s.Close()))
	s = openMem(t, disk)
	defer s.Close()
	check("after a repair", true)
}

func TestExpiryEmptiesTheEditIndex(t *testing.T) {
	t.Parallel()
	s := openMem(t, vfs.NewMem())
	defer s.Close()
	w, room, user := newWriter(t, s), engine.ID{1}, engine.ID{2}
	post := w.event(engine.KindPosted, room, user, &engine.Posted{Body: "old"})
	edit := w.event(engine.KindEdited, room, user, &engine.Edited{Message: post.ID(), Body: "new"})
	w.append(post, edit)
	indexed := s.mayHave(threadPrefix(indexEdit))
	w.append(w.event(engine.KindExpired, room, engine.ID{}, &engine.Expired{Before: edit.ID()}))
	if left := s.mayHave(threadPrefix(indexEdit)); !indexed || left {
		t.Errorf("indexed before: %v, and after: %v", indexed, left)
	}
}
