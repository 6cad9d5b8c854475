package importer

import (
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"path"
	"slices"
	"strings"
	"testing"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/rooms"
	"github.com/klatch-chat/klatch/internal/testenv"
)

var (
	accessSeed   = flag.Uint64("access.seed", 1, "the first seed of TestReadersAreThoseOfTheSource")
	accessSeeds  = flag.Int("access.seeds", 0, "how many seeds it tries for each format")
	accessRounds = flag.Int("access.rounds", 3, "how many exports each seed imports")
)

// A chat lives on and is exported again and again. The operator makes mistakes, people use the result, and the
// node dies during undos and imports. Once a mistake is undone, every message is there once, and its readers are those
// at the source plus those of the channels that the dry run has listed.
func TestReadersAreThoseOfTheSource(t *testing.T) {
	for i := range uint64(cmp.Or(*accessSeeds, testenv.Rounds(3, 15))) {
		for n, format := range sourceFormats {
			t.Run(fmt.Sprintf("%s/seed=%d", format, *accessSeed+i), func(t *testing.T) {
				m := &move{site: newSite(t), from: newSource(rand.New(rand.NewPCG(*accessSeed+i, uint64(n))), format), listed: map[string]bool{}}
				m.addUser("namesake")
				_, _, err := rooms.CreateRoom(t.Context(), m.Engine, m.addUser("local"), rooms.NewRoom{Name: "general"})
				m.check(err)
				for range *accessRounds {
					m.round()
					m.compare()
				}
			})
		}
	}
}

// move is the move of a chat to a site.
type move struct {
	*site
	from    *source
	exports []snapshot
	listed  map[string]bool // by the id of a channel: whether its last dry run has said that it opens
}

type snapshot struct {
	files    zipped
	channels []*sourceChannel
}

func (m *move) round() {
	w := m.from
	after := pick(w.Rand, 0, w.second)
	w.live()
	newest := snapshot{w.export(after), w.channels}
	if m.exports = append(m.exports, newest); w.IntN(3) == 0 {
		m.importRightly(newest)
		m.importRightly(pick(w.Rand, m.exports...))
		return
	}
	m.importWrongly(newest)
	m.meddle()
	for _, i := range w.Perm(len(m.exports)) {
		m.t.Log("undo", i)
		m.withCrash(func() error { return second(m.read(m.exports[i].files).Undo(m.t.Context(), m.node, false)) })
	}
	m.meddle()
	for _, i := range w.Perm(len(m.exports)) {
		m.importRightly(m.exports[i])
	}
}

// withCrash lets the node die at a random commit, and then repeats the command.
func (m *move) withCrash(command func() error) {
	apply, commits := m.Apply, m.from.IntN(12)
	m.Apply = func(ctx context.Context, events []*engine.Event) error {
		if commits--; commits < 0 {
			return errCut
		}
		return apply(ctx, events)
	}
	err := command()
	if m.Apply, m.run, m.undo = apply, nil, nil; errors.Is(err, errCut) {
		err = command()
	}
	m.check(err)
}

// open names each channel in any way and, if that is refused, by its id.
func (m *move) open(s snapshot, chosen func(*sourceChannel) bool) *Export {
	x := m.read(s.files)
	for _, c := range s.channels {
		if !chosen(c) {
			continue
		}
		name := pick(m.from.Rand, c.name, path.Join(c.category, c.name), path.Join(c.team, c.category, c.name))
		if x.Open([]string{name}) != nil {
			m.check(x.Open([]string{c.id}))
		}
	}
	return x
}

func (m *move) importRightly(s snapshot) {
	m.t.Log("import", len(s.channels), "channels")
	wanted := func(c *sourceChannel) bool { return c.wanted }
	dry := m.send(m.open(s, wanted), Target{DryRun: true})
	for _, c := range s.channels {
		m.listed[c.id] = slices.ContainsFunc(dry.Opened, func(o Opened) bool { return o.ID == c.id && strings.Contains(o.Path, c.category) })
		if m.listed[c.id] != c.wanted {
			m.t.Fatalf("the dry run opens %+v, but %s/%s/%s is wanted: %v", dry.Opened, c.team, c.category, c.name, c.wanted)
		}
	}
	m.withCrash(func() error { return second(m.open(s, wanted).Run(m.t.Context(), Target{Node: m.node})) })
}

// importWrongly opens too much, and may give a person's history to somebody else.
func (m *move) importWrongly(s snapshot) {
	w, to := m.from, Target{}
	if p := pick(w.Rand, w.people...); len(m.exports) == 1 && w.IntN(2) == 0 {
		to.Accounts = map[string]string{p.id: "namesake", p.name: "namesake"}
	}
	r := m.send(m.open(s, func(c *sourceChannel) bool { return c.wanted || w.canOpen(c) && w.IntN(3) > 0 }), to)
	m.t.Log("mistake", r.Opened, to.Accounts)
}

// meddle joins, writes in and deletes rooms.
func (m *move) meddle() {
	all := must(engine.Each(must(m.store.Rooms(engine.ID{}, engine.MaxPage)), m.store.Room))
	slices.SortStableFunc(all, func(a, b engine.Room) int { return strings.Compare(a.Name, b.Name) }) // the ID of general has no seed
	for _, r := range all {
		switch action := m.from.IntN(10); {
		case action == 0 && !r.Direct:
			m.t.Log("delete", r.Name)
			m.change(r.ID, engine.KindRoomDeleted, &engine.RoomDeleted{})
		case action == 1 && !r.Private:
			m.t.Log("make default", r.Name)
			m.change(r.ID, engine.KindRoomDetails, &engine.RoomDetails{Default: new(true)})
		case action < 7:
			m.writeIn(r)
		}
	}
}

func (m *move) writeIn(r engine.Room) {
	if !r.Private {
		m.join("local", r.ID)
	}
	var writers []string
	for _, member := range must(m.store.Members(r.ID, engine.ID{}, engine.MaxPage)) {
		if member.Role != engine.RoleGuest {
			writers = append(writers, member.Username)
		}
	}
	roots := []engine.ID{{}}
	for _, message := range must(m.store.History(r.ID, engine.Range{}, engine.ID{})).Items {
		if !message.Deleted {
			roots = append(roots, message.ID)
		}
	}
	if slices.Sort(writers); len(writers) > 0 {
		m.write(pick(m.from.Rand, writers...), r.ID, pick(m.from.Rand, roots...))
	}
}

func (m *move) compare() {
	m.t.Helper()
	local := []*sourcePerson{{name: "local"}, {name: "namesake"}}
	copies := m.readable(nil)
	for _, p := range slices.Concat(m.from.people, local) {
		user, err := m.store.UserNamed(strings.ReplaceAll(p.name, ":", "-"))
		if err != nil && !slices.ContainsFunc(m.from.channels, func(c *sourceChannel) bool { return slices.Contains(c.members, p) }) {
			continue // no export of Discord names them
		}
		m.check(err)
		reads := m.readable(&engine.Identity{User: user})
		if disabled := must(m.store.Account(user)).Disabled; disabled != p.foreign {
			m.t.Fatalf("%+v is disabled: %v", p, disabled)
		}
		for _, c := range m.from.channels {
			may := slices.Contains(c.members, p) || !p.guest && !p.foreign && (m.from.openToAll(c) || m.listed[c.id])
			for _, e := range c.events {
				if e.kind == "Default" && (copies[e.text()] != 1 || (reads[e.text()] > 0) != may) {
					m.t.Fatalf("%+v may read %s in %s [%s]: %v, and reads %d of %d copies\n%s", *p, e.text(), c.name, c.id, may, reads[e.text()], copies[e.text()], m.describe())
				}
			}
		}
	}
}

// readable counts the words that the engine lets somebody read in all rooms, or for nil those that are stored.
func (s *site) readable(who *engine.Identity) map[string]int {
	words := map[string]int{}
	for _, id := range must(s.store.Rooms(engine.ID{}, engine.MaxPage)) {
		for after := new(engine.MakeID(1, 0)); after != nil; {
			page, err := s.store.History(id, engine.Range{After: *after}, engine.ID{})
			if who != nil {
				page, err = s.Engine.History(who, id, engine.Range{After: *after})
			}
			if !errors.Is(err, engine.ErrForbidden) {
				s.check(ignoreNotFound(err))
			}
			for _, m := range page.Items {
				for word := range strings.FieldsSeq(m.Body) {
					words[word]++
				}
			}
			after = page.Next
		}
	}
	return words
}

func (s *site) change(room engine.ID, kind engine.Kind, payload any) {
	must(s.Engine.Write(s.t.Context(), func(b *engine.Batch) error { return b.Append(&engine.Event{Kind: kind, Room: room, Payload: payload}) }))
}

func (s *site) join(name string, room engine.ID) {
	_, _, err := rooms.Join(s.t.Context(), s.Engine, s.user(name), room)
	s.check(err)
}
