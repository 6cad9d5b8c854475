package admin

import (
	"context"
	"fmt"
	"io"

	"github.com/urfave/cli/v2"

	"github.com/klatch-chat/klatch/internal/features/importer"
	"github.com/klatch-chat/klatch/internal/lib/terminal"
)

// checkUndo refuses wrong flags before a large export is read.
func checkUndo(c *cli.Context) error {
	for _, f := range chatFlags() {
		if flag := f.Names()[0]; c.IsSet(flag) && flag != "undo" && flag != "yes" && flag != "verbose" {
			return terminal.UsageErrorf(c, "--undo needs only the export: leave out --%s", flag)
		}
	}
	if !c.Bool("yes") && !c.Bool("dry-run") && terminal.Of(c.App.Reader) == nil {
		return terminal.UsageErrorf(c, "--undo deletes messages, rooms and accounts: add --yes, or --dry-run to see what would happen")
	}
	return nil
}

// undoChat removes what imports of an export have stored.
func undoChat(ctx context.Context, c *cli.Context, source *chatExport, node importer.Node) error {
	if err := checkUndo(c); err != nil {
		return err
	}
	progress := newProgress(c.App.ErrWriter)
	defer progress.End()
	options := chatOptions(c, source, progress)
	options.Problem = nil
	x, err := importer.NewExport(options)
	if err != nil {
		return err
	}
	defer x.Close()
	if err := source.read(ctx, x); err != nil {
		return err
	}
	r := undoResult{Format: source.format, DryRun: c.Bool("dry-run") || !c.Bool("yes")}
	r.Undone, err = x.Undo(ctx, node, r.DryRun)
	if progress.End(); err == nil && r.DryRun && !c.Bool("dry-run") {
		r.print(c.App.ErrWriter, c.Bool("verbose"))
		if err := terminal.Confirm(c, "\nRemove all that?"); err != nil {
			return err
		}
		r.DryRun = false
		r.Undone, err = x.Undo(ctx, node, false)
	}
	switch progress.End(); {
	case err != nil && ctx.Err() != nil:
		return rewordedError{"the undo is not complete. Run the same command again to continue", err}
	case err != nil:
		return fmt.Errorf("%w. Run the same command again to continue", plainInterruption(ctx, err))
	case c.Bool("json"):
		return terminal.WriteJSON(c.App.Writer, r)
	}
	r.print(c.App.Writer, c.Bool("verbose"))
	return nil
}

// undoResult is the result in JSON.
type undoResult struct {
	Format string `json:"format"`
	DryRun bool   `json:"dry_run,omitempty"`
	importer.Undone
}

func (r undoResult) print(w io.Writer, verbose bool) {
	title, column := "Undid the import of the %s export.\n\n", "REMOVED"
	if r.DryRun {
		title, column = "Dry run of the undo of the %s export: nothing is removed.\n\n", "TO REMOVE"
	}
	if len(r.Removed)+len(r.Kept) == 0 {
		fmt.Fprintf(w, "The node has nothing of this %s export.\n", formatTitle(r.Format))
		return
	}
	fmt.Fprintf(w, title, formatTitle(r.Format))
	t, kept := terminal.NewTabwriter(w), map[string]int{}
	for _, k := range r.Kept {
		kept[k.Kind] += k.Count
	}
	fmt.Fprintf(t, "RECORD\t%s\tKEPT\n", column)
	for _, kind := range importer.UndoKinds {
		if kind != "emoji" || r.Removed[kind]+kept[kind] > 0 {
			fmt.Fprintf(t, "%s\t%d\t%d\n", kind, r.Removed[kind], kept[kind])
		}
	}
	_ = t.Flush()
	for _, k := range r.Kept {
		if fmt.Fprintf(w, "\nkept %s (%d): %s\n", k.Kind, k.Count, k.Reason); !verbose {
			k.Examples = k.Examples[:min(3, k.Count)]
		}
		for _, name := range k.Examples {
			fmt.Fprintf(w, "  %s\n", name)
		}
		if more := k.Count - len(k.Examples); more > 0 {
			fmt.Fprintf(w, "  and %d more: --verbose lists up to 1,000\n", more)
		}
	}
}
