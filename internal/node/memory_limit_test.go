package node

import (
	"cmp"
	"errors"
	"log/slog"
	"math"
	"runtime/debug"
	"strings"
	"testing"

	"github.com/KimMachineGun/automemlimit/memlimit"
)

// The least limit decides the runtime's soft limit and the default of --memory. What the
// operator has set stays, with a warning if it cannot fit.
func TestMemoryLimit(t *testing.T) {
	const mib = 1 << 20
	defer debug.SetMemoryLimit(debug.SetMemoryLimit(-1))
	for _, c := range []struct {
		name                      string
		machine, cgroup           uint64 // MiB; zero: no limit
		cgroupErr                 error
		goMemLimit, memory        int64 // MiB; zero: not set
		wantSoftLimit, wantCaches int64
		wantLog                   string
	}{
		{name: "nothing known", wantSoftLimit: math.MaxInt64 / mib, wantCaches: 256},
		{name: "large machine", machine: 16384, wantSoftLimit: 14486, wantCaches: 416},
		{name: "large machine with --memory", machine: 16384, memory: 256, wantSoftLimit: 14486, wantCaches: 256},
		{name: "large GOMEMLIMIT", machine: 16384, goMemLimit: 3072, wantSoftLimit: 3072, wantCaches: 384},
		{name: "container of 4 GiB", machine: 16384, cgroup: 4096, wantSoftLimit: 3657, wantCaches: 416},
		{name: "small machine", machine: 512, wantSoftLimit: 316, wantCaches: 122, wantLog: "limit=512MiB source=machine memory=122MiB"},
		{name: "small container", machine: 16384, cgroup: 256, wantSoftLimit: 201, wantCaches: 64, wantLog: "limit=256MiB source=cgroup memory=64MiB"},
		{name: "container of 1 GiB", machine: 16384, cgroup: 1024, wantSoftLimit: 892, wantCaches: 256},
		{name: "container above the machine", machine: 512, cgroup: 1024, wantSoftLimit: 316, wantCaches: 122, wantLog: "source=machine"},
		{name: "tiny container", cgroup: 16, wantSoftLimit: 28, wantCaches: 8, wantLog: "WARN msg=\"the memory limit is too low"},
		{name: "the recommended least", cgroup: 128, wantSoftLimit: 86, wantCaches: 8, wantLog: "memory=8MiB"},
		{name: "GOMEMLIMIT", machine: 16384, goMemLimit: 230, wantSoftLimit: 230, wantCaches: 79, wantLog: "limit=230MiB source=GOMEMLIMIT"},
		{name: "GOMEMLIMIT above the container", cgroup: 256, goMemLimit: 1024, wantSoftLimit: 1024, wantCaches: 76, wantLog: "WARN msg=\"GOMEMLIMIT is above"},
		{name: "--memory that fits", cgroup: 256, memory: 80, wantSoftLimit: 201, wantCaches: 80},
		{name: "--memory that does not fit", cgroup: 256, memory: 256, wantSoftLimit: 201, wantCaches: 256, wantLog: "WARN msg=\"--memory does not fit"},
		{name: "no cgroups", machine: 16384, cgroupErr: memlimit.ErrCgroupsNotSupported, wantSoftLimit: 14486, wantCaches: 416},
		{name: "unreadable cgroup", machine: 512, cgroupErr: errors.New("unreadable"), wantSoftLimit: 316, wantCaches: 122, wantLog: "WARN msg=\"cannot read"},
	} {
		t.Run(c.name, func(t *testing.T) {
			provider := func(size uint64, err error) memlimit.Provider {
				if size == 0 {
					return func() (uint64, error) { return 0, cmp.Or(err, memlimit.ErrNoLimit) }
				}
				return memlimit.Limit(size * mib)
			}
			t.Setenv("GOMEMLIMIT", "")
			debug.SetMemoryLimit(math.MaxInt64)
			if c.goMemLimit > 0 { // as the runtime does when it starts
				t.Setenv("GOMEMLIMIT", mebibytes(c.goMemLimit*mib))
				debug.SetMemoryLimit(c.goMemLimit * mib)
			}
			var logged strings.Builder
			log := slog.New(slog.NewTextHandler(&logged, nil))

			limit := readMemoryLimit(provider(c.cgroup, c.cgroupErr), provider(c.machine, nil), log).apply(log)
			caches := limit.ownCaches(cmp.Or(c.memory, 256)*mib, c.memory > 0, log)

			if soft := debug.SetMemoryLimit(-1); soft/mib != c.wantSoftLimit || caches != c.wantCaches*mib {
				t.Errorf("soft limit %s and caches %s, want %d and %d", mebibytes(soft), mebibytes(caches), c.wantSoftLimit, c.wantCaches)
			}
			got := logged.String()
			if !strings.Contains(got, c.wantLog) || c.wantLog == "" && got != "" || strings.Count(got, "WARN") != strings.Count(c.wantLog, "WARN") {
				t.Errorf("logged %q, want %q", got, c.wantLog)
			}
		})
	}
}
