package files

import (
	"crypto/sha256"
	"errors"
	"io"
	"os"

	"github.com/klatch-chat/klatch/engine"
)

const copySize = 256 << 10

var errTooLong = &engine.Error{Code: engine.CodeTooLarge, Message: "the file is larger than its declared size"}

// receive appends at most some bytes to an upload.
func (s *Store) receive(u *upload, from io.Reader, most int64) (err error) {
	f, err := os.OpenFile(s.part(u.id), os.O_CREATE|os.O_RDWR, 0o600)
	if err != nil {
		return diskError(err)
	}
	defer func() { err = errors.Join(err, f.Close()) }()
	if err := u.resume(f); err != nil {
		return diskError(err)
	}
	n, ended, err := u.copy(f, io.LimitReader(from, most))
	switch {
	case err != nil:
		u.sum = nil
		return diskError(err)
	case !errors.Is(ended, io.EOF):
		return &engine.Error{Code: engine.CodeInvalidField, Message: "the file is truncated", Err: ended}
	case n == most:
		if more, _ := io.ReadFull(from, make([]byte, 1)); more > 0 {
			return errTooLong
		}
	}
	return nil
}

// resume moves to the end of the bytes that count, and brings the sum there.
func (u *upload) resume(f *os.File) error {
	at := u.received.Load()
	if err := f.Truncate(at); err != nil {
		return err
	}
	if u.sum == nil {
		u.sum = sha256.New()
		if _, err := io.Copy(u.sum, f); err != nil {
			return err
		}
	}
	_, err := f.Seek(at, io.SeekStart)
	return err
}

// copy writes what arrives. It returns what ended that, io.EOF at best, and an error of the disk.
// Connections and forms give a few kilobytes at a time, so it collects them: each write has its price.
func (u *upload) copy(f *os.File, from io.Reader) (n int64, ended, err error) {
	buf, hashed := make([]byte, copySize), make(chan struct{})
	for ended == nil && err == nil {
		got := 0
		for got < len(buf) && ended == nil {
			var more int
			more, ended = from.Read(buf[got:])
			got += more
		}
		go func() {
			u.sum.Write(buf[:got])
			hashed <- struct{}{}
		}()
		_, err = f.Write(buf[:got])
		<-hashed
		if err == nil {
			u.received.Add(int64(got))
			n += int64(got)
		}
	}
	return n, ended, err
}
