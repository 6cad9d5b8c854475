package admin

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"

	"github.com/urfave/cli/v2"

	"github.com/klatch-chat/klatch/internal/lib/terminal"
	"github.com/klatch-chat/klatch/internal/node/config"
	"github.com/klatch-chat/klatch/storage/backup"
)

func checkKeep(c *cli.Context, where string) error {
	switch {
	case !c.IsSet("keep"):
	case c.Int("keep") < 1:
		return terminal.UsageErrorf(c, "--keep must be at least 1: the new backup counts too")
	case where == standardStream:
		return terminal.UsageErrorf(c, "--keep needs a DIR: it removes the older backups beside that directory")
	case c.Bool("skip-damaged"):
		return terminal.UsageErrorf(c, "--keep does not work with --skip-damaged: the older backups may have what this one lacks")
	}
	return nil
}

// prune applies --keep after a complete backup, and prints the result of both.
func prune(ctx context.Context, c *cli.Context, where string, sum backup.Summary) error {
	if !c.Bool("json") {
		if err := writeSummary(c, where, sum); err != nil {
			return err
		}
	}
	dir, err := withParent(where)
	if err != nil {
		return err
	}
	pruned, err := backup.Prune(ctx, config.Disk, dir, backup.Keep{Count: c.Int("keep"), AnyNode: ofStatelessNode(dir)})
	if err != nil {
		err = fmt.Errorf("%s is written, but old backups may be left: %w", where, err)
	}
	if c.Bool("json") {
		return errors.Join(err, terminal.WriteJSON(c.App.Writer, struct {
			backupFacts
			backup.Pruned
		}{factsOf(where, sum), pruned}))
	}
	for _, dir := range pruned.Removed {
		fmt.Fprintf(c.App.Writer, "removed %s\n", terminal.Printable(dir))
	}
	for _, s := range pruned.Skipped {
		fmt.Fprintf(c.App.Writer, "left %s: %s\n", terminal.Printable(s.Backup), terminal.Printable(s.Reason))
	}
	return err
}

// withParent returns a path to a directory from which its name and its parent can be read, unlike ".".
func withParent(dir string) (string, error) {
	if filepath.Clean(dir) == "." {
		return filepath.Abs(dir)
	}
	return dir, nil
}

// ofStatelessNode reports whether the node of a backup ran with --nats.
func ofStatelessNode(dir string) bool {
	return readSavedSettings(filepath.Join(dir, "config", "settings.yaml")).has("nats")
}
