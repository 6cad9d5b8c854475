package config

import (
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"syscall"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// KeepOwner gives a new file or directory to the owner of the directory that it is in, if this
// process runs as root. Administrators run commands as root on the data directory of a stopped
// node, and the service, which has another user, must be able to open what they leave.
func KeepOwner(path string) error {
	if os.Geteuid() != 0 {
		return nil
	}
	info, err := os.Stat(filepath.Dir(path))
	if err != nil {
		return err
	}
	owner, ok := info.Sys().(*syscall.Stat_t)
	if !ok || owner.Uid == 0 {
		return nil
	}
	return os.Lchown(path, int(owner.Uid), int(owner.Gid))
}

// ownedDisk is a file system that keeps the owner of whatever it creates.
type ownedDisk struct{ vfs.FS }

func (d ownedDisk) Create(name string, c vfs.DiskWriteCategory) (vfs.File, error) {
	return keepFile(name)(d.FS.Create(name, c))
}

func (d ownedDisk) OpenReadWrite(name string, c vfs.DiskWriteCategory, o ...vfs.OpenOption) (vfs.File, error) {
	return keepFile(name)(d.FS.OpenReadWrite(name, c, o...))
}

func keepFile(name string) func(vfs.File, error) (vfs.File, error) {
	return func(f vfs.File, err error) (vfs.File, error) {
		if err != nil {
			return nil, err
		}
		if err := KeepOwner(name); err != nil {
			return nil, errors.Join(err, f.Close())
		}
		return f, nil
	}
}

func (d ownedDisk) Lock(name string) (io.Closer, error) {
	lock, err := d.FS.Lock(name)
	if err != nil {
		return nil, err
	}
	if err := KeepOwner(name); err != nil {
		return nil, errors.Join(err, lock.Close())
	}
	return lock, nil
}

func (d ownedDisk) MkdirAll(dir string, perm os.FileMode) error {
	var made []string
	for p := filepath.Clean(dir); ; p = filepath.Dir(p) {
		if _, err := os.Stat(p); !errors.Is(err, fs.ErrNotExist) {
			break
		}
		made = append(made, p)
	}
	err := d.FS.MkdirAll(dir, perm)
	for _, p := range slices.Backward(made) {
		if err == nil {
			err = KeepOwner(p)
		}
	}
	return err
}

func (d ownedDisk) Unwrap() vfs.FS { return d.FS }
