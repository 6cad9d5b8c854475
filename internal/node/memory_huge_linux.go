package node

import (
	"bytes"
	"fmt"
	"os"
	"runtime/debug"
	"strings"
	"unsafe"

	"golang.org/x/sys/unix"
)

const hugePage = 2 << 20

// collapseHeap asks the kernel to back the dense parts of the heap with huge pages, and returns how many
// parts have one. With thousands of sessions most memory accesses otherwise miss the TLB, which is
// especially slow in a virtual machine. It does nothing where the operator has turned huge pages off,
// or before Linux 6.1 (madvise(2), MADV_COLLAPSE).
//
// Rejected: MADV_HUGEPAGE, with which the kernel also fills the parts that the runtime has released.
func collapseHeap() (parts int) {
	mode, err := os.ReadFile("/sys/kernel/mm/transparent_hugepage/enabled")
	if err != nil || bytes.Contains(mode, []byte("[never]")) || strings.Contains(os.Getenv("GODEBUG"), "disablethp=1") {
		return 0
	}
	resident := make([]byte, hugePage/os.Getpagesize())
	dense := len(resident) * 7 / 8
	if debug.SetMemoryLimit(-1) < 1<<40 { // the runtime would not count the pages that this adds
		dense = len(resident)
	}
	from, to := heapRange()
	for at := (from + hugePage - 1) &^ (hugePage - 1); at+hugePage <= to; at += hugePage {
		_, _, errno := unix.Syscall(unix.SYS_MINCORE, at, hugePage, uintptr(unsafe.Pointer(&resident[0])))
		if errno != 0 || bytes.Count(resident, []byte{1}) < dense {
			continue
		}
		switch _, _, errno = unix.Syscall(unix.SYS_MADVISE, at, hugePage, unix.MADV_COLLAPSE); errno {
		case 0:
			parts++
		case unix.ENOMEM:
			return parts
		}
	}
	return parts
}

// heapRange returns the mapping that holds the heap; zeros if it cannot be found.
func heapRange() (from, to uintptr) {
	maps, _ := os.ReadFile("/proc/self/maps")
	inside := uintptr(unsafe.Pointer(unsafe.SliceData(maps)))
	for line := range strings.Lines(string(maps)) {
		if _, err := fmt.Sscanf(line, "%x-%x", &from, &to); err == nil && from <= inside && inside < to {
			return from, to
		}
	}
	return 0, 0
}
