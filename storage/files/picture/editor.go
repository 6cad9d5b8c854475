package picture

import (
	"bytes"
	"cmp"
	"io"
	"slices"
)

// These bound the memory for one file, at about 15 MB each. A video has a few chunks a second.
const (
	maxEdits  = 1 << 18
	maxNeeded = 1 << 20
)

var zeros [4 << 10]byte

// span is a part of a file.
type span struct{ from, end int64 }

func (s span) size() int64 { return s.end - s.from }

func byStart(a, b span) int { return cmp.Compare(a.from, b.from) }

// edit replaces a span of a file with data.
type edit struct {
	span
	data []byte
	pad  bool // zeros fill the rest of the span, so that nothing moves
}

// editor collects the changes to a file, in any order, and applies them while the file is read.
type editor struct {
	in     *source
	edits  []edit
	needed []span // pixels and samples that the file refers to by offset: no edit may change them
	kept   bool   // metadata may remain after the edits
	failed bool   // a bound was exceeded, or an edit does not fit
}

// drop removes a span.
func (e *editor) drop(s span) {
	if n := len(e.edits) - 1; n >= 0 && !e.edits[n].pad && e.edits[n].end == s.from {
		e.edits[n].end = s.end
		return
	}
	e.add(edit{span: s})
}

// replace puts data, which must not be longer, in place of a span.
func (e *editor) replace(s span, data []byte) { e.add(edit{s, data, false}) }

// blank overwrites a span with data, followed by zeros.
func (e *editor) blank(s span, data ...byte) { e.add(edit{s, data, true}) }

func (e *editor) add(d edit) {
	switch {
	case len(e.edits) == maxEdits || d.from < 0 || d.end > e.in.size || d.size() < int64(len(d.data)):
		e.failed = true
	case d.size() > 0:
		e.edits = append(e.edits, d)
	}
}

// need protects a span from edits.
func (e *editor) need(s span) {
	n := len(e.needed)
	switch {
	case s.size() <= 0:
	case n > 0 && e.needed[n-1].end == s.from:
		e.needed[n-1].end = s.end
	case n == maxNeeded:
		e.failed = true
	default:
		e.needed = append(e.needed, s)
	}
}

// blankUnused blanks all bytes of the areas that are neither needed nor edited. Editors leave old
// metadata there, and cameras hide their own. The areas must not overlap.
func (e *editor) blankUnused(areas []span) {
	used := slices.Clone(e.needed)
	for _, d := range e.edits {
		used = append(used, d.span)
	}
	slices.SortFunc(used, byStart)
	slices.SortFunc(areas, byStart)
	var pos int64
	for _, area := range areas {
		for pos = max(pos, area.from); len(used) > 0 && used[0].from < area.end; used = used[1:] {
			if used[0].from > pos {
				e.blank(span{pos, used[0].from})
			}
			pos = max(pos, used[0].end)
		}
		if pos < area.end {
			e.blank(span{pos, area.end})
		}
	}
}

// result returns the edited file, or nil if the edits change nothing.
func (e *editor) result() (io.Reader, error) {
	if e.failed {
		return nil, errLayout
	}
	slices.SortFunc(e.edits, func(a, b edit) int { return byStart(a.span, b.span) })
	merged := e.edits[:0]
	for _, d := range e.edits {
		if len(merged) == 0 || merged[len(merged)-1].end <= d.from {
			merged = append(merged, d)
			continue
		}
		last := &merged[len(merged)-1] // zeros may overlap
		if !last.pad || !d.pad || len(d.data) > 0 || d.from < last.from+int64(len(last.data)) {
			return nil, errLayout
		}
		last.end = max(last.end, d.end)
	}
	edits := slices.DeleteFunc(merged, e.changesNothing)
	slices.SortFunc(e.needed, byStart)
	needed := e.needed
	for _, d := range edits {
		for len(needed) > 0 && needed[0].end <= d.from {
			needed = needed[1:]
		}
		if len(needed) > 0 && needed[0].from < d.end {
			return nil, errLayout
		}
	}
	if len(edits) == 0 {
		return nil, nil
	}
	return &editedReader{in: e.in, edits: edits}, nil
}

func (e *editor) changesNothing(d edit) bool {
	pos := d.from + int64(len(d.data))
	if !d.pad && pos != d.end || !e.in.has(d.span, string(d.data)) {
		return false
	}
	for ; pos < d.end; pos += int64(len(zeros)) {
		n := min(d.end-pos, int64(len(zeros)))
		if !bytes.Equal(e.in.peek(pos, int(n)), zeros[:n]) {
			return false
		}
	}
	return true
}

// editedReader reads a file with sorted edits that do not overlap.
type editedReader struct {
	in    *source
	edits []edit
	pos   int64 // in the original
}

func (r *editedReader) Read(b []byte) (n int, err error) {
	for n < len(b) && err == nil {
		var more int
		more, err = r.step(b[n:])
		n += more
	}
	return n, err
}

// step reads up to the next start or end of an edit.
func (r *editedReader) step(b []byte) (n int, err error) {
	next := r.in.size
	if len(r.edits) > 0 {
		next = r.edits[0].from
	}
	if r.pos < next {
		b = b[:min(int64(len(b)), next-r.pos)]
		if err := r.in.full(b, r.pos); err != nil {
			return 0, err
		}
		r.pos += int64(len(b))
		return len(b), nil
	}
	if len(r.edits) == 0 {
		return 0, io.EOF
	}
	switch d := &r.edits[0]; {
	case len(d.data) > 0:
		n = copy(b, d.data)
		d.data = d.data[n:]
	case d.pad && r.pos < d.end:
		n = int(min(int64(len(b)), d.end-r.pos))
		clear(b[:n])
	default:
		r.pos, r.edits = d.end, r.edits[1:]
	}
	r.pos += int64(n)
	return n, nil
}
