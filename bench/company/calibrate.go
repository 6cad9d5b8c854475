package company

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"runtime"
	"slices"
	"time"
)

// Machine has the times of some fixed work. They show whether two reports can be compared.
type Machine struct {
	Cores    int     `json:"cores"`
	SortMS   float64 `json:"sort_ms"`   // for 100,000 numbers
	MemoryNS float64 `json:"memory_ns"` // for a random read in 64 MiB
	SyncMS   float64 `json:"sync_ms"`   // for a synced write of 4 KiB
}

func (m Machine) String() string {
	return fmt.Sprintf("%d cores; a sort takes %.1f ms, a memory access %.0f ns, a sync %.2f ms", m.Cores, m.SortMS, m.MemoryNS, m.SyncMS)
}

// Calibrate takes about half a second. It writes to the temporary directory, as the nodes do.
func Calibrate() (Machine, error) {
	m := Machine{Cores: runtime.NumCPU()}
	numbers := rand.New(rand.NewPCG(1, 1)).Perm(100_000)
	m.SortMS = medianMS(func() { slices.Sort(slices.Clone(numbers)) })

	const slots, reads = 1 << 24, 100_000
	next, at := make([]uint32, slots), uint32(0)
	for i := range next {
		next[i] = (uint32(i)*1664525 + 1013904223) % slots // one cycle through all slots
	}
	m.MemoryNS = 1e6 / reads * medianMS(func() {
		for range reads {
			at = next[at]
		}
	})

	f, err := os.CreateTemp("", "klatch-bench-")
	if err != nil {
		return m, err
	}
	m.SyncMS = medianMS(func() {
		_, failed := f.WriteAt(make([]byte, 4096), 0)
		err = errors.Join(err, failed, f.Sync())
	})
	return m, errors.Join(err, f.Close(), os.Remove(f.Name()))
}

func medianMS(work func()) float64 {
	var times [15]float64
	for i := range times {
		begun := time.Now()
		work()
		times[i] = time.Since(begun).Seconds() * 1000
	}
	slices.Sort(times[:])
	return times[len(times)/2]
}
