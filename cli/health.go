package cli

import (
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/urfave/cli/v2"

	"github.com/klatch-chat/klatch/internal/features/problems"
	"github.com/klatch-chat/klatch/internal/lib/terminal"
	"github.com/klatch-chat/klatch/internal/node/control"
)

func healthCommand() *cli.Command {
	return &cli.Command{
		Name:  "health",
		Usage: "check whether the node on this machine is ready for traffic, and list what is wrong",
		UsageText: "klatch health [--data DIR] [--strict]\n\n" +
			"For containers and scripts: the exit code is 0 if it is ready, 1 if not.",
		Description: "The problems of all nodes go to standard error, each with its consequence and remedy.\n\nExample:\n   klatch health --data /var/lib/klatch",
		Flags:       []cli.Flag{control.DataFlag(), &cli.BoolFlag{Name: "strict", Usage: "also exit with 1 if any node has a problem; for monitoring, not for probes"}},
		Action:      health,
	}
}

func health(c *cli.Context) error {
	if err := terminal.NoArguments(c); err != nil {
		return err
	}
	node := control.NewClient(c.String("data"), control.HealthTimeout)
	begun := time.Now()
	unready := node.Get("/health", nil)
	if unready == nil {
		fmt.Fprintln(c.App.Writer, "ready")
	}
	var list problems.NodeProblems
	node.HTTP.Timeout = max(control.HealthTimeout-time.Since(begun), time.Millisecond) // a probe's timeout covers both requests
	unlisted := node.Get("/problems", &list)
	writeProblems(c.App.ErrWriter, list)
	switch {
	case unready != nil || !c.Bool("strict"):
		return unready
	case unlisted != nil:
		return fmt.Errorf("list the problems: %w", unlisted)
	case len(list.Problems) > 0:
		return fmt.Errorf("problems found: %d", len(list.Problems))
	}
	return nil
}

func writeProblems(w io.Writer, list problems.NodeProblems) {
	line := func(text string) { fmt.Fprintln(w, terminal.Printable(text)) }
	for _, p := range list.Problems {
		line("")
		line(fmt.Sprintf("%s: %s [%s]", p.Severity, p.Title, p.Name))
		line("  where   " + p.Place() + ", since " + p.Since.Std().Format(time.RFC3339))
		line("  found   " + p.Detail)
		line("  effect  " + p.Consequence)
		line("  remedy  " + p.Remedy)
	}
	if len(list.Problems) > 0 && len(list.Unchecked) > 0 {
		line("")
		line("These nodes do not report their problems: " + strings.Join(list.Unchecked, ", "))
	}
}
