package nemesis

import (
	"context"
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

// strikes carries out faults on a fleet.
type strikes struct {
	fleet     *fleet
	warden    *warden
	sessions  []*session
	archivist *archivist // nil: the binary cannot erase
	migrator  *migrator  // nil: it cannot import
	staff     *staff     // nil: it has no moderators
	strict    bool       // see Config.strict
}

// strike does one fault from its beginning to its healing. An error is a node
// that did not come back as it should.
func (s *strikes) strike(ctx context.Context, f Fault) error {
	if slices.Contains(brokerTroubles, f.Trouble) {
		return s.strikeBroker(ctx, f)
	}
	if slices.Contains(clusterTroubles, f.Trouble) {
		return s.strikeCluster(ctx, f)
	}
	n := s.fleet.nodes[f.Victim]
	switch f.Trouble {
	case Kill:
		return s.away(ctx, n, f.For, n.kill)
	case cutOff:
		return s.cutOff(ctx, n, f)
	case staging:
		return s.runStaging(ctx, f)
	case bucketDown, bucketFull, bucketSlow:
		return s.failBucket(ctx, f)
	case killErasing:
		if s.archivist == nil {
			return s.away(ctx, n, f.For, n.kill)
		}
		return s.away(ctx, n, f.For, func() error { return s.archivist.killErasing(ctx, n) })
	case killImporting:
		return s.away(ctx, n, f.For, func() error { return s.migrator.killImporting(ctx, n) })
	case Wipe:
		return s.loseDisk(ctx, n, f.For, func() error { s.warden.lastWrite(ctx, n); return n.kill() })
	case replaceAll:
		return s.replaceAll(ctx)
	case lateJoin:
		return s.lateJoin(ctx, n, f)
	case truncated, flipped:
		return s.damage(ctx, f)
	case nearlyFull:
		return s.disturb(ctx, n, f.For, Disturbance{Disk: diskLow}, func() { s.relay(ctx, f) })
	case backedUp:
		return s.backUp(ctx, n, f)
	case Strand: // what it acknowledges alone goes with it
		s.network(f, Rule{Drop: true}, Rule{Drop: true})
		retry.Sleep(ctx, f.For)
		return s.loseDisk(ctx, n, 0, func() error { defer s.network(f, Rule{}, Rule{}); return n.kill() })
	case marooned:
		return s.maroon(ctx, n, f)
	case Rewind:
		return s.rewind(ctx, f)
	case Hidden, Caged: // a restart, so that all connections are made anew
		// Without a link the node may know that it is behind, and is then not ready until the firewall opens.
		return errors.Join(n.drain(), s.whileDisturbed(ctx, f, searchTime+f.For, func() error { return n.start(ctx) }))
	case behind:
		return s.restartBehind(ctx, n, f)
	case copied:
		return s.runCopy(ctx, n, f)
	case Drain:
		return s.away(ctx, n, f.For, n.drain)
	case Rolling:
		return s.rolling(ctx, f.For)
	case Replace:
		return s.away(ctx, n, f.For, func() error { return s.leave(ctx, n) })
	case Pause:
		if err := n.signal(syscall.SIGSTOP); err != nil {
			return err
		}
		retry.Sleep(ctx, f.For)
		return n.signal(syscall.SIGCONT)
	case Skew:
		return s.disturb(ctx, n, f.For, Disturbance{SkewMS: f.Skew.Milliseconds()}, func() {})
	case BadDisk:
		return s.disturb(ctx, n, f.For, Disturbance{Disk: diskSlow, SlowMS: f.Sync.Milliseconds()}, func() {})
	case Full:
		return s.full(ctx, n, f)
	}
	return s.whileDisturbed(ctx, f, f.For, func() error {
		if s.staff != nil && f.cuts() {
			s.staff.change(ctx, f)
		}
		return nil
	})
}

// searchTime is how long a starting node looks for its peers.
const searchTime = 5 * time.Second

// away ends a node, waits, and starts it again.
func (s *strikes) away(ctx context.Context, n *node, d time.Duration, end func() error) error {
	err := end()
	retry.Sleep(ctx, d)
	if n.alive() { // it would not end, and that is in err
		err = errors.Join(err, n.kill())
	}
	return errors.Join(err, n.start(ctx))
}

// loseDisk ends a node and its disk. What starts in its place is another member.
func (s *strikes) loseDisk(ctx context.Context, n *node, d time.Duration, end func() error) error {
	if s.fleet.brokers != nil { // no operator has to remove the old one
		return s.away(ctx, n, d, func() error { return errors.Join(end(), n.wipe()) })
	}
	old, err := n.self(ctx)
	if err != nil {
		return err
	}
	err = s.away(ctx, n, d, func() error { return errors.Join(end(), n.wipe()) })
	return errors.Join(err, s.fleet.forget(ctx, n, old.Node))
}

// replaceAll replaces every node with an empty one, each as soon as the one before is ready.
func (s *strikes) replaceAll(ctx context.Context) error {
	for _, n := range s.fleet.nodes {
		if err := s.loseDisk(ctx, n, 0, n.drain); err != nil {
			return err
		}
	}
	return nil
}

// lateJoin replaces a node with an empty one that cannot reach its peers at first. Meanwhile it
// must not reject a valid token.
func (s *strikes) lateJoin(ctx context.Context, n *node, f Fault) error {
	var cut sync.WaitGroup
	defer cut.Wait()
	return s.loseDisk(ctx, n, 0, func() error {
		s.network(f, Rule{Drop: true}, Rule{Drop: true})
		cut.Go(func() {
			defer s.network(f, Rule{}, Rule{})
			ctx, cancel := context.WithTimeout(ctx, f.For)
			defer cancel()
			for ; ctx.Err() == nil; retry.Sleep(ctx, 250*time.Millisecond) {
				if a, _ := n.call(ctx, request{method: http.MethodGet, path: "/me", token: s.warden.token}); a.status == http.StatusUnauthorized {
					s.warden.rec.ejected(fmt.Sprintf("node %d returned 401 at %s, before it had joined", n.index, s.warden.rec.now()))
				}
			}
		})
		return n.kill()
	})
}

// rewind gives a node its disk back as it was some time ago. The node starts while the others
// are out of reach, so that nobody tells it what it has lost, and it writes.
func (s *strikes) rewind(ctx context.Context, f Fault) error {
	n, snapshot := s.fleet.nodes[f.Victim], s.fleet.nodes[f.Victim].data()+".snapshot"
	err := s.away(ctx, n, 0, func() error {
		return errors.Join(n.drain(), os.RemoveAll(snapshot), os.CopyFS(snapshot, os.DirFS(n.data())))
	})
	if err != nil {
		return err
	}
	retry.Sleep(ctx, f.For)
	s.network(f, Rule{Drop: true}, Rule{Drop: true})
	defer s.network(f, Rule{}, Rule{})
	if s.fleet.brokers != nil { // a stateless node may wait for the brokers before it is ready
		defer time.AfterFunc(f.For, func() { s.network(f, Rule{}, Rule{}) }).Stop()
	}
	if s.strict { // a node that is cut off is not ready
		defer time.AfterFunc(searchTime+f.For, func() { s.network(f, Rule{}, Rule{}) }).Stop()
	}
	err = s.away(ctx, n, 0, func() error { return errors.Join(n.kill(), n.wipe(), os.Rename(snapshot, n.data())) })
	retry.Sleep(ctx, f.For)
	return err
}

// rolling restarts every node, as an operator does with a new version: the next
// one only when the one before is ready.
func (s *strikes) rolling(ctx context.Context, d time.Duration) error {
	for _, n := range s.fleet.nodes {
		if err := s.away(ctx, n, d/time.Duration(len(s.fleet.nodes)), n.drain); err != nil {
			return err
		}
	}
	return nil
}

// leave has a node leave for good. What comes after in its place has a new disk.
// The command may refuse while a peer has a fault, but then the node has to stay.
func (s *strikes) leave(ctx context.Context, n *node) error {
	ctx, cancel := context.WithTimeout(ctx, transferTimeout)
	defer cancel()
	s.warden.lastWrite(ctx, n)
	err := poll(ctx, time.Second, func() error {
		_, err := n.command(ctx, "cluster", "leave")
		if err != nil && !n.alive() {
			return final{fmt.Errorf("node %d ended although its leave failed: %w", n.index, err)}
		}
		return err
	})
	if err != nil {
		return err
	}
	if err := n.ended(ctx); err != nil {
		return err
	}
	return n.wipe()
}

// disturb applies a disturbance for a time, and then until check has returned.
func (s *strikes) disturb(ctx context.Context, n *node, d time.Duration, what Disturbance, check func()) error {
	if err := what.write(n.control()); err != nil {
		return err
	}
	retry.Sleep(ctx, d)
	check()
	return Disturbance{}.write(n.control())
}

// full fills the disk and then makes room again. A node whose write failed
// before it saw that there was no space takes none until it is started again.
func (s *strikes) full(ctx context.Context, n *node, f Fault) error {
	err := s.disturb(ctx, n, f.For, Disturbance{Disk: diskFull, GraceMS: f.Grace.Milliseconds()}, func() {
		if len(s.fleet.nodes) > 1 {
			s.warden.expect(ctx, f, func() error { return s.withdrawn(ctx, n) })
		}
	})
	if err != nil {
		return err
	}
	timeout := 3 * time.Second
	if f.Grace > 0 {
		timeout = reactionTimeout
	}
	ctx2, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	if err := s.warden.writable(ctx2, n); err == nil || ctx.Err() != nil {
		return nil
	}
	if f.Grace > 0 {
		return fmt.Errorf("node %d had time to see that its disk was full, and takes no writes when there is room again", n.index)
	}
	return s.away(ctx, n, 0, n.drain)
}

// withdrawn returns an error while a node serves history or has a session.
func (s *strikes) withdrawn(ctx context.Context, n *node) error {
	r := roomRequest(http.MethodGet, s.warden.marks, "/messages", nil)
	r.token = s.warden.token
	if a, err := n.call(ctx, r); a.status != http.StatusServiceUnavailable {
		return errors.Join(fmt.Errorf("history returns %d, not 503", a.status), err)
	}
	for _, session := range s.sessions {
		if session.see("").node == n.index {
			return fmt.Errorf("the session of user %d stays on it", session.user.index)
		}
	}
	return nil
}

// rules are those of a fault of the network: from the victim, and to it.
func (f Fault) rules() (out, in Rule) {
	cut := Rule{Drop: true}
	switch f.Trouble {
	case Deaf:
		return Rule{}, cut
	case Mute:
		return cut, Rule{}
	case Hidden:
		return Rule{}, Rule{Closed: true}
	case Caged:
		return Rule{Closed: true}, Rule{}
	case Slow, Lossy, narrow, behind:
		return f.Rule, f.Rule
	}
	return cut, cut
}

// network sets the rules between the victim and all other nodes and brokers.
func (s *strikes) network(f Fault, out, in Rule) {
	s.warden.rec.endOutage(f.Victim)
	if s.fleet.brokers != nil && f.Trouble != Unlink && (out.Drop || in.Drop) {
		defer s.warden.rec.beginOutage(f.Victim)
	}
	for _, other := range s.fleet.sites() {
		if other != f.Victim && (f.Trouble != Unlink || other == f.Other) {
			s.fleet.network.Set(f.Victim, other, out)
			s.fleet.network.Set(other, f.Victim, in)
		}
	}
}

// writable waits until a node takes a write.
func (w *warden) writable(ctx context.Context, n *node) error {
	return poll(ctx, 250*time.Millisecond, func() error {
		a, err := n.call(ctx, request{method: http.MethodPatch, path: "/me", token: w.token, body: map[string]string{"display_name": "Warden"}})
		if err == nil && a.status >= 300 {
			err = fmt.Errorf("%d %s", a.status, a.code)
		}
		return err
	})
}

// revive makes everything as it should be after a round that failed, so that
// the next one means something.
func (s *strikes) revive(ctx context.Context) error {
	var errs []error
	for _, i := range s.fleet.sites() {
		for _, j := range s.fleet.sites() {
			s.fleet.network.Set(i, j, Rule{})
		}
	}
	if s.fleet.brokers != nil {
		errs = append(errs, s.fleet.brokers.revive(ctx))
	}
	for _, n := range s.fleet.nodes {
		errs = append(errs, Disturbance{}.write(n.control()))
		if n.alive() {
			errs = append(errs, n.signal(syscall.SIGCONT))
		} else {
			errs = append(errs, n.start(ctx))
		}
	}
	return errors.Join(errs...)
}
