package engine_test

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/klatch-chat/klatch/engine"
)

// askedPeers is a cluster whose nodes say what they have, while the test decides what arrives.
type askedPeers struct {
	*electedPeers
	nodes []*node
}

func (p *askedPeers) Latest(context.Context) (all engine.Position, enough bool) {
	for _, n := range p.nodes {
		all = all.Merge(n.Position())
	}
	return all, true
}

// orderTest has a consumer on one node, and a room in which three other nodes write.
type orderTest struct {
	*recorder
	owner *node
	peers *askedPeers
	ann   *engine.Identity
	room  engine.ID
}

func newOrderTest(t *testing.T) *orderTest {
	o := &orderTest{recorder: &recorder{t: t}, peers: &askedPeers{electedPeers: &electedPeers{peers: newPeers()}}}
	o.owner = openNode(t, func(c *engine.Config) { c.Peers = o.peers })
	o.peers.owner.Store(uint64(o.owner.store.Origin()))
	o.ann = o.owner.AddUser("ann")
	o.room = o.owner.AddRoom("hall", o.ann)
	for range 3 {
		n := openNode(t)
		n.give(eventsOf(t, o.owner))
		o.owner.give(eventsOf(t, n))
		o.peers.nodes = append(o.peers.nodes, n)
		o.peers.set(func() { o.peers.expected[n.store.Origin()] = true })
	}
	o.start()
	return o
}

func (o *orderTest) start() {
	var err error
	o.stop, err = o.owner.Consume(engine.Consumer{Name: "test", Kinds: []engine.Kind{engine.KindPosted, engine.KindEdited}, Ordered: true, Handle: o.handle})
	noError(o.t, err)
	o.expect(0)
	time.Sleep(2 * time.Second)
}

func TestOrderedConsumerWaitsForOvertakenEvents(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		o := newOrderTest(t)
		a, b := o.peers.nodes[0], o.peers.nodes[1]
		ask := func(answer engine.NewMessage, replies bool) {
			question := a.AddPost(o.ann, o.room, "question")
			b.give(eventsOf(t, a))
			if replies {
				answer.ReplyTo = question.ID
			}
			_, _, err := b.Post(bg, o.ann, answer)
			noError(t, err)
			o.owner.give(eventsOf(t, b))
		}
		ask(engine.NewMessage{Room: o.room, Body: "answer"}, false)
		o.expect(30 * time.Second)
		o.owner.give(eventsOf(t, a))
		o.expect(0, "question", "answer")

		// Nobody can send the question now. Only a reply names what it must wait for.
		o.peers.set(func() { clear(o.peers.expected) })
		ask(engine.NewMessage{Room: o.room, Body: "reply"}, true)
		o.expect(30 * time.Second)
		o.owner.give(eventsOf(t, a))
		o.expect(0, "question", "reply")
		ask(engine.NewMessage{Room: o.room, Body: "answer"}, false)
		o.expect(0, "answer")
		o.owner.give(eventsOf(t, a))
		o.expect(0, "question")
	})
}

// Posts spread at random, and calls fail. Each post must follow all that its
// node had.
func TestOrderedConsumerKeepsCausalOrder(t *testing.T) {
	t.Parallel()
	for seed := range uint64(3) {
		synctest.Test(t, func(t *testing.T) {
			o, random, failures := newOrderTest(t), rand.New(rand.NewPCG(seed, 1)), rand.New(rand.NewPCG(seed, 2))
			o.failWith(func(string) error {
				if failures.IntN(5) == 0 {
					return errDown
				}
				return nil
			})
			all := append(slices.Clone(o.peers.nodes), o.owner)
			after := map[string][]engine.Message{}
			for i := range 60 {
				n := all[random.IntN(len(all))]
				page, err := n.store.History(o.room, engine.Range{Limit: 200}, engine.ID{})
				noError(t, err)
				after[n.AddPost(o.ann, o.room, fmt.Sprint(i)).Body] = page.Items
				for range 3 {
					all[random.IntN(len(all))].give(eventsOf(t, all[random.IntN(len(all))]))
				}
				time.Sleep(time.Duration(random.IntN(300)) * time.Millisecond)
			}
			for _, n := range all {
				o.owner.give(eventsOf(t, n))
			}
			time.Sleep(10 * time.Minute)
			o.stop()
			if len(o.got) != len(after) {
				t.Fatalf("seed %d: %d of %d posts are handled", seed, len(o.got), len(after))
			}
			for i, body := range o.got {
				for _, m := range after[body] {
					if !slices.Contains(o.got[:i], m.Body) {
						t.Fatalf("seed %d: post %s is handled before %s", seed, body, m.Body)
					}
				}
			}
		})
	}
}

func TestOrderedConsumerRetries(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		o := newOrderTest(t)
		o.failWith(func(body string) error {
			if body == "0" {
				return &engine.Error{Code: engine.CodeUnavailable, RetryAfter: 5 * time.Minute}
			}
			return nil
		})
		var want []string
		for i := range 600 { // more than one queue holds
			time.Sleep(time.Millisecond)
			want = append(want, []*node{o.owner, o.peers.nodes[0]}[i%2].AddPost(o.ann, o.room, fmt.Sprint(i)).Body)
		}
		o.owner.give(eventsOf(t, o.peers.nodes[0]))
		o.failWith(nil)
		o.expect(4 * time.Minute)
		o.expect(2*time.Minute, want...)
		o.stop()
		o.start()
		o.expect(time.Minute)
	})
}

func TestConsumerInRecords(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		n := openNode(t)
		ann := n.AddUser("ann")
		hall, other := n.AddRoom("hall", ann), n.AddRoom("other", ann)
		update := func(change func(*engine.Update, string) error, name string) {
			_, err := n.Update(bg, func(u *engine.Update) error { return change(u, name) })
			noError(t, err)
		}
		s := &recorder{t: t}
		c := engine.Consumer{
			Name: "test", Kinds: []engine.Kind{engine.KindPosted}, Rooms: func(room engine.ID) bool { return room == hall },
			Paused: true, Handle: s.handle,
		}
		backlog := func(want uint64) {
			t.Helper()
			if got, err := n.Backlog(c); got != want || err != nil {
				t.Errorf("backlog %d, %v; want %d", got, err, want)
			}
		}
		n.AddPost(ann, hall, "before")
		update((*engine.Update).AddConsumer, "test")
		n.AddPost(ann, hall, "one")
		n.AddPost(ann, other, "elsewhere")
		stop, err := n.Consume(c)
		noError(t, err)
		s.expect(time.Minute)
		if backlog(1); !n.Stats().Consumers[0].Owner {
			t.Error("a paused consumer has no owner, so a restored node would skip its backlog")
		}
		stop()
		c.Paused = false
		stop, err = n.Consume(c)
		noError(t, err)
		s.expect(time.Minute, "one")
		backlog(0)

		n.AddPost(ann, hall, "two")
		s.expect(0, "two")
		update((*engine.Update).RemoveConsumer, "test")
		stop() // with a checkpoint due
		if left, err := n.store.Records(engine.ID{}, "consumer"); len(left) > 0 || err != nil {
			t.Errorf("a removed consumer leaves %v, %v", left, err)
		}

		s = n.consume(t, engine.KindPosted)
		update((*engine.Update).RemoveConsumer, "test")
		s.expect(time.Minute)
		n.AddPost(ann, hall, "three")
		s.expect(0, "three")
	})
}

func TestWatchRecords(t *testing.T) {
	t.Parallel()
	n, peer := openNode(t), openNode(t)
	watched, other := engine.RecordType[int]{Name: "watched", Secret: true}, engine.RecordType[int]{Name: "other"}
	changed, stop := watched.Watch(n.Engine)
	set := func(on *node, typ engine.RecordType[int], want bool) {
		t.Helper()
		_, err := on.Update(bg, func(u *engine.Update) error { return typ.Set(u, engine.RecordOwner{}, "key", 1) })
		noError(t, err)
		if n.give(eventsOf(t, peer)); (len(changed) > 0) != want {
			t.Fatalf("%s: woken is not %t", typ.Name, want)
		} else if want {
			<-changed
		}
	}
	set(n, other, false)
	set(n, watched, true)
	set(peer, watched, true)
	stop()
	set(n, watched, false)
}
