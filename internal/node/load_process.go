package node

import (
	"bufio"
	"errors"
	"fmt"
	"io/fs"
	"math"
	"os"
	"path"
	"runtime"
	"runtime/metrics"
	"strings"
	"syscall"
	"time"

	"github.com/klatch-chat/klatch/internal/lib/background"
)

// These functions read what the process uses. Figures that the system does not offer are zero.

func processCPU() time.Duration {
	var u syscall.Rusage
	_ = syscall.Getrusage(syscall.RUSAGE_SELF, &u)
	return time.Duration(u.Utime.Nano() + u.Stime.Nano())
}

// machineTicks reads the first line of proc_stat(5).
func machineTicks() (idle, total uint64) {
	f, err := os.Open("/proc/stat")
	if err != nil {
		return 0, 0
	}
	defer f.Close()
	var user, nice, system, waiting, irq, softIRQ, stolen uint64
	_, _ = fmt.Fscan(bufio.NewReaderSize(f, 256), new(string), &user, &nice, &system, &idle, &waiting, &irq, &softIRQ, &stolen)
	return idle + waiting, user + nice + system + idle + waiting + irq + softIRQ + stolen
}

// usableCores may be a fraction. GOMAXPROCS rounds a container's quota up, to two or more.
func usableCores() float64 {
	return min(float64(min(background.Processors(), runtime.NumCPU())), cpuQuota(os.DirFS("/")))
}

// cpuQuota returns the lowest limit of the process's cgroup (version 2) and its parents, in cores.
func cpuQuota(root fs.FS) float64 {
	cores := math.Inf(1)
	groups, _ := fs.ReadFile(root, "proc/self/cgroup")
	_, group, _ := strings.Cut(string(groups), "0::")
	for dir := path.Join("/", strings.TrimSpace(group)); ; dir = path.Dir(dir) {
		var quota, period float64
		text, _ := fs.ReadFile(root, path.Join("sys/fs/cgroup", dir, "cpu.max"))
		if _, err := fmt.Sscan(string(text), &quota, &period); err == nil {
			cores = min(cores, quota/period)
		}
		if dir == "/" {
			return cores
		}
	}
}

// memoryUse is in bytes.
type memoryUse struct {
	held  uint64 // by the Go runtime
	live  uint64 // the part that no garbage collection would free
	limit uint64 // see memoryLimit.apply
}

func readMemory() memoryUse {
	s := []metrics.Sample{
		{Name: "/memory/classes/total:bytes"}, {Name: "/memory/classes/heap/released:bytes"},
		{Name: "/gc/heap/live:bytes"}, {Name: "/memory/classes/heap/stacks:bytes"}, {Name: "/memory/classes/metadata/other:bytes"},
		{Name: "/gc/gomemlimit:bytes"},
	}
	metrics.Read(s)
	value := func(i int) uint64 { return s[i].Value.Uint64() }
	m := memoryUse{held: value(0) - value(1), live: value(2) + value(3) + value(4), limit: value(5)}
	if m.limit == math.MaxInt64 {
		m.limit = 0
	}
	return m
}

// descriptorCount counts the open descriptors. Linux 6.2 and later know the number. Elsewhere they must be
// listed, which is slow with many connections, and so is done less often.
type descriptorCount struct {
	open   uint64
	listed time.Time
}

func (c *descriptorCount) read(now time.Time, limit uint64) uint64 {
	if info, err := os.Stat("/proc/self/fd"); err == nil && info.Size() > 0 {
		return uint64(info.Size())
	}
	if now.Sub(c.listed) < loadWindow {
		return c.open
	}
	c.open, c.listed = 0, now
	dir, err := os.Open("/dev/fd")
	if errors.Is(err, syscall.EMFILE) {
		c.open = limit
	} else if err == nil {
		defer dir.Close()
		names, _ := dir.Readdirnames(0)
		c.open = uint64(len(names))
	}
	return c.open
}
