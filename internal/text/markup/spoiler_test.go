package markup

import (
	"math/rand/v2"
	"strings"
	"testing"
)

func TestHideSpoilers(t *testing.T) {
	for body, want := range map[string]string{
		"it was ||the\nbutler||!":   "it was ▒▒▒!",
		"犯人は||彼||です":                "犯人は▒▒▒です",
		"||a|| or ||b||\n\nc ||d||": "▒▒▒\n\nc ▒▒▒",
		`| \|\|a\|\| | b |`:         "| ▒▒▒ | b |",
		"a || b || c, a||b||c":      "a || b || c, a||b||c",
	} {
		if got := HideSpoilers(body); got != want {
			t.Errorf("%q becomes %q, want %q", body, got, want)
		}
	}
}

func TestNoNeighbourRevealsASpoiler(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 2))
	parts := []string{"||", "|", " ", "`", `\`, "a", "\n> ", "**", "https://a.invalid/"}
	noise := func() (text string) {
		for range rng.IntN(8) {
			text += parts[rng.IntN(len(parts))]
		}
		return text
	}
	for range 3000 {
		body := noise() + " ||a" + noise() + "secret" + noise() + "a|| " + noise()
		if got := HideSpoilers(body); strings.Contains(got, "secret") {
			t.Fatalf("%q becomes %q", body, got)
		}
	}
}
