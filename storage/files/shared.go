package files

import (
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"time"

	"golang.org/x/time/rate"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/lib/retry"
)

// ErrUnreachable is matched by errors of a Backend that cannot say now what it has.
var ErrUnreachable = errors.New("the files cannot be reached now")

// shared is a Backend for all nodes, to which this node still adds the files on its own disk: those
// from before there was a bucket, and from a restored backup.
type shared struct {
	Backend
	own Backend
}

// Shared returns the content of a Backend that all nodes share, and of the directory of this node's
// store.
func Shared(all Backend, dir string) Backend { return &shared{all, Directory(dir)} }

// Open implements Backend.
func (s *shared) Open(ctx context.Context, h engine.FileHash) (io.ReadSeekCloser, error) {
	if f, err := s.own.Open(ctx, h); err == nil {
		return f, nil
	}
	return s.Backend.Open(ctx, h)
}

// Stat implements Backend.
func (s *shared) Stat(ctx context.Context, h engine.FileHash) (Info, error) {
	if info, err := s.own.Stat(ctx, h); err == nil {
		return info, nil
	}
	return s.Backend.Stat(ctx, h)
}

// retrying returns a context that outlasts an outage of the bucket, for work that holds no lock.
func (s *Store) retrying() context.Context {
	rarely := rate.Sometimes{Interval: time.Minute}
	return retry.Long(s.ctx, func(err error) {
		rarely.Do(func() { s.options.Logger.Warn("a request to the bucket has failed; trying again", "err", err) })
	})
}

// moveAll moves the files on this node's disk to those of all nodes, until none is left.
func (s *Store) moveAll(to *shared) {
	for pause := time.Minute; ; pause = retry.Next(pause, time.Minute, sweepEvery) {
		left, err := s.moveOnce(s.retrying(), to)
		if left == 0 && err == nil || s.ctx.Err() != nil {
			return
		}
		s.options.Logger.Warn("could not move all files from this node's disk to the bucket", "left", left, "err", err, "next", pause)
		if retry.Sleep(s.ctx, pause) != nil {
			return
		}
	}
}

func (s *Store) moveOnce(ctx context.Context, to *shared) (left int, err error) {
	moved, left, err := to.move(ctx, s.own)
	if moved > 0 {
		s.options.Logger.Info("moved files from this node's disk to the bucket", "files", moved, "left", left)
	}
	return left, err
}

// Move moves the files on this node's disk to Options.Shared. It returns nil if only damaged ones are left.
func (s *Store) Move(ctx context.Context) error {
	to, ok := s.backend.(*shared)
	if !ok {
		return nil
	}
	if s.options.State != nil {
		if err := s.inherit(ctx, markers(filepath.Join(s.dir, "owned"))); err != nil {
			return err
		}
	}
	left, err := s.moveOnce(ctx, to)
	if errors.Is(err, errDamaged) {
		s.options.Logger.Warn("could not move all files from this node's disk to the bucket", "left", left, "err", err)
		return nil
	}
	return err
}

var errDamaged = errors.New("damaged")

// move moves all that can be moved. The error is that of a file that could not. It matches errDamaged only
// if all of them are damaged.
func (s *shared) move(ctx context.Context, record func(engine.FileHash) error) (moved, left int, failed error) {
	err := s.own.Walk(ctx, func(h engine.FileHash, own Info) error {
		have, err := s.Backend.Stat(ctx, h)
		switch {
		case err == nil && have.Size == own.Size && !have.Placed.Before(own.Placed): // another node has moved it
			_, err = s.own.Remove(ctx, h, own.Placed.Add(1))
		case err == nil || errors.Is(err, engine.ErrNotFound):
			if err = errors.Join(undamaged(ctx, s.own, h), record(h)); err == nil {
				err = s.Backend.Place(ctx, h, s.own.Where(h))
			}
		}
		if errors.Is(err, ErrUnreachable) {
			left++
			return err
		}
		if err != nil {
			if left++; failed == nil || errors.Is(failed, errDamaged) {
				failed = err
			}
			return nil
		}
		moved++
		return nil
	})
	return moved, left, cmp.Or(err, failed)
}

// undamaged returns an error if a content is not the one that its hash names.
func undamaged(ctx context.Context, b Backend, h engine.FileHash) error {
	f, err := b.Open(ctx, h)
	if err != nil {
		return err
	}
	defer f.Close()
	sum := sha256.New()
	if _, err := io.Copy(sum, f); err != nil {
		return err
	}
	if !bytes.Equal(sum.Sum(nil), h[:]) {
		return fmt.Errorf("%s is %w", b.Where(h), errDamaged)
	}
	return nil
}
