package admin

import (
	"context"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"time"

	"github.com/urfave/cli/v2"

	"github.com/klatch-chat/klatch/internal/lib/terminal"
	"github.com/klatch-chat/klatch/internal/node/control"
	"github.com/klatch-chat/klatch/storage"
	"github.com/klatch-chat/klatch/storage/files"
	"github.com/klatch-chat/klatch/storage/files/bucket"
)

// stoppedFiles returns the files of a node that does not run.
func stoppedFiles(c *cli.Context) (files.Backend, error) {
	return bucket.Of(filepath.Join(c.String("data"), files.Dir))
}

// checkedFiles asks the running node to check the files of messages. If none runs, it reads the
// directory. It returns nil if the store is too damaged to say which files there are.
func checkedFiles(ctx context.Context, c *cli.Context) (*files.CheckReport, error) {
	return nodeOrDirectory(ctx, c.String("data"), func(o *control.Client) (*files.CheckReport, error) {
		var r files.CheckReport
		err := o.Stream(ctx, "/files/check", control.CheckRequest{Findings: c.Int("findings")}, &r, func(storage.CheckProgress) {})
		return &r, err
	}, func() (*files.CheckReport, error) {
		from, err := stoppedFiles(c)
		if err != nil {
			return nil, err
		}
		store, err := readStopped(c.String("data"))
		if storage.Damaged(err) {
			return nil, nil
		}
		if err != nil {
			return nil, err
		}
		r, err := files.Check(ctx, from, store, c.Int("findings"))
		return &r, errors.Join(err, store.Close())
	})
}

func writeFiles(w io.Writer, r *files.CheckReport) error {
	if r == nil || r.Files+int64(r.Missing) == 0 {
		return nil
	}
	fmt.Fprintf(w, "read %d attachments, %.1f MiB: %d are missing, %d are damaged\n", r.Files, float64(r.Bytes)/(1<<20), r.Missing, r.Damaged)
	if len(r.Findings) == 0 {
		return nil
	}
	table := terminal.NewTabwriter(w)
	fmt.Fprintln(table, "\nFILE\tSTATE\tROOM\tPOSTED\tCONTENT")
	for _, f := range r.Findings {
		at := ""
		if f.At != 0 {
			at = f.At.Std().Format(time.RFC3339)
		}
		fmt.Fprintf(table, "%s\t%s\t%s\t%s\t%s\n", terminal.OrDash(terminal.Printable(f.Name)), f.State, terminal.OrDash(f.Room), terminal.OrDash(at), f.Where)
	}
	return table.Flush()
}

func verdictOnFiles(r *files.CheckReport) error {
	if r == nil || r.OK() {
		return nil
	}
	return fmt.Errorf("%d attachments are missing and %d are damaged: restore them with klatch admin restore BACKUP --only-files; in a cluster the other nodes send them", r.Missing, r.Damaged)
}
