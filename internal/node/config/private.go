package config

import (
	"errors"
	"io"
	"io/fs"
	"os"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// privateDisk is the real file system, but creates files with mode 0600, where Pebble would use 0666.
// A chmod afterwards would come too late for a reader that has already opened the file, and the umask
// belongs to the program that embeds the node.
type privateDisk struct{ vfs.FS }

// Create replaces an existing file instead of truncating it, because it may have other hard links.
func (d privateDisk) Create(name string, c vfs.DiskWriteCategory) (vfs.File, error) {
	if err := os.Remove(name); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	return d.OpenReadWrite(name, c)
}

func (d privateDisk) OpenReadWrite(name string, c vfs.DiskWriteCategory, o ...vfs.OpenOption) (vfs.File, error) {
	if err := createPrivate(name); err != nil {
		return nil, err
	}
	return d.FS.OpenReadWrite(name, c, o...)
}

func (d privateDisk) Lock(name string) (io.Closer, error) {
	if err := createPrivate(name); err != nil {
		return nil, err
	}
	return d.FS.Lock(name)
}

func (d privateDisk) Unwrap() vfs.FS { return d.FS }

// createPrivate creates an empty file if there is none. It never opens an existing one: closing that
// would release this process's fcntl(2) lock on it.
func createPrivate(name string) error {
	f, err := os.OpenFile(name, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if errors.Is(err, fs.ErrExist) {
		return nil
	}
	if err != nil {
		return err
	}
	return f.Close()
}
