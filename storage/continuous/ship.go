package continuous

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/lib/parts"
)

// writer adds segments to a generation.
type writer struct {
	name string

	// Owned by the shipper.
	last    point  // of the last uploaded segment
	end     latest // the last restore point
	pending *upload

	segments  atomic.Int64 // last.Segment, for the auditor
	announced atomic.Bool  // the index has end
	damage    error        // why it cannot be restored; guarded by Service.mu
}

// upload is a segment that is not known to be in the bucket. A request that timed out may still arrive, so
// each attempt sends the same bytes.
type upload struct {
	point
	whole  bool
	object []byte
	files  []engine.StoredFile // that it names
}

// ship uploads the events that the current generation lacks, up to a new restore point.
func (s *Service) ship(ctx context.Context) error {
	w := s.current.Load()
	if w == nil || s.isDamaged(w) {
		return errWaiting
	}
	var at time.Time
	for done := false; !done; {
		if w.pending == nil {
			if at = s.cfg.Now(); s.cfg.Store.Position().Equal(w.last.Position) {
				break
			}
			u, err := s.capture(w)
			if err != nil {
				return fmt.Errorf("read the log: %w", err)
			}
			w.pending, done, at = u, u.whole, u.At
		}
		if err := s.send(ctx, w); err != nil {
			return err
		}
	}
	if !w.announced.Load() {
		if err := s.repo.putJSON(ctx, latestName(w.name), w.end); err != nil {
			return err
		}
		w.announced.Store(true)
	}
	s.update(func() {
		if w.damage == nil {
			if s.shipped.At.IsZero() {
				s.peers.earliest = at
			}
			s.shipped = point{At: at, Position: w.last.Position}
		}
	})
	return nil
}

// send uploads the pending segment.
func (s *Service) send(ctx context.Context, w *writer) error {
	u := w.pending
	if err := s.cfg.Confirm(ctx, u.Position); err != nil {
		return err
	}
	if len(u.files) > 0 {
		if err := s.repo.putList(ctx, w.name, u.Segment, u.files); err != nil {
			return err
		}
		s.shipFiles(ctx, u.files)
		u.files = nil
	}
	if err := s.repo.putSealed(ctx, segmentName(w.name, u.Segment), u.object); err != nil {
		return err
	}
	w.segments.Store(int64(u.Segment))
	if w.last, w.pending = u.point, nil; u.whole {
		w.end = latest{u.point, cmp.Or(w.end.First, u.At)}
		w.announced.Store(false)
	}
	return nil
}

func (s *Service) inTurn(ctx context.Context, do func() error) error {
	select {
	case s.turn <- struct{}{}:
		defer func() { <-s.turn }()
		return do()
	case <-ctx.Done():
		return ctx.Err()
	}
}

// capture reads the next segment from the log. An erasure may blank an event meanwhile, because of a
// deletion after the position. So a second pass adds what was written during the first.
func (s *Service) capture(w *writer) (u *upload, err error) {
	next := &segment{point: w.last, Whole: true}
	next.Segment++
	u = &upload{}
	for pass := 0; pass < 2 && next.Whole; pass++ {
		next.At = s.cfg.Now()
		have := s.cfg.Store.Position()
		if !have.Covers(next.Position) {
			return nil, errors.New("the store has lost events that were shipped: restart the node")
		}
		for origin := range have.Beyond(next.Position).All() {
			if err := s.readLog(next, u, origin, have.Seq(origin)); err != nil {
				return nil, err
			}
		}
		next.Whole = next.Position.Equal(have)
	}
	if next.Stamp, err = s.stampAt(s.cfg.Store.Origin(), next.Position); err != nil {
		return nil, err
	}
	content, err := next.encode()
	if err == nil {
		u.object, err = s.repo.seal(segmentName(w.name, next.Segment), content)
	}
	u.point, u.whole, u.files = next.point, next.Whole, distinct(u.files)
	return u, err
}

// readLog adds the events of one origin to a segment until that is full, and their files to u.
func (s *Service) readLog(to *segment, u *upload, origin engine.Origin, through uint64) error {
	seq := to.Position.Seq(origin)
	var event []byte
	for entry, err := range s.cfg.Store.Events(origin, seq, through) {
		if len(to.events) >= parts.Size {
			break
		}
		if err == nil {
			event, err = entry.AppendBinary(event[:0])
		}
		if err != nil {
			return err
		}
		to.events, seq = parts.Append(to.events, event), entry.Seq
		if entry.Kind != engine.KindAttached && entry.Kind != engine.KindAvatarSet {
			continue
		}
		if e, err := entry.Load(); err == nil { // no view shows the files of a malformed one
			switch p := e.Payload.(type) {
			case *engine.Attached:
				u.files = append(u.files, p.Files...)
			case *engine.AvatarSet:
				u.files = append(u.files, engine.StoredFile{Hash: p.Hash, Size: p.Size})
			}
		}
	}
	to.Position = to.Position.With(origin, seq)
	return nil
}

// distinct returns each content once, and leaves out the blanks of erased events and removed avatars.
func distinct(list []engine.StoredFile) []engine.StoredFile {
	seen := map[engine.FileHash]bool{{}: true}
	return slices.DeleteFunc(list, func(f engine.StoredFile) bool {
		was := seen[f.Hash]
		seen[f.Hash] = true
		return was
	})
}

// stampAt returns the stamp of an origin's last event in a position; zero if it has none, or has left the log.
func (s *Service) stampAt(origin engine.Origin, p engine.Position) (engine.Stamp, error) {
	if seq := p.Seq(origin); seq > 0 {
		for entry, err := range s.cfg.Store.Events(origin, seq-1, seq) {
			if err != nil || entry.Kind != engine.KindSkipped {
				return entry.Stamp, err
			}
		}
	}
	return 0, nil
}
