package node

import (
	"errors"
	"fmt"
	"log/slog"
	"math"
	"os"
	"runtime/debug"
	"slices"

	"github.com/KimMachineGun/automemlimit/memlimit"
)

const (
	// binaryMemory is the resident part of the binary, which the Go runtime does not count.
	binaryMemory = 32 << 20
	// workingMemory is what a node needs beside its caches and their garbage: about a thousand
	// sessions, the hub's ring, the index for resuming, and a password hash.
	workingMemory = 72 << 20
	// minCaches is the least value of --memory.
	minCaches = 8 << 20
	// ampleCaches is the largest default of --memory. It holds what 10,000 people read.
	ampleCaches = 416 << 20
)

// memoryLimit is the most memory that the process may use.
type memoryLimit struct {
	source string // what sets it; empty: nothing
	bytes  int64  // as the source states it
	usable int64  // the part for the heap, stacks and caches
}

// readMemoryLimit returns the lower of the limits of the cgroup, including its parents, and of
// the machine.
func readMemoryLimit(cgroup, machine memlimit.Provider, log *slog.Logger) memoryLimit {
	least := memoryLimit{bytes: math.MaxInt64, usable: math.MaxInt64}
	consider := func(source string, bytes, others uint64) {
		if usable := max(int64(bytes-others)-binaryMemory, binaryMemory); usable < least.usable {
			least = memoryLimit{source, int64(bytes), usable}
		}
	}
	if bytes, err := machine(); err == nil {
		consider("machine", bytes, min(bytes/4, 256<<20)) // for the operating system
	}
	switch bytes, err := cgroup(); {
	case err == nil:
		consider("cgroup", min(bytes, math.MaxInt64), 0)
	case !errors.Is(err, memlimit.ErrNoLimit) && !errors.Is(err, memlimit.ErrNoCgroup) && !errors.Is(err, memlimit.ErrCgroupsNotSupported):
		log.Warn("cannot read the container's memory limit: set GOMEMLIMIT if there is one", "err", err)
	}
	return least
}

// apply gives the Go runtime a soft limit, and returns the limit that the caches must fit.
// Without a soft limit the heap could outgrow the memory while half of it is garbage, and the
// kernel would kill the node. GOMEMLIMIT has priority for the runtime, but cannot add memory.
func (l memoryLimit) apply(log *slog.Logger) memoryLimit {
	if l.source != "" {
		if _, err := memlimit.Set(memlimit.WithProvider(memlimit.Limit(uint64(l.usable)))); err != nil {
			log.Warn("cannot read the container's memory limit: set GOMEMLIMIT if there is one", "err", err)
		}
	}
	soft := debug.SetMemoryLimit(-1)
	switch {
	case os.Getenv("GOMEMLIMIT") == "":
	case soft < l.usable:
		l.source, l.bytes = "GOMEMLIMIT", soft
	case soft > l.bytes && soft < math.MaxInt64:
		log.Warn("GOMEMLIMIT is above the memory limit, so the kernel may kill the node: unset it, or lower it",
			"GOMEMLIMIT", mebibytes(soft), "limit", mebibytes(l.bytes), "source", l.source)
	}
	l.usable = min(l.usable, soft)
	return l
}

// ownCaches is caches for a node that has the process to itself. Its default grows to an eighth of the limit.
func (l memoryLimit) ownCaches(wanted int64, explicit bool, log *slog.Logger) int64 {
	if !explicit && l.source != "" {
		wanted = max(wanted, min(l.bytes/8&^(1<<20-1), ampleCaches))
	}
	return l.caches(wanted, explicit, log)
}

// caches returns the size of the caches: wanted if the operator has set it, and otherwise as
// much of it as fits. They get half of the free memory, because the garbage collector needs as
// much again. With less it runs almost continuously.
func (l memoryLimit) caches(wanted int64, explicit bool, log *slog.Logger) int64 {
	free := l.usable - workingMemory
	fits := max(free/2&^(1<<20-1), minCaches)
	log = log.With("limit", mebibytes(l.bytes), "source", l.source)
	switch {
	case free < minCaches:
		log.Warn("the memory limit is too low, so the node will be slow under load and may be killed: allow it 128 MiB or more")
	case explicit && wanted > max(fits, free/4*3):
		log.Warn("--memory does not fit the memory limit, so the node will be slow when its caches are full and may be killed: unset it, or raise the limit",
			"memory", mebibytes(wanted), "fits", mebibytes(fits))
	}
	if explicit || wanted <= fits {
		log.Debug("caches have their full size", "memory", mebibytes(wanted))
		return wanted
	}
	log.Info("caches are sized to fit the memory limit", "memory", mebibytes(fits))
	return fits
}

// excludeCaches lowers a soft limit that apply has set by the caches that the runtime does not
// count: with cgo, Pebble allocates its block cache and memtables with malloc.
func excludeCaches(caches int64) {
	if !hasCgo() {
		return
	}
	if soft := debug.SetMemoryLimit(-1); os.Getenv("GOMEMLIMIT") == "" && soft < math.MaxInt64 {
		debug.SetMemoryLimit(max(soft-caches/3*2, soft/2))
	}
}

func hasCgo() bool {
	info, ok := debug.ReadBuildInfo()
	return ok && slices.Contains(info.Settings, debug.BuildSetting{Key: "CGO_ENABLED", Value: "1"})
}

// mebibytes formats a size as --memory accepts it.
func mebibytes(bytes int64) string { return fmt.Sprintf("%dMiB", bytes>>20) }
