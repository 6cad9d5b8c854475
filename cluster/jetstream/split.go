package jetstream

import (
	"context"
	"encoding/binary"
	"slices"

	natsjs "github.com/nats-io/nats.go/jetstream"

	"github.com/klatch-chat/klatch/cluster/internal/peering"
	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/lib/retry"
)

// The text of a position has 12 bytes or more for each origin, so it can exceed max_payload. It then travels
// in parts, each a position with some of the origins:
//
//   - A base becomes several bases. Together they demand the same events.
//   - The parts of a floor carry its number. That is a hash, so a reader knows when it has them all.
//   - A fetch asks for one range of origins after the other (fetch.go).
//   - A status names only the origins of running nodes, until a floor makes it short. Its readers take it
//     as the least that the node has.

const (
	// originBytes is the most that an origin adds to the text of a position.
	originBytes = (8 + binary.MaxVarintLen64) * 4 / 3
	// partialFloors bounds the floors of which a reader keeps parts. A node repeats one that others lack.
	partialFloors = 16
)

// head is the last event of an origin.
type head struct {
	origin engine.Origin
	seq    uint64
}

func headsOf(p engine.Position) (heads []head) {
	for origin, seq := range p.All() {
		heads = append(heads, head{origin, seq})
	}
	return heads
}

// positionOf merges halves, because With copies a whole position.
func positionOf(heads []head) (p engine.Position) {
	switch len(heads) {
	case 0:
		return p
	case 1:
		return p.With(heads[0].origin, heads[0].seq)
	}
	return positionOf(heads[:len(heads)/2]).Merge(positionOf(heads[len(heads)/2:]))
}

// split returns one or more parts of similar size, in order of origins, whose texts have at most limit bytes.
func split(p engine.Position, limit int) (parts []engine.Position) {
	if len(p.String()) <= limit {
		return []engine.Position{p}
	}
	heads := headsOf(p)
	count := len(heads)/max(1, limit/originBytes-1) + 1
	for chunk := range slices.Chunk(heads, len(heads)/count+1) {
		parts = append(parts, positionOf(chunk))
	}
	return parts
}

// publishBases publishes a position as bases, and returns the number of the last. The options apply to the
// first. The others are repeated through an election, because a founder has no second attempt.
func (n *Node) publishBases(ctx context.Context, p engine.Position, options ...natsjs.PublishOpt) (uint64, error) {
	parts := split(p, int(n.maxPayload.Load()))
	seq, err := n.publish(ctx, subjectBase, []byte(parts[0].String()), options...)
	for i, failures := 1, 0; i < len(parts) && err == nil; {
		if seq, err = n.publish(ctx, subjectBase, []byte(parts[i].String())); err == nil {
			i++
		} else if failures++; failures < quickRetries && !isFull(err) {
			retry.Sleep(ctx, retryDelay)
			err = ctx.Err()
		}
	}
	return seq, err
}

// publishFloor publishes a floor, in parts if it needs that.
func (n *Node) publishFloor(ctx context.Context, p engine.Position) error {
	parts := split(p, int(n.maxPayload.Load()))
	if len(parts) == 1 {
		_, err := n.publish(ctx, subjectFloor, []byte(p.String()))
		return err
	}
	number := engine.NewFloor(p).Floor()
	for _, part := range parts {
		if _, err := n.publish(ctx, subjectFloorPart, peering.Append(nil, floorPart{number, part.String()})); err != nil {
			return err
		}
	}
	return nil
}

// floorParts holds the merged parts of incomplete floors, by number.
type floorParts map[uint64]engine.Position

// add returns a floor once it has all its parts, in any order. It ignores a malformed one.
func (f floorParts) add(data []byte) (floor engine.Position, complete bool) {
	var part floorPart
	if peering.Decode(data, &part) != nil || floor.UnmarshalText([]byte(part.Position)) != nil {
		return floor, false
	}
	floor = floor.Merge(f[part.Floor])
	if delete(f, part.Floor); engine.NewFloor(floor).Floor() == part.Floor {
		return floor, true
	}
	if len(f) == partialFloors {
		clear(f)
	}
	f[part.Floor] = floor
	return floor, false
}

// encodeStatus shortens the position of a status that would exceed max_payload.
func (n *Node) encodeStatus(s status) []byte {
	if b := peering.Append(nil, s); int64(len(b)) <= n.conn.MaxPayload() || s.Position == "" {
		return b
	}
	have := n.store.Position().Within(n.state().stored)
	heads := []head{{s.Writer, have.Seq(s.Writer)}}
	n.mu.Lock()
	for _, p := range n.peers {
		heads = append(heads, head{p.Writer, have.Seq(p.Writer)})
	}
	n.mu.Unlock()
	s.Position = positionOf(heads).String()
	return peering.Append(nil, s)
}
