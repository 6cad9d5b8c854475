package node

import (
	"os"
	"runtime/debug"
	"runtime/metrics"
	"sync"
	"time"
)

// leastGCPercent bounds how much more often than by default the garbage collector runs.
const leastGCPercent = 60

// gcPercent returns the GOGC that allows as much garbage as the heap has live bytes outside a cache.
// It has steps of ten, because each change stops the world.
func gcPercent(live, cache int64) int {
	return int(max(leastGCPercent, 100-10*cache/max(live, 1)*10))
}

// tuneCollector keeps Pebble's block cache from costing twice its size. Without cgo it is on the heap, where
// the collector would allow as much garbage again, although blocks have no pointers to scan. GOGC has priority.
func tuneCollector(blockCache func() int64) (stop func() error) {
	done := make(chan struct{})
	var checks sync.WaitGroup
	discount, onHeap := os.Getenv("GOGC") == "", !hasCgo()
	checks.Go(func() {
		heap, check := []metrics.Sample{{Name: "/gc/heap/live:bytes"}}, time.Tick(2*time.Second)
		var live, blocks int64
		for percent := 100; ; {
			select {
			case <-check:
			case <-done:
				return
			}
			metrics.Read(heap)
			marked := int64(heap[0].Value.Uint64())
			if onHeap && marked != live { // the live heap is that of the last collection, and lacks later blocks
				blocks = blockCache()
			}
			live = marked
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
