package surrogate

import (
	"encoding/json"
	"fmt"
	"slices"
	"testing"
	"unicode/utf16"
	"unicode/utf8"
)

func parse(t *testing.T, units []uint16) Part {
	quoted := `"`
	for _, unit := range units {
		quoted += fmt.Sprintf(`\u%04X`, unit)
	}
	var text Text
	if err := json.Unmarshal([]byte(quoted+`"`), &text); err != nil {
		t.Fatal(err)
	}
	return Split(string(text))
}

// A text arrives whole however it is sliced, without offsets, and with offsets and repeats.
func FuzzJoin(f *testing.F) {
	for n := range uint8(5) {
		f.Add("a😀🫖𝄞é\ufffd😀", n)
	}
	f.Fuzz(func(t *testing.T, source string, n uint8) {
		var plain, repeating Joiner
		got := ""
		for units := range slices.Chunk(utf16.Encode([]rune(source)), int(n)+1) {
			p := parse(t, units)
			text, _ := plain.Join(p, nil)
			for range 3 {
				if again, ok := repeating.Join(p, new(len(got))); !ok || again != text {
					t.Fatalf("after %q: %q, but with an offset %q", got, text, again)
				}
			}
			got += text
		}
		if got != string([]rune(source)) {
			t.Errorf("%q became %q", source, got)
		}
	})
}

func FuzzText(f *testing.F) {
	for _, seed := range []string{`"\\ud83d"`, `"\ude00\ud83d"`, `"\ud83d\ud83d"`, `"\ude00"`, `null`} {
		f.Add([]byte(seed))
	}
	f.Fuzz(func(t *testing.T, quoted []byte) {
		var text Text
		if json.Unmarshal(quoted, &text) == nil && !utf8.ValidString(Split(string(text)).Whole) {
			t.Errorf("%s became %q", quoted, text)
		}
	})
}

func TestSecondHalfAlone(t *testing.T) {
	for _, offset := range []*int{nil, new(0), new(4)} {
		if text, ok := new(Joiner).Join(parse(t, []uint16{0xde00}), offset); ok {
			t.Errorf("got %q", text)
		}
	}
}
