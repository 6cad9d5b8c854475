//go:build unix

package storage

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"syscall"
	"testing"
	"time"

	"github.com/klatch-chat/klatch/bench/corpus"
	"github.com/klatch-chat/klatch/engine"
)

var markedMessages = flag.Int("storage.marked", 2000, "messages of TestMarkersLeaveTheDisk")

func usedCPU(t *testing.T) time.Duration {
	var u syscall.Rusage
	noError(t, syscall.Getrusage(syscall.RUSAGE_SELF, &u))
	return time.Duration(u.Utime.Nano() + u.Stime.Nano())
}

// TestMarkersLeaveTheDisk: with twelve markers for each message, format 2 needs less than half the disk, and no
// retention. Only a room on hold keeps its old markers. With -v it reports the costs.
func TestMarkersLeaveTheDisk(t *testing.T) {
	const markersEach, members = 12, 100
	s, err := Open(t.TempDir(), Options{Memory: 128 << 20})
	noError(t, err)
	defer s.Close()
	messages, w, rng, texts := *markedMessages, newWriter(t, s), rand.New(rand.NewPCG(1, 1)), corpus.New(1)
	ids := make([]engine.ID, 10_000)
	for i := range ids {
		ids[i] = engine.MakeID(engine.Stamp(rng.Uint64N(1<<48)), s.Origin())
	}
	newest := make([]engine.ID, max(4, messages/1000)) // by room
	member := func(room int) engine.ID { return ids[(room*37+rng.IntN(members))%len(ids)] }
	held, want := engine.ID{1}, map[idPair]engine.ID{}
	events := []*engine.Event{w.event(engine.KindRecordSet, engine.ID{}, engine.ID{}, &engine.RecordSet{Type: engine.RecordHold, Key: held.String(), Value: "{}"})}
	read := func(room, user, message engine.ID) {
		events, want[idPair{room, user}] = append(events, w.event(engine.KindRead, room, user, &engine.Read{Message: message})), message
	}
	const heldMarkers = 10
	for i := range messages {
		room := i % len(newest)
		post := w.event(engine.KindPosted, ids[room], member(room), &engine.Posted{Body: texts.Text(room), Nonce: fmt.Sprintf("%016x", rng.Uint64())})
		events, newest[room] = append(events, post), post.ID()
		for n := 0; n < markersEach; {
			room := rng.IntN(len(newest))
			if user := member(room); want[idPair{ids[room], user}] != newest[room] {
				read(ids[room], user, newest[room])
				if n++; n == markersEach/2 && i < heldMarkers {
					read(held, ids[0], post.ID())
				}
			}
		}
		if len(events) > 2000 || i == messages-1 {
			w.append(events...)
			events = nil
		}
	}
	erase := func(name string, dropped int) (size int64) {
		begun := usedCPU(t)
		got, err := s.Erase(t.Context(), lastPossibleID, nil)
		if noError(t, err); got.Dropped != uint64(dropped) {
			t.Errorf("%s: %d events were dropped, want %d", name, got.Dropped, dropped)
		}
		for _, level := range must(s.db.SSTables()) {
			for _, table := range level {
				size += int64(table.Size)
			}
		}
		t.Logf("%s: %d bytes and %s of CPU for each message", name, size/int64(messages), (usedCPU(t)-begun)/time.Duration(messages))
		return size
	}
	before := erase("format 1", 0)
	erase("format 1 again", 0)
	w.append(w.event(engine.KindExpired, engine.ID{}, engine.ID{}, &engine.Expired{}))
	if after := erase("format 2", messages*markersEach-(len(want)-1)); after > before/2 {
		t.Errorf("%d of %d bytes are left", after, before)
	}
	erase("format 2 again", 0)
	s.cache.invalidateAll()
	for of, id := range want {
		if got := must(s.Marker(of.a, of.b)); got != id {
			t.Fatalf("a marker is at %s, want %s", got, id)
		}
	}
}
