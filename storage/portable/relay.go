package portable

import (
	"bytes"
	"errors"
	"fmt"
)

// Relay receives a file as a stream, and reports at the end whether it was complete. It does not
// check the events themselves. It belongs to one goroutine.
type Relay struct {
	// Event, if set, is called with the line of each event as a Writer encodes it, including its newline.
	Event func(line []byte) error

	header  Header
	sum     *checksum
	lines   uint64
	pending []byte // the last complete line, and the bytes after it
	whole   int    // the length of that line
	gap     bool   // blank lines have followed it
}

// NewRelay returns a Relay at the beginning of a file.
func NewRelay() *Relay { return &Relay{sum: newChecksum()} }

// Header returns the header of the file, once it has been received.
func (r *Relay) Header() Header { return r.header }

// Events returns the number of events that have been received, or one less.
func (r *Relay) Events() uint64 { return max(r.lines, 1) - 1 }

// Write implements io.Writer.
func (r *Relay) Write(b []byte) (int, error) {
	for rest := b; len(rest) > 0; {
		end := bytes.IndexByte(rest, '\n') + 1
		if end == 0 {
			r.pending = append(r.pending, rest...)
			break
		}
		if err := r.line(rest[:end]); err != nil {
			return 0, err
		}
		rest = rest[end:]
	}
	if len(r.pending) > maxLine+writeSize {
		return 0, &LineError{r.lines + 1, fmt.Errorf("it is longer than %d MiB", maxLine>>20)}
	}
	return len(b), nil
}

// line completes the pending line. The complete line before it is therefore not the trailer.
func (r *Relay) line(end []byte) error {
	if r.whole > 0 {
		if blank(r.pending[r.whole:]) && blank(end) {
			r.pending, r.gap = r.pending[:r.whole], true
			return nil
		}
		if err := r.pass(r.pending[:r.whole]); err != nil {
			return err
		}
		if r.gap {
			return &LineError{r.lines + 1, errors.New("it is blank, and more lines follow: remove it")}
		}
		r.pending = r.pending[:copy(r.pending, r.pending[r.whole:])]
	}
	r.pending = append(r.pending, end...)
	r.whole = len(r.pending)
	return nil
}

func (r *Relay) pass(line []byte) error {
	if r.lines++; r.lines == 1 {
		if err := r.header.parse(line); err != nil {
			return err
		}
		r.sum.header(line, r.header)
		return nil
	}
	if line = r.sum.event(line); r.Event == nil {
		return nil
	}
	return r.Event(line)
}

// Close returns the trailer, or an error if the file is not complete.
func (r *Relay) Close() (t Trailer, err error) {
	if rest := r.pending[r.whole:]; r.whole > 0 && (blank(rest) || wholeTrailer(rest)) {
		if err := r.line(nil); err != nil {
			return t, err
		}
	}
	if r.lines == 0 && r.whole > 0 { // the only line can only be the header
		if err := r.pass(r.pending[:r.whole]); err != nil {
			return t, err
		}
		return t, ErrCut
	}
	switch {
	case r.whole == 0 || len(r.pending) > r.whole:
		return t, ErrCut
	case !bytes.Contains(r.pending, []byte(`"sha256":`)) || bytes.Contains(r.pending, []byte(`"`+nameOrigin+`":`)): // an event with files
		return t, ErrCut
	}
	if err = parseWhole(r.pending, &t); err == nil {
		err = t.check(r.Events(), r.sum)
	}
	return t, atLine(r.lines+1, err)
}
