package cluster

import (
	"github.com/klatch-chat/klatch/cluster/internal/peering"
	"github.com/klatch-chat/klatch/engine"
)

// Each node lists in its status the consumers that it offers to run. The owner is chosen by
// rendezvous hashing among a node and its linked peers. So the node with the highest rank always
// chooses itself, and the next one takes over as soon as that link ends.

var _ engine.Elector = (*Cluster)(nil)

// Offer implements engine.Elector.
func (c *Cluster) Offer(consumer string, offered bool) {
	c.mu.Lock()
	offers, changed := peering.Offer(c.offers, consumer, offered)
	c.offers = offers
	c.mu.Unlock()
	if changed {
		c.announce()
	}
}

// Owner implements engine.Elector.
func (c *Cluster) Owner(consumer string) (owner engine.Origin, known bool) {
	election := peering.Election{Consumer: peering.ConsumerID(consumer)}
	c.mu.Lock()
	defer c.mu.Unlock()
	known = c.started && !c.twin.isCopy // a copy would repeat the work of the members
	election.Consider(c.origin, c.offers)
	for peer, l := range c.links {
		s := l.peerStatus.Load()
		known = known && s.Sent != 0
		election.Consider(peer, s.Consumers)
	}
	return election.Owner, known
}
