package main

import (
	"io"
	"os"

	"golang.org/x/sys/unix"
)

const ringBytes = 64 << 20

// ringLog is a file that was filled with zeros, so that a sync has no metadata to write.
// At its end it starts over, as a database reuses the files of its log.
type ringLog struct {
	file     *os.File
	fd       int
	size, at int
}

func openRingLog(name string, size int) (*ringLog, error) {
	f, err := os.Create(name)
	if err != nil {
		return nil, err
	}
	page := make([]byte, 4<<10) // larger writes make large folios, which cost more to sync
	for at := 0; at < size; at += len(page) {
		if _, err := f.WriteAt(page, int64(at)); err != nil {
			return nil, err
		}
	}
	return &ringLog{file: f, fd: int(f.Fd()), size: size}, f.Sync()
}

// append returns when p is on the disk.
func (l *ringLog) append(p []byte) error {
	if l.at+len(p) > l.size {
		if _, err := l.file.Seek(0, io.SeekStart); err != nil {
			return err
		}
		l.at = 0
	}
	for len(p) > 0 {
		n, err := rawIO(unix.SYS_WRITE, l.fd, p)
		if err != nil {
			return os.NewSyscallError("write", err)
		}
		p, l.at = p[n:], l.at+n
	}
	_, err := rawResult(unix.RawSyscall(unix.SYS_FDATASYNC, uintptr(l.fd), 0, 0))
	return os.NewSyscallError("fdatasync", err)
}
