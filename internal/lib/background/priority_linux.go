package background

import (
	"runtime"

	"golang.org/x/sys/unix"
)

// lower never unlocks its thread, which therefore ends with the goroutine: only a privileged process
// could raise the priority again. On Linux each thread has its own (setpriority(2), BUGS).
func lower() bool {
	runtime.LockOSThread()
	nice, err := niceOf(unix.Getpid())
	return err == nil && unix.Setpriority(unix.PRIO_PROCESS, unix.Gettid(), nice+niceness) == nil
}

// niceOf returns the niceness of a thread. The system call returns 20 minus that.
func niceOf(thread int) (int, error) {
	n, err := unix.Getpriority(unix.PRIO_PROCESS, thread)
	return 20 - n, err
}
