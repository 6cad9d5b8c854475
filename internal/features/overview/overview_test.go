package overview

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"go.uber.org/goleak"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
	"github.com/klatch-chat/klatch/internal/features/accounts"
	"github.com/klatch-chat/klatch/internal/features/roomadmin"
	"github.com/klatch-chat/klatch/internal/lib/retry"
	"github.com/klatch-chat/klatch/internal/testenv"
	"github.com/klatch-chat/klatch/internal/testenv/enginetest"
	"github.com/klatch-chat/klatch/storage"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// watchedStore counts the scans of a store, and can delay or fail those of its posts.
type watchedStore struct {
	engine.Store
	days, accountScans atomic.Int64
	beforePosts        func(ctx context.Context) error
}

func (s *watchedStore) EachPost(ctx context.Context, from, until engine.Time, fn func(engine.MessageRef, engine.ID) error) error {
	s.days.Add(int64(dayOf(until) - dayOf(from)))
	if s.beforePosts != nil {
		if err := s.beforePosts(ctx); err != nil {
			return err
		}
	}
	return s.Store.EachPost(ctx, from, until, fn)
}

func (s *watchedStore) ScanAccounts(after engine.ID, fn func(engine.Account) bool) error {
	s.accountScans.Add(1)
	return s.Store.ScanAccounts(after, fn)
}

type site struct {
	*enginetest.Node
	t     *testing.T
	store *watchedStore
	clock *enginetest.Clock // sleeping through days would run the engine's timers millions of times
}

func openSite(t *testing.T) *site {
	clock := enginetest.NewClock()
	n := enginetest.New(t, "", storage.Options{})
	store := &watchedStore{Store: n.OpenStore()}
	n.Start(engine.Config{Store: store, Now: clock.Now})
	stop, err := start(n.Engine, nil)
	n.Must(err)
	n.OnStop(stop)
	return &site{n, t, store, clock}
}

func (s *site) try() (Overview, error) {
	return show(s.t.Context(), &feature.Call{Engine: s.Engine, Who: engine.TheOperator, Admin: true}, feature.None{})
}

func (s *site) overview() Overview {
	s.t.Helper()
	o, err := s.try()
	s.Must(err)
	return o
}

const oneDay = 24 * time.Hour

// history makes random changes to a site, and remembers the messages that should count.
type history struct {
	*site
	rng    *rand.Rand
	people []*engine.Identity
	bot    *engine.Identity
	rooms  []engine.ID
	posts  []engine.Message
	named  int
}

func pick[T any](rng *rand.Rand, list []T) T { return list[rng.IntN(len(list))] }

func (h *history) addRoom() {
	h.named++
	room := h.AddRoom(fmt.Sprint("room-", h.named), h.people...)
	h.Succeeds(roomadmin.AdminSetMember(h.t.Context(), h.Engine, engine.TheOperator, room, h.bot.User, engine.RoleMember))
	h.rooms = append(h.rooms, room)
}

func (h *history) forget(gone func(engine.Message) bool) { h.posts = slices.DeleteFunc(h.posts, gone) }

func (h *history) step() {
	ctx, room := h.t.Context(), pick(h.rng, h.rooms)
	switch n := h.rng.IntN(100); {
	case n < 55 || len(h.posts) == 0:
		h.posts = append(h.posts, h.AddPost(pick(h.rng, h.people), room, "hello"))
	case n < 60:
		h.AddPost(h.bot, room, "beep")
		_, _, err := h.PostSystem(ctx, engine.TheOperator, engine.NewMessage{Room: room, Body: "notice"})
		h.Must(err)
	case n < 70:
		m := pick(h.rng, h.posts)
		h.Succeeds(h.Delete(ctx, &engine.Identity{User: m.User}, m.Room, m.ID))
		h.forget(func(other engine.Message) bool { return other.ID == m.ID })
	case n < 72:
		before := pick(h.rng, h.posts).At
		for more := true; more; {
			var err error
			_, more, err = h.Expire(ctx, room, before)
			h.Must(err)
		}
		h.forget(func(m engine.Message) bool { return m.Room == room && m.At < before })
	case n < 73:
		h.Succeeds(roomadmin.AdminDeleteRoom(ctx, h.Engine, engine.TheOperator, room))
		h.forget(func(m engine.Message) bool { return m.Room == room })
		h.rooms = slices.DeleteFunc(h.rooms, func(id engine.ID) bool { return id == room })
		h.addRoom()
	default:
		h.clock.Forward(time.Duration(h.rng.Int64N(int64(2 * oneDay))))
	}
}

func (h *history) wantedDays() []OverviewDay {
	var days []OverviewDay
	for back := shownDays - 1; back >= 0; back-- {
		d := OverviewDay{Date: h.clock.Now().UTC().AddDate(0, 0, -back).Format(time.DateOnly)}
		authors := map[engine.ID]bool{}
		for _, m := range h.posts {
			if m.At.Std().Format(time.DateOnly) == d.Date {
				d.Posts++
				authors[m.User] = true
			}
		}
		d.People = len(authors)
		days = append(days, d)
	}
	return days
}

// Repeated counts must agree with the model, and so must one count of everything in several passes.
func TestDaysFollowTheStore(t *testing.T) {
	for range testenv.Rounds(5, 50) {
		synctest.Test(t, func(t *testing.T) {
			seed := rand.Uint64()
			t.Log("seed", seed)
			h := &history{site: openSite(t), rng: rand.New(rand.NewPCG(seed, 0))}
			h.Succeeds(h.EnableExpiry(t.Context()))
			for i := range 4 {
				h.people = append(h.people, &engine.Identity{User: h.AddUser(fmt.Sprint("user", i)).User})
			}
			h.bot = h.AddBot("robot")
			for range 3 {
				h.addRoom()
			}
			for i := range 300 {
				h.step()
				if h.rng.IntN(3) > 0 {
					continue
				}
				got := h.overview().Days
				for d, want := range h.wantedDays() {
					if got[d] != want {
						t.Fatalf("after step %d a day is %+v, want %+v", i, got[d], want)
					}
				}
			}
			today := dayOf(engine.Time(h.clock.Now().UnixMilli()))
			inPasses, err := countDays(t.Context(), h.Store(), today-shownDays+1, today+1, 3)
			h.Must(err)
			for i, want := range h.wantedDays() {
				if inPasses[i] != (dayTotals{want.Posts, want.People}) {
					t.Errorf("three passes count %+v for %+v", inPasses[i], want)
				}
			}
		})
	}
}

// Imported history arrives like the events of a node that was away: with old times.
func TestLateEventsChangeThePast(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		here, away := openSite(t), openSite(t)
		here.clock.Forward(30 * oneDay)
		if day := here.overview().Days[shownDays-31]; day.Posts != 0 {
			t.Fatalf("an empty store has %+v", day)
		}
		ann := away.AddUser("ann")
		room := away.AddRoom("tea", ann)
		away.AddPost(ann, room, "one")
		away.AddPost(ann, room, "two")
		here.Learn(away.Node)
		o := here.overview()
		if day := o.Days[shownDays-31]; day.Posts != 2 || day.People != 1 || *o.Totals != (OverviewTotals{People: 1}) {
			t.Errorf("30 days ago there was %+v, and the totals are %+v", day, o.Totals)
		}
	})
}

func TestTotals(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := openSite(t)
		expect := func(want OverviewTotals, newest string) {
			t.Helper()
			o := s.overview()
			if *o.Totals != want || o.NewestPeople[0].Username != newest || len(o.NewestPeople) != listed || len(o.RecentRooms) != want.ActiveRooms {
				t.Errorf("%+v with %+v and %+v, want %+v and %s first", o.Totals, o.NewestPeople, o.RecentRooms, want, newest)
			}
		}
		ann := s.AddUser("ann")
		s.AddBot("robot")
		s.AddPost(ann, s.AddRoom("tea", ann), "hello")
		var last engine.ID
		for i := range 1200 {
			s.clock.Forward(time.Second)
			a, _, err := accounts.AddAccount(t.Context(), s.Engine, engine.TheOperator, accounts.NewAccount{Username: fmt.Sprint("user", i)})
			s.Must(err)
			last = a.ID
		}
		expect(OverviewTotals{People: 1201, NewPeople: 1201, ActiveRooms: 1}, "user1199")
		_, _, err := accounts.ChangeAccount(t.Context(), s.Engine, engine.TheOperator, last, accounts.AccountChange{Disabled: new(true)})
		s.Must(err)
		expect(OverviewTotals{People: 1200, NewPeople: 1200, ActiveRooms: 1}, "user1198")
		s.clock.Forward(weekDays * oneDay)
		expect(OverviewTotals{People: 1200}, "user1198")
		s.AddUser("bob")
		expect(OverviewTotals{People: 1201, NewPeople: 1}, "bob")
	})
}

func TestOnlyChangesAreCountedAgain(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := openSite(t)
		ann := s.AddUser("ann")
		room := s.AddRoom("tea", ann)
		old := s.AddPost(ann, room, "old")
		s.clock.Forward(10 * oneDay)
		expect := func(what string, days, accountScans int64) {
			t.Helper()
			s.overview()
			if d, a := s.store.days.Swap(0), s.store.accountScans.Swap(0); d != days || a != accountScans {
				t.Errorf("%s scans %d days, and the accounts %d times; want %d and %d", what, d, a, days, accountScans)
			}
		}
		if days := s.store.days.Load(); days != 0 {
			t.Errorf("%d days were counted before the first request", days)
		}
		s.store.accountScans.Store(0)
		expect("the first request", shownDays, 1)
		expect("a repeated request", 0, 0)
		s.AddPost(ann, room, "new")
		expect("a post", 1, 0)
		s.Succeeds(s.Delete(t.Context(), ann, room, old.ID))
		expect("a deletion", 1, 0)
		s.clock.Forward(oneDay)
		expect("a new day", 1, 1)
	})
}

func TestSlowCount(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := openSite(t)
		ann := s.AddUser("ann")
		room := s.AddRoom("tea", ann)
		const takes = 3 * requestWait
		var failure error
		s.store.beforePosts = func(ctx context.Context) error {
			if err := retry.Sleep(ctx, takes); err != nil {
				return err
			}
			return failure
		}
		expect := func(when string, counting bool, days, today int) {
			t.Helper()
			o := s.overview()
			if o.Counting != counting || o.Totals.People != 1 || len(o.Days) != days || days > 0 && o.Days[days-1].Posts != today {
				t.Errorf("%s: %+v", when, o)
			}
		}
		expect("during the first count", true, 0, 0)
		time.Sleep(takes)
		s.AddPost(ann, room, "hello")
		expect("during the rest", false, shownDays, 0)
		time.Sleep(restFactor * takes)
		expect("during the second count", true, shownDays, 0)
		time.Sleep(takes)
		expect("after it", false, shownDays, 1)

		s.AddPost(ann, room, "again")
		failure = errors.New("the disk fails")
		time.Sleep(restFactor * takes)
		s.overview()
		time.Sleep(takes)
		if _, err := s.try(); !errors.Is(err, failure) {
			t.Errorf("a failed count gives %v", err)
		}
		time.Sleep(restFactor * takes)
		expect("during the retry, which the end of the test interrupts", true, shownDays, 1)
	})
}

// The store continues a long scan with a new iterator, and hides a post that another node has accepted too.
func TestEachPostCountsOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		here, there := openSite(t), openSite(t)
		ann := &engine.Identity{User: here.AddUser("ann").User}
		room := here.AddRoom("tea", ann)
		there.Learn(here.Node)
		there.clock.Forward(time.Second)
		for _, s := range []*site{here, there} {
			_, _, err := s.Post(t.Context(), ann, engine.NewMessage{Room: room, Body: "once", Nonce: "n"})
			s.Must(err)
		}
		here.Learn(there.Node)
		const many = 25_000
		here.Succeeds(here.Write(t.Context(), func(b *engine.Batch) error {
			for range many {
				if err := b.Append(&engine.Event{Kind: engine.KindPosted, Room: room, User: ann.User, Payload: &engine.Posted{Body: "x"}}); err != nil {
					return err
				}
			}
			return nil
		}))
		if today := here.overview().Days[shownDays-1]; today.Posts != many+1 || today.People != 1 {
			t.Errorf("today has %+v", today)
		}
	})
}
