// Package jsondata checks and measures JSON that other programs will have to parse.
package jsondata

import (
	"bytes"
	"regexp"
)

// surrogateEscape matches an escaped backslash, a surrogate pair, or else half of a pair.
var surrogateEscape = regexp.MustCompile(`\\\\|\\u(?i:d[89ab]..)\\u(?i:d[c-f]..)|\\u(?i:d[89a-f]..)`)

// ReplaceLoneSurrogates replaces half a surrogate pair in valid JSON by U+FFFD, as decoding a string
// does. Strict parsers would refuse every page that contains one (RFC 7493, section 2.1).
func ReplaceLoneSurrogates(data []byte) []byte {
	if !bytes.Contains(data, []byte(`\u`)) {
		return data
	}
	return surrogateEscape.ReplaceAllFunc(data, func(escape []byte) []byte {
		if len(escape) == len(`\ud800`) {
			return []byte("\uFFFD")
		}
		return escape
	})
}

// Depth returns how many arrays and objects of decoded JSON are inside each other.
func Depth(v any) (most int) {
	switch v := v.(type) {
	case []any:
		for _, inner := range v {
			most = max(most, Depth(inner))
		}
	case map[string]any:
		for _, inner := range v {
			most = max(most, Depth(inner))
		}
	default:
		return 0
	}
	return most + 1
}
