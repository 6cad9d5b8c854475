// Package peering holds what both implementations of engine.Peers, gossip and JetStream, do alike:
// the encodings of events, presence and notices, the choice of a consumer's node, and the comparison
// of clocks. Released versions read these encodings, so they must not change.
package peering
