package storage

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"strings"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/record"
	"github.com/cockroachdb/pebble/v2/vfs"
)

// The manifest is Pebble's list of the tables that make up the store. Pebble reads it up to the
// first record whose checksum is wrong, because a power loss leaves such an end, and then removes
// all tables that the records before it do not name. So one damaged byte can cost every message.
//
// The guard therefore writes each manifest twice, to the file itself and to a copy beside it, and
// mendManifest compares the two before Pebble opens the store. The longer readable one counts.
// That is right after a power loss too: a record that only one file has was never confirmed, and
// the tables that it names were synced before it was written.
//
// The copy may be damaged too, or missing after an older release. Pebble syncs each record before it
// writes the next, so an unreadable one that has a successor is damage, and the store does not open.
// For the last record there are only the tables to compare with. An interrupted flush
// leaves no more in unnamed tables than the write-ahead logs hold, and an interrupted compaction
// no more than in the tables that it read. If there is more, records are missing, and the store
// does not open.
//
// Rejected alternative: to look for tables that no manifest names. After a crash healthy stores have
// some too.

const copySuffix = ".copy"

// isManifestFile reports whether a file is a manifest itself, not the marker file that names one.
func isManifestFile(name string) bool {
	base := name[strings.LastIndexAny(name, `/\`)+1:]
	return strings.HasPrefix(base, "MANIFEST-") && !strings.HasSuffix(base, copySuffix)
}

// manifest is a manifest that is being written, with its copy.
type manifest struct {
	vfs.File
	copy vfs.File
}

func createManifest(disk vfs.FS, name string, f vfs.File, c vfs.DiskWriteCategory) (vfs.File, error) {
	second, err := disk.Create(name+copySuffix, c)
	if err != nil {
		return nil, errors.Join(err, f.Close())
	}
	return &manifest{f, second}, nil
}

func (m *manifest) Write(p []byte) (int, error) {
	again := append([]byte(nil), p...) // a file may change what it is given
	if n, err := m.File.Write(p); err != nil || n < len(p) {
		return n, err
	}
	return m.copy.Write(again)
}

func (m *manifest) Sync() error     { return errors.Join(m.File.Sync(), m.copy.Sync()) }
func (m *manifest) SyncData() error { return errors.Join(m.File.SyncData(), m.copy.SyncData()) }
func (m *manifest) Close() error    { return errors.Join(m.File.Close(), m.copy.Close()) }

func (m *manifest) SyncTo(length int64) (bool, error) {
	full, err := m.File.SyncTo(length)
	return full, errors.Join(err, m.copy.SyncData())
}

// mendManifest repairs the manifest of the store in a directory from its copy, if it is damaged.
// If that is impossible, or the store is open for reading only, it returns ErrDamaged and changes
// nothing.
func (s *Store) mendManifest(o *pebble.Options) error {
	disk := s.guard.FS
	found, err := pebble.Peek(s.dir, disk)
	if err != nil || !found.Exists {
		return nil //nolint:nilerr // Pebble's own error names the file
	}
	name := found.ManifestFilename
	length, whole, err := readableManifest(disk, name)
	if err != nil {
		return err
	}
	copied, _, err := readableManifest(disk, name+copySuffix)
	switch {
	case err != nil && !errors.Is(err, fs.ErrNotExist):
		return err
	case copied <= length && whole:
		return nil
	case copied <= length:
		if err := checkManifestEnd(disk, name, length); err != nil {
			return err
		}
		return s.compareTables(o, name)
	case o.ReadOnly:
		return fmt.Errorf("%w: the list of its tables, %s, is damaged after byte %d; starting the node repairs it from its copy", ErrDamaged, disk.PathBase(name), length)
	}
	if err := s.restoreManifest(name, copied); err != nil {
		return fmt.Errorf("repair %s from its copy: %w", disk.PathBase(name), err)
	}
	s.log.Warn("the list of the store's tables was damaged, and has been repaired from its copy: check the disk", "file", name, "after_byte", length)
	return nil
}

// readableManifest returns the length of a manifest's readable beginning, and whether that is all
// of it.
func readableManifest(disk vfs.FS, name string) (length int64, whole bool, err error) {
	f, err := disk.Open(name, vfs.SequentialReadsOption)
	if err != nil {
		return 0, false, err
	}
	defer func() { err = errors.Join(err, f.Close()) }()
	r := record.NewReader(f, 0)
	for {
		length = r.Offset()
		next, err := r.Next()
		if err == nil {
			_, err = io.Copy(io.Discard, next)
		}
		switch {
		case err == nil:
		case errors.Is(err, io.EOF):
			return length, true, nil
		case record.IsInvalidRecord(err), errors.Is(err, record.ErrInvalidChunk):
			return length, false, nil
		default:
			return length, false, err
		}
	}
}

// checkManifestEnd returns ErrDamaged if another record begins after the unreadable one at an offset.
// Its chunks are those of a write-ahead log (wal.go), without the log's number.
func checkManifestEnd(disk vfs.FS, name string, offset int64) error {
	const header, full, first = 4 + 2 + 1, 1, 2
	f, err := disk.Open(name)
	if err != nil {
		return err
	}
	b, err := io.ReadAll(f)
	if err = errors.Join(err, f.Close()); err != nil {
		return err
	}
	for b = b[min(int(offset)+header, len(b)):]; len(b) > header; b = b[1:] {
		size := header + int(binary.LittleEndian.Uint16(b[4:]))
		if (b[6] == full || b[6] == first) && size <= len(b) && binary.LittleEndian.Uint32(b) == walChecksum(b[6:size]) {
			return fmt.Errorf("%w: the list of its tables, %s, is damaged after byte %d, and has no intact copy; nothing has been removed", ErrDamaged, disk.PathBase(name), offset)
		}
	}
	return nil
}

// restoreManifest replaces a manifest with the readable beginning of its copy, at once.
func (s *Store) restoreManifest(name string, length int64) (err error) {
	disk := s.guard.FS
	from, err := disk.Open(name + copySuffix)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, from.Close()) }()
	mended := name + ".mended"
	to, err := disk.Create(mended, vfs.WriteCategoryUnspecified)
	if err != nil {
		return err
	}
	_, err = io.Copy(to, io.NewSectionReader(from, 0, length))
	if err = errors.Join(err, to.Sync(), to.Close()); err != nil {
		return err
	}
	if err := disk.Rename(mended, name); err != nil {
		return err
	}
	return s.guard.syncDirectory(s.dir)
}

// compareTables returns ErrDamaged if there is more in tables that a manifest with an unreadable
// end does not name than a crash can leave.
func (s *Store) compareTables(o *pebble.Options, name string) error {
	look := o.Clone()
	look.ReadOnly, look.EventListener, look.Cache = true, nil, nil
	db, err := openPebble(s.dir, look)
	if err != nil {
		return err
	}
	levels, err := db.SSTables()
	if err = errors.Join(err, db.Close()); err != nil {
		return err
	}
	named := make(map[string]bool)
	for _, level := range levels {
		for i := range level {
			named[tableOf(&level[i]).name] = true
		}
	}
	var explained, unnamed int64
	list, err := s.guard.FS.List(s.dir)
	if err != nil {
		return err
	}
	for _, file := range list {
		info, err := s.guard.FS.Stat(s.guard.PathJoin(s.dir, file))
		switch {
		case err != nil:
			return err
		case strings.HasSuffix(file, ".sst") && !named[file]:
			unnamed += info.Size()
		case strings.HasSuffix(file, ".sst"), isJournal(file):
			explained += info.Size()
		}
	}
	if unnamed > explained {
		return fmt.Errorf("%w: the list of its tables, %s, has an unreadable end, and %d bytes of tables are not in its readable part; nothing has been removed", ErrDamaged, s.guard.PathBase(name), unnamed)
	}
	return nil
}
