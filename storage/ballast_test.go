package storage

import (
	"errors"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/klatch-chat/klatch/engine"
)

// smallDisk has little room, which its ballast and everything in the write-ahead log take up.
type smallDisk struct {
	vfs.FS
	room atomic.Int64
}

func (d *smallDisk) GetDiskUsage(string) (vfs.DiskUsage, error) {
	return vfs.DiskUsage{AvailBytes: uint64(max(0, d.room.Load()))}, nil
}

func (d *smallDisk) Create(name string, c vfs.DiskWriteCategory) (vfs.File, error) {
	return d.wrap(name)(d.FS.Create(name, c))
}

func (d *smallDisk) ReuseForWrite(old, name string, c vfs.DiskWriteCategory) (vfs.File, error) {
	return d.wrap(name)(d.FS.ReuseForWrite(old, name, c))
}

func (d *smallDisk) wrap(name string) func(vfs.File, error) (vfs.File, error) {
	return func(f vfs.File, err error) (vfs.File, error) {
		if err == nil && (isJournal(name) || strings.HasSuffix(name, ballastName)) {
			f = &smallFile{f, d}
		}
		return f, err
	}
}

func (d *smallDisk) Remove(name string) error {
	err := d.FS.Remove(name)
	if err == nil && strings.HasSuffix(name, ballastName) {
		d.room.Add(ballastSize)
	}
	return err
}

type smallFile struct {
	vfs.File
	disk *smallDisk
}

func (f *smallFile) Preallocate(_, n int64) error {
	if f.disk.room.Add(-n) < 0 {
		f.disk.room.Add(n)
		return syscall.ENOSPC
	}
	return nil
}

// Write writes as much as there is room for, as a disk does.
func (f *smallFile) Write(p []byte) (int, error) {
	n := min(int64(len(p)), max(0, f.disk.room.Load()))
	f.disk.room.Add(-n)
	wrote, err := f.File.Write(p[:n])
	if err == nil && wrote < len(p) {
		err = syscall.ENOSPC
	}
	return wrote, err
}

// TestDiskFilledAtOnce (I1): something else fills the disk between two looks at the free space. The
// write that finds out succeeds, the next ones are refused, and writing resumes by itself.
func TestDiskFilledAtOnce(t *testing.T) {
	t.Parallel()
	now := time.Unix(1000, 0)
	disk := &smallDisk{FS: vfs.NewMem()}
	disk.room.Store(1 << 30)
	open := func() *Store {
		s, err := Open("data", Options{FS: disk, Memory: minMemory, Now: func() time.Time { return now }})
		if err != nil {
			t.Fatal(err)
		}
		return s
	}
	s := open()
	p := newPoster(s)
	for range 3 {
		p.batch(t, 1)
		disk.room.Store(100) // a part of the next record
		p.batch(t, 1)
		if _, err := s.Begin(); !errors.Is(err, engine.ErrUnavailable) || !strings.Contains(err.Error(), "nearly full") {
			t.Fatalf("a full disk: %v", err)
		}
		if m := s.Metrics(); !m.Refusing || m.Failed {
			t.Fatalf("%+v", m)
		}
		disk.room.Store(1 << 30)
		now = now.Add(time.Second)
	}
	p.batch(t, 1)
	at := s.Position()
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
	s = open()
	defer s.Close()
	if r := runCheck(t, s); !s.Position().Equal(at) || !r.OK() {
		t.Errorf("the store was at %s and is at %s: %+v", at, s.Position(), r)
	}
}
