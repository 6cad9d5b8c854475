package jetstream

import (
	"context"

	"github.com/klatch-chat/klatch/engine"
)

// Every crash of a node leaves an origin, and floors keep cursors short (engine/position_floor.go). They
// travel in the stream and in snapshots.
const (
	// floorTicks is how long nodes may disagree about the newest floor before each publishes its own.
	floorTicks = 5
	// manyOrigins is when an operator should hear of it.
	manyOrigins = 25_000
)

func (n *Node) addFloor(text string) {
	if p, err := engine.ParsePosition(text); err == nil && n.engine.AddFloor(p) {
		n.wakeStatus.send()
	}
}

// lastFloor returns the newest floor; the zero position if there is none.
func (n *Node) lastFloor() (last engine.Position) {
	if all := n.engine.Floors(); len(all) > 0 {
		last = all[len(all)-1]
	}
	return last
}

func (n *Node) newestFloor() uint64 { return n.lastFloor().Floor() }

func (n *Node) useFloor(ctx context.Context, number uint64) {
	if number != n.store.Position().Floor() {
		_ = n.engine.UseFloor(ctx, number) // a disk that takes no writes: again in a second
	}
	have := n.store.Position()
	n.update(func() { n.stored = n.stored.On(have) }) // positions with one floor compare quickly
}

// tendFloors makes a floor when one is due, and uses the newest once all nodes have it.
func (n *Node) tendFloors(ctx context.Context) {
	disagreed := 0
	every(ctx, n.wakeFloors, func() {
		if !n.state().current {
			return
		}
		last, have := n.lastFloor(), n.store.Position()
		agreed, live := true, map[engine.Origin]bool{n.id: true, n.engine.Writer(): true}
		n.mu.Lock()
		covered := have.Within(n.stored)
		for _, p := range n.peers {
			if p.live() {
				live[p.Node], live[p.Writer] = true, true
				agreed = agreed && (p.Floor == last.Floor() || p.Position == "")
			}
		}
		n.mu.Unlock()
		if !agreed {
			if disagreed++; disagreed%floorTicks == 0 && !last.IsZero() {
				_ = n.publishFloor(ctx, last) // the probe reports an outage
			}
			return
		}
		disagreed = 0
		n.useFloor(ctx, last.Floor())
		gone := 0
		for origin := range covered.Beyond(last).All() {
			if !live[origin] {
				gone++
			}
		}
		if gone <= engine.FloorAfter || !n.leads() {
			return
		}
		if n.publishFloor(ctx, covered) == nil {
			n.addFloor(covered.String())
		}
		if origins := countOrigins(have); origins > manyOrigins {
			n.log.Warn("many nodes have ended without releasing their origins, so new ones start more slowly", "origins", origins)
		}
	})
}

func countOrigins(p engine.Position) (count int) {
	for range p.All() {
		count++
	}
	return count
}
