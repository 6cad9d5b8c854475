package backup

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/klatch-chat/klatch/storage/internal/durable"
)

// removingName is the name of a manifest while its backup is being removed. The directory no longer
// passes as a backup, but still says whose it was, so the next run can finish the removal.
const removingName = "manifest.removing"

// Keep says which backups Prune keeps.
type Keep struct {
	Count int // complete backups, including the new one; at least 1
	// AnyNode includes the backups of other nodes whose events are all in the new backup. It is for a
	// stateless node, which has a new id after each start.
	AnyNode bool
}

// Pruned is the result of Prune.
type Pruned struct {
	Removed []string  `json:"removed"`
	Skipped []Skipped `json:"skipped"`
}

// Skipped is a directory that stays, but does not count as a complete backup.
type Skipped struct {
	Backup string `json:"backup"`
	Reason string `json:"reason"`
}

// sibling is a backup in the same parent directory as the new one.
type sibling struct {
	Manifest
	dir      string
	removing bool
}

// compare orders backups from old to new. Events come first, because a clock can be wrong.
func (s sibling) compare(to sibling) int {
	return cmp.Or(cmp.Compare(s.Events, to.Events), s.At.Compare(to.At), strings.Compare(filepath.Base(s.dir), filepath.Base(to.dir)))
}

// Prune removes old backups from the parent directory of the new backup in dir.
//
// It first reads the new backup from the disk, and removes nothing unless that is complete. An older
// one counts only if it verifies too and lacks no file. Backups older than those that count are removed.
// So the newest backup always stays, also if several runs overlap.
//
// Prune removes only files that a manifest of the same node lists, and follows no symbolic link. It
// returns what it has done also after an error.
func Prune(ctx context.Context, disk vfs.FS, dir string, keep Keep) (Pruned, error) {
	p := &pruning{disk: disk, result: Pruned{[]string{}, []Skipped{}}}
	err := p.run(ctx, filepath.Clean(dir), keep)
	return p.result, err
}

type pruning struct {
	disk   vfs.FS
	newest sibling
	result Pruned
}

func (p *pruning) skip(dir, reason string) {
	p.result.Skipped = append(p.result.Skipped, Skipped{dir, reason})
}

func (p *pruning) run(ctx context.Context, dir string, keep Keep) error {
	sum, err := p.verify(ctx, dir)
	if err != nil {
		return fmt.Errorf("verify the new backup: %w", err)
	}
	p.newest = sibling{Manifest: sum.Manifest, dir: dir}
	older, err := p.older(keep.AnyNode)
	if err != nil {
		return err
	}
	complete := 1
	for i, b := range older {
		if err := ctx.Err(); err != nil {
			return err
		}
		switch {
		case b.removing || complete >= keep.Count:
			if failed := p.remove(b); failed != nil {
				err = errors.Join(err, fmt.Errorf("remove %s: %w", b.dir, failed))
			}
		case complete+len(older)-i <= keep.Count: // all the rest stay, whatever their state
		default:
			if _, err := p.verify(ctx, b.dir); err != nil {
				p.skip(b.dir, err.Error())
			} else {
				complete++
			}
		}
	}
	return cmp.Or(err, ctx.Err())
}

// verify returns an error unless a backup is complete. It does not read the hard links to files of the
// new backup again.
func (p *pruning) verify(ctx context.Context, dir string) (Summary, error) {
	a, err := OpenDirectory(p.disk, dir)
	if err != nil {
		return Summary{}, err
	}
	r, copied := &reading{shared: map[string]File{}}, map[string]bool{}
	contentOf := func(part string) string { return strings.TrimSuffix(part, filepath.Ext(part)) }
	for _, f := range p.newest.Files {
		if strings.HasPrefix(f.Name, filesDir+"/") && p.sameFile(p.disk.PathJoin(dir, f.Name), p.disk.PathJoin(p.newest.dir, f.Name)) {
			r.shared[f.Name] = f
		} else {
			copied[contentOf(f.Name)] = true
		}
	}
	// A content is checked as a whole, so either all its parts are read or none.
	maps.DeleteFunc(r.shared, func(name string, _ File) bool { return copied[contentOf(name)] })
	d := a.(*directory)
	d.names = slices.DeleteFunc(d.names, func(name string) bool { return r.shared[name] != File{} })
	sum, err := r.run(ctx, d)
	if err == nil && sum.Missing > 0 {
		err = fmt.Errorf("it lacks %d of its attachments", sum.Missing)
	}
	return sum, err
}

// older returns the store's backups that precede the new one, newest first.
func (p *pruning) older(anyNode bool) (list []sibling, err error) {
	parent := filepath.Dir(p.newest.dir)
	names, err := p.disk.List(parent)
	if err != nil {
		return nil, fmt.Errorf("look for older backups: %w", err)
	}
	slices.Sort(names)
	for _, name := range names {
		dir := p.disk.PathJoin(parent, name)
		if dir == p.newest.dir || p.sameFile(dir, p.newest.dir) || !p.isDirectory(dir) || !trusted(p.disk, dir) {
			continue
		}
		b, err := p.read(dir)
		switch {
		case err != nil:
			if _, err := p.disk.Stat(p.disk.PathJoin(dir, chunksName(1))); err == nil {
				p.skip(dir, "it has no valid manifest: remove it yourself, unless it is still being written")
			}
		case b.Node != p.newest.Node && !(anyNode && b.Events > 0 && p.newest.Position.Covers(b.Position)):
			p.skip(dir, "it is a backup of another node, "+b.Node)
		case !p.newest.Position.Covers(b.Position) || b.compare(p.newest) > 0:
			p.skip(dir, "it is newer than this backup")
		default:
			list = append(list, b)
		}
	}
	slices.SortFunc(list, func(a, b sibling) int { return b.compare(a) })
	return list, nil
}

func (p *pruning) read(dir string) (b sibling, err error) {
	name := removingName
	if _, err := p.disk.Stat(p.disk.PathJoin(dir, name)); err != nil {
		name = manifestName
	}
	_, content, err := (&directory{fs: p.disk, dir: dir, names: []string{name}}).next()
	if err == nil {
		b.Manifest, _, err = parseManifest(content)
	}
	b.dir, b.removing, b.Files = dir, name == removingName, nil // the lists of many backups would be large
	return b, err
}

func (p *pruning) remove(b sibling) error {
	manifest, marker := p.disk.PathJoin(b.dir, manifestName), p.disk.PathJoin(b.dir, removingName)
	if !b.removing {
		if err := p.disk.Rename(manifest, marker); err != nil {
			return err
		}
	} else if err := p.disk.Remove(manifest); err != nil && !errors.Is(err, fs.ErrNotExist) { // a power cut can leave both names
		return err
	}
	if err := durable.SyncDir(p.disk, b.dir); err != nil {
		return err
	}
	_, content, err := (&directory{fs: p.disk, dir: b.dir, names: []string{removingName}}).next()
	if err != nil {
		return err
	}
	m, _, err := parseManifest(content)
	if err != nil {
		return err
	}
	for _, part := range []string{configDir, storeDir, filesDir} {
		if err := p.removePart(b.dir, part, m.Files); err != nil {
			return err
		}
	}
	if err := durable.SyncDir(p.disk, b.dir); err != nil {
		return err
	}
	if err := p.disk.Remove(marker); err != nil {
		return err
	}
	p.result.Removed = append(p.result.Removed, b.dir)
	empty, err := p.removeIfEmpty(b.dir)
	if err == nil && !empty {
		p.skip(b.dir, "its backup is removed, but it has other files")
	}
	return err
}

// removePart removes the files that a backup has in one of its directories.
func (p *pruning) removePart(dir, part string, files []File) error {
	path := p.disk.PathJoin(dir, part)
	if !p.isDirectory(path) {
		return nil
	}
	for _, f := range files {
		if !proper(f.Name) || !strings.HasPrefix(f.Name, part+"/") {
			continue
		}
		if err := p.disk.Remove(p.disk.PathJoin(dir, f.Name)); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
	}
	if err := durable.SyncDir(p.disk, path); err != nil {
		return err
	}
	_, err := p.removeIfEmpty(path)
	return err
}

func (p *pruning) removeIfEmpty(dir string) (empty bool, err error) {
	names, err := p.disk.List(dir)
	if err != nil || len(names) > 0 {
		return false, err
	}
	return true, p.disk.Remove(dir)
}

// isDirectory reports whether path is a directory, and not a symbolic link to one.
func (p *pruning) isDirectory(path string) bool {
	info, err := p.disk.Stat(path)
	if err != nil || !info.IsDir() {
		return false
	}
	if _, onDisk := info.Sys().(*syscall.Stat_t); !onDisk {
		return true
	}
	own, err := os.Lstat(path) // vfs has no Lstat
	return err == nil && own.IsDir()
}

func (p *pruning) sameFile(a, b string) bool {
	x, errX := p.disk.Stat(a)
	y, errY := p.disk.Stat(b)
	if errX != nil || errY != nil {
		return false
	}
	s, _ := x.Sys().(*syscall.Stat_t)
	t, _ := y.Sys().(*syscall.Stat_t)
	return s != nil && t != nil && s.Dev == t.Dev && s.Ino == t.Ino
}
