package jetstream

import (
	"cmp"
	"context"
	"math"
	"slices"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/klatch-chat/klatch/cluster/internal/peering"
	"github.com/klatch-chat/klatch/engine"
)

// fetchTime is how long a node fetches from others before it looks for a snapshot again.
const fetchTime = 2 * time.Second

// fetchAll asks the other nodes for events. It reports whether that has moved this one forward.
func (n *Node) fetchAll(ctx context.Context) (moved bool) {
	for _, node := range n.sources() {
		for start, more := time.Now(), true; more && time.Since(start) < fetchTime; moved = moved || more {
			var complete bool
			var err error
			if more, complete, err = n.fetch(ctx, node); err != nil {
				n.log.Debug("could not fetch events", "from", node, "err", err)
			}
			if complete {
				moved = moved || more
				break
			}
		}
	}
	return moved
}

// sources returns the live nodes that have read the stream, those with most events first.
func (n *Node) sources() (nodes []engine.Origin) {
	have := n.store.Position()
	n.mu.Lock()
	defer n.mu.Unlock()
	for node, p := range n.peers {
		if p.live() && p.Position != "" {
			nodes = append(nodes, node)
		}
	}
	slices.SortFunc(nodes, func(a, b engine.Origin) int {
		return cmp.Compare(n.peers[b].position.Behind(have), n.peers[a].position.Behind(have))
	})
	return nodes
}

// fetch applies at most one reply of another node for each range of origins. complete reports that the store
// has all that the node had.
func (n *Node) fetch(ctx context.Context, node engine.Origin) (moved, complete bool, err error) {
	var all checkpoint
	for i, request := range n.fetchRequests() {
		reply, err := n.fetchOnce(ctx, node, request)
		if err != nil {
			return moved, false, err
		}
		if moved = moved || len(reply.Events) > 0; reply.Position == "" {
			return moved, false, nil
		}
		position, err := engine.ParsePosition(reply.Position)
		if err != nil || !n.store.Position().Covers(position) {
			return moved, false, err
		}
		if all.Position = all.Position.Merge(position); i == 0 || reply.Mark.Seq < all.Mark.Seq {
			all.Mark = reply.Mark // only the earliest holds for all ranges
		}
	}
	if moved {
		n.adopt(checkpoint{Position: all.Position})
	}
	if s := n.state(); s.missing != nil && all.Mark.Seq > s.read.Seq {
		same, err := has(ctx, s.stream, all.Mark)
		if !same {
			return moved, true, err
		}
		n.adopt(all)
		moved = true
	}
	return moved, true, nil
}

// fetchRequests returns requests that together ask a node for all events that the store lacks.
func (n *Node) fetchRequests() (requests [][]byte) {
	have := n.store.Position()
	parts := split(have, int(n.maxPayload.Load())/2) // the reply needs room for events too
	var first engine.Origin
	for i, part := range parts {
		request := fetchRange{first, math.MaxUint64, part.String()}
		if i+1 < len(parts) {
			first = headsOf(parts[i+1])[0].origin
			request.Last = first - 1
		}
		requests = append(requests, peering.Append(nil, request))
	}
	return requests
}

// fetchOnce sends a request, and applies the events of the reply.
func (n *Node) fetchOnce(ctx context.Context, node engine.Origin, request []byte) (reply fetched, err error) {
	asking, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	m, err := n.conn.RequestWithContext(asking, n.prefix+subjectFetchRange+node.String(), request)
	if err == nil {
		err = peering.Decode(m.Data, &reply)
	}
	if err != nil || len(reply.Events) == 0 {
		return reply, err
	}
	events, err := peering.ParseEvents(reply.Events)
	if err != nil {
		return reply, err
	}
	heads := make([]head, len(events))
	for i, e := range events {
		heads[i] = head{e.Origin, e.Seq}
	}
	n.adopt(checkpoint{Position: positionOf(heads)}) // first, or the shipper would publish them
	if _, err = n.engine.Apply(ctx, events); err == nil {
		n.fetchedEvents.Add(uint64(len(events)))
	}
	return reply, err
}

// serveFetches answers the fetches of other nodes. It gives away only stored events.
func (n *Node) serveFetches(ctx context.Context) {
	n.subscribe(ctx, subjectFetchRange+n.id.String(), nil, n.serveRange)
}

// serveRange leaves the position out if the events need its room. It fits when the asker lacks nothing,
// because it is then no longer than the asker's.
func (n *Node) serveRange(m *nats.Msg) error {
	var request fetchRange
	if err := peering.Decode(m.Data, &request); err != nil {
		return err
	}
	theirs, err := engine.ParsePosition(request.Position)
	s, limit := n.state(), int(n.maxPayload.Load())
	if err != nil || !s.admitted {
		return err
	}
	mine := positionOf(slices.DeleteFunc(headsOf(n.store.Position().Within(s.stored)), func(h head) bool {
		return h.origin < request.First || h.origin > request.Last
	}))
	reply := fetched{Mark: s.read}
	// On a floor of its own, theirs is not copied for each event. One that is too large is left out.
	reply.Events, _, _ = n.readEvents(engine.NewFloor(theirs), mine, limit)
	if text := mine.String(); len(reply.Events)+len(text) <= limit {
		reply.Position = text
	}
	return m.Respond(peering.Append(nil, reply))
}
