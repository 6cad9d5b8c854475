package storage

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/testenv"
)

func noError(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// afterFirstRelease reports whether version cbf9f0a does not know a kind.
func afterFirstRelease(k engine.Kind) bool {
	return k > engine.KindRead || k > engine.KindRoomArchived && k < engine.KindPosted
}

// applyAsRelease commits an event as version 91a9be7 does or, with first, as cbf9f0a does: that one
// does not touch the views of files and default rooms, and drops the fields that it does not know.
func applyAsRelease(t *testing.T, s *Store, e engine.Event, first bool) {
	t.Helper()
	s.hidden = func(k engine.Kind) bool { return k > engine.KindAvatarSet || first && afterFirstRelease(k) }
	tx, h := newTx(s, s.heads), s.heads
	defer tx.close()
	e.Payload = nil
	_, _, err := tx.Append(&e)
	noError(t, err)
	for k, v := range tx.overlay {
		switch {
		case k[0] == kindNameHistory || strings.HasPrefix(k[1:], localThreads):
			delete(tx.overlay, k)
		case !first:
		case slices.Contains([]byte{kindFiles, kindFileBytes, kindDefault}, k[0]):
			delete(tx.overlay, k)
		case k[0] == kindRoom:
			var r roomRecord
			noError(t, decodeRecord(v, &r))
			r.Title, r.Default, r.Avatar = nil, nil, nil
			tx.overlay[k] = must(encMode.Marshal(&r))
		case k[0] == kindUser:
			var r userRecord
			noError(t, decodeRecord(v, &r))
			r.Avatar = nil
			tx.overlay[k] = must(encMode.Marshal(&r))
		}
	}
	noError(t, s.commitInstall(tx, &h))
	s.cache.invalidateAll()
	s.adopt(h)
}

// TestI3Downgrade: after released versions have written to a store, it has the same bytes as one that
// was never downgraded. So has a node that receives its snapshot.
func TestI3Downgrade(t *testing.T) {
	t.Parallel()
	sequential(t)
	for seed := range uint64(max(*histories/10, testenv.Rounds(4, 20))) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			w, disk := newWorld(seed, 3, 300, 0), vfs.NewMem()
			s, middle := openMem(t, disk), engine.Position{}
			for _, e := range w.all[:150] {
				middle = middle.With(e.Origin, e.Seq)
			}
			apply(t, s, w, middle, rand.New(rand.NewPCG(seed, 0)))
			for i, e := range w.all[150:] {
				applyAsRelease(t, s, *e, i < 100 || seed%2 == 0)
			}
			peer := openMem(t, vfs.NewMem())
			install(t, peer, takeChunks(t, s, 2000), 1<<20)
			noError(t, s.Close())

			// An export reads a stopped node's store without repairing it.
			s, err := Open("data", Options{FS: disk, Memory: minMemory, ReadOnly: true})
			noError(t, err)
			o := newOracle(w.all)
			noError(t, s.FileUses(func(room, message engine.ID, _ engine.StoredFile) error {
				if o.released(room, message) {
					t.Errorf("%s is deleted, and still names a file", message)
				}
				return nil
			}))
			noError(t, s.Close())

			s = openMem(t, disk)
			want := dumpAt(t, w, w.end())
			for name, got := range map[string]string{"the upgraded node": dumpOf(t, s), "its peer": dumpOf(t, peer)} {
				if got != want {
					t.Errorf("%s:\n%s", name, firstDifference(want, got))
				}
			}
			for _, repaired := range []*Store{s, peer} { // the thread index is in no dump
				c := &check{t: t, s: repaired, o: o, w: w, rng: w.rng}
				for _, room := range o.roomIDs() {
					c.history(room)
				}
				c.unread()
			}
			noError(t, errors.Join(s.Close(), peer.Close()))
		})
	}
}

// TestRepairRunsOnce: a start does not scan a store that this version wrote last, also after a crash.
func TestRepairRunsOnce(t *testing.T) {
	t.Parallel()
	w, disk := newWorld(1, 3, 50, 0), vfs.NewCrashableMem()
	expect := func(want bool) {
		t.Helper()
		s, err := Open("data", Options{FS: disk.CrashClone(vfs.CrashCloneCfg{}), Memory: minMemory, ReadOnly: true})
		noError(t, err)
		if s.unrepaired.Load() != want {
			t.Errorf("needs a repair: %v", !want)
		}
		noError(t, s.Close())
	}
	s := openMem(t, disk)
	applyAsRelease(t, s, *w.all[0], false)
	expect(true)
	noError(t, s.Close())
	s = openMem(t, disk)
	expect(false)
	apply(t, s, w, w.end(), rand.New(rand.NewPCG(1, 0)))
	expect(false)
	noError(t, s.Close())
}

// TestRepairAfterOlderRebuild: a released version's rebuild drops the history of names without
// writing an event.
func TestRepairAfterOlderRebuild(t *testing.T) {
	t.Parallel()
	w, disk := newWorld(1, 3, 100, 0), vfs.NewMem()
	s := openMem(t, disk)
	apply(t, s, w, w.end(), rand.New(rand.NewPCG(1, 0)))
	want := dumpOf(t, s)
	lower, upper := bounds([]byte{kindNameHistory})
	noError(t, errors.Join(s.db.DeleteRange(lower, upper, nil), s.Close()))
	s = openMem(t, disk)
	if got := dumpOf(t, s); got != want {
		t.Error(firstDifference(want, got))
	}
	noError(t, s.Close())
}

// An older version lets a later interruption replace the result of a stream. The repair restores it.
func TestRepairOfAnInterruption(t *testing.T) {
	t.Parallel()
	disk := vfs.NewMem()
	s := openMem(t, disk)
	w, room, bot := newWriter(t, s), engine.ID{1}, engine.ID{2}
	post := w.event(engine.KindPosted, room, bot, &engine.Posted{Stream: true})
	w.append(post, w.event(engine.KindEdited, room, bot, &engine.Edited{Message: post.ID(), Body: "the answer", End: engine.StreamFinished}))
	interruption := w.event(engine.KindEdited, room, bot, engine.Interruption(post.ID(), "the"))
	interruption.Payload = &engine.Edited{Message: post.ID()} // as that version reads it
	w.append(interruption)
	noError(t, errors.Join(s.db.Delete(localKey(localApplied), nil), s.Close()))

	s = openMem(t, disk)
	defer s.Close()
	if m, err := s.Message(room, post.ID(), engine.ID{}); err != nil || m.Body != "the answer" {
		t.Errorf("%+v, %v", m, err)
	}
}
