package erasure

import (
	"context"
	"errors"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/lib/retry"
	"github.com/klatch-chat/klatch/internal/lifecycle"
)

var orders = engine.RecordType[order]{Name: engine.RecordErasure + "order", Owner: lifecycle.Server, Refs: lifecycle.Refs{"id": lifecycle.Other}}

// order makes every node erase what the events up to its ID have deleted or replaced.
type order struct {
	// ID is zero in the first record, which only starts the schedule. That leaves a full period to
	// place holds after an upgrade.
	ID engine.ID `json:"id,omitzero"`
	// At is the writer's wall time. That of the ID never goes back, so one wrong clock would keep it ahead.
	At engine.Time `json:"at"`
	// Explicit is set if an administrator has given the order, not the schedule.
	Explicit bool `json:"explicit,omitempty"`
}

// clockSkew is how far an order may be dated ahead before it counts as written with a wrong clock.
const clockSkew = time.Minute

// dueAt returns when the order after this one is due.
func (s *Service) dueAt(last order) engine.Time {
	if now := s.now(); last.At > now+millis(clockSkew) {
		return now
	}
	return last.At + millis(s.Every)
}

// writeOrder orders an erasure, and removes the reports of nodes that have left.
func (s *Service) writeOrder(u *engine.Update, members []Member, explicit bool) error {
	u.Now() // takes a stamp above those of all known events
	id := engine.MakeID(s.engine.Newest(), s.engine.Store().Origin())
	all, err := reports.List(u, server)
	for _, r := range all {
		if err == nil && len(members) > 0 && !slices.ContainsFunc(members, func(m Member) bool { return m.ID == r.Key }) {
			err = reports.Remove(u, server, r.Key)
		}
	}
	if err != nil {
		return err
	}
	return orders.Set(u, server, "", order{id, s.now(), explicit})
}

const (
	orderPoll = time.Minute // at most; also how long a node runs before it starts the schedule
	// maxIdleEvents is how many events of one node may follow an order before they count as a change,
	// even if all are bookkeeping. They take space too.
	maxIdleEvents = 1000
)

// runScheduler writes the orders that are due.
func (s *Service) runScheduler(ctx context.Context) {
	poll := min(orderPoll, s.Every/4)
	var idle engine.Position // at which nothing had changed since the last order
	for retry.Sleep(ctx, poll) == nil {
		err := s.schedule(ctx, &idle)
		if err == nil || ctx.Err() != nil {
			continue
		}
		s.ordering.fail(s.now(), err)
		if !errors.Is(err, engine.ErrUnavailable) {
			s.log.Warn("could not order an erasure; trying again", "err", err)
		}
	}
}

func (s *Service) schedule(ctx context.Context, idle *engine.Position) error {
	last, found, err := orders.Get(s.store, server, "")
	if err != nil {
		return err
	}
	if !found {
		return s.startSchedule(ctx)
	}
	due, err := s.isDue(last, idle)
	if err != nil {
		return err
	}
	if !due {
		s.ordering.clear()
		return nil
	}
	// The others wait a little for the first node, which may have another --erase-every.
	since := s.ordering.begin(s.now())
	if !s.leads() && s.now() < since+millis(min(2*orderPoll, s.Every/2)) {
		return nil
	}
	if err := s.catchUp(ctx); err != nil {
		return err
	}
	members := s.members()
	_, err = s.engine.Update(ctx, func(u *engine.Update) error {
		if now, _, err := orders.Get(u, server, ""); err != nil || now != last {
			return err // another node was first
		}
		return s.writeOrder(u, members, false)
	})
	if err != nil {
		return err
	}
	s.ordering.clear()
	return nil
}

// startSchedule writes the first record. A failure delays nothing until the first order is due.
func (s *Service) startSchedule(ctx context.Context) error {
	first := order{At: s.clock.startWall}
	err := s.catchUp(ctx)
	if err == nil {
		_, err = s.engine.Update(ctx, func(u *engine.Update) error {
			if _, found, err := orders.Get(u, server, ""); err != nil || found {
				return err // another node was first
			}
			return orders.Set(u, server, "", first)
		})
	}
	if errors.Is(err, engine.ErrUnavailable) && s.now() < s.dueAt(first) {
		return nil
	}
	return err
}

// isDue reports whether the time for the next order has come, and something has changed since the last.
// idle is a position at which nothing had changed, which saves reading the log again.
func (s *Service) isDue(last order, idle *engine.Position) (bool, error) {
	at := s.store.Position()
	if s.now() < s.dueAt(last) || at.Equal(*idle) {
		return false, nil
	}
	changed, err := s.changedSince(last.ID, at)
	if err != nil {
		return false, err
	}
	if !changed {
		*idle = at
	}
	return changed, nil
}

// changedSince reports whether the log has an event after an order, other than this package's own.
func (s *Service) changedSince(order engine.ID, at engine.Position) (bool, error) {
	for origin, last := range at.All() {
		for seq := last; seq > 0; seq-- {
			stamp, own, err := s.inspect(origin, seq)
			if err != nil {
				return false, err
			}
			if stamp <= order.Stamp() {
				break
			}
			if !own || last-seq >= maxIdleEvents {
				return true, nil
			}
		}
	}
	return false, nil
}

// inspect returns the stamp of an event, and whether it is an order, a report or a reading of the clock.
func (s *Service) inspect(origin engine.Origin, seq uint64) (stamp engine.Stamp, own bool, err error) {
	for entry, err := range s.store.Events(origin, seq-1, seq) {
		if err != nil || entry.Kind != engine.KindRecordSet || !entry.Room.IsZero() {
			return entry.Stamp, false, err
		}
		event, err := entry.Load()
		if err != nil {
			return 0, false, err
		}
		record, ok := event.Payload.(*engine.RecordSet)
		stamp, own = entry.Stamp, ok && strings.HasPrefix(record.Type, engine.RecordErasure)
	}
	return stamp, own, nil
}

// OfflineOrder returns an order for all events of a store that no engine has open.
func OfflineOrder(log engine.Log) (engine.ID, error) {
	var newest engine.Stamp
	for origin, last := range log.Position().All() {
		for entry, err := range log.Events(origin, last-1, last) {
			if err != nil {
				return engine.ID{}, err
			}
			newest = max(newest, entry.Stamp)
		}
	}
	return engine.MakeID(newest, math.MaxUint64), nil
}
