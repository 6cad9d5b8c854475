package background

import (
	"runtime"
	"time"

	"golang.org/x/sys/unix"
)

// lower never unlocks its thread, which therefore ends with the goroutine: only a privileged process
// could raise the priority again. On Linux each thread has its own (setpriority(2), BUGS).
func lower() bool {
	runtime.LockOSThread()
	nice, err := niceOf(unix.Getpid())
	return err == nil && unix.Setpriority(unix.PRIO_PROCESS, unix.Gettid(), nice+niceness) == nil
}

func threadID() int { return unix.Gettid() }

// cpuTime reads the clock that pthread_getcpuclockid(3) would return for a thread of this process.
func cpuTime(thread int) (used time.Duration, alive bool) {
	const perThread, scheduled = 4, 2
	var t unix.Timespec
	err := unix.ClockGettime(^int32(thread)<<3|perThread|scheduled, &t)
	return time.Duration(t.Nano()), err == nil
}

// niceOf returns the niceness of a thread. The system call returns 20 minus that.
func niceOf(thread int) (int, error) {
	n, err := unix.Getpriority(unix.PRIO_PROCESS, thread)
	return 20 - n, err
}
