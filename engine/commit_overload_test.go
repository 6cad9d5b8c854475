package engine_test

import (
	"errors"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/klatch-chat/klatch/engine"
)

func TestOverload(t *testing.T) {
	t.Parallel()
	var passed atomic.Int64
	start := time.Now()
	n := openNode(t, func(c *engine.Config) { c.Now = func() time.Time { return start.Add(time.Duration(passed.Load())) } })
	ann := n.AddUser("ann")
	room := n.AddRoom("busy", ann)
	var stored sync.WaitGroup
	queue := func(posts int) {
		stored.Add(posts)
		for range posts {
			n.PostAsync(ann, engine.NewMessage{Room: room, Body: "hello"}, func(_ engine.Message, _ engine.Receipt, err error) {
				if err != nil {
					t.Errorf("an accepted post failed: %v", err)
				}
				stored.Done()
			})
		}
	}
	expect := func(when string, refused bool) {
		t.Helper()
		err := n.AdmitPost()
		if (err != nil) != refused || refused && (!errors.Is(err, engine.ErrUnavailable) || engine.AsError(err).RetryAfter == 0) {
			t.Errorf("%s: %v", when, err)
		}
	}
	for range 2 { // the second overload has its own grace period
		release, err := n.HoldCommitter()
		if err != nil {
			t.Fatal(err)
		}
		queue(10)
		passed.Add(int64(time.Hour))
		expect("a stalled disk and few posts", false)
		queue(engine.OverloadWrites)
		expect("a burst", false)
		passed.Add(int64(time.Second))
		expect("a queue that stays long", true)
		release()
		stored.Wait()
		expect("an empty queue", false)
	}
}
