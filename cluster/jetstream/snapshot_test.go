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

// TestDamagedIndexes: a snapshot is still of use without its indexes.
func TestDamagedIndexes(t *testing.T) {
	s := newSite(t, 1)
	first := s.add(frequentSnapshots)
	c := first.newChat()
	s.trimmed(first, c)
	first.Stop()
	for _, m := range s.objects.manifests() {
		if len(m.Indexes) == 0 {
			t.Fatal("a snapshot has no indexes")
		}
		s.objects.flipByte(m.part(len(m.Parts)))
	}
	s.add().has(c)
}
