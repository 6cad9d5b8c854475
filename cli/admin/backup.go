package admin

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"time"

	"github.com/urfave/cli/v2"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/lib/terminal"
	"github.com/klatch-chat/klatch/internal/lib/version"
	"github.com/klatch-chat/klatch/internal/node/config"
	"github.com/klatch-chat/klatch/internal/node/control"
	"github.com/klatch-chat/klatch/storage"
	"github.com/klatch-chat/klatch/storage/backup"
	"github.com/klatch-chat/klatch/storage/files"
)

func backupCommand() *cli.Command {
	c := storeCommand(&cli.Command{
		Name: "backup", Usage: "back up a node, running or stopped", ArgsUsage: "DIR",
		Description: "Writes a snapshot of the store, and the configuration, to DIR, which must be missing or empty. With - in place of DIR it writes a tar stream to standard output. " +
			"A running node continues to serve. If the exit code is 0, the backup is complete and on disk. If attachments cannot be read, the command keeps the backup without them, lists them, and exits with 1.\n\n" +
			"With --keep it then verifies the new backup, and removes the node's older backups from the directory that contains DIR. Damaged and incomplete backups do not count, and other files are not touched.\n\n" +
			"A backup contains all messages and password hashes. It omits secret settings such as the cluster key, so keep those elsewhere. Only its owner can read the files; keep these permissions.\n\n" +
			"Examples:\n   klatch admin backup /var/backups/klatch/monday --data /var/lib/klatch\n" +
			"   klatch admin backup /var/backups/klatch/2026-12-22 --keep 14 --data /var/lib/klatch\n" +
			"   klatch admin backup - --data /var/lib/klatch | zstd >monday.tar.zst\n" +
			"   klatch admin backup verify /var/backups/klatch/monday",
		Flags: []cli.Flag{
			&cli.StringFlag{Name: "config", Usage: "`FILE` with the settings of a stopped node, to add to the backup; a running node adds its own", EnvVars: []string{config.EnvName("config")}},
			&cli.IntFlag{Name: "keep", Usage: "keep the newest `N` complete backups of this node beside DIR, including the new one, and remove older ones", DefaultText: "all"},
			skipDamagedFlag(),
		},
	}, runBackup)
	c.Subcommands = []*cli.Command{verifyCommand(), abandonCommand(), forgetScheduleCommand()}
	return c
}

func runBackup(ctx context.Context, c *cli.Context) error {
	where := c.Args().First()
	switch {
	case isBucket(where):
		return terminal.UsageErrorf(c, "this command writes to a directory: to back up to a bucket, start the node with --backup-bucket")
	case where != standardStream:
	case c.Bool("json"):
		return terminal.UsageErrorf(c, "--json needs a DIR: with - the output is the backup itself")
	case terminal.Of(c.App.Writer) != nil:
		return terminal.UsageErrorf(c, "a backup cannot be written to a terminal: redirect it to a file, or name a directory")
	}
	if err := checkKeep(c, where); err != nil {
		return err
	}
	if err := onlyStopped(ctx, c); err != nil {
		return err
	}
	sum, err := backUp(ctx, c, where)
	switch {
	case errors.Is(err, storage.ErrNotEmpty):
		return fmt.Errorf("%w: name a new directory for each backup", err)
	case err != nil:
		return advise(c, err)
	case where == standardStream:
		_, err = fmt.Fprintf(c.App.ErrWriter, "klatch: backed up %d events of node %s; the manifest's SHA-256 is %s\n", sum.Events, sum.Node, sum.SHA256)
		return errors.Join(err, incomplete(c, sum, backupRemedy))
	case c.IsSet("keep") && sum.Missing == 0:
		return prune(ctx, c, where, sum)
	}
	return errors.Join(writeSummary(c, where, sum), incomplete(c, sum, backupRemedy))
}

// backUp asks the running node for a backup. If none runs, it reads the directory.
func backUp(ctx context.Context, c *cli.Context, where string) (backup.Summary, error) {
	data, progress := c.String("data"), newProgress(c.App.ErrWriter)
	defer progress.End()
	tell := progress.bytes("backup")
	return nodeOrDirectory(ctx, data, func(o *control.Client) (sum backup.Summary, err error) {
		to, have, err := backupTarget(ctx, c, where)
		if err != nil {
			return sum, err
		}
		stream, err := o.Backup(ctx, control.BackupRequest{Have: have, KeepIncomplete: true})
		if err != nil {
			to.Discard()
			return sum, err
		}
		defer stream.Body.Close()
		sum, err = backup.Copy(ctx, backup.OpenTar(stream.Body), to, tell)
		if err != nil && ctx.Err() != nil {
			return sum, ctx.Err()
		}
		if err == nil && sum.Missing == 0 {
			_ = o.Post(donePath(c), nil, &struct{}{}) // the backup is good even if the node accepts no writes
		}
		return sum, unfinished(stream, data, err)
	}, func() (backup.Summary, error) { return backUpStopped(ctx, c, where, tell) })
}

// unfinished adds the node's reason for ending the stream early, if there is one.
func unfinished(stream *http.Response, data string, err error) error {
	var cut *backup.DamageError
	if why := stream.Trailer.Get(control.BackupError); err != nil && why != "" {
		return fmt.Errorf("the node in %s ended the backup: %s", data, why)
	}
	if errors.As(err, &cut) {
		return fmt.Errorf("the connection to the node in %s ended: %w", data, err)
	}
	return err
}

func backUpStopped(ctx context.Context, c *cli.Context, where string, tell func(int64)) (sum backup.Summary, err error) {
	var settings map[string][]byte
	if file := c.String("config"); file != "" {
		flags := func(name string) (string, bool) { return file, name == "config" }
		config, err := config.LoadConfig(flags, os.LookupEnv)
		if err != nil {
			return sum, terminal.UsageErrorf(c, "%w", err)
		}
		settings = config.BackupFiles()
	}
	source := backup.Source{Version: version.Current().Version, Config: settings, Now: config.Clock, KeepIncomplete: true}
	var unusable error
	if source.Files, unusable = stoppedFiles(c); unusable != nil { // without the bucket, everything else can be saved
		source.Files = files.Directory(filepath.Join(c.String("data"), files.Dir))
		source.Fetch = func(context.Context, engine.FileHash) (io.ReadSeekCloser, error) { return nil, unusable }
	}
	store, err := openStoppedFor(ctx, c)
	if err != nil {
		return sum, err
	}
	defer func() { err = errors.Join(err, store.Close()) }()
	to, have, err := backupTarget(ctx, c, where)
	if err != nil {
		return sum, err
	}
	source.Store, source.Have = store, have
	return backup.Make(ctx, source, to, tell)
}

// backupTarget also returns the files that need no copy, because an earlier backup beside the new one
// has them.
func backupTarget(ctx context.Context, c *cli.Context, where string) (to backup.Target, have []backup.File, err error) {
	if where == standardStream {
		return backup.NewTar(c.App.Writer), nil, nil
	}
	d, err := backup.NewDirectory(config.Disk, where)
	if err != nil {
		return nil, nil, err
	}
	if err := d.Share(ctx); err != nil {
		d.Discard()
		return nil, nil, err
	}
	return d, d.Have(), nil
}

// backupFacts is the result in JSON.
type backupFacts struct {
	Backup   string    `json:"backup"`
	Intact   bool      `json:"intact"`
	Klatch   string    `json:"klatch"`
	Node     string    `json:"node"`
	Position string    `json:"position"`
	Events   uint64    `json:"events"`
	At       time.Time `json:"at"`
	Files    int       `json:"files"`
	Bytes    int64     `json:"bytes"`
	SHA256   string    `json:"sha256"`
	missingFiles
}

func factsOf(where string, s backup.Summary) backupFacts {
	return backupFacts{where, s.Missing == 0, s.Klatch, s.Node, s.Position.String(), s.Events, s.At, len(s.Files), s.Bytes(), s.SHA256, missingOf(s.Lacks(), s.Causes)}
}

func writeSummary(c *cli.Context, where string, s backup.Summary) error {
	if c.Bool("json") {
		return terminal.WriteJSON(c.App.Writer, factsOf(where, s))
	}
	table := terminal.NewTabwriter(c.App.Writer)
	fmt.Fprintln(table, "BACKUP\tNODE\tKLATCH\tMADE\tEVENTS\tFILES\tBYTES\tSHA-256")
	fmt.Fprintf(table, "%s\t%s\t%s\t%s\t%d\t%d\t%d\t%s\n", where, s.Node, terminal.OrDash(s.Klatch), s.At.Format(time.RFC3339), s.Events, len(s.Files), s.Bytes(), s.SHA256)
	return table.Flush()
}
