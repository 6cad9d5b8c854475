package admin

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"

	"github.com/urfave/cli/v2"

	"github.com/klatch-chat/klatch/cli/config"
	"github.com/klatch-chat/klatch/cli/terminal"
	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/storage"
	"github.com/klatch-chat/klatch/storage/backup"
)

func restoreCommand() *cli.Command {
	return storeCommand(&cli.Command{
		Name: "restore", Usage: "create the data directory of a new node from a backup, or bring back one room", ArgsUsage: "BACKUP",
		Description: "BACKUP is a directory, a file with a tar stream, or - for a tar stream on standard input. It is verified first. --data must be missing or empty. The node that starts there is a new node with all data of the backup: " +
			"users stay signed in, and a cluster sends it all later events. If the backup lacks attachments, the command restores the rest, lists them, and exits with 1.\n\n" +
			"The backup's configuration is stored in restored/ in the data directory. It has no effect until you name it with --config; then the node joins the old node's cluster.\n\n" +
			"With --room, the node that runs in --data gets that room back, as a new one with its messages, files and members. This needs space for twice the backup's store, and the room's files in TMPDIR or, if that does not exist, in --data. If the room was restored before, it only gets back the files that it lacks.\n\n" +
			"Examples:\n   klatch admin restore /var/backups/klatch/monday --data /var/lib/klatch\n" +
			"   zstd -dc monday.tar.zst | klatch admin restore - --data /var/lib/klatch\n" +
			"   klatch admin restore /var/backups/klatch/monday --room general --as general-monday --data /var/lib/klatch",
		Flags: []cli.Flag{
			&cli.StringFlag{Name: "room", Usage: "bring back only `ROOM`, into a running node"},
			&cli.StringFlag{Name: "as", Usage: "`NAME` of the restored room; default: as it was"},
		},
	}, runRestore)
}

// restored is the result in JSON.
type restored struct {
	Data   string `json:"data"`
	Node   string `json:"node"`
	From   string `json:"from"` // the node that made the backup
	Events uint64 `json:"events"`
	SHA256 string `json:"sha256"`
	missingFiles
}

func runRestore(ctx context.Context, c *cli.Context) error {
	data := c.String("data")
	if c.IsSet("room") {
		return restoreRoom(ctx, c)
	}
	if c.IsSet("as") {
		return terminal.UsageErrorf(c, "--as requires --room")
	}
	sum, origin, err := restore(ctx, c, c.Args().First(), data)
	if err != nil {
		if errors.Is(err, storage.ErrNotEmpty) {
			err = fmt.Errorf("%w: restore into a new one, or empty it first", err)
		}
		return err
	}
	if c.Bool("json") {
		err := terminal.WriteJSON(c.App.Writer, restored{data, origin.String(), sum.Node, sum.Events, sum.SHA256, missingOf(sum)})
		return errors.Join(err, incomplete(c, sum, restoreRemedy))
	}
	fmt.Fprintf(c.App.Writer, "%s has %d events of node %s, and is node %s\n", data, sum.Events, sum.Node, origin)
	fmt.Fprintf(c.App.ErrWriter, "Start it with klatch serve --data %s, with --config %s if it is to run as the old node did.\n"+
		"In a cluster, if the old node will not return, make the others forget it: klatch cluster leave --node %s\n",
		data, filepath.Join(data, "restored", "settings.yaml"), sum.Node)
	return incomplete(c, sum, restoreRemedy)
}

func restore(ctx context.Context, c *cli.Context, from, data string) (backup.Summary, engine.Origin, error) {
	if from != standardStream { // a file is verified first, before anything is written
		if _, err := verify(ctx, c, from); err != nil {
			return backup.Summary{}, 0, err
		}
	}
	return unpack(ctx, c, from, data, func(engine.FileHash) bool { return true })
}

// unpack restores the store, and the contents that want accepts.
func unpack(ctx context.Context, c *cli.Context, from, data string, want func(engine.FileHash) bool) (backup.Summary, engine.Origin, error) {
	a, shut, err := openArchive(c, from)
	if err != nil {
		return backup.Summary{}, 0, err
	}
	defer shut()
	progress := newProgress(c.App.ErrWriter)
	defer progress.End()
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	show := progress.bytes("restore")
	sum, origin, err := backup.RestoreOnly(ctx, a, data, toolOptions(), func(n int64) {
		show(n)
		if c.IsSet("room") && crowdsNode(data, c.String("data")) {
			cancel(fmt.Errorf("unpacking the backup in %s would fill the node's disk: set TMPDIR to a directory on another one", data))
		}
	}, want)
	if errors.Is(err, context.Canceled) {
		err = context.Cause(ctx)
	}
	return sum, origin, err
}

// crowdsNode reports whether both a scratch directory and the running node are nearly out of space,
// as they are on one disk. The node refuses writes at half of this limit.
func crowdsNode(scratch, data string) bool {
	low := func(dir string) bool {
		usage, err := config.Disk.GetDiskUsage(dir)
		return err == nil && usage.AvailBytes < 128<<20
	}
	return low(scratch) && low(data)
}
