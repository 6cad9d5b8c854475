package cli

import (
	"github.com/klatch-chat/klatch/bench"
	"github.com/klatch-chat/klatch/internal/lib/terminal"
)

// benchProgress returns a bench.Config.Progress that draws a bar, or nil without a
// terminal.
func benchProgress(bar *terminal.ProgressBar) func(bench.Progress) {
	if !bar.Shown() {
		return nil
	}
	return func(p bench.Progress) { bar.Draw(p.Phase, p.Done) }
}
