package admin

import (
	"github.com/urfave/cli/v2"

	"github.com/klatch-chat/klatch/internal/lib/terminal"
)

func passwordFlags() []cli.Flag {
	return []cli.Flag{
		&cli.BoolFlag{Name: "password-stdin", Usage: "read the password from standard input: one line"},
		&cli.BoolFlag{Name: "no-password", Usage: "do not allow sign-in with a password"},
	}
}

// password returns the new password, or "" for none. It is never an argument, because other
// users of the machine can see those.
func (e *adminCommand) password() (string, error) {
	fromStdin, none := e.Bool("password-stdin"), e.Bool("no-password")
	switch {
	case fromStdin && none:
		return "", terminal.UsageErrorf(e.Context, "use either --password-stdin or --no-password")
	case none:
		return "", nil
	case fromStdin:
		return terminal.PasswordLine(e.App.Reader)
	}
	screen := terminal.Of(e.App.Reader)
	if screen == nil {
		return "", terminal.UsageErrorf(e.Context, "there is no terminal to ask for the password: use --password-stdin or --no-password")
	}
	return terminal.AskPassword(screen, e.App.ErrWriter)
}
