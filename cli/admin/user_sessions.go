package admin

import (
	"github.com/urfave/cli/v2"

	"github.com/klatch-chat/klatch/internal/lib/terminal"
)

func sessionsOf(user string) target { return resource("user", user).part("sessions") }

func userRevokeCommand() *cli.Command {
	return newCommand(&cli.Command{
		Name: "revoke", Usage: "end one or all sessions of a user", ArgsUsage: "USER [SESSION]",
		Description: "Examples:\n   klatch admin user revoke ada 01K3ZQ3V9XPT7Q2S7ZQX5M8F4D\n   klatch admin user revoke ada --all",
		Flags:       []cli.Flag{&cli.BoolFlag{Name: "all", Usage: "all sessions of the user"}},
	}, func(e *adminCommand) error {
		user, session := e.Args().First(), e.Args().Get(1)
		switch {
		case e.Bool("all") == (session != ""):
			return terminal.UsageErrorf(e.Context, "give a SESSION from klatch admin user sessions, or add --all")
		case session == "":
			return e.change("DELETE", sessionsOf(user), nil, "every sign-in of %s has ended", user)
		}
		return e.change("DELETE", sessionsOf(user).item("session", session), nil, "the sign-in %s has ended", session)
	})
}
