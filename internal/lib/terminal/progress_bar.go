package terminal

import (
	"fmt"
	"io"
	"strings"
)

// ProgressBar is one line of a terminal with a phase, a bar and a percentage, in under 80
// columns.
type ProgressBar struct {
	W io.Writer // nil: not a terminal
}

const (
	phaseColumns = 32
	barColumns   = 32
	lineColumns  = phaseColumns + barColumns + 8
)

// NewProgressBar shows nothing unless w is a terminal.
func NewProgressBar(w io.Writer) *ProgressBar {
	if f := Of(w); f != nil {
		return &ProgressBar{f}
	}
	return &ProgressBar{}
}

// Shown reports whether there is a terminal.
func (b *ProgressBar) Shown() bool { return b.W != nil }

// Draw shows a phase and the share of all work that is done, from 0 to 1.
func (b *ProgressBar) Draw(phase string, done float64) {
	done = min(max(done, 0), 1)
	full := int(done * barColumns)
	phase = phase[:min(len(phase), phaseColumns)]
	fmt.Fprintf(b.W, "\r%-*s %s%s %3.0f %%", phaseColumns, phase,
		strings.Repeat("█", full), strings.Repeat("░", barColumns-full), 100*done)
}

// DrawText is Draw for work whose total is not known.
func (b *ProgressBar) DrawText(text string) {
	fmt.Fprintf(b.W, "\r%-*s", lineColumns, text[:min(len(text), lineColumns)])
}

// Clear removes the line.
func (b *ProgressBar) Clear() {
	if b.W != nil {
		fmt.Fprintf(b.W, "\r%*s\r", lineColumns, "")
	}
}
