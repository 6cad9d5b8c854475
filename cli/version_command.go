package cli

import (
	"fmt"

	"github.com/urfave/cli/v2"

	"github.com/klatch-chat/klatch/internal/lib/terminal"
	"github.com/klatch-chat/klatch/internal/lib/version"
)

func versionCommand() *cli.Command {
	return &cli.Command{
		Name:        "version",
		Usage:       "print the version",
		UsageText:   "klatch version [--json]",
		Description: "Example:\n   klatch version --json",
		Flags:       []cli.Flag{&cli.BoolFlag{Name: "json", Usage: "print JSON"}},
		Action: func(c *cli.Context) error {
			if err := terminal.NoArguments(c); err != nil {
				return err
			}
			if c.Bool("json") {
				return terminal.WriteJSON(c.App.Writer, version.Current())
			}
			_, err := fmt.Fprintln(c.App.Writer, version.Current())
			return err
		},
	}
}
