package storage

import (
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/klatch-chat/klatch/engine"
)

// leaveAsRelease closes a store with the marks of a release, and a stale key in place of each index that it lacks.
func leaveAsRelease(t *testing.T, s *Store, release int) {
	for _, kind := range []byte(map[int]string{2: "Racdefghmnopru", 3: "Rdefghmo", 4: "Rdefgho", 5: "Re"}[release]) {
		lower, upper := bounds(threadPrefix(kind))
		noError(t, errors.Join(s.db.DeleteRange(lower, upper, nil), s.db.Set(threadKey(kind, engine.ID{9}, engine.ID{9}), nil, nil)))
	}
	noError(t, errors.Join(s.db.Delete(localKey(localApplied), nil), s.db.Set(threadKey(threadCompleteBefore), nil, nil),
		s.db.Set(localKey("applied.4"), appliedValue(1), nil),
		s.db.Set(localKey(fmt.Sprint("applied.", release)), appliedValue(s.heads.events), nil), s.Close()))
}

// TestRepairContinues: an upgrade runs only the steps that a release lacks, and repeats no batch after a crash.
func TestRepairContinues(t *testing.T) {
	t.Parallel()
	w, reference := threadedWorld(t, 3)
	for release, steps := range map[int][]string{
		2: {"log", "mentions", "reactions", "rooms", "streams", "threads"},
		3: {"mentions", "reactions", "rooms"},
		4: {"reactions", "rooms"},
		5: {"reactions", "rooms"},
	} {
		disk := vfs.NewCrashableMem()
		s := openMem(t, disk)
		apply(t, s, w, w.end(), w.rng)
		leaveAsRelease(t, s, release)
		var crashes []vfs.FS
		s, batches := openCounting(t, disk, func() { crashes = append(crashes, disk.CrashClone(vfs.CrashCloneCfg{})) })
		if got := slices.Sorted(maps.Keys(batches)); !slices.Equal(got, steps) {
			t.Errorf("release %d: the steps are %v", release, got)
		}
		expectIndexed(t, s, reference, w)
		for i := len(crashes) - 1; i >= 0; i -= 1 + len(crashes)*slow/12 {
			left := len(crashes) - 1 - i
			s, _ := openCounting(t, crashes[i], func() { left-- })
			if left != 0 {
				t.Errorf("release %d: %d batches too many after batch %d", release, -left, i)
			}
			expectIndexed(t, s, reference, w)
		}
	}
}

// TestRepairStartsAgain: the place of a repair is void once an older version has written.
func TestRepairStartsAgain(t *testing.T) {
	t.Parallel()
	w, reference := threadedWorld(t, 4)
	disk, had := vfs.NewMem(), len(w.all)
	s := openMem(t, disk)
	apply(t, s, w, w.end(), w.rng)
	r := &viewRepair{s: s, h: &s.heads, t: newTx(s, s.heads), step: 3}
	noError(t, r.commit())
	r.t.close()
	w.addThreads(20)
	for _, e := range w.all[had:] {
		s.scratch = true // no activity index
		applyAsRelease(t, s, *e, false)
	}
	noError(t, s.Close())
	apply(t, reference, w, w.end(), w.rng)
	expectIndexed(t, openMem(t, disk), reference, w)
}

// TestActivityBuildContinues: a build continues after a crash and on a peer, but not after the fifth release has written.
func TestActivityBuildContinues(t *testing.T) {
	t.Parallel()
	w, reference := threadedWorld(t, 5)
	disk := vfs.NewCrashableMem()
	s := openMem(t, disk)
	defer s.Close()
	applyWithoutActivity(t, s, w.all)
	var b activityBuild
	must(b.step(s))
	must(b.step(s))
	for _, continued := range []bool{true, false} {
		if w.addThreads(20); continued {
			apply(t, s, w, w.end(), w.rng)
		} else {
			s.activityBegun = false
			applyWithoutActivity(t, s, w.all)
		}
		apply(t, reference, w, w.end(), w.rng)
		for _, disk := range []vfs.FS{disk.CrashClone(vfs.CrashCloneCfg{}), vfs.NewMem()} {
			var log strings.Builder
			other := must(Open("data", Options{FS: disk, Memory: minMemory, Logger: slog.New(slog.NewTextHandler(&log, nil))}))
			if other.Position().IsZero() {
				install(t, other, indexedChunks(t, s), 1<<20)
			}
			if expectIndexed(t, other, reference, w); !strings.Contains(log.String(), fmt.Sprint("continued=", continued)) {
				t.Errorf("want continued=%v:\n%s", continued, &log)
			}
		}
	}
}
