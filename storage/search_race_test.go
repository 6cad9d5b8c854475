package storage

import (
	"context"
	"fmt"
	"sync"
	"testing"

	"github.com/klatch-chat/klatch/engine"
)

// TestSearchSeesEdits: as soon as an edit is committed, its message is found by the new words and no
// longer by the old ones, while others search for it and so fill the cache.
func TestSearchSeesEdits(t *testing.T) {
	t.Parallel()
	w := newSearchWorld(t, 4)
	defer func() { _ = w.s.Close() }()
	o := w.origins[0]
	posts, versions := make([]*engine.Event, 200), make([]int, 200)
	for i := range posts {
		posts[i] = o.event(engine.KindPosted, w.rooms[0], w.users[0], &engine.Posted{Body: "all v0"})
	}
	o.append(posts...)
	find := func(version int) int {
		q := engine.SearchQuery{Rooms: w.rooms, Words: []engine.SearchWords{{Text: "all"}, {Text: fmt.Sprintf("v%d", version), Exact: true}}, Limit: 200}
		p, err := w.s.Search(context.Background(), &q, engine.ID{})
		if err != nil {
			t.Error(err)
		}
		return len(p.Items)
	}
	ended := make(chan struct{})
	var others sync.WaitGroup
	defer others.Wait()
	defer close(ended)
	for range 2 {
		others.Go(func() {
			for {
				select {
				case <-ended:
					return
				default:
					find(0)
				}
			}
		})
	}
	for version := 1; version <= 20; version++ {
		for range 20 {
			i := w.rng.IntN(len(posts))
			versions[i] = version
			o.append(o.event(engine.KindEdited, posts[i].Room, posts[i].User, &engine.Edited{Message: posts[i].ID(), Body: fmt.Sprintf("all v%d", version)}))
		}
		for v := range version + 1 {
			want := 0
			for _, at := range versions {
				if at == v {
					want++
				}
			}
			if n := find(v); n != want {
				t.Fatalf("after version %d: found %d messages of version %d, and there are %d", version, n, v, want)
			}
		}
	}
}
