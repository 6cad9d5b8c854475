package admin

import (
	"io"

	"github.com/urfave/cli/v2"

	"github.com/klatch-chat/klatch/cli/terminal"
	"github.com/klatch-chat/klatch/engine"
)

func userCommand() *cli.Command {
	return group("user", "accounts: create, show, change, delete", "user show ada",
		userAddCommand(), userListCommand(), userShowCommand(), userRenameCommand(), userPasswordCommand(), userLinkCommand(), userRoleCommand(),
		userDisableCommand(), userEnableCommand(), userSessionsCommand(), userRevokeCommand(), userExportCommand(), userDeleteCommand())
}

// adminAccount is a user with what administrators see.
type adminAccount struct{ engine.Account }

// state returns one word for whether the account can be used.
func (a *adminAccount) state() string {
	switch {
	case a.Deleted:
		return "deleted"
	case a.Disabled:
		return "disabled"
	}
	return "active"
}

func (a *adminAccount) kind() string {
	if a.Bot {
		return a.Role + ", bot"
	}
	return a.Role
}

var accountColumns = []terminal.Column[adminAccount]{
	{Title: "ID", Cell: func(a *adminAccount) string { return a.ID.String() }},
	{Title: "USERNAME", Cell: func(a *adminAccount) string { return a.Username }},
	{Title: "ROLE", Cell: (*adminAccount).kind},
	{Title: "STATE", Cell: (*adminAccount).state},
	{Title: "CREATED", Cell: func(a *adminAccount) string { return timeText(a.CreatedAt) }},
	{Title: "LAST SIGN-IN", Cell: func(a *adminAccount) string { return timeText(a.LastSignIn) }},
	{Title: "DISPLAY NAME", Cell: func(a *adminAccount) string { return a.DisplayName }},
}

func writeAccount(w io.Writer, a *adminAccount) error {
	fields := []string{
		"id", a.ID.String(), "username", a.Username, "display name", a.DisplayName, "role", a.kind(), "state", a.state(),
		"password", terminal.YesNo(a.Password), "created", timeText(a.CreatedAt), "last sign-in", timeText(a.LastSignIn),
	}
	if a.Subject != "" {
		fields = append(fields, "sub", a.Subject)
	}
	return terminal.WriteFields(w, fields...)
}

func userListCommand() *cli.Command {
	return newCommand(&cli.Command{
		Name: "list", Usage: "list all accounts, including bots",
		Description: "Example:\n   klatch admin user list --limit 20",
		Flags:       filterFlags("admin, bot or disabled"),
	}, func(e *adminCommand) error { return writeList(e, filtered(e, collection("users")), accountColumns) })
}

func userShowCommand() *cli.Command {
	return newCommand(&cli.Command{
		Name: "show", Usage: "show an account", ArgsUsage: "USER",
		Description: "Example:\n   klatch admin user show ada --json",
	}, func(e *adminCommand) error {
		answer, err := e.node.call(e.Context.Context, "GET", resource("user", e.Args().First()), nil)
		if err != nil {
			return err
		}
		return printResult(e, answer, writeAccount)
	})
}
