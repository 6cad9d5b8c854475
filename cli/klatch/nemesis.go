//go:build nemesis

package main

import (
	"encoding/json"
	"fmt"
	"os"
	"sync"
	"syscall"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/klatch-chat/klatch/internal/node/config"
)

// With the build tag nemesis, klatch can have a wrong clock, and a slow or full disk. The
// file in KLATCH_NEMESIS says so, and may change at any time. Only bench/nemesis uses this.
func init() {
	path := os.Getenv("KLATCH_NEMESIS")
	if path == "" {
		return
	}
	n := &nemesis{path: path}
	config.Clock = n.now
	config.Disk = disturbed{vfs.Default, n}
}

// disturbance is the content of the file.
type disturbance struct {
	SkewMS  int64  `json:"skew_ms"`
	Disk    string `json:"disk"`     // ok, slow, low or full
	SlowMS  int64  `json:"slow_ms"`  // duration of each sync on a slow disk
	GraceMS int64  `json:"grace_ms"` // for this time a full disk still accepts writes
}

// lookEvery is the time between two checks of the file.
const lookEvery = 20 * time.Millisecond

// nemesis holds the current content of the file.
type nemesis struct {
	path string

	mu      sync.Mutex
	looked  time.Time
	written time.Time // modification time of the file
	since   time.Time // when it was read
	last    disturbance
}

// present returns the current disturbance and its start. If the file cannot be read, the
// last one continues.
func (n *nemesis) present() (disturbance, time.Time) {
	n.mu.Lock()
	defer n.mu.Unlock()
	now := time.Now()
	if now.Sub(n.looked) < lookEvery {
		return n.last, n.since
	}
	n.looked = now
	info, err := os.Stat(n.path)
	if err != nil || info.ModTime().Equal(n.written) {
		return n.last, n.since
	}
	b, err := os.ReadFile(n.path)
	var d disturbance
	if err == nil && json.Unmarshal(b, &d) == nil {
		n.written, n.since, n.last = info.ModTime(), now, d
	}
	return n.last, n.since
}

func (n *nemesis) now() time.Time {
	d, _ := n.present()
	return time.Now().Add(time.Duration(d.SkewMS) * time.Millisecond)
}

// room returns an error if the disk is full.
func (n *nemesis) room() error {
	d, since := n.present()
	if d.Disk == "full" && time.Since(since) >= time.Duration(d.GraceMS)*time.Millisecond {
		return fmt.Errorf("nemesis: %w", syscall.ENOSPC)
	}
	return nil
}

// sync waits as long as a sync takes on a slow disk.
func (n *nemesis) sync() {
	if d, _ := n.present(); d.Disk == "slow" {
		time.Sleep(time.Duration(d.SlowMS) * time.Millisecond)
	}
}

// disturbed is a file system with disturbances.
type disturbed struct {
	vfs.FS
	n *nemesis
}

func (d disturbed) Unwrap() vfs.FS { return d.FS }

func (d disturbed) GetDiskUsage(path string) (vfs.DiskUsage, error) {
	usage, err := d.FS.GetDiskUsage(path)
	switch now, _ := d.n.present(); now.Disk {
	case "low": // enough for messages, too little for files
		usage.AvailBytes = 200 << 20
	case "full":
		usage.AvailBytes = 0
	}
	return usage, err
}

func (d disturbed) open(do func() (vfs.File, error)) (vfs.File, error) {
	if err := d.n.room(); err != nil {
		return nil, err
	}
	f, err := do()
	if err != nil {
		return nil, err
	}
	return disturbedFile{f, d.n}, nil
}

func (d disturbed) Create(name string, c vfs.DiskWriteCategory) (vfs.File, error) {
	return d.open(func() (vfs.File, error) { return d.FS.Create(name, c) })
}

func (d disturbed) OpenReadWrite(name string, c vfs.DiskWriteCategory, opts ...vfs.OpenOption) (vfs.File, error) {
	return d.open(func() (vfs.File, error) { return d.FS.OpenReadWrite(name, c, opts...) })
}

func (d disturbed) ReuseForWrite(oldname, newname string, c vfs.DiskWriteCategory) (vfs.File, error) {
	return d.open(func() (vfs.File, error) { return d.FS.ReuseForWrite(oldname, newname, c) })
}

// disturbedFile is a file with disturbances.
type disturbedFile struct {
	vfs.File
	n *nemesis
}

func (f disturbedFile) Write(p []byte) (int, error) {
	if err := f.n.room(); err != nil {
		return 0, err
	}
	return f.File.Write(p)
}

func (f disturbedFile) WriteAt(p []byte, off int64) (int, error) {
	if err := f.n.room(); err != nil {
		return 0, err
	}
	return f.File.WriteAt(p, off)
}

func (f disturbedFile) Preallocate(offset, length int64) error {
	if err := f.n.room(); err != nil {
		return err
	}
	return f.File.Preallocate(offset, length)
}

func (f disturbedFile) Sync() error { f.n.sync(); return f.File.Sync() }

func (f disturbedFile) SyncData() error { f.n.sync(); return f.File.SyncData() }

func (f disturbedFile) SyncTo(length int64) (bool, error) { f.n.sync(); return f.File.SyncTo(length) }
