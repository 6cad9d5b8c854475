package admin

import (
	"fmt"
	"net/url"
	"strings"

	"github.com/urfave/cli/v2"

	"github.com/klatch-chat/klatch/cli/terminal"
	"github.com/klatch-chat/klatch/internal/feature"
	"github.com/klatch-chat/klatch/internal/features"
)

// featureCommands returns a group for each feature that declares commands.
func featureCommands() (groups []*cli.Command) {
	for _, f := range features.All {
		var commands []*cli.Command
		var first string
		for _, op := range f.Operations {
			if op.Command == "" {
				continue
			}
			c, example := featureCommand(f.Name, op)
			if commands = append(commands, c); first == "" {
				first = example
			}
		}
		if commands != nil {
			groups = append(groups, group(f.Name, f.Summary, first, commands...))
		}
	}
	return groups
}

func featureCommand(name string, op feature.Operation) (c *cli.Command, example string) {
	var kind, sample string
	if op.TakesMessage() {
		kind, sample = "message", "01K3ZQ3V9XPT7Q2S7ZQX5M8F4D"
	} else if op.TakesRoom() {
		kind, sample = "room", "general"
	}
	example = strings.TrimSpace(name + " " + op.Command + " " + sample)
	return newCommand(&cli.Command{
		Name: op.Command, Usage: strings.ToLower(op.Summary[:1]) + op.Summary[1:], ArgsUsage: strings.ToUpper(kind),
		Description: "Example:\n   klatch admin " + example,
	}, func(e *adminCommand) error {
		var t target
		for part := range strings.SplitSeq(op.AdminPath()[1:], "/") {
			if strings.HasPrefix(part, "{") {
				t = t.item(kind, e.Args().First())
			} else {
				t = t.part(url.PathEscape(part))
			}
		}
		response, err := e.node.call(e.Context.Context, op.Method, t, nil)
		if err != nil {
			return err
		}
		if op.Output == nil {
			return e.printf("done")
		}
		return e.printRows(&op, response)
	}), example
}

// printRows prints a response as a table, or as JSON.
func (e *adminCommand) printRows(op *feature.Operation, response []byte) error {
	rows, err := op.Rows(response)
	if err != nil {
		return fmt.Errorf("read the node's response: %w", err)
	}
	if rows == nil || e.Bool("json") {
		_, err := fmt.Fprintf(terminal.JSONWriter(e.App.Writer), "%s\n", response)
		return err
	}
	w := terminal.NewTabwriter(e.App.Writer)
	for _, row := range rows {
		for i := range row {
			row[i] = terminal.OrDash(terminal.Printable(terminal.Clipped(row[i])))
		}
		fmt.Fprintln(w, strings.Join(row, "\t"))
	}
	return w.Flush()
}
