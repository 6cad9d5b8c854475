package api

import (
	"cmp"
	"crypto/sha256"
	"errors"
	"fmt"
	"hash"
	"io"
	"maps"
	"net/http"
	"os"
	"sync"
	"time"

	"github.com/klatch-chat/klatch/engine"
)

const unknownSize = -1

var errDamaged = errors.New("the stored file is damaged: klatch admin check lists it")

func errUnreadable(cause error) error {
	return &engine.Error{Code: engine.CodeUnavailable, Message: "the server cannot read this file now", RetryAfter: 10 * time.Second, Err: cause}
}

// serveContent sends a content that something names, or the range that the client asks for. A failure
// before the first byte is a 503. A later one aborts the response, so that no client or cache takes a
// part for the whole.
func (s *server) serveContent(w http.ResponseWriter, r *request, file engine.StoredFile, fields http.Header) error {
	content, err := s.Files.Open(r.Context(), file.Hash)
	if errors.Is(err, engine.ErrNotFound) {
		s.Files.Suspect(file.Hash)
		err = &engine.Error{Code: engine.CodeUnavailable, Message: "no node that can be reached has this file now", RetryAfter: time.Minute}
	}
	if err != nil {
		return err
	}
	out := &steadyWriter{ResponseWriter: w, control: http.NewResponseController(w)}
	serve := func(w http.ResponseWriter, content io.ReadSeeker) {
		secure(w.Header(), fileSecurity)
		secure(w.Header(), fields)
		if r.signed {
			secure(w.Header(), s.signedFields(r))
		}
		w.Header().Set("Etag", fmt.Sprintf(`"%x"`, file.Hash[:16]))
		http.ServeContent(w, r.Request, "", time.Time{}, content)
	}
	if local, ok := content.(*os.File); ok { // verified by Open, and sent by the kernel
		serve(out, local)
		_ = local.Close() // it was only read
		return nil
	}
	remote := &checkedReader{from: content, want: file}
	held := &heldResponse{to: out, header: w.Header().Clone()}
	if remote.measure() {
		serve(held, remote)
	}
	err = remote.close()
	if errors.Is(err, errDamaged) {
		s.Files.Suspect(file.Hash)
	}
	switch {
	case err == nil:
		held.release()
		return nil
	case !held.released:
		return errUnreadable(err)
	default:
		if r.Context().Err() == nil {
			s.Logger.ErrorContext(r.Context(), "response aborted", "request", infoOf(r.Request).id, "err", err)
		}
		panic(http.ErrAbortHandler)
	}
}

// heldResponse holds back the header until the first byte of the body.
type heldResponse struct {
	to       http.ResponseWriter
	header   http.Header
	status   int
	released bool
}

func (h *heldResponse) Header() http.Header    { return h.header }
func (h *heldResponse) WriteHeader(status int) { h.status = status }

func (h *heldResponse) Write(b []byte) (int, error) {
	h.release()
	return h.to.Write(b)
}

func (h *heldResponse) release() {
	if !h.released {
		h.released = true
		maps.Copy(h.to.Header(), h.header)
		h.to.WriteHeader(cmp.Or(h.status, http.StatusOK))
	}
}

// checkedReader reads a content from a bucket or another node, and keeps the first error, which
// http.ServeContent drops. When it reads the whole content, it returns the last bytes only if the hash
// is right.
type checkedReader struct {
	mu   sync.Mutex // ServeContent reads multiple ranges in a goroutine that can outlive it
	from io.ReadSeekCloser
	want engine.StoredFile
	at   int64
	sum  hash.Hash // of the bytes before at; nil if some were skipped
	err  error
}

// measure reports whether the content has the expected size.
func (c *checkedReader) measure() bool {
	var size int64
	size, c.err = c.Seek(0, io.SeekEnd)
	if c.want.Size == unknownSize && size > 0 {
		c.want.Size = size
	}
	if c.err == nil && size != c.want.Size {
		c.err = errDamaged
	}
	if c.err == nil {
		_, c.err = c.Seek(0, io.SeekStart)
	}
	return c.err == nil
}

func (c *checkedReader) Seek(offset int64, whence int) (at int64, err error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.at, err = c.from.Seek(offset, whence)
	if c.sum = nil; c.at == 0 {
		c.sum = sha256.New()
	}
	return c.at, err
}

func (c *checkedReader) Read(b []byte) (int, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.err != nil || c.at >= c.want.Size {
		return 0, cmp.Or(c.err, io.EOF)
	}
	n, err := io.ReadFull(c.from, b[:min(int64(len(b)), c.want.Size-c.at)])
	if c.at += int64(n); c.sum != nil {
		c.sum.Write(b[:n])
		if c.at == c.want.Size && engine.FileHash(c.sum.Sum(nil)) != c.want.Hash {
			err = errDamaged
		}
	}
	if c.err = err; err != nil {
		return 0, err
	}
	return n, nil
}

// close ends all reading, and returns the error that ended it earlier.
func (c *checkedReader) close() (err error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	_ = c.from.Close() // it was only read
	err, c.err = c.err, os.ErrClosed
	return err
}
