// Package background runs compactions and indexing at a low priority, so that they do not delay requests.
//
// Go's scheduler has no priorities, so a background goroutine gets a thread of its own, which the
// kernel ranks below the others. While the kernel holds that thread back it still occupies one of
// GOMAXPROCS, so Enable adds some. Without Enable, as in programs
// that embed klatch, nothing changes.
//
// # Rejected alternatives
//
// SCHED_IDLE gives such a thread almost no CPU on a busy machine, and others wait for it when it holds
// a lock or the garbage collector stops the world. A low priority without more GOMAXPROCS makes
// latency worse. Pauses between slices of work need a hook in every loop, Pebble's too, and waste
// idle CPU. Removing the added processors while no background work runs: requests then wait for the garbage
// collector and for each other when a crowd connects.
package background

import (
	"runtime"
	"sync"
	"sync/atomic"
)

const (
	// niceness is added to that of the process. It leaves a thread a quarter of a contested CPU: with
	// less, flushes and the search index fall behind under the highest load.
	niceness = 5
	// threads is how many background tasks usually run at once: of one flush, two compactions and three of the indexer.
	threads = 3
)

// foreground is GOMAXPROCS before Enable; 0 while priorities are off.
var foreground atomic.Int64

func enabled() bool { return foreground.Load() > 0 }

// Enable turns priorities on, if the system allows them, and raises GOMAXPROCS. The main goroutine calls it
// once. It then keeps the main thread, whose priority tools show as that of the process.
func Enable() {
	runtime.LockOSThread()
	lowered := make(chan bool)
	go func() { lowered <- lower() }()
	if <-lowered {
		foreground.Store(int64(runtime.GOMAXPROCS(runtime.GOMAXPROCS(0) + threads)))
	}
}

// Enter lowers the priority of the calling goroutine until it ends. Goroutines that it starts do not inherit that.
func Enter() {
	if enabled() {
		lower()
	}
}

// Run calls f at a low priority, and waits for it.
func Run(f func()) {
	var done sync.WaitGroup
	done.Go(func() { Enter(); f() })
	done.Wait()
}

// Processors returns GOMAXPROCS without what Enable has added. Use it to size pools.
func Processors() int {
	if enabled() {
		return int(foreground.Load())
	}
	return runtime.GOMAXPROCS(0)
}
