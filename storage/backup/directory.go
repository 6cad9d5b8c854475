package backup

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"slices"
	"strings"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/klatch-chat/klatch/storage"
	"github.com/klatch-chat/klatch/storage/internal/durable"
)

// Directory is a Target that writes to a directory, which must be missing or empty at first.
type Directory struct {
	fs    vfs.FS
	dir   string
	made  bool     // NewDirectory has created the directory itself
	parts []string // directories that have been created in it

	earlier *earlier        // nil: shares nothing
	written map[string]bool // parts of files
}

// NewDirectory returns a Directory. It creates the directory if it is missing.
func NewDirectory(disk vfs.FS, dir string) (*Directory, error) {
	d := &Directory{fs: disk, dir: dir, written: map[string]bool{}}
	names, err := disk.List(dir)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		d.made = true
		if err := durable.MakeDir(disk, dir); err != nil {
			d.Discard()
			return nil, fmt.Errorf("make the directory %s: %w", dir, err)
		}
	case err != nil:
		return nil, fmt.Errorf("read the directory %s: %w", dir, err)
	case len(names) > 0:
		return nil, fmt.Errorf("%w: %s has %s", storage.ErrNotEmpty, dir, slices.Min(names))
	}
	return d, nil
}

// File implements Target.
func (d *Directory) File(name string, content []byte) error {
	if part, _, nested := strings.Cut(name, "/"); nested {
		if err := d.makePart(part); err != nil {
			return err
		}
	}
	if d.earlier != nil {
		if name == manifestName {
			if err := d.link(content); err != nil {
				return err
			}
		}
		d.written[name] = true
	}
	path := d.fs.PathJoin(d.dir, name)
	return durable.WriteFile(d.fs, d.fs.PathDir(path), d.fs.PathBase(path), content)
}

// makePart creates a directory of the backup, if it is missing.
func (d *Directory) makePart(part string) error {
	if slices.Contains(d.parts, part) {
		return nil
	}
	d.parts = append(d.parts, part)
	if err := durable.MakeDir(d.fs, d.fs.PathJoin(d.dir, part)); err != nil {
		return fmt.Errorf("make %s: %w", part, err)
	}
	return nil
}

// Discard implements Target. It removes the manifest first, so that the rest does not pass as a backup.
func (d *Directory) Discard() {
	_ = d.fs.Remove(d.fs.PathJoin(d.dir, manifestName))
	for _, part := range d.parts {
		_ = d.fs.RemoveAll(d.fs.PathJoin(d.dir, part))
	}
	if d.made {
		_ = d.fs.Remove(d.dir)
	}
}

// directory is an Archive in a directory that a Directory has written.
type directory struct {
	fs    vfs.FS
	dir   string
	names []string // files that have not been read yet
	buf   []byte
}

// OpenDirectory opens a backup in a directory.
func OpenDirectory(disk vfs.FS, dir string) (Archive, error) {
	d := &directory{fs: disk, dir: dir}
	names, err := disk.List(dir)
	if err != nil {
		return nil, fmt.Errorf("open the backup: %w", err)
	}
	if !slices.Contains(names, manifestName) && !slices.Contains(names, storeDir) {
		return nil, fmt.Errorf("%s is not a backup: it has no %s", dir, manifestName)
	}
	slices.Sort(names)
	for _, name := range names {
		if name != storeDir && name != configDir && name != filesDir {
			d.names = append(d.names, name)
			continue
		}
		inside, err := disk.List(disk.PathJoin(dir, name))
		if err != nil {
			d.names = append(d.names, name) // not a directory: next reports what is wrong
			continue
		}
		slices.Sort(inside)
		for _, file := range inside {
			d.names = append(d.names, name+"/"+file)
		}
	}
	// As in a stream, the manifest is last.
	if i := slices.Index(d.names, manifestName); i >= 0 {
		d.names = append(slices.Delete(d.names, i, i+1), manifestName)
	}
	return d, nil
}

func (d *directory) next() (name string, content []byte, err error) {
	if len(d.names) == 0 {
		return "", nil, io.EOF
	}
	name, d.names = d.names[0], d.names[1:]
	path := d.fs.PathJoin(d.dir, name)
	info, err := d.fs.Stat(path)
	switch {
	case err != nil:
		return name, nil, damaged(name, "cannot be read: %v", err)
	case !info.Mode().IsRegular():
		return name, nil, damaged(name, "is not a file of the backup")
	case info.Size() > limitOf(name):
		return name, nil, damaged(name, "has %d bytes: more than any file of a backup", info.Size())
	}
	content, err = d.read(path, info.Size())
	if err != nil {
		return name, nil, damaged(name, "cannot be read: %v", err)
	}
	return name, content, nil
}

func (d *directory) read(path string, size int64) (content []byte, err error) {
	f, err := d.fs.Open(path)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, f.Close()) }()
	if int64(cap(d.buf)) < size {
		d.buf = make([]byte, size)
	}
	content = d.buf[:size]
	_, err = io.ReadFull(f, content)
	return content, err
}

func limitOf(name string) int64 {
	if name == manifestName || name == removingName {
		return maxManifest
	}
	return maxFile
}
