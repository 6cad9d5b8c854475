//go:build !linux

package node

import "time"

// asleep returns 0: a machine that slept looks like one whose clock was set.
func asleep() time.Duration { return 0 }
