package backup

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"strings"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/storage"
	"github.com/klatch-chat/klatch/storage/files"
)

// restoredDir is the directory for the backup's configuration, inside the new node's data directory.
const restoredDir = "restored"

// Restore makes a new node's store from a backup, in a directory that is missing or empty. It writes
// the backup's configuration to restored/ in that directory. Nothing is installed before the whole
// backup has been verified. After an error the directory is empty. After a crash storage.Open
// refuses it. want selects the contents of files to restore; nil: all.
func Restore(ctx context.Context, a Archive, dir string, opts storage.Options, progress func(bytes int64), want func(engine.FileHash) bool) (Summary, engine.Origin, error) {
	to, err := storage.Restore(dir, opts)
	if err != nil {
		return Summary{}, 0, err
	}
	r := &reading{chunk: to.Write, progress: progress, file: func(name string, content []byte) error {
		if strings.HasPrefix(name, filesDir+"/") {
			if h, _ := splitPartName(name); want != nil && !want(h) {
				return nil
			}
			return restoreFile(to, name, content)
		}
		base, ok := strings.CutPrefix(name, configDir+"/")
		if !ok {
			return nil
		}
		return to.File(restoredDir, base, content)
	}}
	sum, err := r.run(ctx, a)
	for h, whole := range r.contents.whole {
		if err == nil && !whole && (want == nil || want(h)) {
			err = to.Remove(filepath.Join(files.Dir, files.Path(h)))
		}
	}
	origin := to.Origin()
	if err == nil {
		err = to.Finish()
	}
	if err != nil {
		if derr := to.Discard(); derr != nil {
			err = errors.Join(err, fmt.Errorf("empty %s again: %w", dir, derr))
		}
		return Summary{}, 0, err
	}
	return sum, origin, nil
}
