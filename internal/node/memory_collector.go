package node

import (
	"os"
	"runtime/debug"
	"runtime/metrics"
	"sync"
	"time"

	"github.com/klatch-chat/klatch/internal/lib/background"
)

// These bound how much more often than by default the garbage collector runs.
const (
	leastGCPercent     = 60
	leastLongGCPercent = 90 // see longMarking
)

// gcPercent returns the GOGC that allows as much garbage as the heap has live bytes outside a cache.
// It has steps of ten, because each change stops the world.
func gcPercent(live, cache int64) int {
	least := int64(leastGCPercent)
	if live-cache > longMarking && live-cache < ampleGarbage {
		least = leastLongGCPercent
	}
	return int(max(least, 100-10*cache/max(live, 1)*10))
}

// longMarking is the size of the live heap, without the block cache, above which marking it delays requests.
const longMarking = 128 << 20

// ampleGarbage between two collections makes them rare enough without leastLongGCPercent.
const ampleGarbage = 448 << 20

// tuneCollector keeps Pebble's block cache from costing twice its size. Without cgo it is on the heap, where
// the collector would allow as much garbage again, although blocks have no pointers to scan. GOGC has priority.
// It also keeps a long collection from running on the processors of background work.
func tuneCollector(blockCache func() int64) (stop func() error) {
	done := make(chan struct{})
	var checks sync.WaitGroup
	discount, onHeap := os.Getenv("GOGC") == "", !hasCgo()
	checks.Go(func() {
		heap, check := []metrics.Sample{{Name: "/gc/heap/live:bytes"}}, time.Tick(2*time.Second)
		for percent := 100; ; {
			select {
			case <-check:
			case <-done:
				return
			}
			metrics.Read(heap)
			live, blocks := int64(heap[0].Value.Uint64()), int64(0)
			if onHeap {
				blocks = blockCache()
			}
			background.Adjust(live-blocks > longMarking)
			if next := gcPercent(live, blocks); discount && next != percent {
				percent = next
				debug.SetGCPercent(percent)
			}
		}
	})
	return func() error {
		close(done)
		checks.Wait()
		return nil
	}
}
