package storage

import (
	"testing"

	"github.com/klatch-chat/klatch/engine"
)

func TestSearchFindsTheNewestWhileIndexing(t *testing.T) {
	t.Parallel()
	w, x := idleIndexer(t)
	x.moved = make(chan struct{})
	o, room := w.origins[0], w.rooms[0]
	post := func(body string) *engine.Event {
		return o.event(engine.KindPosted, room, w.users[0], &engine.Posted{Body: body})
	}
	history := []*engine.Event{post("needle")}
	for range indexFar + 4*indexStep {
		history = append(history, post(""))
	}
	o.append(append(history, post("needle"))...)
	want := func(when string, items int, incomplete bool) {
		t.Helper()
		page, err := w.s.Search(t.Context(), &engine.SearchQuery{Rooms: []engine.ID{room}, Words: []engine.SearchWords{{Text: "needle"}}, Limit: 10}, engine.ID{})
		if err != nil || len(page.Items) != items || page.Incomplete != incomplete {
			t.Fatalf("%s: %d results, incomplete %v, %v; want %d", when, len(page.Items), page.Incomplete, err, items)
		}
	}

	x.limit = 64 << 10
	noError(t, x.beginNewest(w.s.Position()))
	want("at the start, with a tail that is too small for newestEvents", 1, true)
	x.limit = maxTail
	o.append(post("needle"))
	must(x.step(t.Context()))
	want("after a post, and the first events of the log", 3, true)
	for must(x.step(t.Context())) {
	}
	want("with both tails", 3, false)
	must(x.step(t.Context()))
	if x.newest.Load() != nil {
		t.Error("the complete index has kept the newest tail")
	}
}
