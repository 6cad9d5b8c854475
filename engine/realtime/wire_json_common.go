package realtime

import (
	"bytes"
	"cmp"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/jsonout"
)

// Posts, their acks and notices, read markers, gets and watches are most of the frames, and encoding/json costs
// more than their work. This file decodes and encodes their common forms without reflection. The
// results equal those of encoding/json, which handles every other form and reports all errors.

// decodeCommon decodes an object that has only the keys of those frames.
// f must be empty, and stays so if the result is false. Its strings share no memory with data.
func decodeCommon(data []byte, f *frame) bool {
	r := jsonReader{data}
	ok := r.object(func(key []byte) bool {
		switch string(key) {
		case "type":
			text := r.text()
			f.Type = typeName(text)
			return text != nil
		case "ref":
			n, err := strconv.ParseInt(string(r.digits()), 10, 64)
			f.Ref = &n
			return err == nil
		case "room":
			return r.string(&f.Room)
		case "id":
			return r.string(&f.ID)
		case "body":
			f.Body = new("")
			return r.string(f.Body)
		case "nonce":
			return r.string(&f.Nonce)
		case "position":
			return r.string(&f.Position)
		case "paths":
			return r.strings(&f.Paths)
		case "etags":
			return r.strings(&f.ETags)
		case "compress":
			return r.flag(&f.Compress)
		case "interactive":
			return r.flag(&f.Interactive)
		case "watch":
			f.Watch = cmp.Or(f.Watch, &watchList{})
			return r.watch(f.Watch)
		}
		return false
	}) && len(r.rest) == 0
	if !ok {
		*f = frame{}
	}
	return ok
}

func (r *jsonReader) watch(w *watchList) bool {
	return r.object(func(key []byte) bool {
		switch string(key) {
		case "rooms":
			return r.strings(&w.Rooms)
		case "members":
			return r.strings(&w.Members)
		case "users":
			return r.strings(&w.Users)
		case "slow_counts":
			return r.flag(&w.SlowCounts)
		case "details":
			return r.flag(&w.Details)
		case "watched_signals":
			return r.flag(&w.WatchedSignals)
		}
		return false
	})
}

// typeName is unescape without an allocation for the most frequent types.
func typeName(text []byte) string {
	switch string(text) {
	case typePost:
		return typePost
	case typeRead:
		return typeRead
	case typeTyping:
		return typeTyping
	}
	return unescape(text)
}

// jsonReader reads the tokens that decodeCommon accepts.
type jsonReader struct{ rest []byte }

// skip consumes c and the spaces after it, and reports whether c was next.
func (r *jsonReader) skip(c byte) bool {
	if len(r.rest) == 0 || r.rest[0] != c {
		return false
	}
	for r.rest = r.rest[1:]; len(r.rest) > 0 && r.rest[0] == ' '; {
		r.rest = r.rest[1:]
	}
	return true
}

// object consumes an object that is not empty. value consumes the value of a key.
func (r *jsonReader) object(value func(key []byte) bool) bool {
	for more := r.skip('{'); more; more = r.skip(',') {
		if key := r.text(); !r.skip(':') || !value(key) {
			return false
		}
		if r.skip('}') {
			return true
		}
	}
	return false
}

// strings consumes an array of strings that is not empty.
func (r *jsonReader) strings(into *[]string) bool {
	*into = make([]string, 0, 4)
	for more := r.skip('['); more; more = r.skip(',') {
		var s string
		if !r.string(&s) {
			return false
		}
		if *into = append(*into, s); r.skip(']') {
			return true
		}
	}
	return false
}

func (r *jsonReader) string(into *string) bool {
	text := r.text()
	*into = unescape(text)
	return text != nil
}

// flag consumes true.
func (r *jsonReader) flag(into *bool) bool {
	r.rest, *into = bytes.CutPrefix(r.rest, []byte("true"))
	return *into
}

// digits consumes an integer without a sign that cannot overflow an int64, or returns nil.
func (r *jsonReader) digits() []byte {
	p, n := r.rest, 0
	for n < len(p) && '0' <= p[n] && p[n] <= '9' {
		n++
	}
	if n == 0 || n > 18 || n > 1 && p[0] == '0' {
		return nil
	}
	r.rest = p[n:]
	return p[:n]
}

// text consumes a string and returns what is between its quotes, still escaped. It returns nil
// for anything else, and for invalid UTF-8 and surrogates.
func (r *jsonReader) text() []byte {
	p := r.rest
	if len(p) == 0 || p[0] != '"' {
		return nil
	}
	for i := 1; i < len(p) && p[i] >= ' '; i++ {
		switch p[i] {
		case '"':
			if !utf8.Valid(p[1:i]) {
				return nil
			}
			r.rest = p[i+1:]
			return p[1:i]
		case '\\':
			_, size := cutEscape(p[i+1:])
			if size == 0 {
				return nil
			}
			i += size
		}
	}
	return nil
}

// cutEscape decodes what follows a backslash. size is 0 if that is invalid or a surrogate.
func cutEscape(p []byte) (c rune, size int) {
	if len(p) >= 5 && p[0] == 'u' {
		if n, err := strconv.ParseUint(string(p[1:5]), 16, 16); err == nil && utf8.ValidRune(rune(n)) {
			return rune(n), 5
		}
	} else if len(p) > 0 {
		if i := strings.IndexByte(jsonout.EscapeLetters, p[0]); i >= 0 {
			return rune(jsonout.EscapedBytes[i]), 1
		}
	}
	return 0, 0
}

// unescape returns the value of a string that jsonReader.text has accepted.
func unescape(text []byte) string {
	i := bytes.IndexByte(text, '\\')
	if i < 0 {
		return string(text)
	}
	var s strings.Builder
	s.Grow(len(text))
	for ; i >= 0; i = bytes.IndexByte(text, '\\') {
		c, size := cutEscape(text[i+1:])
		s.Write(text[:i])
		s.WriteRune(c)
		text = text[i+1+size:]
	}
	s.Write(text)
	return s.String()
}

// appendCommon appends the JSON of a frequent frame, and reports whether v is one that could be encoded.
func appendCommon(b []byte, v any) ([]byte, bool) {
	switch v := v.(type) {
	case *postAck:
		if v != nil {
			return appendPostAck(b, v), true
		}
	case *engine.MessageNotice:
		if v != nil {
			b, err := jsonout.MessageNotice(b, v)
			return b, err == nil
		}
	case *engine.Ready:
		if v != nil {
			b, err := jsonout.Ready(b, v)
			return b, err == nil
		}
	case *activityAck:
		if v != nil {
			b, err := appendActivityAck(b, v)
			return b, err == nil
		}
	}
	return b, false
}

func appendActivityAck(b []byte, a *activityAck) ([]byte, error) {
	b = jsonout.String(append(b, `{"type":`...), a.Type)
	if a.Ref != nil {
		b = strconv.AppendInt(append(b, `,"ref":`...), *a.Ref, 10)
	}
	brace := len(b)
	b, err := a.Activity.AppendJSON(b)
	if err != nil {
		return b, err
	}
	b[brace] = ','
	return b, nil
}

func appendPostAck(b []byte, a *postAck) []byte {
	b = jsonout.String(append(b, `{"type":`...), a.Type)
	if a.Ref != nil {
		b = strconv.AppendInt(append(b, `,"ref":`...), *a.Ref, 10)
	}
	b = jsonout.ID(append(b, `,"id":`...), a.ID)
	b = jsonout.Time(append(b, `,"at":`...), a.At)
	b = jsonout.String(append(b, `,"position":`...), a.Position)
	b = jsonout.String(append(b, `,"durability":`...), string(a.Durability))
	return append(b, '}')
}
