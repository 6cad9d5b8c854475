package admin

import (
	"context"
	"errors"
	"fmt"
	"os"

	"github.com/urfave/cli/v2"

	"github.com/klatch-chat/klatch/internal/lib/terminal"
	"github.com/klatch-chat/klatch/internal/node/config"
	"github.com/klatch-chat/klatch/storage/backup"
)

func verifyCommand() *cli.Command {
	return longCommand(&cli.Command{
		Name: "verify", Usage: "check that a backup is complete and undamaged", ArgsUsage: "BACKUP",
		Description: "Reads all of BACKUP: a directory, a file with a tar stream, or - for a tar stream on standard input. Of the URL of --backup-bucket it restores one state into TMPDIR, and reads its files. The exit code is 1 if it is damaged, or lacks attachments.\n\n" +
			"Examples:\n   klatch admin backup verify /var/backups/klatch/monday\n   zstd -dc monday.tar.zst | klatch admin backup verify -\n" +
			"   klatch admin backup verify https://s3.example.org/backups/chat",
		Flags: bucketFlags(),
	}, runVerify)
}

func runVerify(ctx context.Context, c *cli.Context) error {
	if err := checkBucketFlags(c); err != nil {
		return err
	}
	if isBucket(c.Args().First()) {
		return verifyBucket(ctx, c, c.Args().First())
	}
	sum, err := verify(ctx, c, c.Args().First())
	if damage, ok := errors.AsType[*backup.DamageError](err); ok && c.Bool("json") {
		err = errors.Join(err, terminal.WriteJSON(c.App.Writer, map[string]any{"intact": false, "problems": damage.Problems, "more": damage.More}))
	}
	if err != nil {
		return err
	}
	return errors.Join(writeSummary(c, c.Args().First(), sum), incomplete(c, sum, backupRemedy))
}

// verify reads the whole backup.
func verify(ctx context.Context, c *cli.Context, from string) (backup.Summary, error) {
	a, shut, err := openArchive(c, from)
	if err != nil {
		return backup.Summary{}, err
	}
	defer shut()
	progress := newProgress(c.App.ErrWriter)
	defer progress.End()
	return backup.Verify(ctx, a, progress.bytes("verify"))
}

// openArchive opens a directory, file or stream as a backup.
func openArchive(c *cli.Context, from string) (a backup.Archive, shut func(), err error) {
	if from == standardStream {
		return backup.OpenTar(c.App.Reader), func() {}, nil
	}
	info, err := os.Stat(from)
	if err != nil {
		return nil, nil, fmt.Errorf("open the backup: %w", err)
	}
	if info.IsDir() {
		a, err = backup.OpenDirectory(config.Disk, from)
		return a, func() {}, err
	}
	f, err := os.Open(from)
	if err != nil {
		return nil, nil, fmt.Errorf("open the backup: %w", err)
	}
	return backup.OpenTar(f), func() { _ = f.Close() }, nil
}
