package cluster

import (
	"cmp"
	"slices"
	"time"

	"github.com/klatch-chat/klatch/cluster/internal/peering"
	"github.com/klatch-chat/klatch/engine"
)

// State is the state of a member, as this node sees it.
type State string

// The states of a member.
const (
	StateSelf    State = "self"
	StateAlive   State = "alive"   // linked
	StateJoining State = "joining" // known by gossip, not linked
	StateSuspect State = "suspect" // on NATS: does not respond
	StateDead    State = "dead"    // counts for majorities until somebody forgets it
	StateLeft    State = "left"    // stopped in an orderly way; counts for majorities too
	StateLeaving State = "leaving" // is draining: takes no new traffic
)

// Member is a node of the cluster as this one sees it.
type Member struct {
	Node        string    `json:"node"` // its origin
	State       State     `json:"state"`
	Address     string    `json:"address"` // for gossip and links
	Public      string    `json:"public"`  // for HTTP and WebSocket, behind a load balancer
	Version     string    `json:"version"`
	Ready       bool      `json:"ready"`
	Connections int       `json:"connections"`
	Behind      uint64    `json:"behind"`            // events that this node has and the member lacks
	Ahead       uint64    `json:"ahead"`             // events that the member has and this node lacks
	Since       time.Time `json:"since"`             // start of the link or, without a link, of the membership
	Problem     string    `json:"problem,omitempty"` // what an operator should look at: why there is no link, or that this node is alone

	// FilesMissing is how many files the member lacks. It is nil if that is unknown: without a
	// link, or before the member has counted.
	FilesMissing *int64 `json:"files_missing"`

	// Format is the newest store format that the member supports; 0 if that is unknown, because it does not run.
	Format int `json:"format,omitempty"`

	// Older is set if the member last ran a release that may not enforce all rules of this one.
	Older bool `json:"older,omitempty"`

	// Duplicate names both addresses if two nodes run with the member's ID, because a data directory was copied.
	Duplicate string `json:"duplicate,omitempty"`

	// Copy is set for this node if it is the copy. It then has no links, so it is wrong about the other members.
	Copy bool `json:"copy,omitempty"`
}

// Reachable reports whether this node exchanges events with the member now, or is the member.
func (m Member) Reachable() bool {
	return m.State == StateSelf || m.State == StateAlive || m.State == StateLeaving
}

// Stats holds the counters of a cluster node since New, and its present state.
type Stats struct {
	Members  map[State]int // includes this node
	Links    []LinkStats
	Origins  []OriginStats // origins of which events are missing here
	Concern  engine.Durability
	Waiting  int           // writes that are waiting for their concern
	Waits    uint64        // writes that waited
	WaitTime time.Duration // total time that they waited
	Degraded uint64        // writes answered below their concern
	Refused  uint64        // writes refused because their concern could not be reached
	Dropped  uint64        // typing and signals that the rate limit dropped
	Refusals uint64        // refused connections and packets of strangers
	Seeded   uint64        // snapshots installed
	Alone    bool          // this node was told to join others, and finds none
	Writers  int           // nodes that have ever written here, gone ones too
	Unlinked int           // live members that this node has no link to, for a known reason such as a wrong clock

	TunnelsDialled, TunnelsAccepted int    // open now
	TunnelsRefused                  uint64 // refused because the limit was reached
}

// LinkStats holds the counters of the link to one peer.
type LinkStats struct {
	Peer                       string // its origin
	BytesSent, BytesReceived   uint64
	EventsSent, EventsReceived uint64
	InFlight                   int // bytes of events sent and not yet acknowledged
	RoundTrip                  time.Duration
}

// OriginStats says how far this node is behind with the events of one origin.
type OriginStats struct {
	Origin string
	Events uint64        // known to be missing here
	Age    time.Duration // how long events have been known to be missing
}

// Members returns this node, then all other members in order of their IDs.
func (c *Cluster) Members() []Member {
	mine, sessions := c.store.Position(), c.engine.Stats().Sessions
	ready := c.Ready()
	missing, _ := c.files()
	c.mu.Lock()
	defer c.mu.Unlock()
	self := Member{
		Node: c.origin.String(), State: StateSelf, Address: c.Addr(), Public: peering.PublicAddr(c.cfg.Public, c.Addr()), Version: c.cfg.Version,
		Ready: ready, FilesMissing: missing, Connections: sessions, Since: c.begun, Format: c.formats().Supported(),
		Duplicate: c.ownDuplicateLocked(), Copy: c.twin.isCopy,
	}
	if c.draining {
		self.State = StateLeaving
	}
	if err := c.refusalLocked(); err != nil {
		self.Problem = err.Message
	} else if c.aloneLocked() {
		self.Problem = aloneProblem
	}
	var others []Member
	for o, s := range c.roster {
		if o != c.origin && !s.Left {
			others = append(others, c.memberLocked(s, mine))
		}
	}
	for o, m := range c.members {
		if s, ok := c.roster[o]; !ok || s.Left {
			others = append(others, c.memberLocked(memberRecord{Origin: o, Address: m.address, Public: m.meta.Public}, mine))
		}
	}
	slices.SortFunc(others, func(a, b Member) int { return cmp.Compare(a.Node, b.Node) })
	return append([]Member{self}, others...)
}

func (c *Cluster) memberLocked(s memberRecord, mine engine.Position) Member {
	m := Member{Node: s.Origin.String(), State: StateDead, Address: s.Address, Public: peering.PublicAddr(s.Public, s.Address)}
	if c.drained[s.Origin] {
		m.State = StateLeft
	}
	if g := c.members[s.Origin]; g != nil {
		m.State, m.Address, m.Version, m.Since = StateJoining, g.address, g.meta.Version, g.since
		m.Public, m.Format = peering.PublicAddr(g.meta.Public, g.address), max(g.meta.Format, 1)
	}
	m.Problem, m.Older = cmp.Or(c.problems[s.Origin], c.replacedProblemLocked(s)), c.older[s.Origin]
	if l := c.links[s.Origin]; l != nil {
		p := l.peerStatus.Load()
		m.State, m.Version, m.Since, m.Format = StateAlive, l.version, l.since, l.formats.Supported()
		m.Ready, m.Connections, m.FilesMissing = p.Ready, p.Connections, p.FilesMissing
		m.Behind, m.Ahead = mine.Behind(p.position), p.position.Behind(mine)
		if p.Draining {
			m.State = StateLeaving
		}
	}
	m.Duplicate = c.duplicateOfLocked(s.Origin, m.Address)
	return m
}

// Stats returns the counters.
func (c *Cluster) Stats() Stats {
	s := Stats{Members: map[State]int{}, Dropped: c.relays.Dropped.Load(), Seeded: c.snapshotsTaken.Load(), Refusals: c.transport.refusals()}
	for _, m := range c.Members() {
		s.Members[m.State]++
		if m.Problem != "" && m.State != StateSelf && m.State != StateDead && m.State != StateLeft {
			s.Unlinked++
		}
	}
	c.concern.stats(&s)
	s.TunnelsDialled, s.TunnelsAccepted, s.TunnelsRefused = c.transport.tunnels.stats()
	for _, l := range c.allLinks() {
		s.Links = append(s.Links, l.statistics())
	}
	slices.SortFunc(s.Links, func(a, b LinkStats) int { return cmp.Compare(a.Peer, b.Peer) })
	c.mu.Lock()
	defer c.mu.Unlock()
	s.Alone, s.Writers = c.aloneLocked(), int(c.origins.Load())
	for o, st := range c.streams {
		if st.ahead > 0 {
			s.Origins = append(s.Origins, OriginStats{o.String(), st.ahead, time.Since(st.known)})
		}
	}
	mine := c.store.Position()
	for o, seq := range c.catchUp.known().Beyond(mine).All() {
		if st := c.streams[o]; st == nil || st.ahead == 0 { // no linked peer has them
			s.Origins = append(s.Origins, OriginStats{o.String(), seq - mine.Seq(o), time.Since(c.begun)})
		}
	}
	return s
}

func (c *writeConcern) stats(s *Stats) {
	c.mu.Lock()
	defer c.mu.Unlock()
	s.Concern, s.Waiting = c.level, len(c.queue)
	s.Waits, s.WaitTime, s.Degraded, s.Refused = c.waits, c.waited, c.degraded, c.refused
}

func (l *link) statistics() LinkStats {
	l.mu.Lock()
	inFlight := l.snd.inFlight
	l.mu.Unlock()
	return LinkStats{
		Peer:      l.peer.String(),
		BytesSent: l.stats.bytesSent.Load(), BytesReceived: l.stats.bytesReceived.Load(),
		EventsSent: l.stats.eventsSent.Load(), EventsReceived: l.stats.eventsReceived.Load(),
		InFlight: inFlight, RoundTrip: l.peerStatus.Load().rtt,
	}
}
