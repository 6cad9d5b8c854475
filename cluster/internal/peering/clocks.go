package peering

import (
	"sync"
	"time"

	"github.com/klatch-chat/klatch/engine"
)

// MaxAhead is how far a clock may be ahead of the others.
const MaxAhead = 10 * time.Second

// Clocks knows the machine clocks of other nodes, also of those that get no link. A node whose
// own machine's clock was set asks it whether to follow. So when the machines of all nodes were
// set, or paused for hours together, all follow.
type Clocks struct {
	mu sync.Mutex // no other lock is taken while it is held
	of map[engine.Origin]peerClock
}

type peerClock struct {
	says  time.Time
	heard time.Time // by this process, whose clock nobody can set
}

// clockValid is how long a peer's clock counts: nodes report it once a second.
const clockValid = 5 * time.Second

// Note records the time that a node reports, in microseconds, and how far its machine is ahead of that.
func (p *Clocks) Note(o engine.Origin, sent int64, ahead time.Duration) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.of == nil {
		p.of = map[engine.Origin]peerClock{}
	}
	p.of[o] = peerClock{time.UnixMicro(sent).Add(ahead), time.Now()}
}

// Confirms reports whether most other nodes have a time to which this machine's clock was set, rather
// than the old one. known is false if none is within MaxAhead of either.
func (p *Clocks) Confirms(set, old time.Time) (same, known bool) {
	var forSet, forOld int
	p.mu.Lock()
	defer p.mu.Unlock()
	for o, peer := range p.of {
		passed := time.Since(peer.heard)
		if passed > clockValid {
			delete(p.of, o)
			continue
		}
		says := peer.says.Add(passed)
		switch toSet, toOld := says.Sub(set).Abs(), says.Sub(old).Abs(); {
		case min(toSet, toOld) > MaxAhead:
		case toSet < toOld:
			forSet++
		default:
			forOld++
		}
	}
	return forSet > forOld, forSet+forOld > 0
}

// MachineAhead returns how far the machine's clock is ahead of the time that the node uses.
func MachineAhead(machine, now time.Time) time.Duration {
	if by := machine.Round(0).Sub(now.Round(0)); by.Abs() > time.Second {
		return by
	}
	return 0
}
