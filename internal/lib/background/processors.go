package background

import (
	"runtime"
	"sync"
	"time"
)

// idleShare is the part of one CPU below which the background threads count as idle.
const idleShare = 20

// extra is the state of the processors that Enable has added.
var extra struct {
	sync.Mutex
	removed bool
	entered bool                  // a thread has, since the last Adjust
	threads map[int]time.Duration // with their CPU time at the last Adjust
	at      time.Time             // of the last Adjust
}

// entered gives a background thread its processor.
func entered(thread int) {
	extra.Lock()
	defer extra.Unlock()
	if _, known := extra.threads[thread]; !known {
		extra.threads[thread] = 0
	}
	extra.entered = true
	removeLocked(false)
}

// Adjust removes the added processors if the caller wants that and the background threads have been idle
// since the last call, and otherwise restores them. Call it every few seconds: a change stops the world.
//
// The garbage collector takes a quarter of GOMAXPROCS, and every processor that is idle. With more of those
// than CPUs, the kernel runs its threads in place of requests. That matters when marking takes long.
func Adjust(remove bool) {
	if !enabled() {
		return
	}
	extra.Lock()
	defer extra.Unlock()
	var used time.Duration
	for thread, before := range extra.threads {
		if now, alive := cpuTime(thread); alive {
			used, extra.threads[thread] = used+now-before, now
		} else {
			delete(extra.threads, thread)
		}
	}
	removeLocked(remove && !extra.entered && used < time.Since(extra.at)/idleShare)
	extra.entered, extra.at = false, time.Now()
}

func removeLocked(remove bool) {
	switch {
	case remove == extra.removed:
	case remove:
		runtime.GOMAXPROCS(Processors())
	default:
		runtime.GOMAXPROCS(Processors() + threads)
	}
	extra.removed = remove
}
