package admin

import (
	"fmt"
	"strings"

	"github.com/urfave/cli/v2"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/lib/terminal"
)

func tokenCommand() *cli.Command {
	return group("token", "tokens of bots", "token add reporter --label nightly", declared("add"), tokenListCommand())
}

// tokenColumns shows a rate and a scope beside the label: scripts rely on the number of columns.
var tokenColumns = []terminal.Column[engine.SignIn]{
	{Title: "ID", Cell: func(s *engine.SignIn) string { return s.ID.String() }},
	{Title: "SINCE", Cell: func(s *engine.SignIn) string { return timeText(s.At) }},
	{Title: "EXPIRES", Cell: func(s *engine.SignIn) string { return timeText(s.Expires) }},
	{Title: "LABEL", Cell: func(s *engine.SignIn) string {
		label := s.Agent
		if s.Rate != 0 {
			label += fmt.Sprintf(" (%v/s)", s.Rate)
		}
		if s.Scope != "" {
			label += " (" + s.Scope + ")"
		}
		return strings.TrimSpace(label)
	}},
}

func tokenListCommand() *cli.Command {
	return newCommand(&cli.Command{
		Name: "list", Usage: "list a bot's tokens, without the tokens themselves", ArgsUsage: "USER",
		Description: "Example:\n   klatch admin token list reporter",
	}, func(e *adminCommand) error { return writeList(e, sessionsOf(e.Args().First()).onePage(), tokenColumns) })
}
