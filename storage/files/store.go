package files

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/storage/internal/durable"
)

// Options configure a store. Zero quotas are none.
type Options struct {
	MaxUpload int64 // bytes of one file; 32 MiB
	UserQuota int64 // bytes of the files in one user's messages
	Quota     int64 // bytes of the files in all messages
	Origin    engine.Origin

	// UnpostedQuota limits the bytes that one user has uploaded to this node within a day, and not posted.
	UnpostedQuota int64

	// Shared keeps the content for all nodes; nil: it is on this node's disk.
	Shared Backend
	// State keeps, for stateless nodes, the markers and the records of complete uploads; nil: they
	// are on this node's disk. It needs Shared, to which files then move only with Move.
	State Objects
	// Claims keeps the claims on the content in Shared, for all nodes; nil: they are on this node's disk.
	// With Shared and without Claims, Erase is safe only on a single node.
	Claims Objects
	// Flush returns when Settled on other nodes would find all events of this one. Nil: it does anyway.
	Flush func(context.Context) error
	// Settled returns an error if others may have messages that this node lacks. A sweep then removes
	// no content. Nil: there are no others.
	Settled func(context.Context) error
	// Spared, if set, reports whether unused content that was placed at a time must stay for now.
	Spared func(placed time.Time) bool
	// Ready reports whether the node has started, so that the first sweep can run. Nil: the first
	// sweep runs after an hour.
	Ready func() bool

	// Used returns the size of the files in a user's messages.
	Used func(user engine.ID) (int64, error)
	// Named calls fn for all content that messages name.
	Named func(fn func(engine.StoredFile) error) error
	// Held calls fn for content that must stay although no message may name it. It may be missing.
	Held func(fn func(engine.StoredFile) error) error
	// PostedSince returns the uploads that messages, deleted ones too, have named since a time. Without
	// it, Erase keeps the uploads of versions that wrote no claims until they expire.
	PostedSince func(context.Context, engine.Time) (map[engine.ID]bool, error)
	// Deleted reports whether an account has been deleted.
	Deleted func(user engine.ID) (bool, error)

	Now    func() time.Time // time.Now
	Disk   vfs.FS           // reports the free space; vfs.Default
	Logger *slog.Logger
}

// Store is the files of one node. Its methods may be called from any goroutine.
type Store struct {
	options Options
	dir     string
	backend Backend
	disk    Backend // the part of backend that is on this node
	parts   string  // directory of uploads that are not complete
	clock   *engine.Clock

	count, bytes     atomic.Int64 // of the content
	refused, damaged atomic.Uint64
	verdicts         verdicts
	damage           damageWatch

	unused, owned markerSet
	sweeping      sync.Mutex    // one sweep at a time
	measured      chan struct{} // closed when the content has been counted for the first time
	removing      sync.RWMutex  // excludes Keep and new claims while a content is removed

	claims ledger
	book   claimBook

	ledger    ledger
	postedSum postedSum

	mu       sync.Mutex
	uploads  map[engine.ID]*upload
	holds    map[engine.FileHash][]*upload // complete uploads that wait to be posted
	accounts map[engine.ID]*account
	partial  int64 // bytes of all incomplete uploads

	ctx     context.Context // ends with Close
	cancel  context.CancelFunc
	stopped sync.WaitGroup
}

// Open opens the files below a directory, and creates it if it is missing.
func Open(dir string, o Options) (*Store, error) {
	o.MaxUpload = cmp.Or(o.MaxUpload, 32<<20)
	if o.Now == nil {
		o.Now = time.Now
	}
	if o.Logger == nil {
		o.Logger = slog.New(slog.DiscardHandler)
	}
	if o.Disk == nil {
		o.Disk = vfs.Default
	}
	disk := &directory{dir: dir, now: o.Now}
	s := &Store{
		measured: make(chan struct{}),
		options:  o, dir: dir, backend: disk, disk: disk, parts: filepath.Join(dir, "uploads"),
		unused: markers(filepath.Join(dir, "unused")), owned: markers(filepath.Join(dir, "owned")),
		clock: engine.NewClock(o.Now), uploads: map[engine.ID]*upload{},
		ledger: diskLedger{dir, o.Now, new(sync.RWMutex)}, holds: map[engine.FileHash][]*upload{}, accounts: map[engine.ID]*account{},
	}
	s.damage = damageWatch{marked: markers(filepath.Join(dir, "damaged")), wake: make(chan struct{}, 1), suspects: map[engine.FileHash]suspect{}}
	s.book = claimBook{wake: make(chan struct{}, 1), own: map[claim][]claim{}, due: map[claim]bool{}, seen: map[claim]time.Time{}}
	if s.claims = s.ledger; o.Claims != nil {
		s.claims = o.Claims
	}
	if o.Shared != nil {
		s.backend = &shared{o.Shared, disk}
	}
	s.ctx, s.cancel = context.WithCancel(context.Background())
	if o.State != nil {
		s.ledger = o.State
		s.unused, s.owned = &objectMarkers{ctx: s.ctx, objects: o.State, dir: "unused/"}, &objectMarkers{ctx: s.ctx, objects: o.State, dir: "owned/"}
	}
	for _, d := range []string{filepath.Join(dir, contentDir), s.parts} {
		if err := durable.MakeDir(vfs.Default, d); err != nil {
			return nil, fmt.Errorf("make a directory for files: %w", err)
		}
	}
	if err := errors.Join(s.loadUploads(), s.loadClaims()); err != nil {
		return nil, fmt.Errorf("read the uploads: %w", err)
	}
	if err := s.damage.load(); err != nil {
		return nil, fmt.Errorf("read which files are damaged: %w", err)
	}
	s.loadUnposted()
	s.stopped.Go(s.watchDamage)
	s.stopped.Go(s.run)
	s.stopped.Go(s.removeReleased)
	if all, ok := s.backend.(*shared); ok && o.State == nil {
		s.stopped.Go(func() { s.moveAll(all) })
	}
	return s, nil
}

// Close stops the removal of old files. Readers and uploads may still run.
func (s *Store) Close() error {
	s.cancel()
	s.stopped.Wait()
	return nil
}

// Backend returns the place of the content.
func (s *Store) Backend() Backend { return s.backend }

// MaxUpload returns the most bytes of a file.
func (s *Store) MaxUpload() int64 { return s.options.MaxUpload }

// Open opens a content for reading. If this node does not have it, or its file is damaged, the error
// matches engine.ErrNotFound.
func (s *Store) Open(ctx context.Context, h engine.FileHash) (io.ReadSeekCloser, error) {
	f, err := s.backend.Open(ctx, h)
	if file, ok := f.(*os.File); ok && !s.verify(h, file) {
		_ = file.Close() // it was only read
		if f, err = nil, engine.ErrNotFound; s.options.Shared != nil {
			f, err = s.options.Shared.Open(ctx, h)
		}
	}
	if err != nil && !errors.Is(err, engine.ErrNotFound) {
		err = unreachable(err)
	}
	return f, err
}

func unreachable(cause error) error {
	return &engine.Error{Code: engine.CodeUnavailable, Message: "the server's files cannot be reached now", RetryAfter: 10 * time.Second, Err: cause}
}

// Has reports whether this node has a content that is not known to be damaged.
func (s *Store) Has(h engine.FileHash) bool {
	file, err := s.backend.Stat(context.Background(), h)
	return err == nil && !s.verdicts.damaged(h, file)
}

// place stores a complete file under its name.
func (s *Store) place(path string, h engine.FileHash, size int64) error {
	ctx := context.Background()
	before, missing := s.backend.Stat(ctx, h)
	if err := errors.Join(s.unused.remove(h), s.own(h)); err != nil {
		return err
	}
	if err := s.backend.Place(ctx, h, path); err != nil {
		return err
	}
	if file, err := s.disk.Stat(ctx, h); err == nil && s.options.Shared == nil {
		s.judge(h, file, true) // the caller has just computed the hash
	}
	s.damage.clear(h)
	if missing != nil {
		s.count.Add(1)
	}
	s.bytes.Add(size - before.Size)
	return nil
}
