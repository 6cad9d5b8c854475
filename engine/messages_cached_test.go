package engine_test

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"reflect"
	"testing"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/jsonout"
	"github.com/klatch-chat/klatch/internal/testenv/enginetest"
)

// After each random write, every reader gets the same bytes from a cached page as from the store.
func TestCachedPagesEqualStoredOnes(t *testing.T) {
	t.Parallel()
	n := enginetest.Open(t, engine.Config{})
	people := []*engine.Identity{n.AddUser("ann"), n.AddUser("bob"), n.AddUser("cat")}
	room := n.AddRoom("tea", people[0], people[1], people[2])
	var ids []engine.ID
	for i := range 6 {
		ids = append(ids, n.AddPost(people[0], room, fmt.Sprint("post ", i)).ID)
	}
	queries := []engine.PageQuery{
		{Room: room, Range: engine.Range{Limit: 3}},
		{Room: room, Range: engine.Range{Limit: 3, Before: ids[4]}},
		{Room: room, Range: engine.Range{Limit: 3, Before: ids[0]}},
		{Room: room, Range: engine.Range{Limit: 3, Around: ids[2]}},
		{Room: room, Range: engine.Range{Limit: 50, After: ids[3]}},
		{Room: room, Range: engine.Range{Limit: 50, After: ids[3], Collapsed: true}},
		{Room: room, Parent: ids[2], Range: engine.Range{Limit: 3}},
		{Room: room, Parent: ids[2], Range: engine.Range{Limit: 2, After: ids[2]}},
	}
	rng := rand.New(rand.NewPCG(1, 2))
	for i := range 60 {
		who := people[rng.IntN(len(people))]
		id := ids[rng.IntN(len(ids))]
		var err error
		switch i % 4 {
		case 0:
			var reply engine.Message
			reply, _, err = n.Post(t.Context(), people[0], engine.NewMessage{Room: room, Body: "reply", ReplyTo: ids[2], ThreadOnly: i%8 == 0})
			ids = append(ids, reply.ID)
		case 1:
			_, _, err = n.Edit(t.Context(), people[0], room, id, fmt.Sprint("edit ", i))
		default:
			_, err = n.React(t.Context(), who, room, id, "👍", rng.IntN(4) == 0)
		}
		if err != nil {
			t.Fatal(err)
		}
		for _, q := range queries {
			for j, reader := range people {
				if !checkCachedPage(t, n.Engine, q, reader).Hit && j > 0 {
					t.Fatalf("write %d: reader %d does not share %+v", i, j, q)
				}
				n.Engine.Store().Parts().Wait()
			}
		}
	}
}

func checkCachedPage(t *testing.T, e *engine.Engine, q engine.PageQuery, who *engine.Identity) engine.EncodedPage {
	t.Helper()
	stored, err := e.History(who, q.Room, q.Range)
	if !q.Parent.IsZero() {
		stored, err = e.Replies(who, q.Room, q.Parent, q.Range)
	}
	if err != nil {
		t.Fatal(err)
	}
	want, err := jsonout.Page(nil, &stored)
	if err != nil {
		t.Fatal(err)
	}
	got, err := engine.CachedPage(e, q, who.User)
	if err != nil {
		t.Fatal(err)
	}
	if !bytes.Equal(bytes.TrimSpace(got.JSON), want) || !reflect.DeepEqual(got.Prev, stored.Prev) || !reflect.DeepEqual(got.Next, stored.Next) {
		t.Fatalf("%+v:\n%s\nwant\n%s", q, got.JSON, want)
	}
	return got
}
