package backup

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"strings"
	"syscall"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/lib/retry"
	"github.com/klatch-chat/klatch/storage/internal/durable"
)

// The files of messages never change, and are most of a large backup. So a new backup takes those that
// an earlier one beside it has by hard links, and only the others are copied. Each backup is complete:
// either can be removed, or copied elsewhere, without the other.
//
// Before it is shared, each part is read and compared with the earlier manifest. Otherwise a file that
// the disk has damaged would be damaged in all later backups.

// earlier is a complete backup beside a new one.
type earlier struct {
	dir   string
	parts map[string]File // undamaged parts of files, by name
}

// Share looks for the newest backup in the same parent directory, and lets the new backup share its
// files of messages. Without one it does nothing. It reads these files, and uses at most half of a
// processor for that.
func (d *Directory) Share(ctx context.Context) error {
	m, dir, err := newestIn(d.fs, d.fs.PathDir(d.dir))
	if err != nil || dir == "" {
		return err
	}
	d.earlier = &earlier{dir, map[string]File{}}
	from := &directory{fs: d.fs, dir: dir}
	for _, f := range m.Files {
		if !strings.HasPrefix(f.Name, filesDir+"/") || !proper(f.Name) {
			continue
		}
		start := time.Now()
		from.names = []string{f.Name}
		if _, content, err := from.next(); err == nil && int64(len(content)) == f.Size && sumOf(content) == f.SHA256 {
			d.earlier.parts[f.Name] = f
		}
		if err := retry.Sleep(ctx, time.Since(start)); err != nil {
			return err
		}
	}
	return nil
}

// newestIn returns the newest complete backup in a directory, or "" if there is none.
func newestIn(disk vfs.FS, parent string) (newest Manifest, dir string, err error) {
	parent = cmp.Or(parent, ".")
	names, err := disk.List(parent)
	if err != nil {
		return newest, "", fmt.Errorf("look for earlier backups: %w", err)
	}
	for _, name := range names {
		path := disk.PathJoin(parent, name)
		if !trusted(disk, path) {
			continue
		}
		from := &directory{fs: disk, dir: path, names: []string{manifestName}}
		_, b, err := from.next()
		if err != nil {
			continue // no backup, or not finished
		}
		if m, _, err := parseManifest(b); err == nil && m.At.After(newest.At) {
			newest, dir = m, path
		}
	}
	return newest, dir, nil
}

// trusted reports whether a directory belongs to this user, or to whom its parent belongs. Others could
// change what a new backup shares with theirs.
func trusted(disk vfs.FS, dir string) bool {
	own, err := disk.Stat(dir)
	if err != nil || !own.IsDir() {
		return false
	}
	above, err := disk.Stat(cmp.Or(disk.PathDir(dir), "."))
	if err != nil {
		return false
	}
	a, onDisk := own.Sys().(*syscall.Stat_t)
	b, _ := above.Sys().(*syscall.Stat_t)
	return !onDisk || int(a.Uid) == os.Geteuid() || b != nil && a.Uid == b.Uid
}

// Have returns the parts of files that a node need not send, because Share has found them.
func (d *Directory) Have() (list []File) {
	if d.earlier != nil {
		for _, name := range sortedNames(d.earlier.parts) {
			list = append(list, d.earlier.parts[name])
		}
	}
	return list
}

// link adds the files that the manifest names, and that were not written, from the earlier backup.
func (d *Directory) link(manifest []byte) error {
	m, _, err := parseManifest(manifest)
	if err != nil {
		return err
	}
	linked := false
	for _, f := range m.Files {
		if d.earlier.parts[f.Name] != f || d.written[f.Name] {
			continue
		}
		if err := d.makePart(filesDir); err != nil {
			return err
		}
		from, to := d.fs.PathJoin(d.earlier.dir, f.Name), d.fs.PathJoin(d.dir, f.Name)
		if err := d.fs.Link(from, to); err != nil { // another file system, or one without links
			if err := d.copy(f, to); err != nil {
				return err
			}
		}
		linked = true
	}
	if !linked {
		return nil
	}
	return durable.SyncDir(d.fs, d.fs.PathJoin(d.dir, filesDir))
}

func (d *Directory) copy(f File, to string) error {
	from := &directory{fs: d.fs, dir: d.earlier.dir, names: []string{f.Name}}
	_, content, err := from.next()
	if err == nil && sumOf(content) != f.SHA256 {
		err = errors.New("it has changed since it was read")
	}
	if err != nil {
		return fmt.Errorf("copy %s from the earlier backup: %w", f.Name, err)
	}
	return durable.WriteFile(d.fs, d.fs.PathDir(to), d.fs.PathBase(to), content)
}

// sharedParts returns the parts of a file if the target has all of them.
func sharedParts(have map[string]File, f engine.StoredFile) (parts []File) {
	for left := f.Size; left > 0 || len(parts) == 0; left -= partSize {
		part, ok := have[partName(f.Hash, len(parts)+1)]
		if !ok || part.Size != min(left, partSize) {
			return nil
		}
		parts = append(parts, part)
	}
	return parts
}
