// Package peering holds what both implementations of engine.Peers, gossip and JetStream, do alike:
// the encodings of events, presence and notices, the choice of a consumer's node, and the comparison
// of clocks. The previous release reads these encodings during a rolling upgrade, so they may only grow.
package peering
