package continuous

import (
	"cmp"
	"context"
	"errors"
	"io"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/lib/background"
	"github.com/klatch-chat/klatch/storage"
)

const (
	day = 24 * time.Hour
	// stopTimeout limits the last upload of a node that stops.
	stopTimeout = 2 * time.Second
)

// Config configures a Service.
type Config struct {
	Store *storage.Store
	// Open opens a content that a message names.
	Open        func(context.Context, engine.FileHash) (io.ReadSeekCloser, error)
	Every, Keep time.Duration

	Version string
	Files   map[string][]byte // the node's configuration, by file name
	// Ready reports whether the node has the data of its cluster.
	Ready func() bool
	// Peers, if set, returns a position that, with the store's, has all writes that the cluster acknowledged
	// before the call. Its error says why that is unknown, and what to do.
	Peers func(context.Context) (engine.Position, error)
	// Confirm, if set, returns nil once the events of a position outlive this node. A stateless node's
	// successor cannot continue a generation with other events.
	Confirm func(context.Context, engine.Position) error
	// Note is called after a new generation is complete. It may write one event.
	Note   func(context.Context) error
	Now    func() time.Time
	Logger *slog.Logger
}

// task is one goroutine of a Service. Stats reports the problem of the first that has one.
type task int

const (
	shipping task = iota
	uploading
	auditing
	maintaining
	asking
	tasks
)

// Service backs one node up.
type Service struct {
	// Fixed after Start.
	cfg     Config
	repo    *Repository
	cancel  context.CancelFunc
	running sync.WaitGroup
	wake    [tasks]chan struct{}

	current atomic.Pointer[writer] // nil until the first snapshot is done

	// turn is a semaphore. It keeps the pruner from removing a file that was just uploaded again.
	turn  chan struct{}
	fresh map[string]bool // IDs of the files that were uploaded since pruning began; guarded by turn

	schedule               // owned by the goroutine that maintains
	retryFilesAt time.Time // owned by the uploader
	nextShard    int       // owned by the auditor

	mu       sync.Mutex
	shipped  point // the bucket has all events that the store had at At
	started  time.Time
	verified time.Time
	audited  time.Time // when the last successful audit began
	peers    peerState
	fileState
	problems [tasks]error
	retrying map[*request]error
	logged   time.Time // of the last failure
	damage   uint64

	unencrypted bool // for Stats
}

func newService(r *Repository, cfg Config) *Service {
	if cfg.Confirm == nil {
		cfg.Confirm = func(context.Context, engine.Position) error { return nil }
	}
	s := &Service{cfg: cfg, turn: make(chan struct{}, 1), fresh: map[string]bool{}, started: cfg.Now()}
	s.repo, s.retrying = r.through(s.watch), map[*request]error{}
	s.fileState = fileState{stored: map[engine.StoredFile]idPrefix{}, queue: map[engine.StoredFile]*queued{}}
	for t := range tasks {
		s.wake[t] = make(chan struct{}, 1)
	}
	return s
}

// Start starts the backup. Close it before the store.
func Start(r *Repository, cfg Config) *Service {
	s := newService(r, cfg)
	ctx, cancel := context.WithCancel(context.Background())
	s.cancel = cancel
	s.running.Go(func() { s.repeat(ctx, shipping, cfg.Every, s.ship) })
	s.running.Go(func() { s.repeat(ctx, uploading, min(cfg.Every, fileRetry), s.upload) })
	s.running.Go(func() { s.repeat(ctx, auditing, auditRetry, s.audit) })
	s.running.Go(func() { background.Enter(); s.repeat(ctx, maintaining, time.Second, s.maintain) })
	if cfg.Peers != nil {
		s.running.Go(func() { s.repeat(ctx, asking, min(cfg.Every, lateAfter), s.askPeers) })
	}
	return s
}

func (s *Service) wakeUp(list ...task) {
	for _, t := range list {
		select {
		case s.wake[t] <- struct{}{}:
		default:
		}
	}
}

// errWaiting is returned by work that is not due, and leaves the last problem standing.
var errWaiting = errors.New("not due")

// repeat calls work at an interval and when it is woken, and records its result as one of the problems.
func (s *Service) repeat(ctx context.Context, t task, interval time.Duration, work func(context.Context) error) {
	tick := time.NewTicker(interval)
	defer tick.Stop()
	for {
		if err := work(ctx); ctx.Err() == nil && !errors.Is(err, errWaiting) {
			s.update(func() { s.problems[t] = err })
			if err != nil {
				s.logFailure(err)
			}
		}
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
		case <-s.wake[t]:
		}
	}
}

// logFailure logs at most once a minute.
func (s *Service) logFailure(err error) {
	due := false
	s.update(func() {
		if due = time.Since(s.logged) >= time.Minute; due {
			s.logged = time.Now()
		}
	})
	if due {
		s.cfg.Logger.Error("the continuous backup has failed; trying again", "err", err)
	}
}

// Close ships once more. A failure is only logged: the writes are on the node's disk.
func (s *Service) Close() error {
	s.cancel()
	s.running.Wait()
	ctx, cancel := context.WithTimeout(context.Background(), stopTimeout)
	defer cancel()
	err := s.ship(ctx)
	if errors.Is(err, errWaiting) {
		err = cmp.Or(s.Stats().Problem, errors.New("the first snapshot was not done"))
	} else if err == nil {
		err = s.upload(ctx)
	}
	if err != nil {
		s.cfg.Logger.Warn("the continuous backup lacks the last writes of this node", "err", err)
	}
	return nil
}

func (s *Service) update(change func()) {
	s.mu.Lock()
	defer s.mu.Unlock()
	change()
}

func (s *Service) noteDamage(err error) {
	s.cfg.Logger.Error("the continuous backup has found damage in the bucket", "err", err)
	s.update(func() { s.damage++ })
}
