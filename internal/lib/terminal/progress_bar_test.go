package terminal

import (
	"strings"
	"testing"
)

// The bar keeps to one line, whatever it is told, and leaves nothing.
func TestProgressBar(t *testing.T) {
	var b strings.Builder
	bar := &ProgressBar{&b}
	bar.Draw("connecting", 0)
	bar.Draw(strings.Repeat("long ", 20), 0.5)
	bar.Draw("measuring", 7)
	bar.Draw("x", -1)
	bar.Clear()
	screen := []rune{}
	for line := range strings.SplitSeq(b.String(), "\r") {
		if n := len([]rune(line)); n > 79 {
			t.Errorf("%d columns: %q", n, line)
		}
		screen = append([]rune(line), screen[min(len(screen), len([]rune(line))):]...)
	}
	if strings.TrimSpace(string(screen)) != "" || strings.Contains(b.String(), "\n") {
		t.Errorf("left on the screen: %q", string(screen))
	}
	if NewProgressBar(&b).Shown() {
		t.Error("something is shown where nobody looks")
	}
}
