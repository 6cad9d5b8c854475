//go:build unix

package control

import (
	"io"
	"os"
	"path/filepath"
	"syscall"
)

// inUse reports whether a process holds the lock of a data directory, as every open store does.
func inUse(data string) bool {
	f, err := os.Open(filepath.Join(data, "LOCK"))
	if err != nil {
		return false
	}
	defer f.Close()
	l := syscall.Flock_t{Type: syscall.F_WRLCK, Whence: io.SeekStart}
	return syscall.FcntlFlock(f.Fd(), syscall.F_GETLK, &l) == nil && l.Type != syscall.F_UNLCK
}
