package storage

import (
	"sync/atomic"
	"time"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"
)

// compactionGrace is how long Close lets a compaction continue.
const compactionGrace = time.Second

// compactionFile is an output of a compaction. Pebble's Close waits for compactions, which run at a low
// priority and can take longer than a node has to stop. A failed write ends one, and leaves its inputs.
type compactionFile struct {
	vfs.File
	cancelled *atomic.Bool
}

func (f compactionFile) Write(p []byte) (int, error) {
	if f.cancelled.Load() {
		return 0, pebble.ErrCancelledCompaction
	}
	return f.File.Write(p)
}
