package engine_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/rooms"
)

func withHook(hook func(context.Context, engine.MessageDetails) (string, error)) func(*engine.Config) {
	return func(c *engine.Config) { c.BeforePost = hook }
}

// The body that a hook returns is validated like the author's, and decides who is mentioned.
func TestHookBodyIsCheckedAgain(t *testing.T) {
	t.Parallel()
	bodies := map[string]string{"@ann": "@bob", "blank": " ", "huge": strings.Repeat("x", 20<<10), "binary": "\xff"}
	n := openNode(t, withHook(func(_ context.Context, d engine.MessageDetails) (string, error) { return bodies[d.Body], nil }))
	ann, bob := n.AddUser("ann"), n.AddUser("bob")
	room := n.AddRoom("tea", ann, bob)
	posted := n.AddPost(ann, room, "@ann")
	edited, _, err := n.Edit(t.Context(), ann, room, posted.ID, "@ann")
	for _, m := range []engine.Message{posted, edited} {
		if err != nil || m.Body != "@bob" || !slices.Equal(m.Mentions, []engine.ID{bob.User}) {
			t.Errorf("stored %+v, %v", m, err)
		}
	}
	for body, want := range map[string]engine.Code{"blank": engine.CodeInvalidField, "huge": engine.CodeTooLarge, "binary": engine.CodeInvalidField} {
		_, _, postErr := n.Post(t.Context(), ann, engine.NewMessage{Room: room, Body: body})
		_, _, editErr := n.Edit(t.Context(), ann, room, posted.ID, body)
		if engine.AsError(postErr).Code != want || engine.AsError(editErr).Code != want {
			t.Errorf("%s: %v and %v, want %s", body, postErr, editErr, want)
		}
	}
}

// The hook sees only posts that are allowed, and an author who leaves while it runs cannot post.
func TestHookAndPermissions(t *testing.T) {
	t.Parallel()
	var n *node
	calls := 0
	n = openNode(t, withHook(func(ctx context.Context, d engine.MessageDetails) (string, error) {
		calls++
		_, err := rooms.Leave(ctx, n.Engine, &engine.Identity{User: d.User}, d.Room)
		return d.Body, err
	}))
	ann, bob := n.AddUser("ann"), n.AddUser("bob")
	room := n.AddRoom("tea", ann, bob)
	for range 2 {
		if _, _, err := n.Post(t.Context(), bob, engine.NewMessage{Room: room, Body: "hello"}); !errors.Is(err, engine.ErrForbidden) || calls != 1 {
			t.Errorf("%v after %d calls", err, calls)
		}
	}
}

// A repeated nonce returns the first message although the hook never returns the same body, also if
// both attempts are in the hook at once.
func TestHookAndNonce(t *testing.T) {
	t.Parallel()
	var calls atomic.Int32
	both := make(chan struct{})
	n := openNode(t, withHook(func(_ context.Context, d engine.MessageDetails) (string, error) {
		call := calls.Add(1)
		if call == 2 {
			close(both)
		}
		<-both
		return fmt.Sprint(d.Body, call), nil
	}))
	ann := n.AddUser("ann")
	post := engine.NewMessage{Room: n.AddRoom("tea", ann), Body: "hello", Nonce: "n"}
	results := make(chan string, 3)
	send := func() {
		m, _, err := n.Post(t.Context(), ann, post)
		results <- fmt.Sprint(m.ID, m.Body, err)
	}
	go send()
	go send()
	first, second := <-results, <-results
	send()
	if third := <-results; first != second || first != third || !strings.HasSuffix(first, "<nil>") || calls.Load() != 2 {
		t.Errorf("after %d calls: %s, %s, %s", calls.Load(), first, second, third)
	}
	post.Data = `{"other":1}`
	if _, _, err := n.Post(t.Context(), ann, post); engine.AsError(err).Code != engine.CodeConflict {
		t.Errorf("the nonce with other data: %v", err)
	}
}

// A hook that ignores its context holds a request for five seconds, and its late result is dropped.
func TestHookTimeout(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		n := openNode(t, withHook(func(context.Context, engine.MessageDetails) (string, error) {
			time.Sleep(time.Minute)
			return "late", nil
		}))
		ann := n.AddUser("ann")
		room, start := n.AddRoom("tea", ann), time.Now()
		_, _, err := n.Post(t.Context(), ann, engine.NewMessage{Room: room, Body: "hello"})
		if engine.AsError(err).Code != engine.CodeInternal || time.Since(start) != 5*time.Second {
			t.Errorf("after %v: %v", time.Since(start), err)
		}
		time.Sleep(time.Minute)
		if page, err := n.History(ann, room, engine.Range{Limit: 10}); err != nil || len(page.Items) != 0 {
			t.Errorf("stored %+v, %v", page, err)
		}
	})
}
