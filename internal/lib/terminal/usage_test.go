package terminal

import (
	"strings"
	"testing"
)

func TestDidYouMean(t *testing.T) {
	for word, want := range map[string]string{
		"sevre": "serve", "serv": "serve", "Serve": "serve", "run": "serve", "versoin": "version", "ops-adr": "ops-addr",
		"": "", "x": "", "attic": "", "dance": "",
	} {
		got := DidYouMean(word, []string{"serve", "version", "ops-addr"})
		if want == "" && got != "" || !strings.Contains(got, want) {
			t.Errorf("didYouMean(%q) = %q, want %q", word, got, want)
		}
	}
	for _, c := range []struct {
		a, b string
		want int
	}{{"", "", 0}, {"", "ab", 2}, {"ab", "ba", 1}, {"kitten", "sitting", 3}, {"abc", "abc", 0}, {"ca", "abc", 3}} {
		if got := editDistance(c.a, c.b); got != c.want {
			t.Errorf("editDistance(%q, %q) = %d, want %d", c.a, c.b, got, c.want)
		}
	}
}
