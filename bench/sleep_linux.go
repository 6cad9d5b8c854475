package bench

import (
	"runtime"
	"time"

	"golang.org/x/sys/unix"
)

// preciseTimers locks the goroutine to a thread without timer slack, which is
// 50 µs by default (prctl(2)), until it calls the result.
func preciseTimers() (undo func()) {
	runtime.LockOSThread()
	_ = unix.Prctl(unix.PR_SET_TIMERSLACK, 1, 0, 0, 0)
	return func() {
		_ = unix.Prctl(unix.PR_SET_TIMERSLACK, 0, 0, 0, 0)
		runtime.UnlockOSThread()
	}
}

// sleep sleeps in the kernel, and may return early. time.Sleep returns up to a
// millisecond late, which would count as the server's latency.
func sleep(d time.Duration) {
	t := unix.NsecToTimespec(int64(d))
	_ = unix.Nanosleep(&t, nil)
}
