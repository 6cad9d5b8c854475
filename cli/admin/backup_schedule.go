package admin

import (
	"context"
	"fmt"

	"github.com/urfave/cli/v2"

	"github.com/klatch-chat/klatch/internal/lib/terminal"
	"github.com/klatch-chat/klatch/internal/node/control"
)

func forgetScheduleCommand() *cli.Command {
	return storeCommand(&cli.Command{
		Name: "forget-schedule", Usage: "tell a running node that regular backups have ended on purpose",
		Description: "Ends the problem backup_old, for example after a change to snapshots of the volume. " +
			"Nodes expect backups again after one with --keep, a continuous one, or backups on three days in close succession.\n\n" +
			"Example:\n   klatch admin backup forget-schedule --data /var/lib/klatch",
	}, func(_ context.Context, c *cli.Context) error {
		node := control.NewClient(c.String("data"), changeTimeout)
		if err := node.Post("/backup/forget-schedule", nil, nil); err != nil {
			return err
		}
		if c.Bool("json") {
			return terminal.WriteJSON(c.App.Writer, map[string]bool{"scheduled": false})
		}
		_, err := fmt.Fprintln(c.App.Writer, "the nodes no longer expect regular backups")
		return err
	})
}

// donePath returns the route that records a complete backup. Only a schedule has a use for --keep.
func donePath(c *cli.Context) string {
	if c.IsSet("keep") {
		return "/backup/done?scheduled=true"
	}
	return "/backup/done"
}
