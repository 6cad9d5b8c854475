package cli

import (
	"fmt"
	"io"
	"strings"
	"text/tabwriter"

	"github.com/urfave/cli/v2"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/lib/terminal"
	"github.com/klatch-chat/klatch/internal/node/control"
)

func conflictsCommand() *cli.Command {
	return &cli.Command{
		Name:      "conflicts",
		Usage:     "list names that more than one user or room has claimed",
		UsageText: "klatch cluster conflicts [--data DIR] [--json]",
		Description: "The earliest claim keeps the name; the others are shown with a suffix. Rename one of them to resolve the conflict.\n\n" +
			"Example:\n   klatch cluster conflicts --data /var/lib/klatch",
		Flags: []cli.Flag{control.DataFlag(), terminal.JSONFlag()},
		Action: func(c *cli.Context) error {
			if err := terminal.NoArguments(c); err != nil {
				return err
			}
			var found control.List[engine.Conflict]
			if err := control.NewClient(c.String("data"), control.AnswerTimeout).Get("/cluster/conflicts", &found); err != nil {
				return err
			}
			if c.Bool("json") {
				return terminal.WriteJSON(c.App.Writer, found)
			}
			return writeConflicts(c.App.Writer, found.Items)
		},
	}
}

func writeConflicts(w io.Writer, conflicts []engine.Conflict) error {
	table := tabwriter.NewWriter(w, 0, 0, 2, ' ', 0)
	fmt.Fprintln(table, "OF\tNAME\tFIRST\tLATER")
	for _, c := range conflicts {
		var later []string
		for _, id := range c.Later {
			later = append(later, id.String())
		}
		fmt.Fprintf(table, "%s\t%s\t%s\t%s\n", c.Space, c.Name, c.First, strings.Join(later, " "))
	}
	return table.Flush()
}
