package node

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"syscall"

	"golang.org/x/sys/unix"

	"github.com/klatch-chat/klatch/storage/files"
)

// maxCheckedFiles bounds the check of each folder. A copy gives all its files the same owner.
const maxCheckedFiles = 10_000

// storeFile matches the names of Pebble's files that a node must read.
var storeFile = regexp.MustCompile(`^(LOCK|MANIFEST-\d+|OPTIONS-\d+|\d+\.(sst|log|blob))$`)

// owners finds files that the node could not use, as after a copy by root. The directory itself may
// belong to the right user: systemd then corrects nothing.
func (k *settingsCheck) owners(context.Context) error {
	if !k.hasStore {
		return nil
	}
	dir, err := os.Stat(k.Data)
	if err != nil {
		return ofFlag("--data", err)
	}
	entries, err := os.ReadDir(k.Data)
	if err != nil {
		return ofFlag("--data", err)
	}
	for _, entry := range entries {
		if !storeFile.MatchString(entry.Name()) {
			continue
		}
		err := k.usable(filepath.Join(k.Data, entry.Name()), dir)
		if err == nil {
			continue
		}
		if os.Geteuid() != 0 {
			return ofFlag("--data", err)
		}
		k.warn("--data: %v", err) // root itself could start the node
		return nil
	}
	for _, folder := range []string{files.Dir, acmeDir} {
		if err := k.usableTree(filepath.Join(k.Data, folder), dir); err != nil {
			k.warn("--data: %v", err)
			return nil
		}
	}
	return nil
}

func (k *settingsCheck) usableTree(root string, dir fs.FileInfo) error {
	seen := 0
	return filepath.WalkDir(root, func(path string, _ fs.DirEntry, _ error) error { // usable finds the same errors
		seen++
		if seen > maxCheckedFiles {
			return fs.SkipAll
		}
		return k.usable(path, dir)
	})
}

// usable returns an error if the node's user lacks access to a path. Root has access to everything, so
// a check by root assumes that the node runs as the owner of dir, its data directory.
func (k *settingsCheck) usable(path string, dir fs.FileInfo) error {
	info, err := os.Stat(path)
	if errors.Is(err, fs.ErrNotExist) { // the running node removes files
		return nil
	}
	if err != nil {
		return err
	}
	need := uint32(unix.R_OK)
	if info.IsDir() {
		need |= unix.W_OK | unix.X_OK
	} else if info.Name() == "LOCK" {
		need |= unix.W_OK
	}
	user, group := os.Geteuid(), os.Getegid()
	allowed := !errors.Is(unix.Access(path, need), fs.ErrPermission)
	if user == 0 {
		user, group = ownerOf(dir)
		allowed = user == 0 || rightsOf(info, user, group)&need == need
	}
	if allowed {
		return nil
	}
	owner, _ := ownerOf(info)
	if owner == user {
		return fmt.Errorf("user %d cannot use %s, which has the mode %s: run chmod -R u+rwX %s", user, path, info.Mode(), k.Data)
	}
	return fmt.Errorf("user %d cannot use %s, which belongs to user %d: as root, run chown -R %[1]d:%[4]d %[5]s", user, path, owner, group, k.Data)
}

func ownerOf(info fs.FileInfo) (user, group int) {
	stat, ok := info.Sys().(*syscall.Stat_t)
	if !ok {
		return 0, 0
	}
	return int(stat.Uid), int(stat.Gid)
}

// rightsOf returns the three bits of a file's mode that apply to a user.
func rightsOf(info fs.FileInfo, user, group int) uint32 {
	mode := uint32(info.Mode().Perm())
	fileUser, fileGroup := ownerOf(info)
	switch {
	case fileUser == user:
		return mode >> 6
	case fileGroup == group:
		return mode >> 3 & 7
	}
	return mode & 7
}
