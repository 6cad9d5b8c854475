package files

import (
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"sync"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/storage/internal/durable"
)

// Dir is the directory of the files in a data directory.
const Dir = "files"

const contentDir = "content"

// Path returns where a content is below the directory of a store.
func Path(h engine.FileHash) string {
	name := hex.EncodeToString(h[:])
	return filepath.Join(contentDir, name[:2], name[2:])
}

// directory is a Backend on this node's disk.
type directory struct {
	dir     string
	now     func() time.Time
	placing sync.RWMutex // held by those who place content; who removes some excludes them
}

// Directory returns the files below the directory of a store, which may be in use or missing.
func Directory(dir string) Backend { return &directory{dir: dir, now: time.Now} }

// Where implements Backend.
func (d *directory) Where(h engine.FileHash) string { return filepath.Join(d.dir, Path(h)) }

// Open implements Backend.
func (d *directory) Open(_ context.Context, h engine.FileHash) (io.ReadSeekCloser, error) {
	f, err := os.Open(d.Where(h))
	if err != nil {
		return nil, notFound(err) // not f: it would be an interface that is not nil
	}
	return f, nil
}

// Stat implements Backend.
func (d *directory) Stat(_ context.Context, h engine.FileHash) (Info, error) {
	info, err := os.Stat(d.Where(h))
	if err != nil {
		return Info{}, notFound(err)
	}
	return Info{info.Size(), info.ModTime()}, nil
}

func notFound(err error) error {
	if errors.Is(err, fs.ErrNotExist) {
		return engine.ErrNotFound
	}
	return err
}

// Place implements Backend. The file must be on the same file system.
func (d *directory) Place(_ context.Context, h engine.FileHash, path string) error {
	to := d.Where(h)
	parent := filepath.Dir(to)
	if err := durable.MakeDir(vfs.Default, parent); err != nil {
		return err
	}
	f, err := os.OpenFile(path, os.O_RDWR, 0)
	if err != nil {
		return err
	}
	if err := errors.Join(f.Sync(), f.Close()); err != nil {
		return err
	}
	now := d.now()
	if err := os.Chtimes(path, now, now); err != nil {
		return err
	}
	d.placing.RLock()
	err = os.Rename(path, to)
	d.placing.RUnlock()
	if err != nil {
		return err
	}
	return durable.SyncDir(vfs.Default, parent)
}

// Remove implements Backend.
func (d *directory) Remove(_ context.Context, h engine.FileHash, before time.Time) (bool, error) {
	d.placing.Lock()
	defer d.placing.Unlock()
	info, err := os.Stat(d.Where(h))
	if err != nil || !info.ModTime().Before(before) {
		return false, nil //nolint:nilerr // it has gone already
	}
	return true, os.Remove(d.Where(h))
}

// Walk implements Backend.
func (d *directory) Walk(ctx context.Context, fn func(engine.FileHash, Info) error) error {
	return filepath.WalkDir(filepath.Join(d.dir, contentDir), func(path string, entry fs.DirEntry, err error) error {
		if errors.Is(err, fs.ErrNotExist) {
			return nil // there are no files yet, or they were removed meanwhile
		}
		if err == nil {
			err = ctx.Err()
		}
		if err != nil || entry.IsDir() {
			return err
		}
		h, ok := parseHash(filepath.Base(filepath.Dir(path)) + entry.Name())
		if !ok {
			return nil // not ours
		}
		info, err := entry.Info()
		if errors.Is(err, fs.ErrNotExist) {
			return nil
		}
		if err != nil {
			return err
		}
		return fn(h, Info{info.Size(), info.ModTime()})
	})
}

// ParseHash parses a SHA-256 in hexadecimal.
func ParseHash(text string) (engine.FileHash, error) {
	h, ok := parseHash(text)
	if !ok {
		return h, fmt.Errorf("%q is not a valid SHA-256", text)
	}
	return h, nil
}

func parseHash(name string) (h engine.FileHash, ok bool) {
	if len(name) != hex.EncodedLen(len(h)) {
		return h, false
	}
	_, err := hex.Decode(h[:], []byte(name))
	return h, err == nil
}
