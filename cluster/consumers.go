package cluster

import (
	"crypto/sha256"
	"encoding/binary"
	"slices"

	"github.com/klatch-chat/klatch/engine"
)

// Each node lists in its status the consumers that it offers to run; older versions list none. The
// owner is chosen by rendezvous hashing among a node and its linked peers. So the node with the
// highest rank always chooses itself, and the next one takes over as soon as that link ends.

var _ engine.Elector = (*Cluster)(nil)

// consumerID stands for a consumer's name in a status, which is sent with every acknowledgement.
func consumerID(name string) uint64 { return hash64([]byte(name)) }

func hash64(b []byte) uint64 {
	sum := sha256.Sum256(b)
	return binary.BigEndian.Uint64(sum[:])
}

// rank must be the same in all versions.
func rank(consumer uint64, node engine.Origin) uint64 {
	return hash64(binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint64(nil, consumer), uint64(node)))
}

// Offer implements engine.Elector.
func (c *Cluster) Offer(consumer string, offered bool) {
	id := consumerID(consumer)
	c.mu.Lock()
	changed := slices.Contains(c.offers, id) != offered
	switch {
	case changed && offered:
		c.offers = append(slices.Clip(c.offers), id)
	case changed:
		c.offers = slices.DeleteFunc(slices.Clone(c.offers), func(other uint64) bool { return other == id })
	}
	c.mu.Unlock()
	if changed {
		c.announce()
	}
}

// Owner implements engine.Elector.
func (c *Cluster) Owner(consumer string) (owner engine.Origin, known bool) {
	id := consumerID(consumer)
	consider := func(node engine.Origin, offers []uint64) {
		if slices.Contains(offers, id) && (owner == 0 || rank(id, node) > rank(id, owner)) {
			owner = node
		}
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	known = c.started
	consider(c.origin, c.offers)
	for peer, l := range c.links {
		s := l.peerStatus.Load()
		known = known && s.Sent != 0
		consider(peer, s.Consumers)
	}
	return owner, known
}
