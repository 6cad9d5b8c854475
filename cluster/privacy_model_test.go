package cluster

import (
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/roomadmin"
	"github.com/klatch-chat/klatch/internal/features/rooms"
	"github.com/klatch-chat/klatch/internal/testenv"
)

var shops = flag.Int("cluster.shops", 1, "seeds of TestPrivateStaysPrivate for each mode and number of nodes")

// TestPrivateStaysPrivate: a backend creates, renames and deletes private rooms, and gives them to
// customers by tokens and by name. The customers try to catch posts with rooms of the same names. Each
// step goes to a random node, and writes wait for no peer. Nobody reads a post that was meant for
// a room that they were not given.
func TestPrivateStaysPrivate(t *testing.T) {
	for _, nodes := range []int{1, 3} {
		for _, appMode := range []bool{false, true} {
			var runs, arrived, refused, traps int
			for seed := range testenv.Seeds(t, *shops) {
				t.Run(fmt.Sprintf("%d nodes, app mode %v, seed %d", nodes, appMode, seed), func(t *testing.T) {
					s := newShop(t, nodes, appMode, seed)
					for range 600 {
						s.step()
					}
					converge(t, s.nodes...)
					t.Logf("%d posts arrived, %d were refused; %d rooms of customers", s.arrived, s.refused, len(s.traps))
					runs, arrived, refused, traps = runs+1, arrived+s.arrived, refused+s.refused, traps+len(s.traps)
				})
			}
			if arrived < 20*runs || refused < 10*runs || !appMode && traps < 10*runs {
				t.Errorf("%d nodes, app mode %v: too few posts or rooms to prove anything", nodes, appMode)
			}
		}
	}
}

// order is a private room as the backend knows it.
type order struct {
	name  string
	id    engine.ID // zero until a token has created it
	keyed bool
	ended bool // deleted, or renamed
	given map[string]bool
}

// ticket is what a customer's client has: a token, and the name of a room.
type ticket struct {
	customer, token string
	order           *order
}

// trap is a customer's own room.
type trap struct {
	owner string
	id    engine.ID
}

type shop struct {
	t       *testing.T
	rng     *rand.Rand
	appMode bool
	nodes   []*node
	ahead   atomic.Int64 // of all clocks
	steps   int
	log     []string

	staff   *engine.Identity // no administrator: some backends act through an ordinary account
	orders  []*order
	tickets []ticket
	traps   []trap

	arrived, refused int
}

var customers = []string{"ann", "bob", "eve", "joe", "kim"}

func newShop(t *testing.T, nodes int, appMode bool, seed uint64) *shop {
	s := &shop{t: t, rng: rand.New(rand.NewPCG(seed, uint64(nodes))), appMode: appMode}
	for range nodes {
		s.nodes = append(s.nodes, openNodeWith(t, vfs.NewMem(), func(c *Config) {
			c.Concern, c.Now = engine.DurableLocal, s.now
			for _, n := range s.nodes {
				c.Join = append(c.Join, n.cluster.Addr())
			}
		}, func(c *engine.Config) {
			c.AppMode = appMode
			c.External = func(token string) (x engine.ExternalUser, err error) {
				err = json.Unmarshal([]byte(token), &x)
				return x, err
			}
		}))
	}
	eventually(t, "all nodes linked", func() bool {
		return !slices.ContainsFunc(s.nodes, func(n *node) bool { return !n.cluster.Ready() || len(n.cluster.allLinks()) < nodes-1 })
	})
	s.staff = s.nodes[0].Identify(s.token("staff"))
	for _, c := range customers {
		s.nodes[0].Identify(s.token(c))
	}
	converge(t, s.nodes...)
	return s
}

func (s *shop) now() time.Time { return time.Now().Add(time.Duration(s.ahead.Load())) }

// tick lets a second pass, which is the precision of a token's time.
func (s *shop) tick() { s.ahead.Add(int64(time.Second)) }

func (s *shop) token(user string, rooms ...string) string {
	b, err := json.Marshal(engine.ExternalUser{Username: user, Rooms: rooms, Issued: s.now().Truncate(time.Second), Expires: s.now().Add(time.Hour)})
	s.must(err)
	return string(b)
}

func (s *shop) must(err error) {
	s.t.Helper()
	if err != nil {
		s.t.Fatalf("%v, after:\n%s", err, strings.Join(s.log[max(0, len(s.log)-60):], "\n"))
	}
}

// allowed reports whether a request succeeded. It may be refused, but not fail.
func (s *shop) allowed(err error) bool {
	s.t.Helper()
	if err != nil && !slices.Contains([]engine.Code{engine.CodeConflict, engine.CodeNotFound, engine.CodeForbidden}, engine.AsError(err).Code) {
		s.must(err)
	}
	return err == nil
}

func (s *shop) note(format string, a ...any) { s.log = append(s.log, fmt.Sprintf(format, a...)) }

func anyOf[T any](s *shop, list []T) T { return list[s.rng.IntN(len(list))] }

// recentOf prefers the last items, whose names are still in use.
func recentOf[T any](s *shop, list []T) T { return anyOf(s, list[max(0, len(list)-6):]) }

// anyName returns one of a few names. They change slowly, so that old and fresh ones are in use.
func (s *shop) anyName() string { return fmt.Sprint("order-", s.steps/40+s.rng.IntN(3)) }

// current returns a random node that has caught up, as the routes for administrators make it do.
func (s *shop) current() *node {
	n := anyOf(s, s.nodes)
	eventually(s.t, "a node catches up", func() bool { return n.CatchUp(s.t.Context()) })
	return n
}

func (s *shop) live(name string) *order {
	if i := slices.IndexFunc(s.orders, func(o *order) bool { return o.name == name && !o.ended }); i >= 0 {
		return s.orders[i]
	}
	return nil
}

func (s *shop) step() {
	s.steps++
	switch n := s.rng.IntN(100); {
	case n < 12 || len(s.orders) == 0:
		s.create()
	case n < 28 || len(s.tickets) == 0:
		s.give(recentOf(s, s.orders))
	case n < 40:
		s.change(recentOf(s, s.orders))
	case n < 65:
		s.meddle()
	default:
		s.post(recentOf(s, s.tickets))
	}
}

// create makes an order's room in one of the ways that a backend has, and gives it away at once.
func (s *shop) create() {
	o := &order{name: s.anyName(), keyed: s.rng.IntN(3) == 0, given: map[string]bool{}}
	if s.live(o.name) != nil {
		return
	}
	n, ctx, room := s.current(), s.t.Context(), rooms.NewRoom{Name: o.name, Private: true}
	if o.keyed {
		room.Key, room.Name = o.name, ""
	}
	var err error
	switch way := s.rng.IntN(3); {
	case way == 0 && s.appMode && !slices.ContainsFunc(s.orders, func(old *order) bool { return old.name == o.name }):
		o.keyed = true // the first token creates it
	case way == 0 && !s.appMode && !o.keyed:
		var v engine.RoomView
		v, _, err = rooms.CreateRoom(ctx, n.Engine, s.staff, room)
		o.id = v.ID
	default:
		var r roomadmin.AdminRoom
		r, _, err = roomadmin.AdminCreateRoom(ctx, n.Engine, engine.TheOperator, s.staff.User, room)
		o.id = r.ID
	}
	s.note("the backend creates %s as %s, keyed %v: %v", o.name, o.id, o.keyed, err)
	if s.allowed(err) {
		s.orders = append(s.orders, o)
		s.give(o)
		s.post(s.tickets[len(s.tickets)-1])
	}
}

// give lets a customer into an order's room, by a token's claim or by adding them by name.
func (s *shop) give(o *order) {
	if o.ended {
		return
	}
	customer := anyOf(s, customers)
	if !o.id.IsZero() && s.rng.IntN(3) == 0 {
		n := s.current()
		room, err := n.FindRoom(o.name)
		if s.allowed(err) {
			_, err = roomadmin.AdminSetMember(s.t.Context(), n.Engine, engine.TheOperator, room, engine.DerivedID("user", customer), engine.RoleMember)
			s.must(err)
			s.note("the backend adds %s to %s, which is %s", customer, o.name, room)
			if room != o.id {
				s.must(errors.New("that is another room"))
			}
			o.given[customer] = true
			if !o.keyed { // else the room may have another name
				s.tickets = append(s.tickets, ticket{customer, s.token(customer), o})
				return
			}
		}
	}
	s.note("%s receives a token for %s", customer, o.name)
	o.given[customer] = true
	s.tickets = append(s.tickets, ticket{customer, s.token(customer, o.name), o})
}

// change retitles, renames or deletes an order's room, or removes a customer from it.
func (s *shop) change(o *order) {
	if o.ended {
		return
	}
	n, ctx, text := s.current(), s.t.Context(), fmt.Sprint("bike-", s.steps)
	s.tick()
	defer s.tick()
	var err error
	switch s.rng.IntN(4) {
	case 0:
		_, err = roomadmin.AdminUpdateRoom(ctx, n.Engine, engine.TheOperator, o.id, engine.RoomChange{Title: &text})
		text = "gets a title"
	case 1:
		_, err = roomadmin.AdminUpdateRoom(ctx, n.Engine, engine.TheOperator, o.id, engine.RoomChange{Name: &text})
		o.ended, text = !o.keyed, "is renamed"
	case 2:
		_, err = roomadmin.AdminDeleteRoom(ctx, n.Engine, engine.TheOperator, o.id)
		o.ended, text = true, "is deleted"
	default:
		if customer := anyOf(s, customers); s.appMode || o.keyed { // elsewhere a token joins again
			_, err = roomadmin.AdminSetMember(ctx, n.Engine, engine.TheOperator, o.id, engine.DerivedID("user", customer), engine.RoleNone)
			delete(o.given, customer)
			text = "loses " + customer
		}
	}
	s.note("%s (%s) %s", o.name, o.id, text)
	s.must(err)
}

// meddle has a customer create, rename, open, fill or delete a room of their own.
func (s *shop) meddle() {
	n, ctx, name := anyOf(s, s.nodes), s.t.Context(), s.anyName()
	if len(s.traps) == 0 || s.rng.IntN(3) == 0 {
		owner, private := anyOf(s, customers), s.rng.IntN(3) > 0
		v, _, err := rooms.CreateRoom(ctx, n.Engine, n.Identify(s.token(owner)), rooms.NewRoom{Name: name, Private: private})
		if s.allowed(err) {
			s.note("%s creates %s as %s, private %v", owner, name, v.ID, private)
			s.traps = append(s.traps, trap{owner, v.ID})
			if s.appMode {
				s.must(errors.New("app mode allows that"))
			}
		}
		return
	}
	t := recentOf(s, s.traps)
	who := n.Identify(s.token(t.owner))
	var err error
	switch s.rng.IntN(6) {
	case 0, 1:
		_, _, err = rooms.UpdateRoom(ctx, n.Engine, who, t.id, engine.RoomChange{Name: &name})
	case 2:
		_, _, err = rooms.UpdateRoom(ctx, n.Engine, who, t.id, engine.RoomChange{Private: new(bool)})
		name = "public"
	case 3:
		_, err = rooms.DeleteRoom(ctx, n.Engine, who, t.id)
		name = "deleted"
	default:
		victim := anyOf(s, customers)
		if victim == t.owner {
			return
		}
		_, err = rooms.SetMember(ctx, n.Engine, who, t.id, engine.DerivedID("user", victim), engine.RoleMember)
		name = "with " + victim
	}
	if s.allowed(err) {
		s.note("the room %s of %s is now %s", t.id, t.owner, name)
	}
}

// post has a customer post to an order by its name, and checks who can read that.
func (s *shop) post(t ticket) {
	n, ctx, meant := anyOf(s, s.nodes), s.t.Context(), t.order
	if !strings.Contains(t.token, meant.name) {
		n = s.current() // without a claim, the client sends the backend's Klatch-Position
	}
	who := n.Identify(t.token)
	room, err := n.FindRoomOf(who, meant.name)
	if meant.id.IsZero() {
		s.must(err)
		meant.id = room
	}
	var m engine.Message
	if err == nil {
		m, _, err = n.Post(ctx, who, engine.NewMessage{Room: room, Body: "my address"})
	}
	s.note("%s posts to %s (%s), which is %s: %v", t.customer, meant.name, meant.id, room, err)
	if !s.allowed(err) {
		if s.refused++; (s.appMode || meant.keyed) && !meant.ended && meant.given[t.customer] && t == s.tickets[len(s.tickets)-1] {
			s.must(errors.New("nothing may keep the newest token from its room"))
		}
		return
	}
	s.arrived++
	// The backend may have reused the name, and given that room to the customer too.
	if i := slices.IndexFunc(s.orders, func(o *order) bool { return o.id == room }); i >= 0 && s.orders[i].name == meant.name {
		meant = s.orders[i]
	}
	if room != meant.id {
		s.must(errors.New("the post is in another room"))
	}
	n = s.current()
	for _, customer := range customers {
		_, err := n.Message(n.Identify(s.token(customer)), room, m.ID)
		if s.allowed(err) && !meant.given[customer] {
			s.must(fmt.Errorf("%s reads it", customer))
		}
	}
}
