package admin

import (
	"fmt"
	"net/url"

	"github.com/urfave/cli/v2"

	"github.com/klatch-chat/klatch/internal/lib/terminal"
)

const whatStays = "These stay in any case: other people's mentions and quotes, open reports (which quote a message for up to 30 days), " +
	"the audit log without the name, what holds keep, and earlier backups. --content closes the reports of the messages that it deletes."

func userDeleteCommand() *cli.Command {
	return newCommand(&cli.Command{
		Name: "delete", Usage: "delete an account", ArgsUsage: "USER",
		Description: "Frees the name, and ends memberships and sessions. Messages remain as those of a deleted user. With --content all of them are deleted first, including those in private rooms. " +
			whatStays + " If it is interrupted, run the same command again to continue.\n\n" +
			"Examples:\n   klatch admin user delete mallory --dry-run\n   klatch admin user delete mallory --content --yes",
		Flags: append([]cli.Flag{&cli.BoolFlag{Name: "content", Usage: "delete every message of the user first"}}, destroyFlags()...),
	}, deleteUser)
}

// deleteUser disables the account before it deletes its messages. Otherwise the user could
// post more, and the purge might not end.
func deleteUser(e *adminCommand) error {
	a, err := fetch[adminAccount](e, resource("user", e.Args().First()))
	if err != nil {
		return err
	}
	content := purgeRequest{User: a.ID.String(), DryRun: e.Bool("dry-run")}
	with := "and keep their messages"
	if e.Bool("content") {
		with = "with all their messages"
	}
	if !e.Bool("yes") {
		fmt.Fprintln(e.App.ErrWriter, whatStays)
	}
	switch yes, err := e.confirm("delete the user %s (%s) %s", a.Username, a.ID, with); {
	case err != nil:
		return err
	case !yes && e.Bool("content"):
		return e.countContent(content)
	case !yes:
		return nil
	}
	account := resource("user", a.ID.String())
	if e.Bool("content") {
		if err := e.emptyUser(&a, content); err != nil {
			return err
		}
		account = account.query(url.Values{"delete_messages": {"true"}}) // for those that this node does not have yet
	}
	return e.change("DELETE", account, nil, "%s is deleted", a.Username)
}

func (e *adminCommand) countContent(content purgeRequest) error {
	done, err := e.purge(content)
	if err != nil {
		return err
	}
	if e.Bool("json") {
		return terminal.WriteJSON(e.App.Writer, done)
	}
	return e.printf("%d messages would be deleted", done.Deleted)
}

func (e *adminCommand) emptyUser(a *adminAccount, content purgeRequest) error {
	if (!a.Disabled || a.Suspended) && !a.Deleted {
		if _, err := e.node.call(e.Context.Context, "PATCH", resource("user", a.ID.String()), accountChange{Disabled: new(true)}); err != nil {
			return err
		}
	}
	_, err := e.purge(content)
	return err
}
