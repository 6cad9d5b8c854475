package admin

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/urfave/cli/v2"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/lib/terminal"
	"github.com/klatch-chat/klatch/internal/node/control"
	"github.com/klatch-chat/klatch/storage"
	"github.com/klatch-chat/klatch/storage/files"
)

// restoredFiles is the result in JSON.
type restoredFiles struct {
	Files int `json:"files"` // contents that the node has received
	Left  int `json:"left"`  // that are still missing or damaged
}

// restoreFiles gives a running node the files that it has lost or damaged.
func restoreFiles(ctx context.Context, c *cli.Context) error {
	node := control.NewClient(c.String("data"), 0)
	runs, err := node.Runs(ctx)
	if err != nil {
		return err
	}
	if !runs {
		return fmt.Errorf("no node runs in %s: files are restored into a running node, so start it first", node.Data)
	}
	var report files.CheckReport
	if err := node.Stream(ctx, "/files/check", control.CheckRequest{Findings: control.MaxFindings}, &report, func(storage.CheckProgress) {}); err != nil {
		return err
	}
	wanted := map[engine.FileHash]bool{}
	for _, f := range report.Findings {
		h, err := files.ParseHash(f.SHA256)
		if err != nil {
			return err
		}
		wanted[h] = true
	}
	sent, err := sendFromBackup(ctx, c, node, wanted)
	if err != nil {
		return err
	}
	result := restoredFiles{Files: sent, Left: report.Missing + report.Damaged - sent}
	if c.Bool("json") {
		err = terminal.WriteJSON(c.App.Writer, result)
	} else {
		_, err = fmt.Fprintf(c.App.Writer, "%d of %d missing or damaged files are back\n", sent, sent+result.Left)
	}
	if err != nil || result.Left == 0 {
		return err
	}
	return fmt.Errorf("%d files are still missing or damaged, which klatch admin check lists: try another backup, or delete their messages", result.Left)
}

// sendFromBackup sends the wanted contents that the backup has, and returns their number.
func sendFromBackup(ctx context.Context, c *cli.Context, node *control.Client, wanted map[engine.FileHash]bool) (int, error) {
	if len(wanted) == 0 {
		return 0, nil
	}
	dir, err := scratchDir(node.Data)
	if err != nil {
		return 0, err
	}
	defer os.RemoveAll(dir)
	data := filepath.Join(dir, "data")
	if _, err := unpack(ctx, c, c.Args().First(), data, func(h engine.FileHash) bool { return wanted[h] }); err != nil {
		return 0, err
	}
	count := 0
	for h := range wanted {
		sent, err := sendUnpacked(ctx, node, data, h)
		if err != nil {
			return 0, fmt.Errorf("send the files to the node: %w", err)
		}
		if sent {
			count++
		}
	}
	return count, nil
}

// sendUnpacked stores a content of an unpacked backup on the node, and reports whether the backup has it.
func sendUnpacked(ctx context.Context, node *control.Client, data string, h engine.FileHash) (bool, error) {
	f, err := os.Open(filepath.Join(data, files.Dir, files.Path(h)))
	if errors.Is(err, fs.ErrNotExist) {
		return false, nil
	}
	if err != nil {
		return false, err
	}
	defer f.Close()
	info, err := f.Stat()
	if err != nil {
		return false, err
	}
	if err := node.PutFile(ctx, h, io.NewSectionReader(f, 0, info.Size())); err != nil {
		return false, err
	}
	return true, nil
}
