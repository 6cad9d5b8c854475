//go:build !linux

package background

import "time"

func threadID() int { return 0 }

func cpuTime(int) (time.Duration, bool) { return 0, false }

// lower does nothing: on other systems the niceness belongs to the whole process.
func lower() bool { return false }
