package admin

import (
	"fmt"

	"github.com/urfave/cli/v2"

	"github.com/klatch-chat/klatch/internal/lib/terminal"
)

// accountChange is a change of an account; nil fields stay as they are.
type accountChange struct {
	Username    *string `json:"username,omitempty"`
	DisplayName *string `json:"display_name,omitempty"`
	Password    *string `json:"password,omitempty"`
	Role        *string `json:"role,omitempty"`
	Disabled    *bool   `json:"disabled,omitempty"`
}

// changeUser changes the account that the command names first, and prints the result.
func (e *adminCommand) changeUser(change accountChange, became string) error {
	user := e.Args().First()
	answer, err := e.node.call(e.Context.Context, "PATCH", resource("user", user), change)
	if err != nil {
		return err
	}
	if e.Bool("json") {
		_, err := fmt.Fprintf(e.App.Writer, "%s\n", answer)
		return err
	}
	return e.printf("%s %s", user, became)
}

func userRenameCommand() *cli.Command {
	return newCommand(&cli.Command{
		Name: "rename", Usage: "change an account's name or display name", ArgsUsage: "USER [NAME]",
		Description: "The user's messages keep their author, because they refer to the account's id.\n\n" +
			"Examples:\n   klatch admin user rename ada countess\n   klatch admin user rename ada --display-name \"Ada Lovelace\"",
		Flags: []cli.Flag{&cli.StringFlag{Name: "display-name", Usage: "`TEXT` to show in place of the name; empty: the name"}},
	}, func(e *adminCommand) error {
		var change accountChange
		var became string
		if e.IsSet("display-name") {
			text := e.String("display-name")
			change.DisplayName, became = &text, "is now shown as "+terminal.OrDash(text)
		}
		if name := e.Args().Get(1); name != "" {
			change.Username, became = &name, "is now "+name
		}
		if change == (accountChange{}) {
			return terminal.UsageErrorf(e.Context, "nothing to change: give a NAME, --display-name, or both")
		}
		return e.changeUser(change, became)
	})
}

func userPasswordCommand() *cli.Command {
	return newCommand(&cli.Command{
		Name: "password", Usage: "set a password, and end all sessions of the account", ArgsUsage: "USER",
		Description: "Asks for the password on the terminal, unless a flag says otherwise.\n\n" +
			"Examples:\n   klatch admin user password ada\n   klatch admin user password ada --password-stdin <password.txt",
		Flags: passwordFlags(),
	}, func(e *adminCommand) error {
		// Check that the user exists before asking for a password.
		if _, err := fetch[adminAccount](e, resource("user", e.Args().First())); err != nil {
			return err
		}
		password, err := e.password()
		if err != nil {
			return err
		}
		became := "has a new password, and every sign-in has ended"
		if password == "" {
			became = "has no password, and every sign-in has ended"
		}
		return e.changeUser(accountChange{Password: &password}, became)
	})
}

func userRoleCommand() *cli.Command {
	return newCommand(&cli.Command{
		Name: "role", Usage: "make an account a member, a moderator, an administrator or a guest", ArgsUsage: "USER user|moderator|admin|guest",
		Description: "A moderator moderates every public room, handles all reports, reads the audit log, and bans people from the server.\n\n" +
			"Examples:\n   klatch admin user role ada admin\n   klatch admin user role grace moderator",
	}, func(e *adminCommand) error {
		role := e.Args().Get(1)
		return e.changeUser(accountChange{Role: &role}, "has the role "+role)
	})
}

func userDisableCommand() *cli.Command {
	return newCommand(&cli.Command{
		Name: "disable", Usage: "prevent an account from signing in, and end its sessions and tokens permanently", ArgsUsage: "USER",
		Description: "Example:\n   klatch admin user disable mallory",
	}, func(e *adminCommand) error {
		return e.changeUser(accountChange{Disabled: new(true)}, "is disabled")
	})
}

func userEnableCommand() *cli.Command {
	return newCommand(&cli.Command{
		Name: "enable", Usage: "allow a disabled account to sign in again", ArgsUsage: "USER",
		Description: "Example:\n   klatch admin user enable mallory",
	}, func(e *adminCommand) error {
		user := e.Args().First()
		before, err := fetch[adminAccount](e, resource("user", user))
		if err != nil {
			return err
		}
		done := "is enabled"
		if before.Suspended {
			done += ", but stays suspended until they sign on at the identity provider, or you run klatch admin provider unlink"
		}
		if err := e.changeUser(accountChange{Disabled: new(false)}, done); err != nil || !before.Disabled {
			return err
		}
		return e.hintNewToken(user)
	})
}

// hintNewToken explains how a bot that may sign in again gets a token. Its old ones have
// ended, and it has no password.
func (e *adminCommand) hintNewToken(user string) error {
	if e.Bool("json") {
		return nil
	}
	a, err := fetch[adminAccount](e, resource("user", user))
	if err != nil || !a.Bot || a.Deleted { // the change is done, and moderators may not read accounts
		return nil
	}
	return e.printf("its old tokens are invalid: create a new one with klatch admin token add %s", a.Username)
}
