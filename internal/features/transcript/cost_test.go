package transcript

import (
	"fmt"
	"io"
	"runtime"
	"testing"

	"github.com/klatch-chat/klatch/engine"
)

// reads returns the seeks and steps of a person's transcript, in a store in which others write so many
// messages between any two of the person's actions.
func reads(t *testing.T, others int) map[string]uint64 {
	w := newWorld(t)
	hall := w.AddRoom("hall", w.ann, w.bob, w.cleo)
	direct := w.direct(w.ann, w.bob)
	round := 0
	meanwhile := func() {
		round++
		w.postMany(w.cleo, hall, others, "noise %d")
		m := w.post(w.cleo, hall, "edited noise")
		w.appendMany(others/10, func(int) *engine.Event {
			return &engine.Event{Kind: engine.KindEdited, Room: hall, User: w.cleo.User, Payload: &engine.Edited{Message: m.ID, Body: "noise"}}
		})
		w.appendMany(others/10, func(i int) *engine.Event {
			name := fmt.Sprintf("r%d-%d", round, i)
			return &engine.Event{
				Kind: engine.KindRoomCreated, Room: engine.DerivedID("room", name), User: w.bob.User,
				Payload: &engine.RoomCreated{Name: name, Private: true, Members: []engine.MemberRole{{User: w.bob.User, Role: engine.RoleOwner}}},
			}
		})
	}
	question := w.post(w.bob, hall, "question")
	offer := w.post(w.ann, direct, "offer")
	meanwhile()
	w.edit(w.ann, offer, "lower")
	answer := w.reply(w.ann, question, "answer")
	meanwhile()
	w.edit(w.ann, offer, "lowest")
	w.remove(w.ann, answer)
	w.reply(w.ann, question, "better")
	w.post(w.bob, direct, "agreed")
	meanwhile()
	// A search waits for the index, whose own reads would be counted.
	w.Succeeds(w.Storage.Search(t.Context(), &engine.SearchQuery{Rooms: []engine.ID{hall}, From: w.ann.User, Limit: 1}, engine.ID{}))

	counts := map[string]uint64{}
	for query, texts := range map[string]string{
		"user=ann":                 "question better lowest agreed",
		"user=ann&everything=true": "question answer better offer lower lowest agreed",
	} {
		w.export(operator, query).wantTexts(texts) // which also fills the caches
		before := w.Storage.Metrics()
		w.Must(w.write(io.Discard, operator, query))
		after := w.Storage.Metrics()
		counts[query] = after.Seeks + after.Steps - before.Seeks - before.Steps
	}
	return counts
}

func TestCostIsThatOfTheConversations(t *testing.T) {
	t.Parallel()
	const slack = 30 // a binary search of the log finds who has deleted a message
	small, large := reads(t, 10), reads(t, 5000)
	t.Logf("seeks and steps: %v in the small store, %v in the large one", small, large)
	for query := range small {
		if small[query] == 0 || large[query] > small[query]+slack {
			t.Errorf("%s reads more in the large store", query)
		}
	}
}

// BenchmarkMemory reports the peak of the live heap during the transcript of one conversation, less what stays
// afterwards: the store's caches. Its time includes the collections that measure that.
func BenchmarkMemory(b *testing.B) {
	liveHeap := func() float64 {
		var m runtime.MemStats
		runtime.GC()
		runtime.ReadMemStats(&m)
		return float64(m.HeapAlloc) / (1 << 20)
	}
	for _, messages := range []int{50_000, 300_000} {
		b.Run(fmt.Sprint(messages), func(b *testing.B) {
			w := newWorldIn(b, b.TempDir())
			room := w.direct(w.ann, w.bob)
			w.postMany(w.bob, room, messages, "This is message %d of a long conversation, with as many words as most messages have.")
			w.Succeeds(w.Storage.Search(b.Context(), &engine.SearchQuery{Rooms: []engine.ID{room}, From: w.ann.User, Limit: 1}, engine.ID{}))
			w.Stop() // ends the work in the background
			w.Start(engine.Config{Now: w.clock.Now})
			peak := 0.0
			writes := 0
			for b.Loop() {
				w.Must(w.write(writerFunc(func([]byte) error {
					if writes++; writes%3 == 0 {
						peak = max(peak, liveHeap())
					}
					return nil
				}), operator, "user=ann"))
			}
			b.ReportMetric(peak-liveHeap(), "peak-MiB")
		})
	}
}
