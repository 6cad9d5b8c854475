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

// receive appends to an upload. If more arrives than is allowed, none of it counts.
func (s *Store) receive(u *upload, from io.Reader, most allowance) (err error) {
	f, err := os.OpenFile(s.part(u.id), os.O_CREATE|os.O_RDWR, 0o600)
	if err != nil {
		return diskError(err)
	}
	defer func() { err = errors.Join(err, f.Close()) }()
	if err := u.resume(f); err != nil {
		return diskError(err)
	}
	defer s.settle(u)
	n, ended, err := s.copy(u, f, io.LimitReader(from, most.bytes))
	switch {
	case err != nil:
		return err
	case !errors.Is(ended, io.EOF):
		return &engine.Error{Code: engine.CodeInvalidField, Message: "the file is truncated", Err: ended}
	case n == most.bytes:
		if more, _ := io.ReadFull(from, make([]byte, 1)); more > 0 {
			u.sum = nil
			if err := f.Truncate(u.received.Add(-n)); err != nil {
				return diskError(err)
			}
			return s.countRefusal(most.refusal)
		}
	}
	return nil
}

// settle releases what was reserved for an upload, but does not count.
func (s *Store) settle(u *upload) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.uploads[u.id] == u {
		s.setPartialLocked(u, u.received.Load())
	}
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

// copy writes what arrives. It returns what ended that, io.EOF at best, and an error of the disk or a limit.
// Connections and forms give a few kilobytes at a time, so it collects them: each write has its price.
func (s *Store) copy(u *upload, f *os.File, from io.Reader) (n int64, ended, err error) {
	buf, hashed := make([]byte, copySize), make(chan struct{})
	for ended == nil {
		got := 0
		for got < len(buf) && ended == nil {
			var more int
			more, ended = from.Read(buf[got:])
			got += more
		}
		if got == 0 {
			break
		}
		if err := s.reserve(u.user, u, int64(got)); err != nil {
			return n, ended, s.countRefusal(err)
		}
		go func() {
			u.sum.Write(buf[:got])
			hashed <- struct{}{}
		}()
		_, err = f.Write(buf[:got])
		<-hashed
		if err != nil {
			u.sum = nil
			return n, ended, diskError(err)
		}
		u.received.Add(int64(got))
		n += int64(got)
	}
	return n, ended, nil
}
