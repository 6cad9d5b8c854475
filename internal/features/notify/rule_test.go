package notify

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
	"github.com/klatch-chat/klatch/internal/features/accounts"
	"github.com/klatch-chat/klatch/internal/features/people"
	"github.com/klatch-chat/klatch/internal/features/rooms"
	"github.com/klatch-chat/klatch/internal/testenv/enginetest"
)

var bg = context.Background()

// site is a node in a synctest bubble, where sleeping takes no real time.
type site struct {
	*engine.Engine
	t     *testing.T
	rule  *Rule
	users []engine.ID
}

func run(t *testing.T, users int, test func(*testing.T, *site)) {
	synctest.Test(t, func(t *testing.T) {
		s := &site{Engine: enginetest.Open(t, engine.Config{}).Engine, t: t}
		s.rule = NewRule(s.Engine, 0)
		defer s.rule.Close()
		for i := range users {
			a, _, err := accounts.AddAccount(bg, s.Engine, engine.TheOperator, accounts.NewAccount{Username: fmt.Sprint("user", i), Subject: fmt.Sprint(i)})
			s.done(err)
			s.users = append(s.users, a.ID)
		}
		test(t, s)
	})
}

// done checks the last result of a call.
func (s *site) done(results ...any) {
	s.t.Helper()
	if err, _ := results[len(results)-1].(error); err != nil {
		s.t.Fatal(err)
	}
}

func (s *site) who(user int) *engine.Identity { return &engine.Identity{User: s.users[user]} }

func (s *site) call(user int, room engine.ID) *feature.Call {
	return &feature.Call{Engine: s.Engine, Who: s.who(user), Room: room}
}

// room returns a new room of the first users.
func (s *site) room(name string, members int) engine.ID {
	r, _, err := rooms.CreateRoom(bg, s.Engine, s.who(0), rooms.NewRoom{Name: name})
	s.done(err)
	for user := 1; user < members; user++ {
		s.done(rooms.Join(bg, s.Engine, s.who(user), r.ID))
	}
	return r.ID
}

// lastEvent returns the newest post or edit. A read marker may follow it.
func (s *site) lastEvent() (last *engine.Event) {
	head := s.Position().Seq(s.Writer())
	for entry, err := range s.Store().Events(s.Writer(), head-2, head) {
		s.done(err)
		if entry.Kind == engine.KindPosted || entry.Kind == engine.KindEdited {
			last, err = entry.Load()
			s.done(err)
		}
	}
	return last
}

// notified returns the reason of each user, as a sender would find it.
func (s *site) notified(ev *engine.Event) []Reason {
	reasons := make([]Reason, len(s.users))
	news, audience, err := s.rule.Candidates(ev)
	s.done(err)
	subject, err := s.rule.Load(news)
	s.done(err)
	for _, user := range audience.Users {
		reasons[slices.Index(s.users, user)], err = s.rule.Decide(subject, user)
		s.done(err)
	}
	return reasons
}

// model is the rule of the package comment, over plain maps.
type model struct {
	*site
	rng     *rand.Rand
	direct  engine.ID
	members map[engine.ID]int // the number of first users
	roots   map[engine.ID][]engine.ID

	defaults       map[int]string
	quiet          map[int]bool
	blocks         map[[2]int]bool
	levels         map[choice]string
	muted, chosen  map[choice]bool
	involved, said map[choice]bool  // of threads
	namedBy        map[choice][]int // authors of replies
}

// choice is a user, and a room or a root.
type choice struct {
	user int
	of   engine.ID
}

func pick[T any](rng *rand.Rand, from ...T) T { return from[rng.IntN(len(from))] }

func (m *model) change(user int, room engine.ID) {
	on := m.rng.IntN(4) == 0
	switch c := m.call(user, room); m.rng.IntN(5) {
	case 0:
		in := NotificationSettings{Level: pick(m.rng, "", "", levelAll, levelMentions, levelNothing)}
		if on {
			in.QuietHours = &QuietHours{"23:00", "01:00", "UTC", nil} // a bubble starts at midnight
		}
		m.defaults[user], m.quiet[user] = in.Level, on
		m.done(setSettings(bg, c, in))
	case 1:
		level := pick(m.rng, "default", "default", levelAll, levelMentions, levelNothing)
		m.levels[choice{user, room}] = level
		m.done(changeRoom(bg, c, RoomPreferencesChange{Level: &level}))
	case 2:
		m.muted[choice{user, room}] = on
		m.done(changeRoom(bg, c, RoomPreferencesChange{Muted: &on}))
	case 3:
		if other := 2 + m.rng.IntN(len(m.users)-2); other != user { // blocks end direct conversations
			m.blocks[[2]int{user, other}] = on
			m.done(people.Block(bg, m.Engine, c.Who, m.users[other], on))
		}
	case 4:
		if roots := m.roots[room]; roots != nil {
			thread := choice{user, pick(m.rng, roots[max(0, len(roots)-3):]...)}
			m.said[thread], m.chosen[thread] = true, m.rng.IntN(2) == 0
			m.done(m.FollowThread(bg, c.Who, room, thread.of, m.chosen[thread]))
		}
	}
}

func (m *model) reason(user int, n *engine.NewMessage, mentioned bool) Reason {
	level, direct := m.levels[choice{user, n.Room}], n.Room == m.direct
	if level == "" || level == "default" {
		if level = m.defaults[user]; direct && level != levelNothing {
			level = levelAll
		}
	}
	thread := choice{user, n.ReplyTo}
	named := slices.ContainsFunc(m.namedBy[thread], func(author int) bool { return !m.blocks[[2]int{user, author}] })
	following := !n.ReplyTo.IsZero() && (m.chosen[thread] || !m.said[thread] && (direct && level == levelAll && !m.muted[choice{user, n.Room}] || named || m.involved[thread]))
	switch {
	case level == levelNothing || m.muted[choice{user, n.Room}] && !following || m.quiet[user]:
		return ""
	case mentioned:
		return Mention
	case following:
		return Reply
	case level != levelAll || n.ThreadOnly:
		return ""
	case direct:
		return Direct
	}
	return Message
}

// post returns the reasons that it has checked.
func (m *model) post(author int, room engine.ID) []Reason {
	n, named, everyone := engine.NewMessage{Room: room, Body: "text"}, m.rng.IntN(3*len(m.users)), m.rng.IntN(10) == 0
	if n.Body += fmt.Sprint(" @user", named); everyone {
		n.Body += " @room"
	}
	if roots := m.roots[room]; roots != nil && m.rng.IntN(2) == 0 {
		n.ReplyTo, n.ThreadOnly = pick(m.rng, roots[max(0, len(roots)-3):]...), m.rng.IntN(2) == 0
	}
	posted, _, err := m.Post(bg, m.who(author), n)
	m.done(err)
	ev := m.lastEvent()
	if n.ReplyTo.IsZero() {
		m.roots[room], m.involved[choice{author, posted.ID}] = append(m.roots[room], posted.ID), true
	} else {
		m.involved[choice{author, n.ReplyTo}] = true
		m.namedBy[choice{named, n.ReplyTo}] = append(m.namedBy[choice{named, n.ReplyTo}], author)
	}
	time.Sleep(time.Second)
	want := make([]Reason, len(m.users))
	for user := range m.members[room] {
		if m.rng.IntN(12) == 0 { // it changes only the time of a notification
			m.done(postpone(bg, m.call(user, room), feature.None{}))
		}
		switch m.rng.IntN(12) {
		case 1:
			if n.ThreadOnly {
				m.done(m.ReadThread(bg, m.who(user), room, posted.ID))
			} else {
				m.done(m.MoveMarker(bg, m.who(user), room, posted.ID, false))
			}
		default:
			if user != author && !m.blocks[[2]int{user, author}] {
				want[user] = m.reason(user, &n, user == named || posted.Everyone)
			}
		}
	}
	if got := m.notified(ev); !slices.Equal(got, want) {
		m.t.Fatalf("%+v of user%d notifies %q, not %q", n, author, got, want)
	}
	time.Sleep(time.Second)
	return want
}

func TestRuleModel(t *testing.T) {
	seen := map[Reason]int{}
	for seed := range uint64(6) {
		run(t, 12, func(_ *testing.T, s *site) {
			direct, _, err := rooms.DirectRoom(bg, s.Engine, s.who(0), s.users[1:2])
			s.done(err)
			large, small := s.room("large", 11), s.room("small", 3)
			m := &model{
				site: s, rng: rand.New(rand.NewPCG(seed, 1)), direct: direct.ID, members: map[engine.ID]int{direct.ID: 2, large: 11, small: 3},
				roots: map[engine.ID][]engine.ID{}, defaults: map[int]string{}, quiet: map[int]bool{}, blocks: map[[2]int]bool{},
				levels: map[choice]string{}, muted: map[choice]bool{}, chosen: map[choice]bool{}, involved: map[choice]bool{}, said: map[choice]bool{},
				namedBy: map[choice][]int{},
			}
			time.Sleep(time.Second)
			for range 150 {
				room := pick(m.rng, direct.ID, large, large, small)
				m.change(m.rng.IntN(m.members[room]), room)
				for _, reason := range m.post(m.rng.IntN(m.members[room]), room) {
					seen[reason]++
				}
			}
		})
	}
	if min(seen[Mention], seen[Reply], seen[Direct], seen[Message]) < 20 {
		t.Errorf("too few cases: %v", seen)
	}
}

func TestStreamsAndEdits(t *testing.T) {
	run(t, 2, func(t *testing.T, s *site) {
		room := s.room("hall", 2)
		expect := func(after string, want Reason) {
			t.Helper()
			if got := s.notified(s.lastEvent())[1]; got != want {
				t.Errorf("after %s: %q, not %q", after, got, want)
			}
		}
		m, _, err := s.Post(bg, s.who(0), engine.NewMessage{Room: room, Body: "@user1 ", Stream: true})
		s.done(err)
		expect("the start", "")
		time.Sleep(time.Second)
		s.done(postpone(bg, s.call(1, room), feature.None{}))
		time.Sleep(time.Second)
		s.done(s.Finish(bg, s.who(0), room, m.ID, engine.MessageChange{Body: new("@user1 done")}, nil))
		expect("the end", Mention)
		s.done(s.Edit(bg, s.who(0), room, m.ID, "@user1 done!"))
		expect("an edit", "")
	})
}

func TestReadingAStream(t *testing.T) {
	run(t, 5, func(t *testing.T, s *site) {
		const early, late, returning, blocking = 1, 2, 3, 4
		room := s.room("hall", 5)
		m, _, err := s.Post(bg, s.who(0), engine.NewMessage{Room: room, Stream: true})
		s.done(err)
		for _, user := range []int{early, returning, blocking} {
			s.done(s.MoveMarker(bg, s.who(user), room, m.ID, false))
		}
		s.done(people.Block(bg, s.Engine, s.who(blocking), s.users[0], true))
		s.done(s.Finish(bg, s.who(0), room, m.ID, engine.MessageChange{Body: new("@room done")}, nil))
		news, _, err := s.rule.Candidates(s.lastEvent())
		s.done(err)
		next, _, err := s.Post(bg, s.who(0), engine.NewMessage{Room: room, Body: "next"})
		s.done(err)
		s.done(s.MoveMarker(bg, s.who(late), room, m.ID, false))
		s.done(s.MoveMarker(bg, s.who(returning), room, next.ID, false))
		subject, err := s.rule.Load(news)
		s.done(err)
		for user, want := range map[int]Reason{early: Mention, late: "", returning: "", blocking: ""} {
			if got, err := s.rule.Decide(subject, s.users[user]); got != want || err != nil {
				t.Errorf("user %d: %q, %v; want %q", user, got, err, want)
			}
		}
	})
}
