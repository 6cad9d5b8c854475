package admin

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/urfave/cli/v2"
	timerate "golang.org/x/time/rate"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/lib/terminal"
	"github.com/klatch-chat/klatch/internal/node/config"
	"github.com/klatch-chat/klatch/storage/backup"
	"github.com/klatch-chat/klatch/storage/continuous"
)

// isBucket reports whether a backup is named by a URL.
func isBucket(from string) bool { return strings.Contains(from, "://") }

func bucketFlags() []cli.Flag {
	return []cli.Flag{
		&cli.StringFlag{Name: "at", Usage: "with a URL: the last state up to `TIME`, such as \"2026-01-31 12:00\" (UTC), 2026-01-31T13:00:00+01:00, or 90m for that long ago", DefaultText: "the newest"},
		&cli.StringFlag{Name: "generation", Usage: "with a URL: use the generation `NAME`, if the backup has several histories"},
		&cli.BoolFlag{Name: "accept-loss", Usage: "with a URL: if an object is damaged, use the last state before it"},
		backupKeyFlag(),
	}
}

func backupKeyFlag() cli.Flag {
	return &cli.StringFlag{Name: "backup-key", Usage: "`KEY` of an encrypted continuous backup; better in the environment", EnvVars: []string{config.EnvName("backup-key")}}
}

func openRepository(c *cli.Context, url string) (*continuous.Repository, error) {
	key, err := secretFlag(c, "backup-key")
	if err != nil {
		return nil, err
	}
	if key != "" {
		key, err = config.ParseBackupKey(key)
		if err != nil && c.String("backup-key") == "" {
			return nil, terminal.UsageErrorf(c, "KLATCH_BACKUP_KEY_FILE: %w. For an unencrypted backup, unset the variable", err)
		}
		if err != nil {
			return nil, terminal.UsageErrorf(c, "--backup-key: %w", err)
		}
	}
	proxy, err := outboundProxy()
	if err != nil {
		return nil, err
	}
	return continuous.Open(url, key, proxy.Configure)
}

func abandonCommand() *cli.Command {
	return longCommand(&cli.Command{
		Name: "abandon", Usage: "end one history of a continuous backup that has several", ArgsUsage: "URL GENERATION",
		Description: "Restores no longer ask about the history that ends with GENERATION. --at and --generation still reach it for --backup-keep; then the running node removes it. klatch admin backup verify URL lists the histories.\n\n" +
			"Examples:\n   klatch admin backup abandon https://s3.example.org/backups/chat 20261222T030000Z-eeacd0dc1302bc9c-AP3QYAZL",
		Flags: []cli.Flag{backupKeyFlag()},
	}, func(ctx context.Context, c *cli.Context) error {
		name := c.Args().Get(1)
		repository, err := openRepository(c, c.Args().First())
		if err == nil {
			err = repository.Abandon(ctx, name)
		}
		if err != nil {
			return err
		}
		if c.Bool("json") {
			return terminal.WriteJSON(c.App.Writer, map[string]string{"abandoned": name})
		}
		_, err = fmt.Fprintf(c.App.Writer, "the history that ends with %s is abandoned\n", name)
		return err
	})
}

// checkBucketFlags refuses flags that another kind of backup would ignore.
func checkBucketFlags(c *cli.Context) error {
	for _, name := range []string{"at", "generation", "accept-loss"} {
		if c.IsSet(name) && !isBucket(c.Args().First()) {
			return terminal.UsageErrorf(c, "--%s needs the URL of a continuous backup: other backups have only one state", name)
		}
	}
	return nil
}

// restoreBucket restores a continuous backup. o has the files to download, and the progress.
func restoreBucket(ctx context.Context, c *cli.Context, url, data string, o continuous.Options) (r continuous.Restored, err error) {
	o.Store, o.Generation, o.AcceptLoss = toolOptions(), c.String("generation"), c.Bool("accept-loss")
	o.Store.Memory = max(o.Store.Memory, replayMemory)
	if c.IsSet("at") {
		if o.At, err = parseMoment(c.String("at"), config.Clock()); err != nil {
			return r, terminal.UsageErrorf(c, "--at: %w", err)
		}
		if o.At.After(config.Clock()) {
			return r, terminal.UsageErrorf(c, "--at: %s is in the future: a time without a zone is in UTC", o.At.Format(time.RFC3339))
		}
	}
	repository, err := openRepository(c, url)
	if err != nil {
		return r, err
	}
	notices := timerate.Sometimes{Interval: 30 * time.Second}
	o.Retrying = func(err error) {
		notices.Do(func() { fmt.Fprintf(c.App.ErrWriter, "klatch: %s; trying again\n", terminal.Printable(err.Error())) })
	}
	r, err = repository.Restore(ctx, data, o)
	if errors.As(err, new(*continuous.DamageError)) && !o.AcceptLoss {
		err = fmt.Errorf("%w. With --accept-loss the last state before it is used, if there is one", err)
	}
	if !r.Next.IsZero() {
		fmt.Fprintf(c.App.ErrWriter, "klatch: some writes before --at are left out, because their upload has later ones too. For all of them, use --at %s\n",
			r.Next.Truncate(time.Millisecond).Add(time.Millisecond).UTC().Format(time.RFC3339Nano))
	}
	for _, damage := range r.Accepted {
		fmt.Fprintf(c.App.ErrWriter, "klatch: later writes may be lost: %s\n", terminal.Printable(damage.Error()))
	}
	return r, err
}

// replayMemory is for the caches of a store that appends a day's events.
const replayMemory = 128 << 20

func unpackedOf(r continuous.Restored) unpacked {
	return unpacked{origin: r.Origin, from: r.From.String(), events: r.Position.Behind(engine.Position{}), lacks: r.Lacks, generation: r.Generation, at: r.At}
}

// verifyBucket restores a continuous backup into a temporary directory, and keeps nothing.
func verifyBucket(ctx context.Context, c *cli.Context, url string) (err error) {
	dir, err := os.MkdirTemp("", "klatch-verify-")
	if err != nil {
		return fmt.Errorf("no place to unpack the backup: set TMPDIR to a writable directory (%w)", err)
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	progress := newProgress(c.App.ErrWriter)
	r, err := restoreBucket(ctx, c, url, filepath.Join(dir, "data"), continuous.Options{
		Want: func(engine.FileHash) bool { return true }, Discard: true, Progress: progress.bytes("verify"),
	})
	progress.End()
	if damage, ok := errors.AsType[*continuous.DamageError](err); ok && c.Bool("json") {
		err = errors.Join(err, terminal.WriteJSON(c.App.Writer, map[string]any{"intact": false, "problems": []backup.Problem{{Part: damage.Object, What: damage.Err.Error()}}}))
	}
	if err != nil {
		return err
	}
	u := unpackedOf(r)
	missing := missingOf(u.lacks, u.causes)
	if c.Bool("json") {
		err = terminal.WriteJSON(c.App.Writer, bucketFacts{url, missing.Count+len(r.Accepted) == 0, r.Version, u.from, r.Generation, u.events, r.At.UTC(), missing})
	} else {
		table := terminal.NewTabwriter(c.App.Writer)
		fmt.Fprintf(table, "GENERATION\tKLATCH\tSTATE OF\tEVENTS\n%s\t%s\t%s\t%d\n", r.Generation, terminal.OrDash(r.Version), r.At.UTC().Format(time.RFC3339), u.events)
		err = table.Flush()
	}
	return errors.Join(err, missing.report(c, "the backup is incomplete", "It has everything else. A running node uploads the files that it has within minutes. For a complete state, use --at with the time that klatch admin stats last showed"))
}

// bucketFacts is the result of verifyBucket in JSON.
type bucketFacts struct {
	Backup     string    `json:"backup"`
	Intact     bool      `json:"intact"`
	Klatch     string    `json:"klatch"`
	Node       string    `json:"node"`
	Generation string    `json:"generation"`
	Events     uint64    `json:"events"`
	At         time.Time `json:"at"`
	missingFiles
}
