package bucket

import (
	"context"
	"errors"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/storage/files"
)

// TestSweep removes what this node uploaded or saw in a message, unless another node may know more
// messages. It never removes the objects of another installation, not even of one that is silent.
func TestSweep(t *testing.T) {
	b := open(t, emptyBucket(t))
	foreign, deleted := place(t, b, "of another installation"), place(t, b, "posted on another node")
	now, named, unsettled := time.Now(), deleted, errors.New("another node is away")
	s, err := files.Open(t.TempDir(), files.Options{
		Shared: b, Settled: func(context.Context) error { return unsettled },
		Named: func(fn func(engine.StoredFile) error) error { return fn(engine.StoredFile{Hash: named}) },
		Now:   func() time.Time { return now },
	})
	noError(t, err)
	defer func() { noError(t, s.Close()) }()
	unposted, err := s.Save(engine.ID{1}, engine.NewUpload{Size: 12}, strings.NewReader("never posted"))
	noError(t, err)
	for range 3 {
		noError(t, s.Sweep())
		now, named = now.Add(48*time.Hour), engine.FileHash{}
	}
	if !s.Has(deleted) || !s.Has(unposted.Hash) {
		t.Fatal("removed what the other node may need")
	}
	unsettled = nil
	noError(t, s.Sweep())
	if s.Has(deleted) || s.Has(unposted.Hash) || !s.Has(foreign) {
		t.Errorf("there are: deleted %v, never posted %v, foreign %v", s.Has(deleted), s.Has(unposted.Hash), s.Has(foreign))
	}
}

// TestCopyOfRunningNode starts a copy that withdraws the announcement of its original.
func TestCopyOfRunningNode(t *testing.T) {
	b, dir, copied, since := open(t, emptyBucket(t)), t.TempDir(), t.TempDir(), time.Now().Add(-time.Hour)
	original := b.NewRun(dir, "0007")
	noError(t, original.Unique(t.Context(), since))
	noError(t, b.NewRun(t.TempDir(), "0009").Unique(t.Context(), since))
	noError(t, os.CopyFS(copied, os.DirFS(dir)))
	clone := b.NewRun(copied, "0007")
	noError(t, clone.Unique(t.Context(), since)) // until the original's next sweep, it looks like a restart
	for _, run := range []*Run{original, clone} {
		if err := run.Unique(t.Context(), since); err == nil || !strings.Contains(err.Error(), "node 0007") {
			t.Errorf("the copy is not noticed: %v", err)
		}
	}
}
