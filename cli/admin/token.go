package admin

import (
	"fmt"
	"io"
	"math"
	"strconv"
	"strings"

	"github.com/urfave/cli/v2"

	"github.com/klatch-chat/klatch/cli/terminal"
	"github.com/klatch-chat/klatch/engine"
)

func tokenCommand() *cli.Command {
	return group("token", "tokens of bots", "token add reporter --label nightly",
		tokenAddCommand(), tokenListCommand(), tokenRevokeCommand())
}

type newToken struct {
	Label   string  `json:"label,omitempty"`
	Expires int64   `json:"expires_in_s,omitempty"`
	Rate    float64 `json:"rate,omitempty"`
}

func tokenAddCommand() *cli.Command {
	return newCommand(&cli.Command{
		Name: "add", Usage: "create a token for a bot, and print it", ArgsUsage: "USER",
		Description: "The token is a secret and is not shown again. Create the bot's account with klatch admin user add --bot.\n\n" +
			"Examples:\n   klatch admin token add reporter --label nightly --expires 90d\n   TOKEN=$(klatch admin token add --quiet reporter)",
		Flags: []cli.Flag{
			&cli.StringFlag{Name: "label", Usage: "`TEXT` for the list"},
			&cli.StringFlag{Name: "expires", Usage: "how long it is valid: a `TIME` such as 12h or 90d; the default is a year"},
			&cli.StringFlag{Name: "rate", Usage: "a limit of its own: `N` requests a second, and twice as many at once", DefaultText: "the account's limits"},
			quietFlag("token"),
		},
	}, func(e *adminCommand) error {
		lifetime, err := spanFlag(e.Context, "expires")
		if err != nil {
			return err
		}
		rate, err := rateFlag(e.Context)
		if err != nil {
			return err
		}
		in := newToken{Label: e.String("label"), Expires: seconds(lifetime), Rate: rate}
		answer, err := e.node.call(e.Context.Context, "POST", resource("user", e.Args().First()).part("tokens"), in)
		if err != nil {
			return err
		}
		return printResult(e, answer, func(w io.Writer, made *struct {
			Token   string        `json:"token"`
			Session engine.SignIn `json:"session"`
		}) error {
			if e.Bool("quiet") {
				_, err := fmt.Fprintln(w, made.Token)
				return err
			}
			return terminal.WriteFields(w, "token", made.Token, "id", made.Session.ID.String(), "label", made.Session.Agent, "expires", timeText(made.Session.Expires))
		})
	})
}

// tokenColumns shows a rate beside the label: scripts rely on the number of columns.
var tokenColumns = append(signInColumns[:len(signInColumns)-1:len(signInColumns)-1],
	terminal.Column[engine.SignIn]{Title: "LABEL", Cell: func(s *engine.SignIn) string {
		if s.Rate == 0 {
			return s.Agent
		}
		return strings.TrimSpace(fmt.Sprintf("%s (%v/s)", s.Agent, s.Rate))
	}})

// rateFlag returns the requests a second of --rate, or 0 without the flag.
func rateFlag(c *cli.Context) (float64, error) {
	if !c.IsSet("rate") {
		return 0, nil
	}
	rate, err := strconv.ParseFloat(strings.TrimSuffix(c.String("rate"), "/s"), 64)
	if err != nil || !(rate > 0) || math.IsInf(rate, 0) {
		return 0, terminal.UsageErrorf(c, "--rate: %q is not a number of requests a second above 0, such as 200 or 0.5/s", c.String("rate"))
	}
	return rate, nil
}

func tokenListCommand() *cli.Command {
	return newCommand(&cli.Command{
		Name: "list", Usage: "list a bot's tokens, without the tokens themselves", ArgsUsage: "USER",
		Description: "Example:\n   klatch admin token list reporter",
	}, func(e *adminCommand) error { return writeList(e, sessionsOf(e.Args().First()).onePage(), tokenColumns) })
}

func tokenRevokeCommand() *cli.Command {
	return newCommand(&cli.Command{
		Name: "revoke", Usage: "revoke a bot's token", ArgsUsage: "USER TOKEN",
		Description: "TOKEN is an id from klatch admin token list.\n\nExample:\n   klatch admin token revoke reporter 01K3ZQ3V9XPT7Q2S7ZQX5M8F4D",
	}, func(e *adminCommand) error {
		user, token := e.Args().Get(0), e.Args().Get(1)
		return e.change("DELETE", sessionsOf(user).item("token", token), nil, "the token %s is revoked", token)
	})
}
