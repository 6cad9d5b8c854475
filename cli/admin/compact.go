package admin

import (
	"context"
	"errors"
	"fmt"

	"github.com/urfave/cli/v2"

	"github.com/klatch-chat/klatch/internal/lib/terminal"
	"github.com/klatch-chat/klatch/internal/node/control"
	"github.com/klatch-chat/klatch/storage"
)

func compactCommand() *cli.Command {
	return storeCommand(&cli.Command{
		Name:  "compact",
		Usage: "free the disk space of overwritten and deleted data",
		Description: "A running node continues to serve. The command needs as much free space as the store takes. The store also frees space gradually by itself; use this after a purge to have the space at once.\n\n" +
			"Example:\n   klatch admin compact --data /var/lib/klatch",
	}, compact)
}

func compact(ctx context.Context, c *cli.Context) error {
	done, err := compacted(ctx, c)
	if err != nil {
		return err
	}
	if c.Bool("json") {
		return terminal.WriteJSON(c.App.Writer, done)
	}
	_, err = fmt.Fprintf(c.App.Writer, "the tables took %s and now take %s\n", byteText(done.Before), byteText(done.After))
	return err
}

func compacted(ctx context.Context, c *cli.Context) (storage.Compacted, error) {
	progress := newProgress(c.App.ErrWriter)
	defer progress.End()
	data, tell := c.String("data"), progress.tables("compact")
	return nodeOrDirectory(ctx, data, func(o *control.Client) (done storage.Compacted, err error) {
		return done, o.Stream(ctx, "/store/compact", nil, &done, tell)
	}, func() (done storage.Compacted, err error) {
		store, err := openStopped(data)
		if err != nil {
			return done, err
		}
		done, err = store.Compact(ctx, tell)
		return done, errors.Join(err, store.Close())
	})
}

func byteText(n int64) string {
	switch {
	case n >= 1<<30:
		return fmt.Sprintf("%.1f GiB", float64(n)/(1<<30))
	case n >= 1<<20:
		return fmt.Sprintf("%.1f MiB", float64(n)/(1<<20))
	}
	return fmt.Sprintf("%.1f KiB", float64(n)/(1<<10))
}
