package files

import (
	"encoding/hex"
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"github.com/klatch-chat/klatch/engine"
)

// markerSet is a set of hashes, each with the time at which it was added.
type markerSet interface {
	added(engine.FileHash) (at time.Time, ok bool)
	add(h engine.FileHash, now time.Time) error
	remove(engine.FileHash) error
	each(fn func(engine.FileHash) error) error
	// load returns the set in a form for one sweep, which asks for every hash.
	load() (markerSet, error)
}

// markers is a set of hashes on disk: a directory with an empty file for each.
type markers string

func (m markers) load() (markerSet, error) { return m, nil }

func (m markers) path(h engine.FileHash) string {
	return filepath.Join(string(m), hex.EncodeToString(h[:]))
}

// added returns when a hash was added to the set.
func (m markers) added(h engine.FileHash) (at time.Time, ok bool) {
	info, err := os.Stat(m.path(h))
	if err != nil {
		return at, false
	}
	return info.ModTime(), true
}

// add adds a hash. One that is in the set already keeps its time.
func (m markers) add(h engine.FileHash, now time.Time) error {
	if _, ok := m.added(h); ok {
		return nil
	}
	if err := os.MkdirAll(string(m), 0o700); err != nil {
		return err
	}
	if err := os.WriteFile(m.path(h), nil, 0o600); err != nil {
		return err
	}
	return ignoreMissing(os.Chtimes(m.path(h), now, now))
}

func (m markers) remove(h engine.FileHash) error { return ignoreMissing(os.Remove(m.path(h))) }

// each calls fn for every hash, in no order. fn may change the set.
func (m markers) each(fn func(engine.FileHash) error) (err error) {
	dir, err := os.Open(string(m))
	if err != nil {
		return ignoreMissing(err)
	}
	defer func() { err = errors.Join(err, dir.Close()) }()
	for {
		names, err := dir.Readdirnames(1024)
		if errors.Is(err, io.EOF) {
			return nil
		}
		for _, name := range names {
			if h, ok := parseHash(name); ok && err == nil {
				err = fn(h)
			}
		}
		if err != nil {
			return err
		}
	}
}

func ignoreMissing(err error) error {
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	return err
}
