package storage

import (
	"crypto/rand"
	"io"
	"log/slog"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/klatch-chat/klatch/engine"
)

// Options configure a store. The zero value has good defaults.
type Options struct {
	// Memory is the total size of the store's caches in bytes: half for Pebble's block cache,
	// a quarter for its memtables, three sixteenths for the cache of records and newest pages,
	// and the rest for the search index. The part from 224 to 384 MiB goes only to the records and pages,
	// which fill on demand.
	// The default is 256 MiB, the minimum 1 MiB.
	Memory int64
	// Reserve is the number of bytes of the disk that must stay free: with less, the store
	// refuses writes. The default is 64 MiB; a negative value means none.
	Reserve int64
	// ReadOnly opens a store that exists, and writes nothing to its directory. So it works on a
	// disk that is full or read-only.
	ReadOnly bool
	FS       vfs.FS           // default: the disk
	Now      func() time.Time // default time.Now; limits how often free space is checked
	Rand     io.Reader        // source of a new store's origin; default crypto/rand
	Logger   *slog.Logger     // default: none
	// Progress, if set, is called between the batches of a long build of indexes, by the goroutine that is in
	// Open or installs a snapshot. It must not use the store.
	Progress func(step string)

	restoring bool                   // set by a Restoration
	unknown   func(engine.Kind) bool // for tests, which simulate an older version: event kinds to treat as unknown
	batch     int                    // for tests: replaces repairBatch
	access    access
	lose      bool // a rebuild may leave out what is lost
}

// access says what a store is opened for.
type access int

const (
	toServe   access = iota
	toExamine        // only to read, whatever state the store is in
	toRebuild        // the same, and to ingest new tables
	toDerive         // as a scratch store, which may be lost in a crash
)

const (
	defaultMemory  = 256 << 20
	minMemory      = 1 << 20
	defaultReserve = 64 << 20
)

// memoryShares divides Options.Memory, in bytes.
type memoryShares struct {
	blocks, memtable, records int64
	// tables is the size of the record cache for which tables and counters are allocated at the start.
	tables int64
}

// shares gives a store of up to 384 MiB the same blocks, memtables and tables as one of 224 MiB. So a small chat
// takes no more memory on a large machine.
func (o Options) shares() memoryShares {
	onDemand := min(max(o.Memory-224<<20, 0), 160<<20)
	rest := o.Memory - onDemand
	return memoryShares{blocks: rest / 2, memtable: rest / 16, records: rest*3/16 + onDemand, tables: rest * 3 / 16}
}

func (o Options) withDefaults() Options {
	if o.Memory == 0 {
		o.Memory = defaultMemory
	}
	o.Memory = max(o.Memory, minMemory)
	if o.Reserve == 0 {
		o.Reserve = defaultReserve
	}
	if o.FS == nil {
		o.FS = vfs.Default
	}
	if o.Now == nil {
		o.Now = time.Now
	}
	if o.Rand == nil {
		o.Rand = rand.Reader
	}
	if o.Logger == nil {
		o.Logger = slog.New(slog.DiscardHandler)
	}
	return o
}
