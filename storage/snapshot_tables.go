package storage

import (
	"fmt"

	"github.com/cockroachdb/pebble/v2/objstorage"
	"github.com/cockroachdb/pebble/v2/objstorage/objstorageprovider"
	"github.com/cockroachdb/pebble/v2/sstable"
	"github.com/cockroachdb/pebble/v2/vfs"
)

// tables writes keys, which arrive in order, to tables for Pebble to ingest.
//
// Each table also holds a range deletion, from the end of the table before it to its own end.
// In an ingested table, that deletes the keys that existed before and not the table's own.
// Together the deletions cover all keys but this node's own. So one ingestion replaces
// everything, in one edit of Pebble's manifest, and open snapshots still see the old keys.
// (Pebble's excise would be cheaper, but takes the keys away from open snapshots too.)
type tables struct {
	fs    vfs.FS
	dir   string
	name  string // prefix of the files
	opts  sstable.WriterOptions
	limit int  // bytes of keys and values in a table
	plain bool // no range deletions: the caller excises the old keys

	w     *sstable.Writer
	start []byte // of the open table's range
	size  int
	paths []string
}

const tableSize = 32 << 20

// The node's own keys lie between localStart and localEnd, all others before and after.
var (
	firstKey, _          = bounds(nil)
	localStart, localEnd = bounds([]byte{kindLocal})
	endOfKeys            = []byte{0xFF, noSuffix}
)

func newTables(fs vfs.FS, dir string, opts sstable.WriterOptions) *tables {
	return &tables{fs: fs, dir: dir, opts: opts, limit: tableSize, start: firstKey}
}

// add adds a key that is greater than all before it.
func (t *tables) add(key, value []byte) error {
	switch {
	case t.beforeLocal() && compare(key, localEnd) >= 0:
		if err := t.cut(localStart, localEnd); err != nil {
			return err
		}
	case t.size >= t.limit:
		if err := t.cut(key, append([]byte(nil), key...)); err != nil {
			return err
		}
	}
	if err := t.open(); err != nil {
		return err
	}
	t.size += len(key) + len(value)
	return t.w.Set(key, value)
}

func (t *tables) beforeLocal() bool { return compare(t.start, localStart) < 0 }

func (t *tables) open() error {
	if t.w != nil {
		return nil
	}
	path := t.fs.PathJoin(t.dir, fmt.Sprintf("%s%06d.sst", t.name, len(t.paths)))
	f, err := createTable(t.fs, path)
	if err != nil {
		return fmt.Errorf("create table: %w", err)
	}
	t.paths = append(t.paths, path)
	t.w = sstable.NewWriter(f, t.opts)
	return nil
}

// createTable creates the file of a table. What is written to it leaves for the disk in small steps, as
// Pebble has it with its own tables: the sync of a post would have to wait for a large one.
func createTable(fs vfs.FS, path string) (objstorage.Writable, error) {
	f, err := fs.Create(path, vfs.WriteCategoryUnspecified)
	if err != nil {
		return nil, err
	}
	return objstorageprovider.NewFileWritable(vfs.NewSyncingFile(f, vfs.SyncingFileOptions{BytesPerSync: 512 << 10})), nil
}

// cut closes a table and its range. The range of the next one begins at next.
func (t *tables) cut(end, next []byte) error {
	if err := t.open(); err != nil {
		return err
	}
	if !t.plain {
		if err := t.w.DeleteRange(t.start, end); err != nil {
			return fmt.Errorf("write table: %w", err)
		}
	}
	w := t.w
	t.w, t.start, t.size = nil, next, 0
	if err := w.Close(); err != nil {
		return fmt.Errorf("write table: %w", err)
	}
	return nil
}

// finish closes the last table, and extends the deletion to the end of all keys.
func (t *tables) finish() error {
	if t.beforeLocal() {
		if err := t.cut(localStart, localEnd); err != nil {
			return err
		}
	}
	return t.cut(endOfKeys, endOfKeys)
}

// abort closes an open table. Its file stays.
func (t *tables) abort() {
	if t.w != nil {
		_ = t.w.Close()
		t.w = nil
	}
}
