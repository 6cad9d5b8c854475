package files

import (
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"slices"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/lib/retry"
)

// A failed read of a content is only a suspicion. A goroutine confirms it, and repeats that until the
// content is intact again or no message names it. Confirmed damage has a marker, for the next start.

const (
	maxSuspects = 1000
	firstReview = time.Second
	lastReview  = time.Minute
	// reviewShare limits the reviews to this fraction of the time.
	reviewShare = 50
	// lastingFailure is how long reads of a file must fail until that counts as damage, such as a bad sector.
	lastingFailure = 30 * time.Second
)

// suspect is a content of which a read has failed.
type suspect struct {
	state   State     // "": not confirmed
	failing time.Time // since when reads fail; zero: they do not
	object  Info      // in the bucket, if that is damaged: it is not downloaded again while it is the same
}

type damageWatch struct {
	marked markers
	wake   chan struct{}

	mu       sync.Mutex
	suspects map[engine.FileHash]suspect
}

// Suspect makes the store verify a content that a caller has found missing or damaged.
func (s *Store) Suspect(h engine.FileHash) {
	s.verdicts.distrust(h)
	s.damage.add(h, "")
}

// Damage describes the contents that messages name and that the store has found missing or damaged, also
// before it was opened. It returns "" if there are none. It does not read the disk.
func (s *Store) Damage() string {
	counts := map[State]int{}
	var places []string
	for h, f := range s.damage.list() {
		if f.state != "" {
			counts[f.state]++
			places = append(places, s.backend.Where(h))
		}
	}
	if len(places) == 0 {
		return ""
	}
	slices.Sort(places)
	return fmt.Sprintf("%d damaged and %d missing, such as %s", counts[Damaged], counts[Missing], strings.Join(places[:min(len(places), 2)], " and "))
}

func (w *damageWatch) list() map[engine.FileHash]suspect {
	w.mu.Lock()
	defer w.mu.Unlock()
	return maps.Clone(w.suspects)
}

func (w *damageWatch) add(h engine.FileHash, state State) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if _, known := w.suspects[h]; known || len(w.suspects) >= maxSuspects {
		return
	}
	w.suspects[h] = suspect{state: state}
	select {
	case w.wake <- struct{}{}:
	default:
	}
}

// update records the result of a review, unless the content has been replaced meanwhile.
func (w *damageWatch) update(h engine.FileHash, f suspect, now time.Time) {
	w.mu.Lock()
	_, known := w.suspects[h]
	if known {
		w.suspects[h] = f
	}
	w.mu.Unlock()
	if known && f.state != "" {
		_ = w.marked.add(h, now) // the next review tries again
	}
}

func (w *damageWatch) clear(h engine.FileHash) {
	w.mu.Lock()
	_, known := w.suspects[h]
	delete(w.suspects, h)
	w.mu.Unlock()
	if known {
		_ = w.marked.remove(h) // otherwise the next start verifies the content again
	}
}

// load reads the markers of an earlier run.
func (w *damageWatch) load() error {
	return w.marked.each(func(h engine.FileHash) error {
		w.add(h, Damaged)
		return nil
	})
}

// watchDamage reviews the suspects until Close, after ever longer pauses.
func (s *Store) watchDamage() {
	var again <-chan time.Time
	for pause := firstReview; ; pause = retry.Next(pause, firstReview, lastReview) {
		select {
		case <-s.ctx.Done():
			return
		case <-again:
		case <-s.damage.wake:
			pause = firstReview
		}
		begun := time.Now()
		s.reviewDamage()
		again = nil
		if len(s.damage.list()) > 0 {
			again = time.After(max(pause, reviewShare*time.Since(begun)))
		}
	}
}

func (s *Store) reviewDamage() {
	wrong := map[engine.FileHash]suspect{}
	for h, f := range s.damage.list() {
		if s.ctx.Err() != nil {
			return
		}
		f, intact := s.review(h, f)
		if intact {
			s.damage.clear(h)
		} else {
			wrong[h] = f
		}
	}
	if len(wrong) == 0 {
		return
	}
	named, known := s.namedAmong(wrong)
	for h, f := range wrong {
		if known && !named[h] {
			s.damage.clear(h)
		} else {
			s.damage.update(h, f, s.options.Now())
		}
	}
}

// namedAmong returns those contents that messages name, if the store can tell.
func (s *Store) namedAmong(among map[engine.FileHash]suspect) (named map[engine.FileHash]bool, known bool) {
	if s.options.Named == nil {
		return nil, false
	}
	named = map[engine.FileHash]bool{}
	err := s.options.Named(func(f engine.StoredFile) error {
		if _, ok := among[f.Hash]; ok {
			named[f.Hash] = true
		}
		return s.ctx.Err()
	})
	return named, err == nil
}

// review returns the new state of a suspect. It is intact if the disk or the bucket has a good copy.
func (s *Store) review(h engine.FileHash, f suspect) (_ suspect, intact bool) {
	err := s.verifyOnDisk(h)
	if err != nil && s.options.Shared != nil {
		var remote error
		f.object, remote = s.verifyInBucket(h, f.object)
		if !errors.Is(remote, engine.ErrNotFound) {
			err = remote
		}
	}
	switch {
	case err == nil:
		return f, true
	case errors.Is(err, engine.ErrNotFound):
		f.state = Missing
	case errors.Is(err, errDamaged):
		f.state = Damaged
	case !isReadFailure(err):
	case f.failing.IsZero():
		f.failing = time.Now()
	case time.Since(f.failing) >= lastingFailure:
		f.state = Damaged
	}
	return f, false
}

// isReadFailure reports whether the disk cannot read a file, and not because the process lacks something.
func isReadFailure(err error) bool {
	_, onDisk := errors.AsType[*fs.PathError](err)
	return onDisk && !errors.Is(err, syscall.EMFILE) && !errors.Is(err, syscall.ENFILE) && !errors.Is(err, syscall.ENOMEM)
}

func (s *Store) verifyOnDisk(h engine.FileHash) error {
	file, err := s.disk.Stat(s.ctx, h)
	if err != nil {
		return err
	}
	err = undamaged(s.ctx, s.disk, h)
	if err == nil || errors.Is(err, errDamaged) {
		s.judge(h, file, err == nil)
	}
	return err
}

// verifyInBucket returns the description of the object if that is damaged.
func (s *Store) verifyInBucket(h engine.FileHash, damaged Info) (Info, error) {
	object, err := s.options.Shared.Stat(s.ctx, h)
	if err != nil {
		return damaged, err
	}
	if object.Size == damaged.Size && !object.Placed.IsZero() && object.Placed.Equal(damaged.Placed) {
		return damaged, errDamaged
	}
	err = undamaged(s.ctx, s.options.Shared, h)
	if errors.Is(err, errDamaged) {
		return object, err
	}
	return Info{}, err
}
