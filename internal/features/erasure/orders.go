package erasure

import (
	"context"
	"errors"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/klatch-chat/klatch/internal/core"
	"github.com/klatch-chat/klatch/internal/lifecycle"
)

var orders = core.RecordType[order]{Name: core.RecordErasure + "order", Owner: lifecycle.Server, Refs: lifecycle.Refs{"id": lifecycle.Other}}

// order makes every node erase what the events up to its ID have deleted or replaced.
type order struct {
	// ID is zero in the first record, which only starts the schedule. That leaves a full period to
	// place holds after an upgrade.
	ID core.ID `json:"id,omitzero"`
	// At is the writer's wall time. That of the ID never goes back, so one wrong clock would keep it ahead.
	At core.Time `json:"at"`
	// Explicit is set if an administrator has given the order, not the schedule.
	Explicit bool `json:"explicit,omitempty"`
}

// clockSkew is how far an order may be dated ahead before it counts as written with a wrong clock.
const clockSkew = time.Minute

// dueAt returns when the order after this one is due.
func (s *Service) dueAt(last order) core.Time {
	if now := s.now(); last.At > now+millis(clockSkew) {
		return now
	}
	return last.At + millis(s.Every)
}

// writeOrder orders an erasure, and removes the reports of nodes that have left.
func (s *Service) writeOrder(u *core.Update, members []Member, explicit bool) error {
	u.Now() // takes a stamp above those of all known events
	id := core.MakeID(s.engine.Newest(), s.engine.Store().Origin())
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
	var idle core.Position // at which nothing had changed since the last order
	for sleep(ctx, poll) {
		if err := s.schedule(ctx, &idle); err != nil && ctx.Err() == nil && !errors.Is(err, core.ErrUnavailable) {
			s.log.Warn("could not order an erasure; trying again", "err", err)
		}
	}
}

func (s *Service) schedule(ctx context.Context, idle *core.Position) error {
	last, found, err := orders.Get(s.store, server, "")
	if err != nil {
		return err
	}
	due, at := s.dueAt(last), s.store.Position()
	if found {
		changed := false
		if s.now() >= due && !at.Equal(*idle) {
			if changed, err = s.changedSince(last.ID, at); err == nil && !changed {
				*idle = at
			}
		}
		if !changed {
			s.overdue.Store(0)
			return err
		}
		s.overdue.CompareAndSwap(0, int64(s.now()))
		// The others wait a little for the first node, which may have another --erase-every.
		if !s.leads() && s.now() < core.Time(s.overdue.Load())+millis(min(2*orderPoll, s.Every/2)) {
			return nil
		}
	}
	if s.obstacle() != "" || !s.engine.CatchUpWithMajority(ctx) {
		return nil
	}
	members := s.members()
	_, err = s.engine.Update(ctx, func(u *core.Update) error {
		if now, _, err := orders.Get(u, server, ""); err != nil || now != last {
			return err // another node was first
		}
		if !found {
			return orders.Set(u, server, "", order{At: s.clock.startWall})
		}
		return s.writeOrder(u, members, false)
	})
	return err
}

// changedSince reports whether the log has an event after an order, other than this package's own.
func (s *Service) changedSince(order core.ID, at core.Position) (bool, error) {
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
func (s *Service) inspect(origin core.Origin, seq uint64) (stamp core.Stamp, own bool, err error) {
	for entry, err := range s.store.Events(origin, seq-1, seq) {
		if err != nil || entry.Kind != core.KindRecordSet || !entry.Room.IsZero() {
			return entry.Stamp, false, err
		}
		event, err := entry.Load()
		if err != nil {
			return 0, false, err
		}
		record, ok := event.Payload.(*core.RecordSet)
		stamp, own = entry.Stamp, ok && strings.HasPrefix(record.Type, core.RecordErasure)
	}
	return stamp, own, nil
}

// OfflineOrder returns an order for all events of a store that no engine has open.
func OfflineOrder(log core.Log) (core.ID, error) {
	var newest core.Stamp
	for origin, last := range log.Position().All() {
		for entry, err := range log.Events(origin, last-1, last) {
			if err != nil {
				return core.ID{}, err
			}
			newest = max(newest, entry.Stamp)
		}
	}
	return core.MakeID(newest, math.MaxUint64), nil
}
