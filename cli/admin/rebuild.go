package admin

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strings"

	"github.com/urfave/cli/v2"

	"github.com/klatch-chat/klatch/cluster"
	"github.com/klatch-chat/klatch/cluster/jetstream"
	"github.com/klatch-chat/klatch/internal/lib/terminal"
	"github.com/klatch-chat/klatch/internal/node/control"
	"github.com/klatch-chat/klatch/storage"
	"github.com/klatch-chat/klatch/storage/files"
)

// rebuilt is the result in JSON: the check before, the rebuild, and the checks after.
type rebuilt struct {
	Before  storage.CheckReport   `json:"before"`
	Rebuild storage.RebuildReport `json:"rebuild"`
	After   *storage.CheckReport  `json:"after,omitempty"` // nil: nothing was changed
	Files   *files.CheckReport    `json:"files,omitempty"`
}

func rebuild(ctx context.Context, c *cli.Context) error {
	runs, err := control.NewClient(c.String("data"), control.AnswerTimeout).Runs(ctx)
	if err != nil {
		return err
	}
	if runs {
		return fmt.Errorf("a node runs in %s: stop it first, because a rebuild replaces its data", c.String("data"))
	}
	var done rebuilt
	if done.Before, err = checked(ctx, c); err != nil {
		return err
	}
	done.Rebuild, err = rebuildStore(ctx, c, c.Bool("yes"))
	if errors.Is(err, storage.ErrLoss) && !c.Bool("dry-run") {
		if err = sureToLose(c, done.Rebuild); err == nil {
			done.Rebuild, err = rebuildStore(ctx, c, true)
		}
	}
	if c.Bool("dry-run") && errors.Is(err, storage.ErrLoss) {
		err = nil
	}
	if err != nil {
		return err
	}
	if !c.Bool("dry-run") {
		after, err := checked(ctx, c)
		if err != nil {
			return err
		}
		done.After = &after
	}
	if done.Files, err = checkedFiles(ctx, c); err != nil {
		return err
	}
	if c.Bool("json") {
		err = terminal.WriteJSON(c.App.Writer, done)
	} else {
		err = errors.Join(writeRebuilt(c.App.Writer, done), writeFiles(c.App.Writer, done.Files))
	}
	if done.After != nil {
		err = errors.Join(err, verdict(*done.After, adviceReplace))
	}
	return errors.Join(err, verdictOnFiles(done.Files))
}

func rebuildStore(ctx context.Context, c *cli.Context, lose bool) (storage.RebuildReport, error) {
	progress := newProgress(c.App.ErrWriter)
	defer progress.End()
	return storage.Rebuild(ctx, c.String("data"), toolOptions(),
		storage.RebuildOptions{Lose: lose, Dry: c.Bool("dry-run"), Alone: alone, Progress: progress.phases("rebuild")})
}

// alone reports whether no other node has the events of a stopped one.
func alone(local func(name string) ([]byte, error)) bool {
	return cluster.Alone(local) && !jetstream.Used(local)
}

// sureToLose asks whether to rebuild without the lost events. Without a terminal it returns
// a usage error.
func sureToLose(c *cli.Context, r storage.RebuildReport) error {
	if err := writeLosses(c.App.ErrWriter, r); err != nil {
		return err
	}
	if terminal.Of(c.App.Reader) == nil {
		return terminal.UsageErrorf(c, "%w: nothing was changed; --yes rebuilds without them", storage.ErrLoss)
	}
	return terminal.Confirm(c, "Rebuild without these events?")
}

func writeRebuilt(w io.Writer, r rebuilt) error {
	if err := writeCheck(w, r.Before); err != nil {
		return err
	}
	if err := writeLosses(w, r.Rebuild); err != nil {
		return err
	}
	if r.Rebuild.Recovered > 0 {
		fmt.Fprintf(w, "%d log entries recreated from their messages\n", r.Rebuild.Recovered)
	}
	if r.After == nil {
		_, err := fmt.Fprintf(w, "would rebuild from %d events; nothing was changed\n", r.Rebuild.Events)
		return err
	}
	if r.Rebuild.NewNode != "" {
		fmt.Fprintf(w, "the node's id is now %s, because other nodes may have events that it wrote and lost\n", r.Rebuild.NewNode)
		fmt.Fprintln(w, "in a cluster, start the node, and remove its old id, which klatch health lists as missing: klatch cluster leave --node ID")
	}
	fmt.Fprintf(w, "rebuilt from %d events in %.1f s\n", r.Rebuild.Events, r.Rebuild.Seconds)
	return writeCheck(w, *r.After)
}

// shownLosses is how many ranges of lost events are listed in text.
const shownLosses = 100

func writeLosses(w io.Writer, r storage.RebuildReport) error {
	if len(r.Lost) == 0 {
		return nil
	}
	table := terminal.NewTabwriter(w)
	fmt.Fprintln(table, "LEFT OUT: NODE\tEVENTS\tROOM\tTIME\tCODE\tWHY")
	for _, l := range r.Lost[:min(len(r.Lost), shownLosses)] {
		fmt.Fprintf(table, "%s\t%d to %d\t%s\t%s\t%s\t%s\n", terminal.OrDash(l.Origin), l.First, l.Last, terminal.OrDash(l.Room), terminal.OrDash(l.At), l.Code, singleLine(l.What))
	}
	if err := table.Flush(); err != nil {
		return err
	}
	text := "%d events are left out: the lost ones, and those of the same node after them, which other nodes send again\n"
	if r.Marked {
		text = "%d events are lost; everything else stays\n"
	}
	_, err := fmt.Fprintf(w, text, r.Missing)
	return err
}

// singleLine removes line breaks, for a row of a table.
func singleLine(text string) string { return strings.Join(strings.Fields(text), " ") }
