package node

import (
	"errors"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"regexp"
)

// ownEntry matches the names that klatch creates in a data directory.
var ownEntry = regexp.MustCompile(`^(LOCK|BALLAST|DAMAGE|RESTORE-UNFINISHED|control\.sock|files|acme|restored|seed-.+|` +
	`(MANIFEST|OPTIONS)-\d+.*|marker\..+|temporary\..+|\d{6,}\.(sst|log|blob))$`)

// chmod is replaced by tests, which cannot mount a volume that refuses it.
var chmod = os.Chmod

// protectData removes the rights of "others" from a data directory and from klatch's entries in it. It
// keeps the group's rights, through which Kubernetes' fsGroup grants access. It does not descend:
// a closed folder protects all that is below it, and files/ may have millions of entries.
//
// A directory that also has other entries, such as /tmp or a program's own folder, keeps its mode,
// and so do those entries. No failure prevents the start.
func protectData(dir string, log *slog.Logger) {
	entries, err := os.ReadDir(dir)
	if err != nil {
		return // the store creates the directory, or explains the error
	}
	var shared bool
	var refused error
	for _, entry := range entries {
		if !ownEntry.MatchString(entry.Name()) {
			shared = shared || entry.Name() != "lost+found"
			continue
		}
		if entry.Type() == fs.ModeSymlink {
			continue
		}
		if err := closeToOthers(filepath.Join(dir, entry.Name())); err != nil {
			refused = err
		}
	}
	if !shared {
		_ = closeToOthers(dir) // the root of a volume often belongs to root
	}
	if refused != nil && othersMayEnter(dir) {
		log.Warn("other users of this machine may be able to read the data directory", "dir", dir, "err", refused)
	}
}

func closeToOthers(path string) error {
	info, err := os.Stat(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	if info.Mode()&0o007 == 0 {
		return nil
	}
	return chmod(path, info.Mode()&^0o007)
}

func othersMayEnter(dir string) bool {
	info, err := os.Stat(dir)
	return err != nil || info.Mode()&0o001 != 0
}
