package jetstream

import (
	"cmp"
	"slices"

	"github.com/klatch-chat/klatch/cluster"
	"github.com/klatch-chat/klatch/cluster/internal/peering"
	"github.com/klatch-chat/klatch/engine"
)

// Members returns this node, then the others in order of their IDs.
func (n *Node) Members() []cluster.Member {
	n.mu.Lock()
	e := n.engine // nil before Start
	n.mu.Unlock()
	have, sessions := n.store.Position(), 0
	if e != nil {
		sessions = e.Stats().Sessions
	}
	none := new(int64) // files are in the bucket
	n.mu.Lock()
	defer n.mu.Unlock()
	self := cluster.Member{
		Node: n.Node(), State: cluster.StateSelf, Address: n.Addr(), Public: peering.PublicAddr(n.cfg.Public, n.Addr()), Version: n.cfg.Version,
		Ready: n.readinessLocked() == nil, Connections: sessions, Since: n.begun, Problem: n.problemLocked(), FilesMissing: none,
		Format: n.formats().Supported(),
	}
	if n.draining {
		self.State = cluster.StateLeaving
	}
	var others []cluster.Member
	for node, p := range n.peers {
		m := cluster.Member{
			Node: node.String(), State: cluster.StateAlive, Address: p.Address, Public: peering.PublicAddr(p.Public, p.Address), Version: p.Version,
			Ready: p.Ready, Connections: p.Connections, Since: p.since, Problem: cmp.Or(p.Problem, p.fault), FilesMissing: none,
			Behind: have.Behind(p.position), Ahead: p.position.Behind(have), Format: p.Formats.Supported(), Older: p.Formats.Older(p.Version, n.formats(), n.cfg.Version),
		}
		switch {
		case p.Left:
			continue
		case p.silent:
			m.State = cluster.StateSuspect
		case p.incompatible != nil:
			m.State, m.Problem = cluster.StateJoining, p.incompatible.Error()
		case p.Draining:
			m.State = cluster.StateLeaving
		}
		others = append(others, m)
	}
	slices.SortFunc(others, func(a, b cluster.Member) int { return cmp.Compare(a.Node, b.Node) })
	return append([]cluster.Member{self}, others...)
}

// problemLocked returns what an operator should look at, or "".
func (n *Node) problemLocked() string {
	if err := cmp.Or(n.obstacleLocked(), n.displaced); err != nil {
		return err.Error()
	}
	if !n.intact() {
		return "waits for a snapshot in the bucket"
	}
	return ""
}

// Stats returns the counters that a node on NATS has in common with a member of a gossip cluster.
func (n *Node) Stats() cluster.Stats {
	s := n.tunnels.Stats()
	s.Members, s.Concern, s.Writers = map[cluster.State]int{}, engine.DurableMajority, countOrigins(n.store.Position())
	s.Dropped, s.Seeded = n.relays.Dropped.Load(), n.installed.Load()
	for _, m := range n.Members() {
		s.Members[m.State]++
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	s.Waiting, s.Waits, s.WaitTime, s.Refused = len(n.waiting.writes), n.waiting.waits, n.waiting.waited, n.waiting.refused
	return s
}

// StreamStats describes the stream, as one node sees it.
type StreamStats struct {
	Writable  bool   // the node accepts writes
	Missing   bool   // it cannot continue without events that it has not found
	Unshipped uint64 // its events that the stream has not confirmed
	Unread    uint64 // messages that it has not applied
	Bytes     uint64 // of the stream
	Failures  uint64 // to write a snapshot or trim the stream
	Damage    uint64 // signs that the stream has lost messages
	Fetched   uint64 // events taken from other nodes
}

// StreamStats returns the state of the stream.
func (n *Node) StreamStats() StreamStats {
	s := n.state()
	stats := StreamStats{
		Writable: n.Accepting() == nil, Missing: s.missing != nil, Damage: s.damage, Failures: s.failures, Fetched: n.fetchedEvents.Load(),
		Unshipped: n.store.Position().Behind(s.stored), Unread: s.end - min(s.end, s.read.Seq),
	}
	if s.info != nil {
		stats.Bytes = s.info.State.Bytes
	}
	return stats
}
