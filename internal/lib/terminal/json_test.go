package terminal

import (
	"bytes"
	"encoding/json"
	"strings"
	"testing"
	"unicode"
)

// TestJSONWriter writes every character as a string. No control character comes out, and what
// comes out means the same.
func TestJSONWriter(t *testing.T) {
	for r := rune(0); r <= unicode.MaxRune; r++ {
		if r > 0xFFFF && r%64 != 0 {
			continue
		}
		in := "a" + string(r) + "ü"
		var out bytes.Buffer
		if err := WriteJSON(&out, in); err != nil {
			t.Fatal(err)
		}
		line := strings.TrimSuffix(out.String(), "\n")
		if strings.ContainsFunc(line, func(r rune) bool { return unicode.IsControl(r) || unicode.Is(unicode.Bidi_Control, r) }) {
			t.Errorf("%U is written as it is", r)
		}
		var back string
		if err := json.Unmarshal([]byte(line), &back); err != nil || back != in {
			t.Errorf("%U comes back as %q: %v", r, back, err)
		}
	}
}
