package storage

import (
	"errors"
	"fmt"
	"strings"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/klatch-chat/klatch/engine"
)

// snapshotReceiver verifies the chunks of a snapshot and writes them to tables in a directory of its own,
// inside the data directory. It implements engine.Seed, and belongs to one goroutine at a
// time.
type snapshotReceiver struct {
	chunkVerifier
	s       *Store
	dir     string
	tables  *tables
	indexes *indexReceiver
	err     error // of the first chunk that failed: later ones are refused
	done    bool
}

var _ engine.Seed = (*snapshotReceiver)(nil)

const tempPrefix = "seed-" // of the directories

// Seed implements engine.Store.
func (s *Store) Seed() (engine.Seed, error) {
	if err := s.writable(); err != nil {
		return nil, err
	}
	dir := s.guard.PathJoin(s.dir, fmt.Sprintf("%s%d", tempPrefix, s.tempDirs.Add(1)))
	if err := s.guard.MkdirAll(dir, 0o700); err != nil {
		return nil, fmt.Errorf("make seed directory: %w", err)
	}
	t := newTables(s.guard, dir, s.tables)
	return &snapshotReceiver{chunkVerifier: newChunkVerifier(s.kinds(), t), s: s, dir: dir, tables: t, indexes: newIndexReceiver(s, dir)}, nil
}

// removeTempDirs deletes the temporary directories that a crash has left.
func removeTempDirs(fs vfs.FS, dir string) error {
	names, err := fs.List(dir)
	if err != nil {
		return fmt.Errorf("list data directory: %w", err)
	}
	for _, name := range names {
		if !strings.HasPrefix(name, tempPrefix) {
			continue
		}
		if err := fs.RemoveAll(fs.PathJoin(dir, name)); err != nil {
			return fmt.Errorf("remove an old seed: %w", err)
		}
	}
	return nil
}

// Write implements engine.Seed.
func (d *snapshotReceiver) Write(chunk []byte) error {
	if d.done {
		return errors.New("the seed is done")
	}
	if d.err == nil {
		d.err = d.write(chunk)
	}
	return d.err
}

func (d *snapshotReceiver) write(chunk []byte) error {
	if err := d.s.writable(); err != nil {
		return err
	}
	if !d.complete() || !isIndexChunk(chunk) {
		return d.take(chunk)
	}
	if x := d.indexes; x.err == nil && !x.complete {
		if x.err = x.take(&d.in, chunk); x.err != nil {
			d.s.log.Warn("the indexes of a snapshot are unusable: this node builds its own", "err", x.err)
		}
	}
	return nil
}

// Install implements engine.Seed.
func (d *snapshotReceiver) Install() error {
	switch {
	case d.done:
		return errors.New("the seed is done")
	case d.err != nil:
		return fmt.Errorf("install a snapshot: %w", d.err)
	case !d.complete():
		return errors.New("install a snapshot: it is not complete")
	}
	if err := d.s.install(&d.preamble, d.tables.paths, d.indexes); err != nil {
		return err
	}
	d.Discard()
	return nil
}

// Discard implements engine.Seed. The next Open removes what cannot be removed now.
func (d *snapshotReceiver) Discard() {
	if d.done {
		return
	}
	d.done = true
	d.tables.abort()
	d.indexes.tables.abort()
	if err := d.s.guard.RemoveAll(d.dir); err != nil {
		d.s.log.Warn("the files of a snapshot stay until the next start", "err", err)
	}
}
