package jetstream

import "testing"

// A snapshot outlasts a stalled bucket and counts the failures. An urgent one is left to other nodes.
func TestSnapshotOutlastsStalls(t *testing.T) {
	s := newSite(t, 1)
	n := s.add()
	n.newChat()
	eventually(t, "the keeper is idle", func() bool { return !n.peers.state().writing })
	for _, urgent := range []bool{false, true} {
		s.objects.stallParts(3)
		_, err := n.peers.writeSnapshot(t.Context(), n.peers.state().read, erasure{}, urgent)
		if failures := n.peers.state().failures; (err != nil) != urgent || failures != 3 {
			t.Errorf("urgent %v: %d failures, %v", urgent, failures, err)
		}
	}
}
