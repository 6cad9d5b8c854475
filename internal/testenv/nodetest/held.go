package nodetest

import (
	"sync"
	"testing"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/storage"
	"github.com/klatch-chat/klatch/storage/backup"
)

// HeldSource is a store for backups that waits in the middle until Release.
type HeldSource struct {
	backup.Store
	At, free chan struct{}
	Release  func() // closes free, once
}

type heldSnapshot struct {
	engine.Snapshot
	h *HeldSource
}

// Snapshot implements backup.Store.
func (h *HeldSource) Snapshot() (engine.Snapshot, error) {
	s, err := h.Store.Snapshot()
	return heldSnapshot{s, h}, err
}

func (s heldSnapshot) Next() ([]byte, error) {
	select {
	case s.h.At <- struct{}{}:
	default:
	}
	<-s.h.free
	return s.Snapshot.Next()
}

// NewHeld opens a store in a directory. Its snapshots wait until Release.
func NewHeld(t *testing.T, dir string) *HeldSource {
	t.Helper()
	store, err := storage.Open(dir, storage.Options{Memory: 8 << 20})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { store.Close() })
	free := make(chan struct{})
	return &HeldSource{store, make(chan struct{}, 1), free, sync.OnceFunc(func() { close(free) })}
}

// Source returns the source for package backup.
func (h *HeldSource) Source() backup.Source {
	return backup.Source{Store: h, Version: "v1", Now: time.Now, Config: map[string][]byte{"file.yaml": make([]byte, 64<<10)}}
}
