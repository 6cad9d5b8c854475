package admin

import (
	"fmt"
	"io"
	"net/url"
	"strings"

	"github.com/urfave/cli/v2"

	"github.com/klatch-chat/klatch/cli/terminal"
	"github.com/klatch-chat/klatch/engine"
)

func providerCommand() *cli.Command {
	return group("provider", "links between accounts and the OpenID Connect provider", "provider show ada",
		providerShowCommand(), providerLinkCommand(), providerUnlinkCommand(), providerMoveCommand(), providerMovesCommand(), providerUnmoveCommand())
}

func providerLinkOf(user string) target { return resource("user", user).part("provider") }

func providerMoves() target { return collection("provider").part("moves") }

func providerShowCommand() *cli.Command {
	return newCommand(&cli.Command{
		Name: "show", Usage: "show the issuer and subject that open an account", ArgsUsage: "USER",
		Description: "An account that an earlier version created shows none until its next sign-in.\n\nExample:\n   klatch admin provider show ada",
	}, func(e *adminCommand) error {
		answer, err := e.node.call(e.Context.Context, "GET", providerLinkOf(e.Args().First()), nil)
		if err != nil {
			return err
		}
		return printResult(e, answer, func(w io.Writer, l *engine.ProviderLink) error {
			return terminal.WriteFields(w, "issuer", terminal.OrDash(l.Issuer), "subject", terminal.OrDash(l.Subject))
		})
	})
}

func providerLinkCommand() *cli.Command {
	return newCommand(&cli.Command{
		Name: "link", Usage: "let an identity at the provider open an account, in place of any other", ArgsUsage: "USER ISSUER SUBJECT",
		Description: "ISSUER is written exactly as --oidc-issuer. SUBJECT is the person's sub, which most providers show as the user's id.\n\n" +
			"Example:\n   klatch admin provider link ada https://id.example.org/realms/main 5f7c8ec7",
	}, func(e *adminCommand) error {
		user, link := e.Args().First(), engine.ProviderLink{Issuer: e.Args().Get(1), Subject: e.Args().Get(2)}
		if !strings.HasPrefix(link.Issuer, "https://") && !strings.HasPrefix(link.Issuer, "http://") {
			return terminal.UsageErrorf(e.Context, "the issuer %q is not a URL: write the value of --oidc-issuer, then the subject", link.Issuer)
		}
		return e.change("PUT", providerLinkOf(user), link, "%s now signs in as %s at %s", user, link.Subject, link.Issuer)
	})
}

func providerUnlinkCommand() *cli.Command {
	return newCommand(&cli.Command{
		Name: "unlink", Usage: "stop the provider from opening an account", ArgsUsage: "USER",
		Description: "The account's sessions from the provider end, and so does a role that the provider granted. The person's next sign-in at the provider creates a new account.\n\n" +
			"Example:\n   klatch admin provider unlink ada",
	}, func(e *adminCommand) error {
		user := e.Args().First()
		a, err := fetch[adminAccount](e, resource("user", user))
		if err != nil {
			return err
		}
		hint := ""
		if !a.Password && !a.Deleted {
			hint = ", and has no password: set one with klatch admin user link " + a.Username
		}
		return e.change("DELETE", providerLinkOf(user), nil, "%s is not linked to the provider%s", user, hint)
	})
}

func providerMoveCommand() *cli.Command {
	return newCommand(&cli.Command{
		Name: "move", Usage: "relink all accounts to a new issuer that has the same subjects", ArgsUsage: "OLD NEW",
		Description: "Run it before you change --oidc-issuer, and write both issuers exactly as that setting has them. " +
			"If the new issuer gives a subject to another person, that person gets the account.\n\n" +
			"Example:\n   klatch admin provider move https://id.example.org/auth/realms/main https://id.example.org/realms/main --yes",
		Flags: destroyFlags(),
	}, func(e *adminCommand) error {
		move := engine.ProviderMove{From: e.Args().First(), To: e.Args().Get(1)}
		what := fmt.Sprintf("every subject of %s open the account of the same subject of %s", move.To, move.From)
		if yes, err := e.confirm("let %s", what); !yes {
			return err
		}
		return e.change("POST", providerMoves(), move, "the accounts of %s now sign in at %s", move.From, move.To)
	})
}

func providerMovesCommand() *cli.Command {
	return newCommand(&cli.Command{
		Name: "moves", Usage: "list the moves from one issuer to another",
		Description: "Example:\n   klatch admin provider moves",
	}, func(e *adminCommand) error {
		return writeList(e, providerMoves().onePage(), []terminal.Column[engine.ProviderMove]{
			{Title: "OLD", Cell: func(m *engine.ProviderMove) string { return m.From }},
			{Title: "NEW", Cell: func(m *engine.ProviderMove) string { return m.To }},
		})
	})
}

func providerUnmoveCommand() *cli.Command {
	return newCommand(&cli.Command{
		Name: "unmove", Usage: "remove the move from an issuer", ArgsUsage: "OLD",
		Description: "Accounts that have signed in since the move keep their new link.\n\nExample:\n   klatch admin provider unmove https://id.example.org/auth/realms/main",
	}, func(e *adminCommand) error {
		from := e.Args().First()
		return e.change("DELETE", providerMoves().naming("move from", from).query(url.Values{"from": {from}}), nil, "the move from %s is removed", from)
	})
}
