package continuous

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"
)

const (
	// lateAfter is by how much an interval may be exceeded before a node without new writes reports lag.
	lateAfter = 30 * time.Second
	// maxGoals bounds peerState.goals during an outage of the bucket.
	maxGoals = 64
)

// Stats describes the backup.
type Stats struct {
	// Current is the reported point: a restore has all writes of the cluster before it, with their files
	// except MissingFiles. It is zero if this run knows no such time.
	Current  time.Time
	Verified time.Time     // when the newest generation was last read back, with its files; zero: not in this run
	Lag      time.Duration // the age of Current or else of this run; 0 if the bucket is known to have everything
	Problem  error
	// Unencrypted is set while the bucket has generations from before the node had its key.
	Unencrypted bool

	PendingFiles     int // to upload
	MissingFiles     int // that the node cannot read
	Uploaded, Damage uint64
}

// Stats returns the state of the backup.
func (s *Service) Stats() Stats {
	have, now := s.cfg.Store.Position(), s.cfg.Now()
	s.mu.Lock()
	defer s.mu.Unlock()
	stats := Stats{Verified: s.verified, Problem: s.problemLocked(), Uploaded: s.repo.uploaded.Load(), Damage: s.damage}
	stats.Unencrypted = s.unencrypted
	stats.Current = s.eventsUntilLocked()
	complete := s.shipped.Position.Covers(have) && len(s.peers.goals) == 0 && s.peers.err == nil
	for _, p := range s.queue {
		if p.unreadable == nil {
			stats.PendingFiles++
		} else {
			stats.MissingFiles++
		}
		if !isLost(p.unreadable) { // waiting would not bring it back
			stats.Current, complete = earlier(stats.Current, p.since), false
		}
	}
	if now.Sub(s.audited) > auditOverdue {
		stats.Current, complete = earlier(stats.Current, s.audited), false
	}
	if !complete || now.Sub(stats.Current) > s.cfg.Every+lateAfter {
		stats.Lag = max(0, now.Sub(cmp.Or(stats.Current, s.started)))
	}
	return stats
}

func earlier(a, b time.Time) time.Time {
	if b.Before(a) {
		return b
	}
	return a
}

func (s *Service) problemLocked() error {
	for _, err := range s.retrying {
		return err
	}
	if err := cmp.Or(s.problems[:]...); err != nil {
		return err
	}
	if w := s.current.Load(); w != nil && w.damage != nil {
		return fmt.Errorf("%w. The node is writing a new snapshot. Look for a lifecycle rule or a program that removes objects", w.damage)
	}
	if s.peers.err != nil && !s.shipped.At.IsZero() {
		return fmt.Errorf("the bucket has this node's messages until %s, but may lack those of other nodes: %w", timeText(s.shipped.At), s.peers.err)
	}
	return s.peers.err
}

// eventsUntilLocked returns the time before which the bucket has the events of all nodes.
func (s *Service) eventsUntilLocked() time.Time {
	if s.cfg.Peers == nil {
		return s.shipped.At
	}
	for p := &s.peers; len(p.goals) > 0 && s.shipped.Position.Covers(p.goals[0].Position); p.goals = p.goals[1:] {
		p.reached = p.goals[0].At
	}
	if s.peers.reached.Before(s.peers.earliest) {
		return time.Time{}
	}
	return earlier(s.shipped.At, s.peers.reached)
}

// peerState is what the node knows about the writes of its cluster.
type peerState struct {
	goals    []point   // each Position has all writes before its At, and is not in the bucket yet; oldest first
	reached  time.Time // of the last goal that is in the bucket
	earliest time.Time // of the first restore point since the start or a repair; none may exist before it
	err      error     // of the last call of Config.Peers
}

// askPeers adds a goal. It returns no failure for the log, where the cluster reports its own.
func (s *Service) askPeers(ctx context.Context) error {
	if !s.cfg.Ready() {
		if s.cfg.Now().Sub(s.started) > lateAfter {
			s.update(func() { s.peers.err = errors.New("this node is not ready: klatch health says why") })
		}
		return errWaiting
	}
	asked := s.cfg.Now()
	theirs, err := s.cfg.Peers(ctx)
	goal := point{At: asked, Position: s.cfg.Store.Position().Merge(theirs)}
	s.update(func() {
		if s.peers.err = err; err != nil {
			return
		}
		for i := range s.peers.goals { // events that were lost with their node never arrive
			s.peers.goals[i].Position = s.peers.goals[i].Position.Within(goal.Position)
		}
		s.peers.goals = append(s.peers.goals[:min(len(s.peers.goals), maxGoals-1)], goal)
		s.eventsUntilLocked()
	})
	return nil
}
