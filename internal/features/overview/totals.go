package overview

import (
	"context"
	"slices"

	"github.com/klatch-chat/klatch/engine"
)

const (
	weekDays = 7 // including today
	listed   = 5 // of the newest people, and of the rooms with the newest messages
)

type accountTotals struct {
	all       int // including bots and deleted accounts
	people    int
	newPeople int
	newest    newest
}

type roomTotals struct {
	active int
	recent newest
}

// countTotals counts the accounts and the rooms, unless the figures have them.
func (f *figures) countTotals(ctx context.Context, store engine.Store) error {
	weekStart := (f.today() - weekDays + 1).start()
	if f.accounts == nil {
		accounts, err := countAccounts(ctx, store, weekStart)
		if err != nil {
			return err
		}
		f.accounts = accounts
	}
	if f.rooms == nil {
		rooms, err := countRooms(ctx, store, weekStart)
		if err != nil {
			return err
		}
		f.rooms = rooms
	}
	return nil
}

func countAccounts(ctx context.Context, store engine.Store, weekStart engine.Time) (*accountTotals, error) {
	var t accountTotals
	err := store.ScanAccounts(engine.ID{}, func(a engine.Account) bool {
		t.all++
		if a.Bot || a.Deleted || a.Disabled {
			return true
		}
		t.people++
		if a.CreatedAt >= weekStart {
			t.newPeople++
		}
		t.newest.add(a.ID, a.CreatedAt)
		return ctx.Err() == nil
	})
	if err != nil {
		return nil, err
	}
	return &t, ctx.Err()
}

func countRooms(ctx context.Context, store engine.Store, weekStart engine.Time) (*roomTotals, error) {
	var t roomTotals
	var failed error
	err := store.ScanRooms(engine.ID{}, func(r engine.Room) bool {
		if r.Direct {
			return true
		}
		last, err := store.Last(r.ID)
		failed = engine.IgnoreNotFound(err)
		if last.Time() >= weekStart {
			t.active++
			t.recent.add(r.ID, last.Time())
		}
		return failed == nil && ctx.Err() == nil
	})
	if err != nil {
		return nil, err
	}
	if failed != nil {
		return nil, failed
	}
	return &t, ctx.Err()
}

// newest has the few IDs with the latest times, newest first.
type newest []dated

type dated struct {
	id engine.ID
	at engine.Time
}

func (n *newest) add(id engine.ID, at engine.Time) {
	i := 0
	for i < len(*n) && (*n)[i].at > at {
		i++
	}
	if i < listed {
		list := slices.Insert(*n, i, dated{id, at})
		*n = list[:min(len(list), listed)]
	}
}

func (n newest) ids() []engine.ID {
	var ids []engine.ID
	for _, d := range n {
		ids = append(ids, d.id)
	}
	return ids
}
