//go:build !linux

package systemd

import "time"

var begun = time.Now()

// monotonic returns any clock that only rises, because there is no systemd to compare it.
func monotonic() time.Duration { return time.Since(begun) }
