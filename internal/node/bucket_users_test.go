package node

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/testenv/natstest"
	"github.com/klatch-chat/klatch/storage/files"
	"github.com/klatch-chat/klatch/storage/files/bucket"
)

// TestBucketUsersOverTime: without the operator, a node stops counting after two days, and a stream only
// for its successor.
func TestBucketUsersOverTime(t *testing.T) {
	ctx, data := t.Context(), t.TempDir()
	flags := values{"files-bucket": emptyBucket(t), "nats": natstest.Start(t, 1).URL(), "cluster-addr": "127.0.0.1:0"}
	start := func(stream string) (*node, func() error) {
		flags["nats-stream"] = stream
		n, stop := startNode(t, data, flags)
		poll := time.NewTicker(5 * time.Millisecond)
		defer poll.Stop()
		for end := time.Now().Add(time.Minute); !n.caughtUp(); <-poll.C {
			if time.Now().After(end) {
				t.Fatal("the node does not catch up")
			}
		}
		return n, stop
	}
	n, stop := start("old")
	register(t, n, "ada", n.setup)
	succeed(t, stop())
	n, _ = start("new")

	old, soon, later := streamFolder(n.bucket, "old"), time.Now().Add(47*time.Hour), time.Now().Add(49*time.Hour)
	expect := func(what string, u bucketUsers, now time.Time, want error, kept bool) {
		t.Helper()
		got := u.eraseStreams(ctx, now, n.control.uploads)
		left, err := old.List(ctx, "parts/")
		if succeed(t, err); !errors.Is(got, want) || len(left) > 0 != kept {
			t.Fatalf("%s: %v; %d parts are left", what, got, len(left))
		}
	}
	successor, plain, unrelated := *n.users, *n.users, *n.users
	plain.self, unrelated.have = "00000000000000aa", func() engine.Position { return engine.Position{} }
	expect("within two days", successor, soon, engine.ErrUnavailable, true)
	expect("another chat", unrelated, later, nil, true)
	expect("a node without NATS", plain, later, engine.ErrUnavailable, true)
	if plain.settled(ctx, later, nil) == nil {
		t.Error("a node without NATS may remove the files of a stream that is down")
	}
	succeed(t, old.Put(ctx, "binding", fmt.Appendf(nil, `{"id":"x","renewed":%q}`, soon.UTC().Format(time.RFC3339))))
	expect("the old stream has run again", successor, later, engine.ErrUnavailable, true)
	succeed(t, old.Remove(ctx, "binding"))
	expect("after two days", successor, later, nil, false)

	if successor.settled(ctx, soon, nil) == nil {
		t.Error("the node without NATS does not count")
	}
	succeed(t, successor.settled(ctx, later, nil))
	succeed(t, n.forget(ctx, plain.self))
	succeed(t, successor.settled(ctx, soon, nil))
}

// TestBucketOfMovedCopy: a copy that moves to NATS does not withdraw its original.
func TestBucketOfMovedCopy(t *testing.T) {
	url, data, copied := emptyBucket(t), t.TempDir(), t.TempDir()
	useBucket(t, data, url).stop()
	succeed(t, os.CopyFS(copied, os.DirFS(filepath.Join(data, files.Dir))))
	useBucket(t, data, url).stop()
	b, err := bucket.New(url)
	succeed(t, err)
	nodes, err := b.Nodes(t.Context(), time.Time{})
	if succeed(t, err); withdrawMoved(t.Context(), b, copied, nodes[0]) == nil {
		t.Error("the original is withdrawn")
	}
}
