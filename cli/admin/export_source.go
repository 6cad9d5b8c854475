package admin

import (
	"context"
	"fmt"
	"io"
	"net/http"

	"github.com/urfave/cli/v2"

	"github.com/klatch-chat/klatch/internal/lib/version"
	"github.com/klatch-chat/klatch/internal/node/control"
	"github.com/klatch-chat/klatch/storage/files"
)

// openExportSource returns the node that runs in a data directory. If none runs, it opens
// the directory.
func openExportSource(ctx context.Context, c *cli.Context) (exportSource, error) {
	return nodeOrDirectory(ctx, c.String("data"),
		func(o *control.Client) (exportSource, error) { return &nodeSource{o}, nil },
		func() (exportSource, error) {
			from, err := stoppedFiles(c)
			if err != nil {
				return nil, err
			}
			store, err := openStoppedFor(ctx, c)
			return &directorySource{store, from}, err
		})
}

// directorySource is the store of a stopped node.
type directorySource struct {
	store stoppedStore
	files files.Backend
}

func (s *directorySource) export(ctx context.Context, o control.ExportRequest, w io.Writer) error {
	o.Program = version.Current().Version
	_, err := s.store.Export(ctx, w, o)
	return err
}

func (s *directorySource) close() { _ = s.store.Close() } // nothing was written

// nodeSource is a running node.
type nodeSource struct{ *control.Client }

func (s *nodeSource) close() {}

func (s *nodeSource) export(ctx context.Context, o control.ExportRequest, w io.Writer) error {
	resp, err := s.Open(ctx, http.MethodGet, "/export?"+control.ExportQuery(o).Encode()+"&"+control.TrailerParam, nil)
	if err != nil {
		return err
	}
	defer resp.Body.Close()
	if _, err := io.Copy(w, resp.Body); err != nil {
		return fmt.Errorf("read from the node in %s: %w", s.Data, err)
	}
	if why := resp.Trailer.Get(control.BackupError); why != "" {
		return fmt.Errorf("the node in %s ended the export: %s", s.Data, why)
	}
	return nil
}
