// Package surrogate joins characters that a program has split between two JSON strings. JavaScript slices
// text in UTF-16 code units, and encoding/json would turn each half of a pair into U+FFFD.
package surrogate

import (
	"encoding/json"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"unicode/utf16"
)

// Text is UTF-8, except that it may begin with a low surrogate and end with a high one. Those have three
// bytes each, as in WTF-8.
type Text string

const (
	size      = 3 // of a surrogate, and of U+FFFD
	high, low = 0xd800, 0xdc00
)

var (
	lowAtStart = regexp.MustCompile(`(?i)^"\\u(d[c-f]..)`)
	highAtEnd  = regexp.MustCompile(`(?i)\\u(d[89ab]..)"$`)
)

// UnmarshalJSON implements json.Unmarshaler.
func (t *Text) UnmarshalJSON(quoted []byte) error {
	var s string
	if err := json.Unmarshal(quoted, &s); err != nil {
		return err
	}
	if m := lowAtStart.FindSubmatch(quoted); m != nil {
		s = encode(m[1]) + s[size:]
	}
	if before, replaced := strings.CutSuffix(s, "\ufffd"); replaced {
		if m := highAtEnd.FindSubmatch(quoted); m != nil {
			s = before + encode(m[1])
		}
	}
	*t = Text(s)
	return nil
}

func encode(hex []byte) string {
	unit, _ := strconv.ParseUint(string(hex), 16, 16) // the JSON is valid
	return string([]byte{0xed, 0x80 | byte(unit>>6&0x3f), 0x80 | byte(unit&0x3f)})
}

// decode returns the surrogate of a kind that s consists of, or zero.
func decode(s string, kind rune) rune {
	if len(s) == size && s[0] == 0xed && s[1]>>6 == 2 && s[2]>>6 == 2 {
		if unit := 0xd000 | rune(s[1]&0x3f)<<6 | rune(s[2]&0x3f); unit&^0x3ff == kind {
			return unit
		}
	}
	return 0
}

// Part is a Text in its three pieces.
type Part struct {
	Whole       string // the complete characters
	first, last rune   // zero: none
}

// Split takes the surrogates off the ends of a Text.
func Split(text string) (p Part) {
	if p.first = decode(text[:min(size, len(text))], low); p.first != 0 {
		text = text[size:]
	}
	if p.last = decode(text[max(0, len(text)-size):], high); p.last != 0 {
		text = text[:len(text)-size]
	}
	p.Whole = text
	return p
}

// Joiner holds a high surrogate until the next part of a text. It is safe for concurrent use.
type Joiner struct {
	mu   sync.Mutex
	held [2]half // the latest, and the one that a repeat of the latest part needs
}

type half struct {
	unit   rune
	offset int // where its character begins; -1: unknown
}

// Join returns the complete characters of the part at an offset, or of the next part for nil. It returns
// false if the part begins with the second half of a character whose first half it does not have.
func (j *Joiner) Join(p Part, offset *int) (text string, ok bool) {
	j.mu.Lock()
	defer j.mu.Unlock()
	text = p.Whole
	var used half
	if p.first != 0 {
		if used = j.held[0]; offset != nil && used.offset >= 0 && used.offset != *offset {
			if used = j.held[1]; used.offset != *offset {
				return "", false
			}
		}
		if used.unit == 0 {
			return "", false
		}
		text = string(utf16.DecodeRune(used.unit, p.first)) + text
	}
	if p.last != 0 {
		if j.held = [2]half{{p.last, -1}, used}; offset != nil {
			j.held[0].offset = *offset + len(text)
		}
	}
	return text, true
}
