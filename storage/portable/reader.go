package portable

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"maps"

	"github.com/klatch-chat/klatch/engine"
)

// Reader reads a file and checks it. It belongs to one goroutine.
type Reader struct {
	lines  *lines
	header Header
	sum    *checksum
	size   int64 // bytes up to the end of the last good line
	events uint64
	last   engine.ID                // of the last event
	seqs   map[engine.Origin]uint64 // the last sequence number of each origin
	end    error                    // the error that Next returns from now on
	tail   Trailer                  // set at the end of the file
}

// NewReader returns a Reader that has read the header.
func NewReader(r io.Reader) (*Reader, error) {
	out := &Reader{lines: newLines(r), sum: newChecksum(), seqs: map[engine.Origin]uint64{}}
	line, err := out.lines.next()
	if err == nil {
		err = out.header.parse(line)
	}
	if errors.Is(err, io.EOF) {
		err = &LineError{1, ErrCut}
	}
	if err != nil {
		return nil, err
	}
	maps.Insert(out.seqs, out.header.After.All())
	out.sum.header(line, out.header)
	out.size = int64(len(line))
	return out, nil
}

// atLine adds the number of the line to an error that has none.
func atLine(number uint64, err error) error {
	var already *LineError
	if err == nil || errors.As(err, &already) {
		return err
	}
	return &LineError{number, err}
}

// Header returns the first line.
func (r *Reader) Header() Header { return r.header }

// Events returns the number of events that have been read.
func (r *Reader) Events() uint64 { return r.events }

// Line returns the number of the last line that has been read.
func (r *Reader) Line() uint64 { return r.lines.number }

// Size returns the size in bytes of the header and the events that have been read.
func (r *Reader) Size() int64 { return r.size }

// Trailer returns the last line, once the whole file has been read.
func (r *Reader) Trailer() Trailer { return r.tail }

// Reached returns the position after the events that have been read.
func (r *Reader) Reached() engine.Position { return engine.PositionOf(r.seqs) }

// Next returns the next event, without its Payload. At the end of a complete file the error is
// io.EOF, and ErrCut if the trailer is missing. Other errors are a *LineError or a read error.
func (r *Reader) Next() (*engine.Event, error) {
	if r.end != nil {
		return nil, r.end
	}
	e, err := r.next()
	if err != nil {
		r.end = err
	}
	return e, err
}

func (r *Reader) next() (*engine.Event, error) {
	line, err := r.lines.next()
	number := r.lines.number
	if errors.Is(err, io.EOF) {
		err = &LineError{number, ErrCut}
	}
	if err != nil && !wholeTrailer(line) {
		return nil, err
	}
	list, err := members(line)
	if err != nil {
		if blank(line) && r.lines.skipBlank() == io.EOF {
			err = ErrCut
		}
		return nil, atLine(number, err)
	}
	if isTrailer(list) {
		if err = r.finish(line); err == io.EOF {
			return nil, err
		}
		return nil, atLine(r.lines.number, err)
	}
	e, err := parseEvent(list)
	if err == nil && len(e.Data) > engine.MaxEventData {
		err = fmt.Errorf("its content has %d MiB, and more than %d MiB cannot reach the other nodes of a cluster: shorten it",
			len(e.Data)>>20, engine.MaxEventData>>20)
	}
	if err == nil {
		err = r.follow(e)
	}
	if err != nil {
		return nil, atLine(r.lines.number, err)
	}
	r.events++
	r.sum.event(line)
	r.size += int64(len(line))
	return e, nil
}

func isTrailer(list []member) bool {
	for i := range list {
		if list[i].name == "sha256" {
			return true
		}
	}
	return false
}

// follow checks an event against the events before it and the header.
func (r *Reader) follow(e *engine.Event) error {
	through := r.header.Position.Seq(e.Origin)
	switch have := r.seqs[e.Origin]; {
	case through == 0:
		return fieldErrorf(nameOrigin, "the header's position has no origin %s", e.Origin)
	case e.Seq <= have || e.Seq-earlier(e) != have+1:
		return fieldErrorf(nameSeq, "it is %d, and %d of origin %s comes next", e.Seq-earlier(e), have+1, e.Origin)
	case e.Seq > through:
		return fieldErrorf(nameSeq, "the header's position ends with %d of origin %s", through, e.Origin)
	case e.Kind == engine.KindSkipped: // its ID may fall between two parts of a continued export
		r.seqs[e.Origin] = e.Seq
		return nil
	case e.ID().Compare(r.last) <= 0:
		return fieldErrorf(nameID, "it is not later than that of the line before")
	}
	r.seqs[e.Origin], r.last = e.Seq, e.ID()
	return nil
}

// earlier returns how many events before it a skipped event also stands for.
func earlier(e *engine.Event) uint64 {
	r := items{b: e.Data}
	if e.Kind != engine.KindSkipped || r.count(majorMap) == 0 || r.want(majorUint) != 1 {
		return 0
	}
	return r.want(majorUint)
}

// finish reads the trailer, which only blank lines may follow.
func (r *Reader) finish(line []byte) error {
	var t Trailer
	if err := parseWhole(line, &t); err != nil {
		return err
	}
	if err := t.check(r.events, r.sum); err != nil {
		return err
	}
	for o, seq := range r.header.Position.All() {
		if have := r.seqs[o]; have != seq {
			return fieldErrorf("events", "origin %s ends with %d, not with the position's %d", o, have, seq)
		}
	}
	err := r.lines.skipBlank()
	switch {
	case errors.Is(err, io.EOF):
		r.tail = t
		return io.EOF
	case err == nil:
		return &LineError{r.lines.number, errors.New("it comes after the trailer")}
	}
	return err
}

// Continue returns a Writer that continues after the events that have been read.
func (r *Reader) Continue(w io.Writer) *Writer {
	out := &Writer{w: w, sum: r.sum.sums[asRead], events: r.events}
	out.all, out.spared = r.header.redactions()
	return out
}

// maxLine is the length limit of a line: a little more than the largest body, 16 MiB, with every
// character escaped.
const maxLine = 100 << 20

// lines reads lines of limited length, each with its newline.
type lines struct {
	r      *bufio.Reader
	long   []byte // buffer for a line that is longer than the reader's buffer
	number uint64 // of the last line
}

func newLines(r io.Reader) *lines { return &lines{r: bufio.NewReaderSize(r, writeSize)} }

// skipBlank reads through the next line that is not blank. It returns io.EOF if there is none.
func (l *lines) skipBlank() error {
	for {
		line, err := l.next()
		if !blank(line) {
			return nil
		}
		if err != nil && !errors.Is(err, ErrCut) {
			return err
		}
	}
}

// next returns a line, which is valid until the next call. At the end of the file it returns io.EOF,
// or the last line and ErrCut if that has no newline.
func (l *lines) next() ([]byte, error) {
	l.number++
	line, err := l.r.ReadSlice('\n')
	if err == nil {
		return line, nil
	}
	l.long = append(l.long[:0], line...)
	for errors.Is(err, bufio.ErrBufferFull) {
		if len(l.long) > maxLine {
			return nil, &LineError{l.number, fmt.Errorf("it is longer than %d MiB", maxLine>>20)}
		}
		line, err = l.r.ReadSlice('\n')
		l.long = append(l.long, line...)
	}
	switch {
	case errors.Is(err, io.EOF) && len(l.long) > 0:
		return l.long, &LineError{l.number, ErrCut}
	case errors.Is(err, io.EOF):
		return nil, io.EOF
	case err != nil:
		return nil, fmt.Errorf("read line %d: %w", l.number, err)
	}
	return l.long, nil
}
