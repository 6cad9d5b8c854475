package peering

import (
	"crypto/sha256"
	"encoding/binary"
	"slices"

	"github.com/klatch-chat/klatch/engine"
)

// ConsumerID stands for a consumer's name in a node's status.
func ConsumerID(name string) uint64 { return hash64([]byte(name)) }

// Rank orders the nodes for a consumer, by rendezvous hashing. It must be the same in all versions.
func Rank(consumer uint64, node engine.Origin) uint64 {
	return hash64(binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint64(nil, consumer), uint64(node)))
}

func hash64(b []byte) uint64 {
	sum := sha256.Sum256(b)
	return binary.BigEndian.Uint64(sum[:])
}

// Offer adds a consumer to a list or removes it. It leaves the old list as it is.
func Offer(offers []uint64, consumer string, offered bool) (list []uint64, changed bool) {
	id := ConsumerID(consumer)
	switch {
	case slices.Contains(offers, id) == offered:
		return offers, false
	case offered:
		return append(slices.Clip(offers), id), true
	}
	return slices.DeleteFunc(slices.Clone(offers), func(other uint64) bool { return other == id }), true
}

// Election finds the node with the highest rank among those that offer to run a consumer.
type Election struct {
	Consumer uint64
	Owner    engine.Origin // zero: no node offers to
}

// Consider adds a node with the consumers that it offers to run.
func (e *Election) Consider(node engine.Origin, offers []uint64) {
	if slices.Contains(offers, e.Consumer) && (e.Owner == 0 || Rank(e.Consumer, node) > Rank(e.Consumer, e.Owner)) {
		e.Owner = node
	}
}
