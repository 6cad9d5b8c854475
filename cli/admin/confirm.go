package admin

import (
	"fmt"
	"strings"

	"github.com/urfave/cli/v2"

	"github.com/klatch-chat/klatch/internal/lib/terminal"
)

// destroyFlags are the flags of commands that cannot be undone.
func destroyFlags() []cli.Flag {
	return []cli.Flag{
		&cli.BoolFlag{Name: "dry-run", Usage: "only show what would be done"},
		&cli.BoolFlag{Name: "yes", Usage: "do not ask"},
	}
}

// confirm reports whether to execute a command that cannot be undone. It returns false for
// --dry-run, and an error if nobody has confirmed.
func (e *adminCommand) confirm(format string, args ...any) (bool, error) {
	what := terminal.Printable(fmt.Sprintf(format, args...))
	if e.Bool("dry-run") {
		_, err := fmt.Fprintf(e.App.ErrWriter, "would %s\n", what)
		return false, err
	}
	if e.Bool("yes") {
		return true, nil
	}
	if terminal.Of(e.App.Reader) == nil {
		return false, terminal.UsageErrorf(e.Context, "this would %s. It cannot be undone: add --yes, or --dry-run to see what would happen", what)
	}
	if err := terminal.Confirm(e.Context, strings.ToUpper(what[:1])+what[1:]+"? This cannot be undone."); err != nil {
		return false, err
	}
	return true, nil
}
