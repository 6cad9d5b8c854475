package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"github.com/klatch-chat/klatch/bench"
)

// store returns a data directory of klatch with c.stored messages in the rooms of a load, and fills
// it if it is not in c.stores yet. The baseline fills it where there is one, because a newer klatch
// can open an older one's store. Its name has the filler's, so building klatch again keeps it.
func (c *comparison) store(ctx context.Context, load bench.Config) (dir string, err error) {
	filler := cmp.Or(c.files.baseline, c.files.klatch)
	prefix := filepath.Join(c.stores, fmt.Sprintf("%d-messages-%d-users-%d-rooms-by-", c.stored, load.Users, load.Rooms))
	dir = prefix + filepath.Base(filler)
	if _, err := os.Stat(dir); err == nil {
		return dir, nil
	}
	if others, _ := filepath.Glob(prefix + "*"); len(others) > 0 && c.files.baseline == "" {
		return others[0], nil
	}
	fmt.Fprintf(c.progress, "filling %s: ", dir)
	if err := os.MkdirAll(c.stores, 0o700); err != nil {
		return "", err
	}
	partial, err := os.MkdirTemp(c.stores, "partial-")
	if err != nil {
		return "", err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(partial)) }()
	r := &running{house: c.house, dir: partial}
	if err = r.klatchOf(ctx, filler); err == nil {
		_, err = bench.Run(ctx, bench.Config{ // a load without posts: only its preparation
			Kind: bench.Fanout, URLs: r.urls, Secret: r.secret, PIDs: r.pids, Users: load.Users, Rooms: load.Rooms,
			Messages: (c.stored + load.Rooms - 1) / load.Rooms, Body: load.Body, Rate: 1, Duration: time.Millisecond,
		})
	}
	if err := errors.Join(err, r.stop()); err != nil {
		return "", fmt.Errorf("fill a store: %w", err)
	}
	return dir, os.Rename(partial, dir)
}

// renew restarts klatch on a new copy of its store.
func (r *running) renew(ctx context.Context) (*bench.Server, error) {
	if err := errors.Join(r.server.Stop(), os.RemoveAll(r.dir)); err != nil {
		return nil, err
	}
	if err := copyStore(r.dir, r.files.store); err != nil {
		return nil, err
	}
	return r.restart(ctx)
}

// copyStore copies a directory. It syncs the files, so that the kernel does not write them during the load.
func copyStore(to, from string) error {
	return fs.WalkDir(os.DirFS(from), ".", func(name string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case entry.IsDir():
			return os.MkdirAll(filepath.Join(to, name), 0o700)
		}
		in, err := os.Open(filepath.Join(from, name))
		if err != nil {
			return err
		}
		defer in.Close()
		out, err := os.OpenFile(filepath.Join(to, name), os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
		if err != nil {
			return err
		}
		_, err = io.Copy(out, in)
		return errors.Join(err, out.Sync(), out.Close())
	})
}
