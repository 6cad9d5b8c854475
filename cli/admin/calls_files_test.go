package admin

import (
	"math/rand/v2"
	"strings"
	"testing"
)

// Random assignments change one variable each, and no comment.
func TestEnvFile(t *testing.T) {
	const comment = "# A=comment\n"
	names, parts := []string{"A", "AB", "B"}, []string{"x", " ", "#", `"`, "$1", `\`, "A=", "[::1]"}
	for seed := range uint64(30) {
		r := rand.New(rand.NewPCG(seed, 0))
		f, want := envFile{text: comment + "A=first\nexport A=\"the last\""}, map[string]string{"A": "the last"}
		for range 10 {
			name, value := names[r.IntN(len(names))], ""
			for range r.IntN(5) {
				value += parts[r.IntN(len(parts))]
			}
			f.set(name, value)
			want[name] = value
			for _, name := range names {
				if got := f.get(name); got != want[name] || f.err != nil || !strings.HasPrefix(f.text, comment) {
					t.Fatalf("seed %d: %s is %q, not %q; %v\n%s", seed, name, got, want[name], f.err, f.text)
				}
			}
		}
		if f.set("A", "x'\nB=y"); f.err == nil {
			t.Fatal("a value has left its quotes")
		}
	}
}
