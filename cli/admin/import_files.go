package admin

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/urfave/cli/v2"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/node/config"
	"github.com/klatch-chat/klatch/storage"
	"github.com/klatch-chat/klatch/storage/files"
)

// filesIn returns the directory with the files of messages, or "" if a stream has none.
func (f *importFile) filesIn(c *cli.Context) string {
	if dir := c.String("files"); dir != "" || f.file == nil {
		return dir
	}
	return filesBeside(f.name)
}

// importFiles copies the files of messages into a data directory. That comes before the messages, so
// that no interruption leaves a message without its files. Those that no message names are removed
// after a day by the node.
func importFiles(ctx context.Context, c *cli.Context, from string) error {
	if from == "" {
		return nil
	}
	if _, err := os.Stat(from); err != nil && c.IsSet("files") {
		return err
	}
	list, err := files.Portable(from)
	if err != nil {
		return err
	}
	to := filepath.Join(c.String("data"), files.Dir)
	for h, name := range list {
		if err := ctx.Err(); err != nil {
			return err
		}
		if err := copyImported(filepath.Join(from, name), filepath.Join(to, files.Path(h)), h); err != nil {
			return fmt.Errorf("%s: %w", filepath.Join(from, name), err)
		}
	}
	return nil
}

func copyImported(from, to string, h engine.FileHash) error {
	f, err := os.Open(from)
	if err != nil {
		return err
	}
	defer f.Close()
	info, err := f.Stat()
	if err != nil {
		return err
	}
	if there, err := os.Stat(to); err == nil && there.Size() == info.Size() {
		return nil // from an interrupted import
	}
	return files.Write(config.Disk, to, h, f)
}

// countFiles counts the contents that messages name, those that are there and those that are not.
func countFiles(ctx context.Context, c *cli.Context, store *storage.Store) (there int, missing missingFiles, err error) {
	from, err := stoppedFiles(c)
	if err != nil {
		return 0, missing, err
	}
	seen := map[engine.FileHash]bool{}
	err = store.FileUses(func(room, message engine.ID, f engine.StoredFile) error {
		if seen[f.Hash] {
			return nil
		}
		seen[f.Hash] = true
		_, err := from.Stat(ctx, f.Hash)
		switch {
		case errors.Is(err, engine.ErrNotFound):
			if message == room { // an avatar
				message = engine.ID{}
			}
			missing.add(missingFileOf(storage.NeededFile{StoredFile: f, Message: message}))
		case err != nil:
			return err
		default:
			there++
		}
		return nil
	})
	return there, missing, err
}
