package socket

import "testing"

// An event that follows a large response must not evict the client that is reading the response.
func TestOneLargeFrameDoesNotCount(t *testing.T) {
	b := outbox{bound: 1 << 20}
	large, small := make([]byte, 3<<20), make([]byte, 1000)
	for round := range 2 {
		for i, frame := range [][]byte{small, large, small} {
			if b.push(frame) == overflow {
				t.Fatalf("round %d: frame %d overflows", round, i)
			}
		}
		if b.push(large) != overflow {
			t.Fatal("a second large frame is accepted")
		}
		for more := true; more; {
			_, more = b.wrote(len(b.next(nil)))
		}
	}
}
