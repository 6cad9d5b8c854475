package erasure

import (
	"cmp"
	"context"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
	"github.com/klatch-chat/klatch/internal/lifecycle"
)

// The states of a node.
const (
	StateDone    = "done"
	StateErasing = "erasing"
	StateWaiting = "waiting"
	StateAway    = "away"
	StateFailed  = "failed"
)

// reports has the progress of each node, by its ID.
var reports = engine.RecordType[progress]{Name: engine.RecordErasure + "node", Owner: lifecycle.Server, Refs: lifecycle.Refs{"order": lifecycle.Other}}

type progress struct {
	Order    engine.ID   `json:"order"`
	State    string      `json:"state"`
	Phase    string      `json:"phase,omitempty"`
	Done     uint64      `json:"done,omitempty"`
	Total    uint64      `json:"total,omitempty"`
	Error    string      `json:"error,omitempty"`
	Finished engine.Time `json:"finished,omitzero"` // the last erasure, of whichever order
	Since    engine.Time `json:"since,omitzero"`    // when the node first had something to do; zero if it is done
}

// Erasure is the last order, and how far the nodes are with it.
type Erasure struct {
	OrderedAt engine.Time `json:"ordered_at,omitzero"` // absent before the first order
	// NextAt is the earliest time of the next order, which follows only if something has changed. It is
	// absent if this node orders none by itself.
	NextAt    engine.Time   `json:"next_at,omitzero"`
	Nodes     []ErasureNode `json:"nodes"`
	HeldRooms []HeldRoom    `json:"held_rooms"` // erasure leaves these alone
	// HeldPersons counts the persons on hold, besides the caller. Erasure leaves their private and direct rooms alone.
	HeldPersons int `json:"held_persons,omitempty" schema:"minimum=1"`
}

// ErasureNode is a member of the cluster, or the single node.
type ErasureNode struct {
	ID   string `json:"id"`
	Name string `json:"name"` // its address
	// State is waiting until the node starts, and also before the first order. A node that is away
	// erases when it is back. One that has failed tries again.
	State string `json:"state" schema:"enum=done|erasing|waiting|away|failed"`
	// Phase is log, search, waiting (for a backup or export), tables, files or stream.
	Phase      string      `json:"phase,omitempty"`
	Done       uint64      `json:"done,omitempty"` // of the phase
	Total      uint64      `json:"total,omitempty"`
	FinishedAt engine.Time `json:"finished_at,omitzero"` // its last erasure, which may be that of an earlier order
	Error      string      `json:"error,omitempty"`
}

func getErasure(_ context.Context, c *feature.Call, _ feature.None) (Erasure, error) {
	e, err := serviceOf(c.Engine).status()
	if err != nil {
		return Erasure{}, err
	}
	e.HeldPersons, err = CountHeldPersons(c.Engine.Store(), c.Who)
	return e, err
}

func orderErasure(ctx context.Context, c *feature.Call, _ feature.None) (Erasure, error) {
	s := serviceOf(c.Engine)
	members := s.members()
	if err := c.Update(ctx, func(u *engine.Update) error { return s.writeOrder(u, members, true) }); err != nil {
		return Erasure{}, err
	}
	return getErasure(ctx, c, feature.None{})
}

func (s *Service) status() (e Erasure, err error) {
	from := s.engine.Store()
	last, found, err := orders.Get(from, server, "")
	if err != nil {
		return e, err
	}
	if !last.ID.IsZero() {
		e.OrderedAt = last.At
	}
	if !found {
		last.At = s.clock.startWall
	}
	if s.Every > 0 {
		e.NextAt = s.dueAt(last)
	}
	unordered, err := s.whyUnordered(last)
	if err != nil {
		return e, err
	}
	e.Nodes = []ErasureNode{}
	for _, m := range s.members() {
		p, _, err := reports.Get(from, server, m.ID)
		if err != nil {
			return e, err
		}
		if m.ID == s.self && s.store != nil {
			p = s.current() // the record lags, and cannot be written while the disk is full
		}
		idle := StateWaiting
		if !m.Reachable {
			idle = StateAway
		}
		n := ErasureNode{ID: m.ID, Name: m.Name, State: idle, FinishedAt: p.Finished}
		current := !last.ID.IsZero() && p.Order.Compare(last.ID) >= 0
		if n.State == StateWaiting && (current || p.State == StateErasing) || n.State == StateAway && current && p.State == StateDone {
			n.State, n.Phase, n.Done, n.Total, n.Error = p.State, p.Phase, p.Done, p.Total, p.Error
		}
		if m.Refusal != "" && m.ID != s.self && m.Reachable && !last.ID.IsZero() && n.State != StateDone {
			n = ErasureNode{ID: m.ID, Name: m.Name, State: StateWaiting, FinishedAt: p.Finished, Error: m.Refusal}
		}
		if unordered != "" && (n.State == StateDone || n.State == StateWaiting && n.Error == "") {
			n.State = idle
			n.Error = unordered
		}
		e.Nodes = append(e.Nodes, n)
	}
	e.HeldRooms, err = HeldRooms(from)
	return e, err
}

// whyUnordered returns why this node cannot write the order that is due, or "". No node is done then, even
// if it has carried out the last order.
func (s *Service) whyUnordered(last order) (string, error) {
	_, failure := s.ordering.get()
	reason := cmp.Or(s.obstacle(), failure)
	if s.Every == 0 || reason == "" {
		return "", nil
	}
	due, err := s.isDue(last, new(engine.Position))
	if err != nil || !due {
		return "", err
	}
	return "the next erasure is due, but " + reason, nil
}

func (s *Service) current() progress {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.progress
}
