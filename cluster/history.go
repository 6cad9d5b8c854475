package cluster

import (
	"errors"
	"net"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/restore/rewindmark"
)

// This file keeps old members from undoing a restore to an earlier time. The restored node has a mark,
// its own ID, and passes it to the nodes that join. A node with a mark refuses a peer that has further
// events and has never been part of the restored history.

const rewindRemedy = "to keep the earlier state, stop all old members, empty their data directories, and start them again. To keep the present state, do that with the restored node"

var (
	errOtherHistory = errors.New("one of the two nodes was restored to an earlier time, and the other would undo that: " + rewindRemedy)
	errTwoHistories = unavailable("a node of this cluster was restored to an earlier time, and another still has the later events. Its operator must choose: " + rewindRemedy)
)

// rewind is what a node knows about such a restore. Cluster.mu guards it.
type rewind struct {
	mark    engine.Origin // 0: there was none
	refused time.Time     // when a node of the other history was last seen
}

// conflicts reports whether a node of the other history seems to be running.
func (r rewind) conflicts(now time.Time) bool { return now.Sub(r.refused) < 2*rejoinEvery+helloTimeout }

// undoes reports whether p would bring back events that the restore of q's history has dropped.
func (p *peerInfo) undoes(q *peerInfo) bool {
	return q.Rewind != 0 && p.Rewind != q.Rewind && p.position.Seq(q.Rewind) == 0 && !isEmpty(p.position.Beyond(q.position))
}

func (p *peerInfo) conflicts(q *peerInfo) bool { return p.undoes(q) || q.undoes(p) }

// checkHistory returns an error if a related node must not exchange events with this one.
func (c *Cluster) checkHistory(p *peerInfo, address string) error {
	c.mu.Lock()
	conflict := p.conflicts(&peerInfo{hello: hello{Rewind: c.rewind.mark}, position: c.store.Position()})
	for _, l := range c.links { // an empty node must not connect the two
		conflict = conflict || c.joining.Load() && p.conflicts(l.info)
	}
	if conflict {
		c.rewind.refused = time.Now()
	}
	c.mu.Unlock()
	if !conflict {
		return nil
	}
	host, _, _ := net.SplitHostPort(address)
	if _, ok := c.reports.Allow("history " + host); ok {
		c.log.Error("refused a node with another history", "node", p.Origin, "address", address, "err", errOtherHistory)
	}
	return errOtherHistory
}

// adoptMark takes the mark of a peer before a link to it begins.
func (c *Cluster) adoptMark(p *peerInfo) error {
	c.mu.Lock()
	adopts := p.Rewind != 0 && c.rewind.mark == 0
	c.mu.Unlock()
	if !adopts {
		return nil
	}
	if err := rewindmark.Set(c.store, p.Rewind); err != nil {
		return err
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.rewind.mark = p.Rewind
	return nil
}
