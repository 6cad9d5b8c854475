package admin

import (
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"

	"github.com/urfave/cli/v2"

	"github.com/klatch-chat/klatch/internal/lib/terminal"
	"github.com/klatch-chat/klatch/internal/node/control"
	"github.com/klatch-chat/klatch/storage"
	"github.com/klatch-chat/klatch/storage/files"
)

func checkCommand() *cli.Command {
	return storeCommand(&cli.Command{
		Name:  "check",
		Usage: "read the whole store and compare everything in it with the log",
		Description: "A running node checks a snapshot of its store while it serves. If none runs, the command reads the directory and changes nothing.\n\n" +
			"--rebuild derives everything again from the log in one step, and checks the store before and after. The node must be stopped. It cannot restore events that " +
			"the disk has lost: it lists them, and with --yes continues without them. In a cluster it also leaves out all later events of the same node, which the other nodes send again.\n\n" +
			"The exit code is 1 if anything is damaged.\n\n" +
			"Examples:\n   klatch admin check --data /var/lib/klatch\n   klatch admin check --rebuild --data /var/lib/klatch",
		Flags: []cli.Flag{
			&cli.IntFlag{Name: "findings", Usage: "list at most `N` findings; their counts are always complete", Value: 100},
			&cli.BoolFlag{Name: "rebuild", Usage: "derive everything again from the log"},
			&cli.BoolFlag{Name: "dry-run", Usage: "with --rebuild: change nothing, and list what would be lost"},
			&cli.BoolFlag{Name: "yes", Usage: "with --rebuild: do not ask, even if events are lost"},
		},
	}, check)
}

func check(ctx context.Context, c *cli.Context) error {
	if n := c.Int("findings"); n < 1 || n > control.MaxFindings {
		return terminal.UsageErrorf(c, "--findings: from 1 to %d, not %d", control.MaxFindings, n)
	}
	if !c.Bool("rebuild") && (c.Bool("yes") || c.Bool("dry-run")) {
		return terminal.UsageErrorf(c, "--yes and --dry-run need --rebuild")
	}
	if c.Bool("rebuild") {
		return rebuild(ctx, c)
	}
	report, err := checked(ctx, c)
	if err != nil {
		return err
	}
	if !c.Bool("json") {
		if err := writeCheck(c.App.Writer, report); err != nil {
			return err
		}
	}
	found, err := checkedFiles(ctx, c)
	if c.Bool("json") {
		err = errors.Join(err, terminal.WriteJSON(c.App.Writer, checkFacts{report, found}))
	} else {
		err = errors.Join(err, writeFiles(c.App.Writer, found))
	}
	return errors.Join(verdict(report, adviceRebuild), err, verdictOnFiles(found))
}

// checkFacts is the result in JSON.
type checkFacts struct {
	storage.CheckReport
	Files *files.CheckReport `json:"files,omitempty"` // nil: the store cannot say which there are
}

// checked asks the running node to check its store. If none runs, it reads the directory.
func checked(ctx context.Context, c *cli.Context) (storage.CheckReport, error) {
	progress := newProgress(c.App.ErrWriter)
	defer progress.End()
	data, findings, tell := c.String("data"), c.Int("findings"), progress.phases("check")
	return nodeOrDirectory(ctx, data, func(o *control.Client) (report storage.CheckReport, err error) {
		return report, o.Stream(ctx, "/store/check", control.CheckRequest{Findings: findings}, &report, tell)
	}, func() (storage.CheckReport, error) {
		return storage.Check(ctx, data, toolOptions(), storage.CheckOptions{Findings: findings, Progress: tell})
	})
}

// The next step after a check, and after a rebuild that has left findings.
const (
	adviceRebuild = "Stop the node, and run klatch admin check --rebuild: it lists what is lost, and asks first"
	adviceReplace = "Restore a backup or, in a cluster, start the node with an empty data directory"
)

// verdict returns an error with the advice if the store is damaged.
func verdict(r storage.CheckReport, advice string) error {
	if r.OK() {
		return nil
	}
	total := uint64(0)
	for _, n := range r.Counts {
		total += n
	}
	text := fmt.Sprintf("the store is damaged: %d findings", total)
	if r.Unmendable > 0 {
		text += fmt.Sprintf(", of which a rebuild may not fix %d", r.Unmendable)
	}
	if r.OtherVersion {
		text += ". Another version of klatch wrote to it last: start the node once, which updates the derived data, and check again"
	} else if total > r.Counts[storage.CodeImportCut] { // no repair completes an import
		text += ". " + advice
	}
	return errors.New(text)
}

func writeCheck(w io.Writer, r storage.CheckReport) error {
	fmt.Fprintf(w, "read %d events, %d messages, %d keys in %d tables, %.1f MiB, in %.1f s\n",
		r.Events, r.Messages, r.Keys, r.Tables, float64(r.Bytes)/(1<<20), r.Seconds)
	if r.Lost > 0 {
		fmt.Fprintf(w, "%d events are missing since an earlier rebuild, which could not read them\n", r.Lost)
	}
	if r.OK() {
		_, err := fmt.Fprintln(w, "no damage found")
		return err
	}
	table := terminal.NewTabwriter(w)
	fmt.Fprintln(table, "\nCODE\tCOUNT")
	for _, code := range slices.Sorted(maps.Keys(r.Counts)) {
		fmt.Fprintf(table, "%s\t%d\n", code, r.Counts[code])
	}
	fmt.Fprintln(table, "\nCODE\tREBUILD FIXES\tKEY\tWHAT")
	for _, f := range r.Findings {
		mends := "yes"
		if !f.Mendable {
			mends = "perhaps"
		}
		fmt.Fprintf(table, "%s\t%s\t%s\t%s\n", f.Code, mends, f.Key, singleLine(f.What))
	}
	if !r.Complete {
		fmt.Fprintln(table, "\nA part could not be read: there may be more damage.")
	}
	return table.Flush()
}
