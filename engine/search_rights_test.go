package engine_test

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/rooms"
	"github.com/klatch-chat/klatch/internal/features/search"
)

// found returns the bodies of all results.
func (n *node) found(who *engine.Identity, text string) (bodies []string) {
	n.t.Helper()
	r := search.SearchRequest{Text: text, Limit: 7}
	for {
		page, err := search.Messages(context.Background(), n.Engine, who, r)
		if err != nil {
			n.t.Fatalf("%s: %v", text, err)
		}
		if page.Incomplete {
			continue // the machine is busy
		}
		for _, m := range page.Items {
			bodies = append(bodies, m.Body)
		}
		if page.Next == nil {
			return bodies
		}
		r.Cursor = *page.Next
	}
}

func (n *node) refusesSearch(who *engine.Identity, text string, code string) {
	n.t.Helper()
	_, err := search.Messages(context.Background(), n.Engine, who, search.SearchRequest{Text: text, Limit: 7})
	if e := engine.AsError(err); err == nil || len(e.Fields) != 1 || e.Fields[0].Code != code {
		n.t.Errorf("%s: %v, want %s", text, err, code)
	}
}

func (n *node) finds(who *engine.Identity, text string, want ...string) {
	n.t.Helper()
	if got := n.found(who, text); !slices.Equal(got, want) {
		n.t.Errorf("%s finds %q, want %q", text, got, want)
	}
}

func TestSearch(t *testing.T) {
	t.Parallel()
	n := openNode(t)
	ctx := context.Background()
	ada, ben := n.AddUser("ada"), n.AddUser("ben")
	hall := n.AddRoom("hall", ada)
	n.AddRoom("garden", ben)
	private, _, err := rooms.CreateRoom(ctx, n.Engine, ada, rooms.NewRoom{Name: "vault", Private: true})
	if err != nil {
		t.Fatal(err)
	}
	first := n.AddPost(ada, hall, "the deployment is done")
	n.AddPost(ada, private.ID, "the secret deployment")

	n.finds(ada, "deploy", "the secret deployment", "the deployment is done")
	n.finds(ada, "deploy in:hall", "the deployment is done")
	n.finds(ada, "deploy -secret from:me", "the deployment is done")
	n.finds(ada, "deploy from:ben")
	n.finds(ben, "deploy") // not in the room, though they may read it
	n.finds(ben, "deploy in:#hall", "the deployment is done")
	n.finds(engine.TheOperator, "deploy from:ada", "the secret deployment", "the deployment is done")
	n.finds(engine.TheOperator, "in:vault deploy", "the secret deployment")
	if _, err := search.AdminSearch(ctx, n.Engine, ben, search.SearchRequest{Text: "deploy", Limit: 5}); !errors.Is(err, engine.ErrForbidden) {
		t.Errorf("a user searches as an administrator: %v", err)
	}

	// A private room is like none.
	n.refusesSearch(ben, "secret in:vault", "unknown")
	n.refusesSearch(ben, "secret in:nowhere", "unknown")
	n.refusesSearch(ben, "secret in:"+private.ID.String(), "unknown")
	n.refusesSearch(ben, "secret from:nobody", "unknown")
	n.refusesSearch(ben, "secret -in:vault", "unknown")
	n.refusesSearch(ben, `"" `, "required")
	n.refusesSearch(ben, "x before:soon", "malformed")

	// Edits and deletions count at once.
	if _, _, err := n.Edit(ctx, ada, hall, first.ID, "the release is done"); err != nil {
		t.Fatal(err)
	}
	n.finds(ada, "release", "the release is done")
	n.finds(ada, "deploy in:hall")
	if _, err := n.Delete(ctx, ada, hall, first.ID); err != nil {
		t.Fatal(err)
	}
	n.finds(ada, "release")
}

// TestSearchMembers: whoever joins, leaves and is removed, a user finds the messages of the rooms
// that they are in.
func TestSearchMembers(t *testing.T) {
	t.Parallel()
	n := openNode(t)
	ctx := context.Background()
	rng := rand.New(rand.NewPCG(3, 4))
	owner := n.AddUser("owner")
	people := []*engine.Identity{n.AddUser("ada"), n.AddUser("ben"), n.AddUser("cleo")}
	var ids []engine.ID
	in := map[engine.ID]map[*engine.Identity]bool{}
	posted := map[engine.ID][]string{}
	for i := range 5 {
		r, _, err := rooms.CreateRoom(ctx, n.Engine, owner, rooms.NewRoom{Name: fmt.Sprint("room", i), Private: i%2 == 0})
		if err != nil {
			t.Fatal(err)
		}
		ids, in[r.ID] = append(ids, r.ID), map[*engine.Identity]bool{}
	}
	for i := range 150 {
		room, who := ids[rng.IntN(len(ids))], people[rng.IntN(len(people))]
		switch {
		case rng.IntN(3) > 0:
			body := fmt.Sprintf("word %d", i)
			n.AddPost(owner, room, body)
			posted[room] = append(posted[room], body)
		case in[room][who]:
			if _, err := rooms.RemoveMember(ctx, n.Engine, owner, room, who.User); err != nil {
				t.Fatal(err)
			}
			in[room][who] = false
		default:
			if _, err := rooms.SetMember(ctx, n.Engine, owner, room, who.User, engine.RoleMember); err != nil {
				t.Fatal(err)
			}
			in[room][who] = true
		}
		var want []string
		for _, r := range ids {
			if in[r][who] {
				want = append(want, posted[r]...)
			}
		}
		got := n.found(who, "word")
		slices.Sort(got)
		slices.Sort(want)
		if !slices.Equal(got, want) {
			t.Fatalf("after %d steps %q finds %q, and may see %q", i, who.User, got, want)
		}
	}
}
