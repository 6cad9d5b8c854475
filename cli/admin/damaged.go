package admin

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strings"

	"github.com/urfave/cli/v2"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/lib/terminal"
	"github.com/klatch-chat/klatch/internal/node/control"
	"github.com/klatch-chat/klatch/storage"
	"github.com/klatch-chat/klatch/storage/backup"
	"github.com/klatch-chat/klatch/storage/portable"
)

func skipDamagedFlag() cli.Flag {
	return &cli.BoolFlag{Name: "skip-damaged", Usage: "of a stopped node: leave out what the disk has lost, and list it"}
}

// stoppedStore is the store of a stopped node, open for reading.
type stoppedStore interface {
	Origin() engine.Origin
	Position() engine.Position
	Snapshot() (engine.Snapshot, error)
	Export(ctx context.Context, w io.Writer, o storage.ExportOptions) (portable.Trailer, error)
	NamedFiles(fn func(engine.StoredFile) error) error
	HeldFiles(fn func(engine.StoredFile) error) error
	Close() error
}

// openStoppedFor opens the store of a stopped node for reading. With --skip-damaged it opens what can
// still be read, and lists the rest.
func openStoppedFor(ctx context.Context, c *cli.Context) (stoppedStore, error) {
	data := c.String("data")
	if !c.Bool("skip-damaged") {
		store, err := readStopped(data)
		if err != nil {
			return nil, err
		}
		return store, nil
	}
	progress := newProgress(c.App.ErrWriter)
	defer progress.End()
	store, err := storage.OpenRecovered(ctx, data, toolOptions(), progress.phases("read"))
	if err != nil {
		return nil, err
	}
	progress.End()
	if err := writeLosses(c.App.ErrWriter, store.Report); err != nil {
		return nil, errors.Join(err, store.Close())
	}
	return store, nil
}

// onlyStopped returns an error if --skip-damaged is given for a node that runs.
func onlyStopped(ctx context.Context, c *cli.Context) error {
	if !c.Bool("skip-damaged") {
		return nil
	}
	runs, err := control.NewClient(c.String("data"), control.AnswerTimeout).Runs(ctx)
	if err == nil && runs {
		err = terminal.UsageErrorf(c, "--skip-damaged reads the directory of a stopped node, and one runs in %s: stop it first", c.String("data"))
	}
	return err
}

// advise adds what to do about a store that is too damaged for a command.
func advise(c *cli.Context, err error) error {
	if err == nil || c.Bool("skip-damaged") || !storage.Damaged(err) && !errors.Is(err, backup.ErrStore) {
		return err
	}
	cause, _, _ := strings.Cut(err.Error(), "\n") // Pebble adds a line that says nothing
	return fmt.Errorf("%s. To get what can still be read, stop the node and add --skip-damaged", cause)
}
