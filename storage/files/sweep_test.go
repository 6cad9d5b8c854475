package files

import (
	"errors"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/klatch-chat/klatch/engine"
)

// oneMessage names a content until the message is deleted.
type oneMessage struct {
	atomic.Pointer[engine.FileHash]
}

func (m *oneMessage) named(fn func(engine.StoredFile) error) error {
	if h := m.Load(); h != nil {
		return fn(engine.StoredFile{Hash: *h})
	}
	return nil
}

// pass advances the fake clock, and waits for the sweeps that are due.
func pass(d time.Duration) {
	time.Sleep(d)
	synctest.Wait()
}

// TestSweep removes content a day after its last upload, unless a message names it.
func TestSweep(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var message oneMessage
		s := open(t, t.TempDir(), Options{Named: message.named})
		posted, other, late := save(t, s, ann, "posted"), save(t, s, ann, "other"), save(t, s, ann, "late")
		message.Store(&posted.Hash)
		pass(20 * time.Hour)
		save(t, s, bob, "late")
		pass(10 * time.Hour)
		if !s.Has(posted.Hash) || s.Has(other.Hash) || !s.Has(late.Hash) {
			t.Errorf("there are: posted %v, not posted %v, uploaded again %v", s.Has(posted.Hash), s.Has(other.Hash), s.Has(late.Hash))
		}
		if _, err := s.Uploaded(ann, late.ID); !errors.Is(err, engine.ErrNotFound) {
			t.Errorf("an old upload: %v", err)
		}
		message.Store(nil)
		pass(26 * time.Hour)
		noError(t, s.backend.Walk(t.Context(), func(h engine.FileHash, _ Info) error { t.Errorf("%x is left", h); return nil }))
	})
}

// TestGraceStartsAtDeletion deletes the message of an old file twice, with a restore in between.
func TestGraceStartsAtDeletion(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var message oneMessage
		s := open(t, t.TempDir(), Options{Named: message.named})
		file := save(t, s, ann, "three days old")
		for range 2 {
			message.Store(&file.Hash)
			pass(72 * time.Hour)
			message.Store(nil)
			if pass(24 * time.Hour); !s.Has(file.Hash) {
				t.Fatal("removed within a day of the deletion")
			}
		}
		if pass(2 * time.Hour); s.Has(file.Hash) {
			t.Error("still there 26 hours after the deletion")
		}
	})
}

// TestSweepDespiteRestarts never lets the node run for an hour.
func TestSweepDespiteRestarts(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		dir, o := t.TempDir(), Options{Named: new(oneMessage).named}
		o.Ready = func() bool { return true }
		s := open(t, dir, o)
		file, begun := save(t, s, ann, "never posted"), time.Now()
		for s.Has(file.Hash) && time.Since(begun) < 48*time.Hour {
			noError(t, s.Close())
			s = open(t, dir, o)
			pass(40 * time.Minute)
		}
		if stayed := time.Since(begun); stayed < 24*time.Hour || stayed > 27*time.Hour {
			t.Errorf("the file stayed for %s", stayed)
		}
	})
}

// TestKeepRestartsGrace confirms a copy to a peer just before the sweep would remove it.
func TestKeepRestartsGrace(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := open(t, t.TempDir(), Options{Named: new(oneMessage).named})
		file := save(t, s, ann, "uploaded again on another node")
		pass(25 * time.Hour)
		noError(t, s.Keep(t.Context(), file.Hash))
		if pass(24 * time.Hour); !s.Has(file.Hash) {
			t.Error("a confirmed copy was removed")
		}
	})
}
