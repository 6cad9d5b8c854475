package overview

import (
	"context"
	"errors"
	"hash/maphash"
	"time"

	"github.com/klatch-chat/klatch/engine"
)

const (
	shownDays  = 90      // including today
	maxAuthors = 100_000 // in one pass; they take about 4 MB
)

// day counts the days since 1970 in UTC.
type day int64

const dayLength = engine.Time(24 * time.Hour / time.Millisecond)

func dayOf(t engine.Time) day { return day(t / dayLength) }

func (d day) start() engine.Time { return engine.Time(d) * dayLength }

type dayTotals struct{ posts, people int }

// countMissingDays counts the days that the figures lack. Adjacent ones share a scan, which seeks in every room.
func (f *figures) countMissingDays(ctx context.Context, store engine.Store) error {
	missing := func(d day) bool {
		_, counted := f.days[d]
		return !counted && d <= f.today()
	}
	for first := f.today() - shownDays + 1; first <= f.today(); first++ {
		if !missing(first) {
			continue
		}
		end := first + 1
		for missing(end) {
			end++
		}
		totals, err := countDays(ctx, store, first, end, 1+f.accounts.all/maxAuthors)
		if err != nil {
			return err
		}
		for i, t := range totals {
			f.days[first+day(i)] = t
		}
	}
	return nil
}

// countDays returns the totals of the days from first to before end. Each pass counts a share of the authors.
func countDays(ctx context.Context, store engine.Store, first, end day, passes int) ([]dayTotals, error) {
	totals := make([]dayTotals, end-first)
	seed := maphash.MakeSeed()
	for share := range uint64(passes) {
		p := pass{store: store, first: first, totals: totals, authors: map[engine.ID]author{}}
		err := store.EachPost(ctx, first.start(), end.start(), func(m engine.MessageRef, user engine.ID) error {
			if maphash.Comparable(seed, user)%uint64(passes) != share {
				return nil
			}
			return p.add(m, user)
		})
		if err != nil {
			return nil, err
		}
	}
	return totals, nil
}

// pass adds posts to the totals of some days.
type pass struct {
	store   engine.Store
	first   day
	totals  []dayTotals
	authors map[engine.ID]author

	room        engine.ID // of the previous post
	roomDeleted bool
}

type author struct {
	days     [(shownDays + 7) / 8]byte // a bit for each day on which they have posted
	isPerson bool
}

func (p *pass) add(m engine.MessageRef, user engine.ID) error {
	if m.Room != p.room {
		state, err := p.store.RoomState(m.Room)
		if engine.IgnoreNotFound(err) != nil {
			return err
		}
		p.room = m.Room
		p.roomDeleted = state.Deleted != 0
	}
	if p.roomDeleted {
		return nil
	}
	a, err := p.author(user)
	if err != nil || !a.isPerson {
		return err
	}
	i := dayOf(m.Message.Time()) - p.first
	p.totals[i].posts++
	bit := byte(1) << (i % 8)
	if a.days[i/8]&bit == 0 {
		a.days[i/8] |= bit
		p.authors[user] = a
		p.totals[i].people++
	}
	return nil
}

func (p *pass) author(user engine.ID) (author, error) {
	a, known := p.authors[user]
	if known {
		return a, nil
	}
	u, err := p.store.User(user)
	if err != nil && !errors.Is(err, engine.ErrNotFound) { // the account may be on its way from another node
		return author{}, err
	}
	a = author{isPerson: !u.Bot && user != engine.SystemUser()}
	p.authors[user] = a
	return a, nil
}
