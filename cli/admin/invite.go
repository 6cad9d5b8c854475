package admin

import (
	"cmp"
	"fmt"
	"io"
	"strings"

	"github.com/urfave/cli/v2"

	"github.com/klatch-chat/klatch/cli/control"
	"github.com/klatch-chat/klatch/cli/terminal"
	"github.com/klatch-chat/klatch/engine"
)

func inviteCommand() *cli.Command {
	return group("invite", "invitations to create an account", "invite add --note \"for ada\"",
		inviteAddCommand(), inviteListCommand(), inviteRevokeCommand())
}

// adminInvite is an invite in a list. Its token is only shown once, when it is made.
type adminInvite struct{ engine.Invitation }

func (i *adminInvite) state() string {
	switch {
	case i.Used:
		return "used"
	case i.Uses > 0 && !i.Revoked:
		return fmt.Sprintf("%d of %d used", i.Taken, i.Uses)
	case i.Revoked:
		return "revoked"
	}
	return "open"
}

var invitationColumns = []terminal.Column[adminInvite]{
	{Title: "ID", Cell: func(i *adminInvite) string { return i.ID.String() }},
	{Title: "STATE", Cell: (*adminInvite).state},
	{Title: "FOR", Cell: func(i *adminInvite) string { return roleFor(i.Admin) }},
	{Title: "CREATED", Cell: func(i *adminInvite) string { return timeText(i.CreatedAt) }},
	{Title: "EXPIRES", Cell: func(i *adminInvite) string { return timeText(i.ExpiresAt) }},
	{Title: "BY", Cell: func(i *adminInvite) string { return creatorName(i.By) }},
	{Title: "NOTE", Cell: func(i *adminInvite) string { return i.Note }},
}

func roleFor(admin bool) string {
	if admin {
		return "admin"
	}
	return "user"
}

// creatorName returns the name of an administrator; the zero id is the operator.
func creatorName(id engine.ID) string {
	if id.IsZero() {
		return "operator"
	}
	return id.String()
}

type newInvite struct {
	Admin   bool   `json:"admin,omitempty"`
	Note    string `json:"note,omitempty"`
	Expires int64  `json:"expires_in_s,omitempty"`
	Uses    int    `json:"uses,omitempty"`
}

func inviteAddCommand() *cli.Command {
	return newCommand(&cli.Command{
		Name: "add", Usage: "create an invitation, and print it",
		Description: "The invitation is a secret: the first people who use it create the accounts, one unless --uses says otherwise. It is not shown again.\n\n" +
			"Examples:\n   klatch admin invite add --note \"for ada\"\n   klatch admin invite add --uses 20 --note \"the choir\"\n   klatch admin invite add --admin --expires 1h",
		Flags: []cli.Flag{
			&cli.BoolFlag{Name: "admin", Usage: "for an administrator"},
			&cli.StringFlag{Name: "note", Usage: "`TEXT` for the list"},
			&cli.StringFlag{Name: "expires", Usage: "how long it is valid: a `TIME` such as 90m, 12h or 30d; default: a week"},
			&cli.IntFlag{Name: "uses", Usage: "how many `PEOPLE` may use it, at most 1000", Value: 1},
			quietFlag("invite"),
		},
	}, func(e *adminCommand) error {
		lifetime, err := spanFlag(e.Context, "expires")
		if err != nil {
			return err
		}
		in := newInvite{Admin: e.Bool("admin"), Note: e.String("note"), Expires: seconds(lifetime)}
		if e.Int("uses") == 0 {
			return terminal.UsageErrorf(e.Context, "--uses: at least one person must be able to use it")
		}
		if uses := e.Int("uses"); uses != 1 { // earlier versions refuse the field
			in.Uses = uses
		}
		answer, err := e.node.call(e.Context.Context, "POST", collection("invites"), in)
		if err != nil {
			return err
		}
		return printResult(e, answer, func(w io.Writer, made *struct {
			Invite     string      `json:"invite"`
			Code       string      `json:"code"`
			Invitation adminInvite `json:"invitation"`
		}) error {
			if e.Bool("quiet") {
				_, err := fmt.Fprintln(w, made.Invite)
				return err
			}
			link := e.inviteLink(cmp.Or(made.Code, made.Invite)) // an older node has no codes
			return terminal.WriteFields(w, "invite", made.Invite, "link", link, "id", made.Invitation.ID.String(), "for", roleFor(made.Invitation.Admin), "expires", timeText(made.Invitation.ExpiresAt))
		})
	})
}

// inviteLink returns the link to the page that accepts the invite.
func (e *adminCommand) inviteLink(token string) string { return e.pageLink("invite", token) }

// pageLink returns a link to the page that accepts a kind of token.
func (e *adminCommand) pageLink(kind, token string) string {
	if e.node.local != nil {
		var node control.NodeFacts
		if e.node.local.Get("/node", &node) != nil || node.InviteURL == "" {
			return "" // an older node does not say
		}
		return strings.Replace(node.InviteURL, "#invite=", "#"+kind+"=", 1) + token
	}
	return e.node.rest.URL + "/#" + kind + "=" + token
}

func inviteListCommand() *cli.Command {
	return newCommand(&cli.Command{
		Name: "list", Usage: "list invitations, including used ones",
		Description: "Example:\n   klatch admin invite list",
	}, func(e *adminCommand) error { return writeList(e, collection("invites").onePage(), invitationColumns) })
}

func inviteRevokeCommand() *cli.Command {
	return newCommand(&cli.Command{
		Name: "revoke", Usage: "revoke an invitation", ArgsUsage: "INVITE",
		Description: "INVITE is an id from klatch admin invite list.\n\nExample:\n   klatch admin invite revoke 01K3ZQ3V9XPT7Q2S7ZQX5M8F4D",
	}, func(e *adminCommand) error {
		return e.change("DELETE", resource("invite", e.Args().First()), nil, "the invitation %s is revoked", e.Args().First())
	})
}
