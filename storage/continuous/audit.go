package continuous

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/klatch-chat/klatch/engine"
)

const (
	auditEvery = 2 * time.Minute
	auditRetry = 10 * time.Second
	// auditOverdue is how long the node trusts an audit. docs/alerts.yml has the same limit for the lag.
	auditOverdue = 3 * time.Minute
	// auditFiles is about how many files one audit looks for. A page of a listing has 1,000, and costs money.
	auditFiles = 5000
)

// audit checks that the objects of the newest restore point still exist, and starts their repair.
func (s *Service) audit(ctx context.Context) error {
	w, now, due := s.current.Load(), s.cfg.Now(), false
	if s.update(func() {
		due = w != nil && w.damage == nil && (now.Sub(s.audited) >= auditEvery || s.problems[auditing] != nil)
	}); !due {
		return errWaiting
	}
	err := s.auditGeneration(ctx, w)
	if isDamage(err) {
		s.replace(w, err)
		return nil
	}
	if err == nil {
		err = s.auditFiles(ctx)
	}
	if err != nil {
		return fmt.Errorf("look for missing objects: %w", err)
	}
	s.update(func() {
		if w == s.current.Load() {
			s.audited = now
		}
	})
	return nil
}

// replace withdraws the reported point, and asks for a new generation.
func (s *Service) replace(w *writer, damage error) {
	s.noteDamage(damage)
	s.update(func() {
		if w.damage = damage; w == s.current.Load() {
			s.shipped = point{}
		}
	})
	s.wakeUp(maintaining)
}

func (s *Service) auditGeneration(ctx context.Context, w *writer) error {
	segments, announced := int(w.segments.Load()), w.announced.Load() // before the requests: the shipper continues
	var m manifest
	if err := s.repo.getJSON(ctx, manifestName(w.name), &m); err != nil {
		return err
	}
	dir := dataDir + w.name + "/"
	listing, err := s.repo.objects.List(ctx, dir)
	if err != nil {
		return explain(err)
	}
	for i := range m.Parts + segments {
		name := partName(w.name, i)
		if i >= m.Parts {
			name = segmentName(w.name, i-m.Parts+1)
		}
		if _, ok := listing[strings.TrimPrefix(name, dir)]; ok {
			continue
		}
		if _, err := s.repo.get(ctx, name); err != nil { // a stale listing must not cost a snapshot
			return err
		}
	}
	if _, err = s.repo.get(ctx, latestName(w.name)); !isDamage(err) {
		return err
	}
	if announced {
		s.noteDamage(err)
		w.announced.Store(false)
		s.wakeUp(shipping)
	}
	return nil
}

// auditFiles looks for the next auditFiles files, by the first digits of their IDs. If one is missing, it
// looks for all.
func (s *Service) auditFiles(ctx context.Context) error {
	var count int
	s.update(func() { count = len(s.stored) })
	digits, shards := 0, 1
	for ; digits < 2 && count > shards*auditFiles; digits++ {
		shards *= 16
	}
	seen, damaged := 0, false
	for i := 0; i < shards && (damaged || seen < auditFiles); i++ {
		prefix := fmt.Sprintf("%02x", s.nextShard%shards)[2-digits:]
		var expected []engine.StoredFile
		s.update(func() {
			for f, start := range s.stored {
				if string(start[:digits]) == prefix {
					expected = append(expected, f)
				}
			}
		})
		_, missing, err := s.repo.findFiles(ctx, prefix, expected)
		if err != nil {
			return err
		}
		if len(missing) > 0 {
			damaged = true
			s.noteDamage(fmt.Errorf("%d files are missing from backup/%s", len(missing), filesDir))
			s.uploadAgain(missing...)
		}
		seen, s.nextShard = seen+len(expected), s.nextShard+1
	}
	return nil
}

// readFilesBack reads today's share of the files, and replaces the damaged ones.
func (s *Service) readFilesBack(ctx context.Context) error {
	today := s.cfg.Now().Unix() / int64(day/time.Second) % sampleDays
	var share []engine.StoredFile
	s.update(func() {
		for f := range s.stored {
			if int64(f.Hash[0])%sampleDays == today {
				share = append(share, f)
			}
		}
	})
	for _, f := range share {
		if s.isDamaged(s.current.Load()) {
			return errWaiting // the new snapshot comes first
		}
		if err := s.repo.getFile(ctx, f, func(int64, []byte) error { return nil }); isDamage(err) {
			s.noteDamage(err)
			s.uploadAgain(f)
		} else if err != nil {
			return err
		}
	}
	return nil
}

func (s *Service) isDamaged(w *writer) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return w != nil && w.damage != nil
}
