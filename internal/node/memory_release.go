package node

import (
	"runtime/debug"
	"runtime/metrics"
	"sync"
	"time"
)

const (
	crowdSize  = 500 // connections whose coming or going makes it worth a garbage collection
	crowdCheck = 5 * time.Second

	// A node with this many connections that allocates this much between two checks would need released
	// memory again at once. It gets huge pages instead.
	hugeCrowd = 1500
	busyBytes = 32 << 20
)

// crowd decides when memory is released: once many connections have come or gone, and
// their number has stopped changing.
type crowd struct {
	released int // number of connections at the last release
	last     int // at the last check
}

func (c *crowd) settled(open int) bool {
	calm := distance(open, c.last) < crowdSize/10
	c.last = open
	if !calm || distance(open, c.released) < crowdSize {
		return false
	}
	c.released = open
	return true
}

func distance(a, b int) int { return max(a, b) - min(a, b) }

// releaseMemory returns the memory of a crowd of connections to the system soon after they
// have come or gone. A node that is idle then allocates nothing, so that the runtime would
// need two of its periodic collections, four minutes, and look twice as large meanwhile.
// open returns the number of connections. stop ends the checks, and waits for them.
func releaseMemory(open func() int) (stop func() error) {
	done := make(chan struct{})
	var checks sync.WaitGroup
	checks.Go(func() {
		var c crowd
		allocated := []metrics.Sample{{Name: "/gc/heap/allocs:bytes"}}
		metrics.Read(allocated)
		check := time.NewTicker(crowdCheck)
		defer check.Stop()
		for {
			select {
			case <-check.C:
				before := allocated[0].Value.Uint64()
				metrics.Read(allocated)
				if busy := allocated[0].Value.Uint64()-before > busyBytes; busy && open() >= hugeCrowd {
					c.last = open()
					collapseHeap()
				} else if c.settled(open()) {
					debug.FreeOSMemory()
				}
			case <-done:
				return
			}
		}
	})
	return func() error {
		close(done)
		checks.Wait()
		return nil
	}
}
