package portable

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"hash"
	"io"

	"github.com/klatch-chat/klatch/engine"
)

// writeSize is the number of bytes that a Writer buffers.
const writeSize = 256 << 10

// Writer writes a file: a header, events in order of ID, and a trailer. It belongs to one goroutine.
// After an error it writes nothing more.
type Writer struct {
	w      io.Writer
	sum    hash.Hash
	buf    []byte
	events uint64
	all    Redaction // of that apply to every event
	spared Redaction // of that apply to none
	clock  clock
	doubt  func(*engine.Event) error
	err    error
}

// NewWriter returns a Writer that has written the header.
func NewWriter(w io.Writer, h Header) (*Writer, error) {
	if err := h.check(); err != nil {
		return nil, fmt.Errorf("write header: %w", err)
	}
	line, err := lineOf(h)
	if err != nil {
		return nil, fmt.Errorf("write header: %w", err)
	}
	out := &Writer{w: w, sum: sha256.New()}
	out.all, out.spared = h.redactions()
	return out, out.put(line)
}

// Doubt sets a function that decides about content of a known kind that cannot be written as fields.
// If it returns nil, the content is exported as raw data. An error ends the file.
func (w *Writer) Doubt(ask func(e *engine.Event) error) { w.doubt = ask }

// Event writes an event. It uses Data and ignores Payload. The header decides which redactions apply.
func (w *Writer) Event(e *engine.Event, redactions Redaction) error {
	if w.err != nil {
		return w.err
	}
	line, readable := w.clock.appendEvent(w.buf, e, redactions&^w.spared|w.all)
	if !readable && w.doubt != nil {
		if w.err = w.doubt(e); w.err != nil {
			return w.err
		}
	}
	w.buf = line
	w.events++
	return w.full()
}

// Line writes an event that is already encoded as a line, with its newline.
func (w *Writer) Line(line []byte) error {
	w.events++
	return w.put(line)
}

func (w *Writer) put(line []byte) error {
	w.buf = append(w.buf, line...)
	return w.full()
}

func (w *Writer) full() error {
	if len(w.buf) < writeSize {
		return w.err
	}
	return w.flush()
}

// Flush writes the buffered bytes. The file is then incomplete, and can be resumed.
func (w *Writer) Flush() error { return w.flush() }

func (w *Writer) flush() error {
	if w.err != nil {
		return w.err
	}
	w.sum.Write(w.buf)
	return w.write(w.buf)
}

func (w *Writer) write(b []byte) error {
	if _, err := w.w.Write(b); err != nil {
		w.err = fmt.Errorf("write export: %w", err)
	}
	if w.buf = w.buf[:0]; cap(w.buf) > 8*writeSize {
		w.buf = nil // a very long line
	}
	return w.err
}

// Close writes the trailer. A file without it is incomplete.
func (w *Writer) Close() (Trailer, error) {
	if err := w.flush(); err != nil {
		return Trailer{}, err
	}
	t := Trailer{Events: w.events, SHA256: hex.EncodeToString(w.sum.Sum(nil))}
	line, err := lineOf(t)
	if err != nil {
		return t, err
	}
	return t, w.write(line)
}
