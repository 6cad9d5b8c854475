package admin

import (
	"errors"
	"net/url"
	"strings"

	"github.com/urfave/cli/v2"

	"github.com/klatch-chat/klatch/internal/feature"
	"github.com/klatch-chat/klatch/internal/lib/terminal"
)

// newAccount is the request for an account.
type newAccount struct {
	Username    string `json:"username"`
	Password    string `json:"password,omitempty"`
	DisplayName string `json:"display_name,omitempty"`
	Role        string `json:"role,omitempty"`
	Bot         bool   `json:"bot,omitempty"`
	Sub         string `json:"sub,omitempty"`
}

func userAddCommand() *cli.Command {
	return newCommand(&cli.Command{
		Name: "add", Usage: "create an account", ArgsUsage: "NAME",
		Description: "Asks for the password on the terminal, unless a flag says otherwise. A bot has no password: create its token with klatch admin token add.\n\n" +
			"Examples:\n   klatch admin user add ada --role admin\n   klatch admin user add reporter --bot",
		Flags: append([]cli.Flag{
			&cli.StringFlag{Name: "display-name", Usage: "`TEXT` to show in place of the name"},
			&cli.StringFlag{Name: "role", Usage: "role on the server: `user|moderator|admin|guest`", Value: "user"},
			&cli.BoolFlag{Name: "bot", Usage: "a bot account, which signs in with tokens only"},
			&cli.StringFlag{Name: "sub", Usage: "the `SUBJECT` of your backend's JWTs for this account, which has no password; other commands then accept sub:SUBJECT"},
		}, passwordFlags()...),
	}, addUser)
}

func addUser(e *adminCommand) (err error) {
	n := newAccount{Username: e.Args().First(), DisplayName: e.String("display-name"), Role: e.String("role"), Bot: e.Bool("bot"), Sub: e.String("sub")}
	if n.Role != "user" && n.Role != "moderator" && n.Role != "admin" && n.Role != "guest" {
		return terminal.UsageErrorf(e.Context, "--role: %q is not user, moderator, admin or guest", n.Role)
	}
	switch {
	case n.Sub != "" && e.Bool("password-stdin"):
		err = terminal.UsageErrorf(e.Context, "an account with --sub has no password: it signs in with your backend's JWTs")
	case n.Sub != "":
	case !n.Bot:
		if err = e.beforePassword(n.Username); err == nil {
			n.Password, err = e.password()
		}
	case e.Bool("password-stdin"):
		err = terminal.UsageErrorf(e.Context, "a bot has no password: create its token with klatch admin token add")
	}
	if err != nil {
		return err
	}
	return show(e, "POST", collection("users"), n, writeDetails[*adminAccount])
}

// beforePassword returns an error if no node answers or the name is taken. Otherwise people would hear
// of it after they have typed a password twice.
func (e *adminCommand) beforePassword(name string) error {
	if e.Bool("password-stdin") || e.Bool("no-password") || terminal.Of(e.App.Reader) == nil {
		return nil
	}
	found, err := fetch[feature.List[adminAccount]](e, collection("users").query(url.Values{"search": {name}, "limit": {"200"}}))
	if err != nil {
		return err
	}
	for i := range found.Items {
		if strings.EqualFold(found.Items[i].Username, name) {
			return errors.New("the username is taken")
		}
	}
	return nil
}
