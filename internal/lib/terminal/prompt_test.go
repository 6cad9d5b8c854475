package terminal

import (
	"strings"
	"testing"
)

// TestPasswordLine reads passwords as editors and shells of different systems save them.
func TestPasswordLine(t *testing.T) {
	for in, want := range map[string]string{
		"Grüße aus Köln\n":              "Grüße aus Köln",
		"\ufeffGrüße aus Köln\r\n":      "Grüße aus Köln",
		"Grüße aus Köln":                "Grüße aus Köln",
		" with spaces ":                 " with spaces ",
		"Gr\xfc\xdfe aus K\xf6ln\r\n":   "", // Latin-1
		"\xff\xfeG\x00r\x00\r\x00\n":    "", // UTF-16
		"one\ntwo\n":                    "",
		"\ufeff\r\n":                    "",
		strings.Repeat("x", 1<<20):      "",
		strings.Repeat("x", 200) + "\n": strings.Repeat("x", 200),
	} {
		got, err := PasswordLine(strings.NewReader(in))
		if got != want || (err == nil) == (want == "") {
			t.Errorf("%.30q: %.30q, %v; want %.30q", in, got, err, want)
		}
	}
}
