package erasure

import (
	"context"
	"errors"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
)

const period = 10 * time.Minute

func TestOrdersFollowChanges(t *testing.T) {
	simulate(t, period, func(t *testing.T, n *node) {
		for range 3 { // restarts neither hasten nor postpone the first order
			n.sleep(3 * time.Minute)
			n.wantPasses(0, "within the first period")
			n.restart(0)
		}
		n.sleep(2 * time.Minute)
		n.wantPasses(1, "after the first period")
		idle := n.Position()
		n.sleep(3 * period)
		n.restart(0)
		n.sleep(3 * period)
		if n.wantPasses(1, "without changes"); !n.Position().Equal(idle) || n.service.Stats().Pending != 0 {
			t.Errorf("an idle node has written %d events: %+v", n.Position().Behind(idle), n.service.Stats())
		}
		_, err := holdRoom(t.Context(), n.call(n.admin, n.room), NewHold{})
		n.must(err)
		n.sleep(2 * orderPoll)
		n.wantPasses(2, "after a change")
		_, err = releaseRoom(t.Context(), n.call(n.admin, n.room), feature.None{})
		n.must(err)
		n.sleep(period / 2)
		n.wantPasses(2, "before the next order is due")
		n.sleep(period)
		n.wantPasses(3, "after a hold was lifted")
	})
}

func TestOrderFromTheFuturePostponesNothing(t *testing.T) {
	simulate(t, period, func(t *testing.T, n *node) {
		n.restart(duration(year))
		n.order()
		n.sleep(time.Minute)
		n.restart(-duration(year))
		n.post(n.room)
		n.sleep(2 * orderPoll)
		n.wantPasses(2, "after the clock was corrected")
		n.post(n.room)
		n.sleep(period / 2)
		n.wantPasses(2, "before the next order is due")
	})
}

func TestOrdersNeedAMajority(t *testing.T) {
	simulate(t, period, func(t *testing.T, n *node) {
		n.sleep(2 * orderPoll)
		n.setPeers(awayPeer)
		n.sleep(3 * period)
		if n.wantPasses(0, "with half of the members"); n.service.Stats().Pending < period {
			t.Errorf("nothing would alert: %+v", n.service.Stats())
		}
		n.setPeers(awayPeer, leader) // which orders nothing
		n.sleep(period / 2)
		n.wantPasses(1, "with a majority")
	})
}

func TestErasureContinuesAfterAFailure(t *testing.T) {
	simulate(t, 0, func(t *testing.T, n *node) {
		want := func(state, problem string) {
			t.Helper()
			stored, _, err := reports.Get(n.Storage, server, n.service.self)
			if got := n.status().Nodes[0]; err != nil || got.State != state || got.Error != problem || stored.State != state {
				t.Fatalf("%+v, and for other nodes %+v, %v", got, stored, err)
			}
		}
		n.sleep(period)
		n.wantPasses(0, "without a schedule")
		n.locked(func() { n.failure = errors.New("the bucket refuses") })
		n.order()
		n.sleep(period)
		want(StateFailed, "the bucket refuses")
		n.locked(func() { n.failure = &engine.Error{Code: engine.CodeUnavailable, Message: "no NATS"} })
		n.restart(0) // the store has finished, but the next step has not
		n.sleep(time.Minute)
		if want(StateWaiting, n.failure.Error()); n.service.Stats().Pending < period {
			t.Errorf("a restart has reset the alert: %+v", n.service.Stats())
		}
		n.locked(func() { n.failure = nil })
		n.sleep(time.Minute)
		want(StateDone, "")
		n.restart(0)
		n.sleep(period)
		want(StateDone, "")
		if n.wantPasses(1, "at the end"); n.service.Stats().Pending != 0 || n.service.Stats().Age < period {
			t.Errorf("%+v", n.service.Stats())
		}
	})
}

func TestLateEventErasesAgain(t *testing.T) {
	simulate(t, 0, func(t *testing.T, n *node) {
		m := n.post(n.room)
		n.sleep(time.Second)
		n.order()
		n.sleep(time.Minute)
		n.wantPasses(1, "after the order")
		late := &engine.Event{Origin: 7, Seq: 1, Stamp: m.ID.Stamp() + 1, Kind: engine.KindDeleted, Room: n.room, Payload: &engine.Deleted{Message: m.ID}}
		var err error
		late.Data, err = n.Storage.EncodePayload(late.Payload)
		n.must(err)
		_, err = n.Apply(t.Context(), []*engine.Event{late})
		n.must(err)
		n.sleep(time.Minute)
		n.wantPasses(2, "after a deletion from a node that was away")
	})
}

func TestStatusOfMembers(t *testing.T) {
	simulate(t, 0, func(t *testing.T, n *node) {
		n.setPeers(awayPeer, leader)
		_, err := n.Update(t.Context(), func(u *engine.Update) error {
			earlier := progress{Order: engine.MakeID(1, 1), State: StateDone}
			return errors.Join(reports.Set(u, server, "gone", earlier), reports.Set(u, server, awayPeer.ID, earlier), reports.Set(u, server, leader.ID, earlier))
		})
		n.must(err)
		n.order()
		n.sleep(time.Minute)
		var states []string
		for _, m := range n.status().Nodes {
			states = append(states, m.State)
		}
		if want := []string{StateDone, StateAway, StateWaiting}; !slices.Equal(states, want) {
			t.Errorf("states are %v, want %v", states, want)
		}
		if left, err := reports.List(n.Storage, server); err != nil || len(left) != 3 {
			t.Errorf("the reports after an order: %+v, %v", left, err)
		}
	})
}

// stubPeers answer Latest as the test says.
type stubPeers struct{ ahead, silent atomic.Bool }

func (*stubPeers) Published([]*engine.Event)  {}
func (*stubPeers) Accepting() error           { return nil }
func (*stubPeers) Present([]engine.Presence)  {}
func (*stubPeers) Relay(any)                  {}
func (*stubPeers) Expects(engine.Origin) bool { return true }
func (*stubPeers) Ready() bool                { return true }

func (*stubPeers) Await(_ uint64, done func(engine.Durability, error)) {
	done(engine.DurableLocal, nil)
}

func (s *stubPeers) Latest(context.Context) (p engine.Position, enough bool) {
	if s.ahead.Load() {
		p = p.With(7, 1)
	}
	return p, !s.silent.Load()
}

// The events that a node lacks may include a hold.
func TestErasureWaitsUntilCaughtUp(t *testing.T) {
	simulate(t, 0, func(t *testing.T, n *node) {
		peers := &stubPeers{}
		n.cluster = peers
		n.restart(0)
		want := func(state string, passes int, when string) {
			t.Helper()
			n.sleep(time.Minute)
			if n.wantPasses(passes, when); n.service.current().State != state {
				t.Fatalf("%s: %+v", when, n.service.current())
			}
		}
		peers.ahead.Store(true)
		n.order()
		want(StateWaiting, 0, "behind a peer")
		peers.ahead.Store(false)
		want(StateDone, 1, "after catching up")

		peers.silent.Store(true)
		n.setPeers(awayPeer, Member{ID: "z2"})
		for _, o := range []struct {
			origin   engine.Origin
			explicit bool
		}{{7, true}, {n.Storage.Origin(), false}} {
			_, err := n.Update(t.Context(), func(u *engine.Update) error {
				return orders.Set(u, server, "", order{engine.MakeID(n.Newest()+1, o.origin), n.service.now(), o.explicit})
			})
			n.must(err)
			want(StateWaiting, 1, "cut off, with an order that nobody gave here")
		}
		n.order()
		want(StateDone, 2, "cut off, with an administrator's order")
	})
}
