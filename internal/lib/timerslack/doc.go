// Package timerslack gives klatch serve a timer slack of a millisecond on Linux. Importing it is enough.
//
// The slack is how much later than requested the kernel may wake a sleeping thread. While anything
// runs, the monitor thread of Go's runtime keeps sleeping for 20 µs, and with the usual slack of 50 µs
// its wake-ups cost up to a fifth of a node's CPU. klatch needs no timer that is more precise.
//
// A thread inherits its slack, and the monitor thread starts before any code of ours. But execve keeps the
// caller's slack (prctl(2), PR_SET_TIMERSLACK), so the binary executes itself again. If that fails, it
// continues as it is.
//
// The package imports only syscall. It is therefore initialised before almost all others, which would
// otherwise do their work twice.
package timerslack
