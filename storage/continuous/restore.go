package continuous

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/lib/parts"
	"github.com/klatch-chat/klatch/internal/lib/retry"
	"github.com/klatch-chat/klatch/storage"
	"github.com/klatch-chat/klatch/storage/files"
)

const (
	configDir = "restored" // in the new data directory, as for other backups

	// Limits of one commit, which is synced.
	batchEvents = 2048
	batchBytes  = 4 << 20
	filesAhead  = 8
)

// Options says what to restore, and how.
type Options struct {
	Selection
	Store storage.Options
	// Want selects the files to download; the others are only looked for. With Discard none is kept.
	Want     func(engine.FileHash) bool
	Discard  bool
	Progress func(bytes int64) // may be nil
	// Retrying, if set, receives the errors of requests that are repeated. Calls may be concurrent.
	Retrying func(error)
}

// Restored describes a restore.
type Restored struct {
	Origin     engine.Origin // of the new node
	From       engine.Origin // the node that made the backup
	Generation string
	Version    string // of klatch, on that node
	At         time.Time
	Next       time.Time // of the following state, if that has writes from before the selected time too
	Position   engine.Position

	Lacks    []storage.NeededFile // uses of files that are missing or damaged
	Accepted []error              // damage because of which At is earlier than selected
}

// Restore makes a new node's store in a directory that is missing or empty. After an error the directory
// is empty, and after a crash storage.Open refuses it. Once it has read the index, it waits for the end of
// any outage, unless it only verifies (Options.Discard). A repository with a key refuses an unencrypted generation.
func (r *Repository) Restore(ctx context.Context, dir string, o Options) (Restored, error) {
	ctx = retry.Long(ctx, o.report)
	all, err := r.catalog(ctx)
	if err != nil {
		return Restored{}, err
	}
	if !o.Discard {
		r = r.through(o.outlast)
	}
	for {
		g, accepted, err := o.choose(all)
		if err != nil {
			return Restored{}, err
		}
		if g.unencrypted {
			return Restored{}, errUnencrypted
		}
		to, err := storage.Restore(dir, o.Store)
		if err != nil {
			return Restored{}, err
		}
		x := &restoration{Repository: r, Options: o, to: to, g: g, reached: g.Start}
		x.Restored = Restored{Origin: to.Origin(), From: g.node, Generation: g.name, Version: g.Version, Accepted: accepted}
		if err = x.run(ctx); err == nil {
			return x.Restored, nil
		}
		if failed := to.Discard(); failed != nil {
			return Restored{}, errors.Join(err, fmt.Errorf("empty %s again: %w", dir, failed))
		}
		if !o.AcceptLoss || !isDamage(err) {
			return Restored{}, err
		}
		g.damage = err
	}
}

// restoration restores one generation.
type restoration struct {
	*Repository
	Options
	Restored
	to      *storage.Restoration
	g       *generation
	store   *storage.Store
	reached point
	bytes   int64

	tx           engine.Tx // nil between two commits
	events, size int       // of tx
}

// run appends the events before the restore is finished. So the node's first start takes them for
// restored ones, and sends no webhooks or notifications for them.
func (x *restoration) run(ctx context.Context) (err error) {
	if err := x.readSnapshot(ctx, x.g, func(chunk []byte) error { x.advance(len(chunk)); return x.to.Write(chunk) }); err != nil {
		return err
	}
	if x.store, err = x.to.Install(); err != nil {
		return err
	}
	if err := x.replay(ctx); err != nil {
		return err
	}
	x.Restored.At, x.Position = x.reached.At, x.reached.Position
	if !x.store.Position().Equal(x.Position) {
		return &DamageError{manifestName(x.g.name), errors.New("the restored store does not have the recorded position")}
	}
	if err := x.restoreFiles(ctx); err != nil {
		return err
	}
	for name, content := range x.g.Config {
		if err := x.to.File(configDir, filepath.Base(name), content); err != nil {
			return err
		}
	}
	return x.to.Finish()
}

func (x *restoration) advance(bytes int) {
	if x.bytes += int64(bytes); x.Progress != nil {
		x.Progress(x.bytes)
	}
}

// replay appends the segments up to the selected restore point. It downloads those between two points a
// second time, once it knows that the later point exists.
func (x *restoration) replay(ctx context.Context) error {
	defer func() {
		if x.tx != nil {
			x.tx.Discard()
		}
	}()
	var failed error // after a part of a capture was appended
	err := x.readSegments(ctx, x.g, requestsAhead, func(s *segment) error {
		if until := x.Selection.At; !until.IsZero() && s.At.After(until) {
			some, all := s.writtenBefore(until)
			if !all || !s.Whole {
				if some && s.Whole {
					x.Next = s.At
				}
				return errReached
			}
			s.At = until // only its upload came later
		}
		if !s.Whole {
			return nil
		}
		failed = parts.Read(ctx, s.Segment-x.reached.Segment-1, 2, func(ctx context.Context, i int) (*segment, error) {
			return x.getSegment(ctx, x.g.name, x.reached.Segment+1+i)
		}, x.apply)
		if failed == nil {
			failed = x.apply(s)
		}
		x.reached = s.point
		return failed
	})
	if failed == nil && x.AcceptLoss && isDamage(err) {
		x.Accepted, err = append(x.Accepted, err), nil
	}
	if err != nil {
		return err
	}
	return x.commit()
}

func (x *restoration) apply(s *segment) error {
	x.advance(len(s.events))
	return s.each(func(e *engine.Event) (err error) {
		if x.tx == nil {
			if x.tx, err = x.store.Begin(); err != nil {
				return err
			}
		}
		if _, _, err := x.tx.Append(e); err != nil {
			return fmt.Errorf("store event %d of %s: %w", e.Seq, e.Origin, err)
		}
		if x.events, x.size = x.events+1, x.size+len(e.Data); x.events >= batchEvents || x.size >= batchBytes {
			return x.commit()
		}
		return nil
	})
}

func (x *restoration) commit() error {
	tx := x.tx
	if x.tx, x.events, x.size = nil, 0, 0; tx == nil {
		return nil
	}
	defer tx.Discard()
	return tx.Commit()
}

// restoreFiles downloads the files that the restored store names. Those of deleted messages in rooms on
// hold are restored if they exist.
func (x *restoration) restoreFiles(ctx context.Context) error {
	var list []engine.StoredFile
	add := func(f engine.StoredFile) error { list = append(list, f); return ctx.Err() }
	if err := cmp.Or(x.store.NamedFiles(add), x.store.HeldFiles(add)); err != nil {
		return err
	}
	found := map[engine.FileHash]bool{{}: true}
	list = distinct(list)
	if err := x.download(ctx, x.Repository, list, found); err != nil {
		return err
	}
	if x.key != nil { // a node with a new key needs time to upload all files again; their hashes prove them
		rest := slices.DeleteFunc(list, func(f engine.StoredFile) bool { return found[f.Hash] })
		if err := x.download(ctx, x.keyless(), rest, found); err != nil {
			return err
		}
	}
	return x.store.FileUses(func(room, message engine.ID, f engine.StoredFile) error {
		if !found[f.Hash] {
			x.Lacks = append(x.Lacks, x.describeFile(room, message, f))
		}
		return nil
	})
}

// download restores those files of a list that a repository has, and adds them to found.
func (x *restoration) download(ctx context.Context, from *Repository, list []engine.StoredFile, found map[engine.FileHash]bool) error {
	list, _, err := from.findFiles(ctx, "", list)
	if err != nil {
		return err
	}
	next := 0
	return parts.Read(ctx, len(list), filesAhead, func(ctx context.Context, i int) (bool, error) {
		if !x.Want(list[i].Hash) {
			return true, nil
		}
		return x.restoreFile(ctx, from, list[i])
	}, func(ok bool) error {
		f := list[next]
		next++
		found[f.Hash] = ok
		if ok && x.Want(f.Hash) {
			x.advance(int(f.Size))
		}
		return nil
	})
}

// restoreFile reports whether the bucket has a content undamaged.
func (x *restoration) restoreFile(ctx context.Context, from *Repository, f engine.StoredFile) (bool, error) {
	path, begun := filepath.Join(files.Dir, files.Path(f.Hash)), false
	err := from.getFile(ctx, f, func(offset int64, part []byte) error {
		if x.Discard {
			return nil
		}
		begun = true
		return x.to.Part(path, offset, part)
	})
	switch {
	case !isDamage(err):
		return err == nil, err
	case begun:
		return false, x.to.Remove(path)
	}
	return false, nil
}

// describeFile names a use of a file as far as the store can.
func (x *restoration) describeFile(room, message engine.ID, f engine.StoredFile) storage.NeededFile {
	r, _ := x.store.Room(room)
	if room == message {
		return storage.NeededFile{StoredFile: f, Name: "avatar", Room: room, RoomName: r.Name}
	}
	use := storage.NeededFile{StoredFile: f, Room: room, RoomName: r.Name, Message: message}
	m, _ := x.store.Message(room, message, engine.ID{})
	if i := slices.IndexFunc(m.Files, func(a engine.Attachment) bool { return a.Hash == f.Hash || a.PreviewHash == f.Hash }); i >= 0 {
		use.Name = m.Files[i].Name
	}
	return use
}
