package overview

import (
	"context"
	"iter"
	"maps"

	"github.com/klatch-chat/klatch/engine"
)

// figures is the result of a count. It is immutable once the count has passed it on.
type figures struct {
	at       engine.Time
	position engine.Position // the figures have at least these events
	standing engine.Mark     // of engine.AboutDeletedAccounts

	// Nil, and a missing day, are still to be counted.
	accounts *accountTotals
	rooms    *roomTotals
	days     map[day]dayTotals
}

// count returns the present figures, and takes from earlier ones what has not changed. Without earlier ones, it
// passes the totals to early before it counts the days.
func count(ctx context.Context, e *engine.Engine, before *figures, early func(*figures)) (*figures, error) {
	f := &figures{
		at:       engine.Time(e.Now().UnixMilli()),
		position: e.Store().Position(),
		standing: e.Store().Mark(engine.AboutDeletedAccounts),
		days:     map[day]dayTotals{},
	}
	if before != nil {
		f.inherit(ctx, e.Store(), before)
	}
	if err := f.countTotals(ctx, e.Store()); err != nil {
		return nil, err
	}
	if before == nil {
		totals := *f
		totals.days = nil
		early(&totals)
	}
	if err := f.countMissingDays(ctx, e.Store()); err != nil {
		return nil, err
	}
	return f, nil
}

func (f *figures) today() day { return dayOf(f.at) }

// inherit takes what is still true of earlier figures.
func (f *figures) inherit(ctx context.Context, store engine.Store, before *figures) {
	maps.Copy(f.days, before.days)
	maps.DeleteFunc(f.days, func(d day, _ dayTotals) bool { return d <= f.today()-shownDays || d > f.today() })
	if f.today() == before.today() { // the totals are about the last seven days
		f.rooms = before.rooms
		if f.standing == before.standing {
			f.accounts = before.accounts
		}
	}
	if err := f.forgetChanged(ctx, store, before.position); err != nil {
		// A full count needs no log, and reports the error if it meets it too.
		f.accounts = nil
		f.rooms = nil
		clear(f.days)
	}
}

// eventsPerRead bounds the life of the store's iterator.
const eventsPerRead = 10_000

// forgetChanged removes the figures that the events after a position have changed.
func (f *figures) forgetChanged(ctx context.Context, store engine.Store, since engine.Position) error {
	for origin, last := range f.position.All() {
		for after := since.Seq(origin); after < last; after += eventsPerRead {
			if err := ctx.Err(); err != nil {
				return err
			}
			if err := f.forgetChangedBy(store.Events(origin, after, min(after+eventsPerRead, last))); err != nil {
				return err
			}
		}
	}
	return nil
}

func (f *figures) forgetChangedBy(events iter.Seq2[engine.LogEntry, error]) error {
	for entry, err := range events {
		if err != nil {
			return err
		}
		switch entry.Kind {
		case engine.KindUserCreated:
			f.accounts = nil
		case engine.KindPosted:
			f.rooms = nil
			d := dayOf(entry.Stamp.Time())
			delete(f.days, d)
			delete(f.days, d+1) // it may hide a repeat of its nonce, up to a day later
		case engine.KindRoomDeleted:
			f.rooms = nil
			clear(f.days)
		case engine.KindDeleted, engine.KindExpired:
			ev, err := entry.Load()
			if err != nil {
				return err
			}
			f.forgetRemoved(ev)
		}
	}
	return nil
}

// forgetRemoved removes the days from which an event has taken messages.
func (f *figures) forgetRemoved(ev *engine.Event) {
	switch p := ev.Payload.(type) {
	case *engine.Deleted:
		delete(f.days, dayOf(p.Message.Time()))
	case *engine.Expired:
		f.rooms = nil
		maps.DeleteFunc(f.days, func(d day, _ dayTotals) bool { return d <= dayOf(p.Before.Time()) })
	}
}
