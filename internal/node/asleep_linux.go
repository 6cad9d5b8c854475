package node

import (
	"time"

	"golang.org/x/sys/unix"
)

// asleep returns how long the machine has been suspended since it started: only one of the two
// clocks counts that (clock_gettime(2)).
func asleep() time.Duration {
	var awake, all unix.Timespec
	_ = unix.ClockGettime(unix.CLOCK_MONOTONIC, &awake) // cannot fail for these clocks
	_ = unix.ClockGettime(unix.CLOCK_BOOTTIME, &all)
	return time.Duration(all.Nano() - awake.Nano())
}
