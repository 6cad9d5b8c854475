package storage

import (
	"bytes"
	"errors"
	"io"
	"math/rand/v2"
	"slices"
	"sync"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/testenv"
)

// indexedChunks returns a snapshot, followed by its indexes.
func indexedChunks(t testing.TB, s *Store) (chunks [][]byte) {
	t.Helper()
	snap := must(s.Snapshot()).(*snapshot)
	defer snap.Close()
	snap.size = 2000
	for _, next := range []func() ([]byte, error){snap.Next, snap.NextIndex} {
		for b, err := next(); !errors.Is(err, io.EOF); b, err = next() {
			noError(t, err)
			chunks = append(chunks, bytes.Clone(b))
		}
	}
	return chunks
}

// openCounting opens a store that builds indexes in small batches, and counts them by step.
func openCounting(t *testing.T, disk vfs.FS, between func()) (*Store, map[string]int) {
	t.Helper()
	batches := map[string]int{}
	s, err := Open("data", Options{FS: disk, Memory: minMemory, batch: 4, Progress: func(step string) { batches[step]++; between() }})
	noError(t, err)
	return s, batches
}

// threadedWorld returns a world with threads, and a store that has all of it.
func threadedWorld(t *testing.T, seed uint64) (*world, *Store) {
	w, s := newWorld(seed, 3, 200, 0), openMem(t, vfs.NewMem())
	t.Cleanup(func() { noError(t, s.Close()) })
	w.addThreads(40)
	apply(t, s, w, w.end(), w.rng)
	return w, s
}

// expectIndexed compares a store with the world's oracle, and with a store that has applied each event. It closes it.
func expectIndexed(t *testing.T, s, reference *Store, w *world) {
	t.Helper()
	s.work.running.Wait()
	if got, want := dumpOf(t, s)+activityOf(t, s, w), dumpOf(t, reference)+activityOf(t, reference, w); got != want {
		t.Error(firstDifference(want, got))
	}
	c := &check{t: t, s: s, o: newOracle(w.all), w: w, rng: w.rng}
	for _, room := range c.o.roomIDs() {
		c.history(room)
	}
	c.unread()
	for _, kind := range []byte{threadMention, indexOpenRoom, indexArchivedRoom, indexEverRoom, indexOutsider} {
		keys := func(s *Store) (all []string) {
			noError(t, s.scan(threadPrefix(kind), func(k key, v []byte) error { all = append(all, k.text+string(v)); return nil }))
			return all
		}
		if !slices.Equal(keys(s), keys(reference)) {
			t.Errorf("the keys of kind %c differ", kind)
		}
	}
	noError(t, s.Close())
}

// TestSnapshotIndexes: a receiver builds nothing if the indexes arrive whole, and all of them otherwise.
func TestSnapshotIndexes(t *testing.T) {
	t.Parallel()
	w, sender := threadedWorld(t, 1)
	noError(t, sender.SetLocal("key", []byte("zqsecret")))
	chunks := indexedChunks(t, sender)
	if bytes.Contains(slices.Concat(chunks...), []byte("zqsecret")) {
		t.Fatal("the snapshot has a value of the sender's own")
	}
	last, plain := len(chunks)-1, chunks[:slices.IndexFunc(chunks, isIndexChunk)]
	forged := func(k []byte, version string) [][]byte {
		var in chunkReader
		for _, b := range plain {
			_, _, err := in.open(b)
			noError(t, err)
		}
		out := chunkWriter{sum: in.sum}
		chunk := func(sort byte, k, v []byte) []byte { out.start(sort); out.entry(k, v); return bytes.Clone(out.seal()) }
		return append(slices.Clone(plain), chunk(chunkIndex, localKey(localApplied), appliedValue(sender.heads.events)),
			chunk(chunkIndex, threadKey(threadComplete), completeValue), chunk(chunkIndex, k, nil), chunk(chunkIndexEnd, []byte(version), nil))
	}
	cases := map[string][][]byte{
		"whole":           chunks,
		"cut off":         chunks[:last],
		"with a gap":      slices.Delete(slices.Clone(chunks), last-1, last),
		"another version": forged(threadKey(activityPlace), "other"),
		"a foreign key":   forged(localKey(localOrigin), indexVersion),
		"out of order":    forged(threadKey(threadRoom), indexVersion),
	}
	w.addThreads(20)
	apply(t, sender, w, w.end(), w.rng)
	for name, chunks := range cases {
		t.Run(name, func(t *testing.T) {
			s, batches := openCounting(t, vfs.NewMem(), func() {})
			if install(t, s, chunks, 4000); (len(batches) == 0) != (name == "whole") || !s.activityIndexed.Load() {
				t.Errorf("it has built %v", batches)
			}
			checkSettled(t, s)
			apply(t, s, w, w.end(), w.rng)
			expectIndexed(t, s, sender, w)
		})
	}
}

// TestSnapshotIndexesCrash: power fails throughout an installation on a node with events of its own. Once it
// has the snapshot, it also has the indexes.
func TestSnapshotIndexesCrash(t *testing.T) {
	t.Parallel()
	testenv.Long(t, "installs a snapshot for each point of a crash")
	w, reference := threadedWorld(t, 2)
	own, sender := w.origins[0], openMem(t, vfs.NewMem())
	defer sender.Close()
	apply(t, sender, w, w.end().With(own, w.end().Seq(own)-10), w.rng)
	chunks, outcomes := indexedChunks(t, sender), map[bool]int{}
	for n, reached := int64(1), true; reached; n += int64(slow) {
		mem, cfg := vfs.NewCrashableMem(), vfs.CrashCloneCfg{UnsyncedDataPercent: int(n%3) * 50, RNG: rand.New(rand.NewPCG(1, uint64(n)))}
		disk, clone, armed := crashAt(mem, n, cfg)
		s := openAs(t, disk, own, nil)
		apply(t, s, w, engine.Position{}.With(own, w.end().Seq(own)), w.rng)
		armed.Store(true)
		install(t, s, chunks, 1<<20)
		armed.Store(false)
		noError(t, s.Close())
		reached = !clone.CompareAndSwap(nil, mem)
		s, batches := openCounting(t, clone.Load(), func() {})
		installed := s.Position().Equal(w.end())
		if outcomes[installed]++; installed && (len(batches) > 0 || !s.activityIndexed.Load()) {
			t.Errorf("point %d: it has built %v", n, batches)
		} else if !installed {
			install(t, s, chunks, 1<<20)
		}
		expectIndexed(t, s, reference, w)
	}
	if len(outcomes) != 2 {
		t.Errorf("installed: %v", outcomes)
	}
}

// TestSnapshotSearchIndex: two stores keep replacing each other's index while it is searched and erased. A
// result is either incomplete or right.
func TestSnapshotSearchIndex(t *testing.T) {
	t.Parallel()
	w, other := newSearchWorld(t, 1), newSearchWorld(t, 1).s
	defer func() { noError(t, errors.Join(w.s.Close(), other.Close())) }()
	for range 4 {
		for range 10 {
			w.batch(50)
		}
		q := w.query()
		for len(w.search(*q)) == 0 {
			q = w.query()
		}
		chunks, want := indexedChunks(t, w.s), w.scan(q)[0]
		var busy sync.WaitGroup
		busy.Go(func() {
			if _, err := other.Erase(t.Context(), lastPossibleID, nil); err != nil {
				t.Error(err)
			}
		})
		busy.Go(func() {
			for complete := false; !complete && t.Context().Err() == nil; {
				arrived := other.Position().Equal(w.s.Position())
				page, err := other.Search(t.Context(), q, engine.ID{})
				if complete = arrived && !page.Incomplete; err != nil || complete && (len(page.Items) == 0 || page.Items[0].ID != want) {
					t.Errorf("%+v, %v", page, err)
					return
				}
			}
		})
		install(t, other, chunks, 1<<20)
		busy.Wait()
		w.s, other = other, w.s
		for _, o := range w.origins {
			o.s = w.s
		}
		if r := runCheck(t, w.s); !r.OK() || !slices.Equal(w.search(*q), w.scan(q)) {
			t.Fatalf("%+v finds other messages than a scan, or: %+v", q, r.Findings)
		}
	}
}

// TestErasureOfCopiedIndexes: a word leaves the receiver's index, however far the sender's erasure had come.
// Only the index has it in lower case.
func TestErasureOfCopiedIndexes(t *testing.T) {
	t.Parallel()
	c := newScribe(t, vfs.NewMem())
	c.add(engine.KindRoomCreated, lobby, ann, &engine.RoomCreated{Name: "lobby"})
	deleted := c.post(lobby, &engine.Posted{Body: "ZQOLD"})
	c.post(lobby, &engine.Posted{Body: "ZQKEPT"})
	c.chatter()
	c.chatter()
	order := c.add(engine.KindDeleted, lobby, ann, &engine.Deleted{Message: deleted})
	c.commit()
	before := indexedChunks(t, c.s)
	noError(t, (&eraser{changes: &changeSet{all: true}, dropped: map[engine.Origin]bool{}, s: c.s, ctx: t.Context(), order: order}).eraseLog(7, c.seq, 0))
	halfway := indexedChunks(t, c.s)
	c.erase()
	after := indexedChunks(t, c.s)
	for name, snapshots := range map[string][][][]byte{"before": {before}, "halfway": {halfway}, "after": {after}, "both": {before, after}} {
		t.Run(name, func(t *testing.T) {
			peer := newScribe(t, vfs.NewMem())
			for i, chunks := range snapshots {
				if install(t, peer.s, chunks, 1<<20); i == 0 && name != "after" && len(peer.onDisk("zqold")) == 0 {
					t.Fatal("the index was not copied")
				}
			}
			erased := must(peer.s.HasErased(order))
			if erased != (name == "after") {
				t.Fatalf("erased: %v", erased)
			} else if !erased {
				must(peer.s.Erase(t.Context(), order, nil))
			}
			peer.wantGone("zqold", "ZQOLD")
			if r := runCheck(t, peer.s); !r.OK() || len(peer.onDisk("zqkept")) == 0 {
				t.Errorf("the index lacks something: %+v", r.Findings)
			}
		})
	}
}
