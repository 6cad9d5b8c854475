package terminal

import (
	"encoding/json"
	"fmt"
	"io"
	"unicode"
	"unicode/utf8"
)

// WriteJSON writes a value as a line of JSON that may go to a terminal (see JSONWriter).
func WriteJSON(w io.Writer, v any) error { return json.NewEncoder(JSONWriter(w)).Encode(v) }

// JSONWriter returns a writer that passes on JSON which may go to a terminal. In its strings
// it escapes the control characters that encoding/json leaves as they are, so that the JSON
// means the same: U+007F to U+009F, with which a text can set the window's title, and those
// that turn the direction of text. Each Write must consist of whole characters.
func JSONWriter(w io.Writer) io.Writer { return jsonWriter{w} }

type jsonWriter struct{ w io.Writer }

// Write implements io.Writer.
func (j jsonWriter) Write(b []byte) (int, error) {
	var out []byte
	from := 0
	for i := 0; i < len(b); {
		r, size := rune(b[i]), 1
		if r >= utf8.RuneSelf {
			r, size = utf8.DecodeRune(b[i:])
		}
		if r >= 0x7F && (r <= 0x9F || unicode.Is(unicode.Bidi_Control, r)) {
			out = fmt.Appendf(append(out, b[from:i]...), `\u%04x`, r)
			from = i + size
		}
		i += size
	}
	if from > 0 {
		if _, err := j.w.Write(append(out, b[from:]...)); err != nil {
			return 0, err
		}
		return len(b), nil
	}
	return j.w.Write(b)
}
