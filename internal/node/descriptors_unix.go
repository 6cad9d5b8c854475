//go:build unix

package node

import (
	"fmt"

	"golang.org/x/sys/unix"
)

// RaiseDescriptors raises the limit of open files as far as the process may, and returns
// it.
func RaiseDescriptors() (uint64, error) {
	var limit unix.Rlimit
	if err := unix.Getrlimit(unix.RLIMIT_NOFILE, &limit); err != nil {
		return 0, fmt.Errorf("read the descriptor limit: %w", err)
	}
	if limit.Cur == limit.Max {
		return uint64(limit.Cur), nil
	}
	limit.Cur = limit.Max
	if err := unix.Setrlimit(unix.RLIMIT_NOFILE, &limit); err != nil {
		return 0, fmt.Errorf("raise the descriptor limit to %d: %w", limit.Max, err)
	}
	return uint64(limit.Cur), nil
}

// descriptorLimit returns the limit of open files.
func descriptorLimit() (uint64, error) {
	var limit unix.Rlimit
	if err := unix.Getrlimit(unix.RLIMIT_NOFILE, &limit); err != nil {
		return 0, fmt.Errorf("read the descriptor limit: %w", err)
	}
	return uint64(limit.Cur), nil
}
