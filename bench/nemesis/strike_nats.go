package nemesis

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"os"
	"slices"
	"sync"
	"syscall"
	"time"

	"github.com/klatch-chat/klatch/internal/lib/retry"
)

// lasting is the time from which the fault of one broker stays until all nodes accept writes again.
// Shorter ones end during an election.
const lasting = 5 * time.Second

// strikeBroker carries out one of brokerTroubles.
func (s *strikes) strikeBroker(ctx context.Context, f Fault) error {
	b := s.fleet.brokers
	leader, err := b.leader(ctx)
	if err != nil {
		return err
	}
	victim := (leader + f.Victim) % brokerCount
	switch f.Trouble {
	case badReplica:
		return s.damageReplica(ctx, f, leader, victim)
	case brokerKill:
		b.Kill(victim)
	case brokerWipe:
		b.Kill(victim)
		err = os.RemoveAll(b.Data(victim))
	case brokerPause:
		err = b.Pause(victim)
	case brokerSlow:
		s.setBroker(victim, f.Rule, true, true)
	default:
		brokers, nodes := f.Trouble != brokerHidden, f.Trouble != brokerIsolate
		s.setBroker(victim, Rule{Drop: true}, brokers, nodes)
	}
	if retry.Sleep(ctx, f.For); f.For >= lasting {
		s.warden.expect(ctx, f, func() error { return s.warden.allWrite(ctx) })
	}
	s.setBroker(victim, Rule{}, true, !slices.Contains(besideNodes, f.Trouble))
	return errors.Join(err, b.revive(ctx))
}

// setBroker sets a rule in both directions between a broker and the other brokers, the nodes, or both.
func (s *strikes) setBroker(i int, r Rule, brokers, nodes bool) {
	b := s.fleet.brokers
	for _, site := range s.fleet.sites() {
		if isBroker := site >= b.first; site != b.site(i) && (isBroker && brokers || !isBroker && nodes) {
			s.fleet.network.Set(b.site(i), site, r)
			s.fleet.network.Set(site, b.site(i), r)
		}
	}
}

// cutOff cuts a node from all brokers, but not from its peers. It must dismiss its clients, and
// return 503 until it has what was written meanwhile (I11).
func (s *strikes) cutOff(ctx context.Context, n *node, f Fault) error {
	w := s.warden
	set := func(r Rule) {
		for i := range brokerCount {
			s.fleet.network.Set(n.index, s.fleet.brokers.site(i), r)
			s.fleet.network.Set(s.fleet.brokers.site(i), n.index, r)
		}
	}
	refuses := func() error {
		if n.ready(ctx) == nil {
			return errors.New("it is ready")
		}
		return s.withdrawn(ctx, n)
	}
	set(Rule{Drop: true})
	w.rec.beginOutage(n.index)
	var missed *Op
	w.expect(ctx, f, func() error {
		if missed, _, _ = w.postOnce(ctx, s.fleet.other(n.index)); missed.Outcome != Done {
			return fmt.Errorf("node %d accepts no post: %s", missed.Node, missed.Why)
		}
		return nil
	})
	w.expect(ctx, f, refuses)
	retry.Sleep(ctx, f.For)
	if err := refuses(); err != nil {
		w.unhealthy(f, err)
	}
	w.rec.endOutage(n.index)
	set(Rule{})
	w.expect(ctx, f, func() error {
		a, err := n.get(ctx, "/rooms/"+missed.Room+"/messages/"+missed.Message, w.token, nil)
		if a.status == http.StatusNotFound {
			return final{fmt.Errorf("it serves before it has caught up: %w", err)}
		}
		return err
	})
	return n.awaitReady(ctx)
}

// strikeCluster carries out one of clusterTroubles.
func (s *strikes) strikeCluster(ctx context.Context, f Fault) error {
	b := s.fleet.brokers
	switch f.Trouble {
	case destroyAll:
		acknowledged := s.lastWrites(ctx)
		err := s.destroy()
		retry.Sleep(ctx, f.For)
		return errors.Join(err, s.recreate(ctx, f, acknowledged))
	case brokerRolling:
		for i := range brokerCount {
			b.Process(i).Stop(stopPatience)
			b.Kill(i)
			retry.Sleep(ctx, f.For/brokerCount)
			if err := b.revive(ctx); err != nil {
				return err
			}
		}
		return nil
	}
	var acknowledged []*Op
	if f.wipesAll() {
		acknowledged = s.lastWrites(ctx)
	}
	err := s.loseQuorum(f)
	s.warden.rec.beginOutage(allNodes)
	probing, cancel := context.WithCancel(ctx)
	defer cancel()
	var probes sync.WaitGroup
	for _, n := range s.fleet.nodes {
		probes.Go(func() { s.warden.probe(probing, n, f) })
	}
	if retry.Sleep(ctx, f.For); f.Trouble == destroyEarly {
		cancel()
	}
	probes.Wait()
	if f.wipesAll() {
		err = errors.Join(err, s.destroy())
	}
	s.warden.rec.endOutage(allNodes)
	for i := range brokerCount {
		s.setBroker(i, Rule{}, true, true)
	}
	if err = errors.Join(err, b.revive(ctx)); f.wipesAll() {
		err = errors.Join(err, s.recreate(ctx, f, acknowledged))
	}
	return err
}

// loseQuorum leaves the nodes without a majority of brokers. Where one is spared, it is f.Victim.
func (s *strikes) loseQuorum(f Fault) (err error) {
	b := s.fleet.brokers
	for i := range brokerCount {
		switch {
		case f.Trouble == allSplit:
			s.setBroker(i, Rule{Drop: true}, true, false)
		case f.Trouble == allHidden:
			s.setBroker(i, Rule{Drop: true}, false, true)
		case f.Trouble == allKilled, f.wipesAll(), f.Trouble == twoKilled && i != f.Victim:
			b.Kill(i)
		case f.Trouble == twoPaused && i != f.Victim:
			err = errors.Join(err, b.Pause(i))
		}
	}
	return err
}

// probe checks that a node without quorum refuses a post with 503, and then still serves reads.
// Sessions may see the post.
func (w *warden) probe(ctx context.Context, n *node, f Fault) {
	o, a, err := w.postOnce(ctx, n)
	if a.status != http.StatusServiceUnavailable || o.End-o.Start > refusalTimeout {
		err = errors.Join(err, fmt.Errorf("a post returns %d after %s, not 503 within %s", a.status, o.End-o.Start, refusalTimeout))
	}
	r := roomRequest(http.MethodGet, o.Room, "/messages", nil)
	r.token = w.token
	_, read := n.must(ctx, r, nil)
	if err = errors.Join(err, read, n.ready(ctx)); err != nil && ctx.Err() == nil {
		w.unhealthy(f, fmt.Errorf("node %d: %w", n.index, err))
	}
}

// postOnce posts to a room that all sessions are in. Unlike user.send, it lets other calls run meanwhile.
func (w *warden) postOnce(ctx context.Context, n *node) (o *Op, a answer, err error) {
	w.on(n, func() { o = w.newPost(w.all[0]) })
	defer w.rec.end(o)
	r := postRequest(o)
	r.token, r.timeout = w.token, reactionTimeout
	a, err = n.call(ctx, r)
	o.Node, o.Attempts, o.Level = n.index, 1, a.durability
	if o.Outcome, o.Why = classify(a, err); o.Outcome == Done {
		var m struct{ ID string }
		err = json.Unmarshal(a.body, &m)
		o.Message = m.ID
	}
	return o, a, err
}

// allWrite returns an error unless every node acknowledges a post.
func (w *warden) allWrite(ctx context.Context) error {
	return w.fleet.each(func(n *node) error {
		if o, a, _ := w.postOnce(ctx, n); o.Outcome != Done {
			return fmt.Errorf("node %d accepts no post, although two brokers work: %s %s", n.index, o.Why, a.body)
		}
		return nil
	})
}

// refusalTimeout is the six seconds that a node may take, and some for a busy machine.
const refusalTimeout = 10 * time.Second

// lastWrites signs in and posts a file on every node, and returns what was acknowledged.
// Random writes of these kinds rarely hit the last moment of a node.
func (s *strikes) lastWrites(ctx context.Context) (acknowledged []*Op) {
	for _, n := range s.fleet.nodes {
		s.warden.on(n, func() {
			if o := s.warden.signIn(ctx); o != nil {
				acknowledged = append(acknowledged, o)
			}
		})
	}
	for _, n := range s.fleet.nodes {
		if post, _ := s.warden.shareOn(ctx, n, smallFile); post != nil {
			acknowledged = append(acknowledged, post)
		}
	}
	return acknowledged
}

// destroy kills all nodes at once, and removes their directories.
func (s *strikes) destroy() error {
	for _, n := range s.fleet.nodes {
		_ = n.signal(syscall.SIGSTOP) // so that none outlives another; kill reports errors
	}
	return s.fleet.each(func(n *node) error { return errors.Join(n.kill(), n.wipe()) })
}

// recreate starts all nodes at once.
func (s *strikes) recreate(ctx context.Context, f Fault, acknowledged []*Op) error {
	return s.fleet.each(func(n *node) error { return s.startEmpty(ctx, n, f, acknowledged) })
}

// startEmpty starts a node, which must have the acknowledged writes as soon as it is ready.
func (s *strikes) startEmpty(ctx context.Context, n *node, f Fault, acknowledged []*Op) error {
	if err := n.start(ctx); err != nil {
		return err
	}
	for _, o := range acknowledged {
		r := request{method: http.MethodGet, path: "/me", token: o.token}
		if o.Kind == Post {
			if o.Attempts > 1 { // it may have another id by now
				continue
			}
			r.path, r.token = filePath(o.Message), s.warden.token
		}
		r.timeout = reactionTimeout
		if _, err := n.must(ctx, r, nil); err != nil && ctx.Err() == nil {
			s.warden.unhealthy(f, fmt.Errorf("node %d is ready without the %s that was acknowledged at %s: %w", n.index, o.Kind, o.End, err))
		}
	}
	return nil
}
