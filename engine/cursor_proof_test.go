package engine_test

import (
	"fmt"
	"slices"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// TestI5RestoredSnapshot: a node that works alone gets its disk back from an older snapshot,
// and writes on. A client from the lost time is told to reset, however much the node has
// written since; one from before the snapshot resumes and gets everything.
func TestI5RestoredSnapshot(t *testing.T) {
	t.Parallel()
	disk, old := vfs.NewMem(), vfs.NewMem()
	n := openNodeOn(t, disk)
	ann := n.AddUser("ann")
	room := n.AddRoom("general", ann)
	n.AddPost(ann, room, "kept")
	before := n.connect(ann, "").await("ready", isType("ready")).Cursor
	n.Stop()
	if ok, err := vfs.Clone(disk, old, "data", "data"); !ok || err != nil {
		t.Fatal(ok, err)
	}

	n = openNodeOn(t, disk)
	var lost []string
	for i := range 10 {
		n.AddPost(ann, room, fmt.Sprint("lost ", i))
		cursor := n.connect(ann, "").await("ready", isType("ready")).Cursor
		resumed := n.connect(ann, cursor).await("ready", isType("ready")).Cursor
		if resumed != cursor {
			t.Fatalf("a session that resumes at %s gets the cursor %s", cursor, resumed)
		}
		lost = append(lost, resumed)
	}
	n.Stop()

	n = openNodeOn(t, old)
	for i := range 20 {
		n.AddPost(ann, room, fmt.Sprint("new ", i))
		for at, cursor := range lost {
			if at > i && (i > 0 || at < len(lost)-1) {
				continue // the node waits for what such a cursor is ahead: once is enough
			}
			if c := n.connect(ann, cursor); !slices.ContainsFunc(c.all(), isType("reset")) {
				t.Fatalf("after %d new messages a client resumes that has seen %d lost ones: %+v", i+1, at+1, c.all())
			}
		}
	}
	c := n.connect(ann, before)
	last := n.AddPost(ann, room, "last")
	c.await("the last one", is("message", last.ID))
	got := 0
	for _, v := range c.all() {
		if v.Type == "reset" {
			t.Fatal("a cursor from before the snapshot is refused")
		}
		if v.Type == "message" {
			got++
		}
	}
	if got != 21 {
		t.Errorf("%d messages came, want 21", got)
	}
}

func isType(typ string) func(notice) bool {
	return func(v notice) bool { return v.Type == typ }
}
