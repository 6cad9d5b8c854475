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

// admit refuses a file before it is sent. The files that a user has posted, and those that they
// have uploaded within a day, count apart, because a file is both for that day.
func (s *Store) admit(user engine.ID, size int64) error {
	o := &s.options
	if size < 0 || size > o.MaxUpload {
		return &engine.Error{Code: engine.CodeTooLarge, Message: fmt.Sprintf("a file may have at most %s", sizeText(o.MaxUpload))}
	}
	waiting, all := s.pending(user)
	if o.UserQuota > 0 {
		used, err := o.Used(user)
		if err != nil {
			return err
		}
		if max(used, waiting)+size > o.UserQuota {
			return &engine.Error{Code: engine.CodeTooLarge, Message: fmt.Sprintf("your storage quota is %s, and your files use %s: delete messages with files that you no longer need", sizeText(o.UserQuota), sizeText(max(used, waiting)))}
		}
	}
	if o.Quota > 0 && s.bytes.Load()+all+size > o.Quota {
		return &engine.Error{Code: engine.CodeTooLarge, Message: fmt.Sprintf("the server's storage quota for files, %s, is used up", sizeText(o.Quota))}
	}
	return s.hasRoom(size)
}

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

// pending returns the size of the uploads of a user, and of what is not complete of all.
func (s *Store) pending(user engine.ID) (own, incomplete int64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, u := range s.uploads {
		size := u.file.Load().Size
		if u.user == user {
			own += size
		}
		if !u.complete() {
			incomplete += size
		}
	}
	return own, incomplete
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
