package engine

import (
	"slices"
	"sync"
	"sync/atomic"

	"github.com/klatch-chat/klatch/internal/lib/histogram"
)

// Bounds of the hub's ring of recent events, from which a session that was away
// for a moment is served without reading the disk.
const (
	ringEvents = 8192
	ringBytes  = 8 << 20
)

// maxWires is how many wire formats one engine may speak.
const maxWires = 8

// Bounds of the requests that wait for a position, and of what they wait for.
const (
	maxWaiters     = 16 << 10
	maxWaiterMarks = 64 << 10 // origins, in all of them
)

// hub knows the sessions of this node and publishes to them in commit order.
type hub struct {
	engine     *Engine
	ringMax    int // ringEvents, but in tests
	deliveries atomic.Uint64
	opening    atomic.Int64 // calls of Connect in progress

	deliveryTime *histogram.Histogram // seconds
	recentPosts  recentPosts

	statusMu sync.RWMutex  // writers hold mu too; lists of members must not compete with the committer for that
	statuses map[ID]Status // of the users who have sessions

	mu       sync.Mutex
	sample   sample
	position Position // published: everything up to here has been sent
	base     Position // the position just before the ring's first entry
	ring     []*entry
	ringSize int
	index    ringIndex
	rooms    map[ID]*room
	users    map[ID][]*Session
	count    int
	attaches uint64     // how many sessions have become live
	audience []*Session // reused by markerAudienceLocked
	wires    []Wire
	witness  proof  // of the last batch that had one
	batches  uint64 // that were published
	mark     uint64 // marks sessions already reached by one fan-out

	plain                        []*Session // those that do not watch
	userWatchers, memberWatchers watchers
	folds                        folds
	states                       map[ID]*liveState // by room

	checkpoints [maxWires][]byte // the frames of position's, where one has been sent

	waiters map[*waiter]struct{}
	waiting int // marks of all waiters
	closed  bool
}

func newHub(e *Engine) *hub {
	p := e.store.Position()
	p.proof = e.lastProof(p)
	return &hub{
		engine: e, ringMax: ringEvents, position: p, base: p, deliveryTime: newLatency(),
		rooms: map[ID]*room{}, users: map[ID][]*Session{}, waiters: map[*waiter]struct{}{},
		statuses: map[ID]Status{}, userWatchers: watchers{}, memberWatchers: watchers{}, folds: folds{tables: map[ID]*foldTable{}},
		states: map[ID]*liveState{},
	}
}

// wireIndex numbers a wire format.
func (h *hub) wireIndex(w Wire) int {
	h.mu.Lock()
	defer h.mu.Unlock()
	if i := slices.Index(h.wires, w); i >= 0 {
		return i
	}
	if len(h.wires) == maxWires {
		panic("engine: more wire formats than maxWires")
	}
	h.wires = append(h.wires, w)
	return len(h.wires) - 1
}

func (h *hub) current() Position {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.position
}

// vacantLocked reports whether the node has no session, and none is opening.
func (h *hub) vacantLocked() bool { return h.count == 0 && h.opening.Load() == 0 }

func (h *hub) sizes() (sessions, rooms int) {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.count, len(h.rooms)
}
