package files

import (
	"fmt"
	"time"

	"github.com/klatch-chat/klatch/engine"
)

// Uploads stop while less than a tenth of the disk is free, or 1 GiB if that is less. Messages
// need little, and continue until 64 MiB are left.
const (
	reserve      = 1 << 30
	leastReserve = 256 << 20
)

// hasRoom refuses a file that would leave messages too little of the disk.
func (s *Store) hasRoom(size int64) error {
	disk, err := s.options.Disk.GetDiskUsage(s.parts)
	if err != nil {
		return nil //nolint:nilerr // the file system cannot tell
	}
	if keep := max(leastReserve, min(reserve, disk.TotalBytes/10)); disk.AvailBytes < keep+uint64(size) {
		return &engine.Error{Code: engine.CodeUnavailable, Message: "the server's disk is too full for files; messages without files still work", RetryAfter: time.Minute}
	}
	return nil
}

// sizeText writes a number of bytes for people.
func sizeText(n int64) string {
	const units = "KMGTPE"
	if n < 1<<10 {
		return fmt.Sprintf("%d bytes", n)
	}
	v, unit := float64(n)/(1<<10), 0
	for ; v >= 1<<10; unit++ {
		v /= 1 << 10
	}
	text := fmt.Sprintf("%.1f", v)
	if v == float64(int64(v)) {
		text = fmt.Sprint(int64(v))
	}
	return text + " " + units[unit:unit+1] + "iB"
}
