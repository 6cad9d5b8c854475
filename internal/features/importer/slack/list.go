package slack

import (
	"bufio"
	"bytes"
	"encoding/json/jsontext"
	"encoding/json/v2"
	"errors"
	"fmt"
	"io"
	"unicode/utf8"

	"github.com/klatch-chat/klatch/internal/features/importer/record"
)

// maxRecord is the most bytes of one element of a list.
const maxRecord = 64 << 20

// lenient accepts the halves of surrogate pairs that Slack leaves where it cuts a text.
var lenient = json.JoinOptions(jsontext.AllowInvalidUTF8(true), jsontext.AllowDuplicateNames(true))

// readList decodes each element of a file, and passes it to use or reports it.
func readList[T any](r *reader, name string, kind record.Kind, use func(record.Place, *T) error) error {
	v := new(T)
	return r.eachElement(name, kind, func(at record.Place, text []byte) error {
		if !utf8.Valid(text) {
			if err := r.sink.Skip(at, record.KindOther, record.NotUTF8, ""); err != nil {
				return err
			}
		}
		*v = *new(T)
		err := json.Unmarshal(text, v, lenient)
		if err == nil {
			return use(at, v)
		}
		// The decoder's own messages quote the input.
		if wrong, ok := errors.AsType[*json.SemanticError](err); ok && jsontext.Value(text).IsValid(lenient) {
			return r.skipDamaged(at, kind, "has a value of the wrong type", string(wrong.JSONPointer))
		}
		return r.skipDamaged(at, kind, record.NotJSON, fmt.Sprintf("%d bytes are left out", len(text)))
	})
}

// skipList reports each element of a file.
func (r *reader) skipList(name string, kind record.Kind, reason, detail string) error {
	return r.eachElement(name, kind, func(at record.Place, _ []byte) error { return r.sink.Skip(at, kind, reason, detail) })
}

func (r *reader) skipDamaged(at record.Place, kind record.Kind, reason, detail string) error {
	r.damaged++
	return r.sink.Skip(at, kind, reason, detail)
}

// eachElement calls use with the text of each element of the list in a file, valid or not. The text
// is overwritten after the call.
func (r *reader) eachElement(name string, kind record.Kind, use func(record.Place, []byte) error) error {
	f, err := r.fsys.Open(name)
	if err != nil {
		return err
	}
	defer f.Close()
	s := &r.list
	s.reset(f)
	isList := s.begin()
	for isList && s.next() && s.err == nil {
		at := record.Place{File: name, Line: s.firstLine}
		switch err = r.ctx.Err(); {
		case err != nil:
		case len(s.text) > maxRecord:
			err = r.skipDamaged(at, kind, "is larger than 64 MiB", "")
		default:
			err = use(at, s.text)
		}
		if err != nil {
			return err
		}
	}
	switch {
	case s.err != nil:
		return fmt.Errorf("read %s: %w", name, s.err)
	case !isList:
		return r.skipDamaged(record.Place{File: name}, record.KindOther, record.NotList, "")
	case !s.complete:
		return r.skipDamaged(record.Place{File: name, Line: s.line}, record.KindOther, record.Truncated, "")
	}
	return r.ctx.Err()
}

// splitter finds the elements of a JSON array by their quotes and brackets. In a damaged one it finds
// the next element by two rules that never apply to valid JSON: a string ends with its line, and an
// object that begins where the name of a field belongs is the next element.
type splitter struct {
	in     *bufio.Reader
	window []byte // read, and not yet consumed
	err    error  // not io.EOF
	line   int
	indent int // the spaces and tabs outside strings in this line so far

	complete  bool   // the array was closed, or its last element shows that it was not
	text      []byte // of the element, cut soon after maxRecord bytes
	firstLine int
	open      []byte // the element's open brackets
}

func (s *splitter) reset(file io.Reader) {
	if s.in == nil {
		s.in = bufio.NewReaderSize(nil, 64<<10)
	}
	s.in.Reset(file)
	*s = splitter{in: s.in, text: s.text, open: s.open, line: 1}
}

// more reports whether the window has a byte, and fills it if necessary.
func (s *splitter) more() bool {
	if len(s.window) == 0 && s.err == nil {
		if _, err := s.in.Peek(1); err != io.EOF {
			s.err = err
		}
		s.window, _ = s.in.Peek(s.in.Buffered())
		_, _ = s.in.Discard(len(s.window))
	}
	return len(s.window) > 0
}

// skipSpace returns the next byte that is not white space, and does not consume it.
func (s *splitter) skipSpace() (c byte, ok bool) {
	for s.more() {
		for i, c := range s.window {
			switch c {
			case '\n':
				s.line, s.indent = s.line+1, 0
			case ' ', '\t', '\r':
				s.indent++
			default:
				s.window = s.window[i:]
				return c, true
			}
		}
		s.window = nil
	}
	return 0, false
}

// begin consumes the start of the array, and reports whether there is one.
func (s *splitter) begin() bool {
	if start, err := s.in.Peek(3); string(start) == "\ufeff" {
		_, _ = s.in.Discard(3)
	} else if err != io.EOF {
		s.err = err
	}
	c, _ := s.skipSpace()
	if c == '[' {
		s.window = s.window[1:]
		return true
	}
	// Tools written in Go write an empty list as null.
	s.complete = c == 'n' && s.next() && string(bytes.TrimSpace(s.text)) == "null"
	return s.complete
}

// next finds the next element, and reports whether there is one.
func (s *splitter) next() bool {
	c, ok := s.skipSpace()
	for ; c == ',' || c == ']'; c, ok = s.skipSpace() {
		s.complete, s.window = c == ']', s.window[1:]
	}
	if !ok {
		return false
	}
	s.text, s.open, s.firstLine = s.text[:0], s.open[:0], s.line
	s.complete = !s.readElement() || s.complete
	return true
}

// readElement copies an element to text. It returns false if the file ends first.
func (s *splitter) readElement() bool {
	var (
		firstIndent       = s.indent
		objects, arrays   int  // in s.open
		last              byte // outside strings and white space
		inString, escaped bool
	)
	for s.more() {
		w := s.window
		for i := 0; i < len(w); i++ {
			c := w[i]
			if inString && c != '\n' {
				if !escaped {
					for c != '"' && c != '\\' && i+1 < len(w) && w[i+1] != '\n' {
						i++
						c = w[i]
					}
				}
				inString, escaped = escaped || c != '"', !escaped && c == '\\'
				continue
			}
			switch c {
			case ' ', '\t', '\r':
				s.indent++
				continue
			case '\n':
				s.line, s.indent, inString, escaped = s.line+1, 0, false, false
				continue
			case '"':
				inString = true
			case ',':
				if len(s.open) == 0 {
					return s.take(i)
				}
			case '{':
				misplaced := last != 0 && last != ':' && (len(s.open) == 0 || s.open[len(s.open)-1] == '{')
				if misplaced && (len(s.open) <= 1 || s.line > s.firstLine && s.indent == firstIndent) {
					return s.take(i)
				}
				fallthrough
			case '[':
				if len(s.open) < maxRecord {
					if s.open = append(s.open, c); c == '{' {
						objects++
					} else {
						arrays++
					}
				}
			case '}', ']':
				if len(s.open) == 0 && c == ']' {
					return s.take(i)
				}
				for closed := false; !closed && (c == '}' && objects > 0 || c == ']' && arrays > 0); {
					if s.open[len(s.open)-1] == '{' {
						objects, closed = objects-1, c == '}'
					} else {
						arrays, closed = arrays-1, c == ']'
					}
					s.open = s.open[:len(s.open)-1]
				}
				if len(s.open) == 0 {
					return s.take(i + 1)
				}
			}
			last = c
		}
		s.take(len(w))
	}
	return false
}

// take moves bytes from the window to the element, and returns true.
func (s *splitter) take(n int) bool {
	if len(s.text) <= maxRecord {
		s.text = append(s.text, s.window[:n]...)
	}
	s.window = s.window[n:]
	return true
}
