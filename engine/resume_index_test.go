package engine

import (
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/klatch-chat/klatch/internal/testenv"
)

// modelEvent is an event of a log index as a plain list has it.
type modelEvent struct {
	indexedEvent
	subjects []ID
}

// modelIndex answers as logIndex does, by a look at every event.
type modelIndex struct {
	base   Position
	events []modelEvent
}

func (m *modelIndex) missed(subjects []ID, made int, from, to Position) (list []indexedEvent) {
	for i, ev := range m.events {
		concerns := slices.ContainsFunc(ev.subjects, func(id ID) bool {
			return slices.Contains(subjects, id) || (id.IsZero() && i >= made)
		})
		if concerns && ev.seq > from.Seq(ev.origin) && ev.seq <= to.Seq(ev.origin) {
			list = append(list, ev.indexedEvent)
		}
	}
	return list
}

func (m *modelIndex) overtaken(rooms []ID, from Position) (list []indexedEvent) {
	behind := false
	for _, ev := range m.events {
		if ev.seq > from.Seq(ev.origin) {
			behind = true
		} else if behind && ev.kind == KindPosted && slices.ContainsFunc(ev.subjects, func(id ID) bool { return slices.Contains(rooms, id) }) {
			list = append(list, ev.indexedEvent)
		}
	}
	return list
}

// TestLogIndexFindsWhatAScanFinds (I5): the index answers as a look at every event would,
// for cursors of any node, and refuses those that it does not reach back to.
func TestLogIndexFindsWhatAScanFinds(t *testing.T) {
	testenv.Bulk(t)
	t.Parallel()
	const seed = 7
	rng := rand.New(rand.NewPCG(seed, 0))
	id := func(n int) ID { return ID{15: byte(rng.IntN(n))} }
	served, refused, overtaken := 0, 0, 0
	for range 60 {
		x := &logIndex{segment: 1 + rng.IntN(1500), segments: []*indexSegment{newIndexSegment(uint64(rng.IntN(3)), Position{})}}
		first := x.segments[0].first
		m, origins := &modelIndex{}, 1+rng.IntN(4)
		var position Position
		for range rng.IntN(9000) {
			o := Origin(1 + rng.IntN(origins))
			ev := modelEvent{indexedEvent{o, position.Seq(o) + 1, KindPosted, false}, []ID{{15: byte(1 + rng.IntN(30))}}}
			switch rng.IntN(10) {
			case 0:
				ev.kind, ev.subjects = KindRoomCreated, append(ev.subjects, ID{})
			case 1:
				ev.kind = KindEdited
			case 2:
				if other := id(30); other != ev.subjects[0] {
					ev.subjects = append(ev.subjects, other)
				}
			}
			position.raise(o, ev.seq)
			m.events = append(m.events, ev)
			x.addLocked(ev.indexedEvent, ev.subjects)
			if rng.IntN(2000) == 0 {
				x.stand(newFloor(position))
			}
		}
		dropped := int(x.segments[0].first - first)
		for _, ev := range m.events[:dropped] {
			m.base.raise(ev.origin, ev.seq)
		}
		m.events = m.events[dropped:]
		for range 40 {
			from, to := Position{}, Position{}
			near := rng.IntN(2) == 0
			for o, seq := range position.All() {
				low := m.base.Seq(o)
				if rng.IntN(20) == 0 {
					low = 0
				}
				if near {
					low = max(low, seq-min(seq, 20))
				}
				have := low + rng.Uint64N(seq-low+1)
				from, to = from.With(o, have), to.With(o, have+rng.Uint64N(seq-have+1))
			}
			rooms, user, limit := []ID{{15: 1}, {15: 2}, {15: 9}}, ID{15: 3}, 1+rng.IntN(500)
			made := rng.IntN(len(m.events) + 1)
			got, all, ok := x.missed(user, rooms, x.segments[0].first+uint64(made), from, to, limit, replayFilter{})
			compare, _ := x.overtaken(rooms, from)
			if ok != from.Covers(m.base) {
				t.Fatalf("served: %v", ok)
			}
			if !ok {
				refused++
				continue
			}
			served++
			want := m.missed(append(rooms, user), made, from, to)
			if all != (len(want) <= limit) || !slices.EqualFunc(got, want[:min(limit, len(want))], func(a missedEvent, b indexedEvent) bool { return a.indexedEvent == b }) {
				t.Fatalf("%d events, all %v; a scan finds %d, the limit is %d", len(got), all, len(want), limit)
			}
			late := m.overtaken(rooms, from)
			if !slices.Equal(compare, late) {
				t.Fatalf("%d posts overtaken; a scan finds %d", len(compare), len(late))
			}
			overtaken += len(late)
		}
	}
	if served < 500 || refused < 20 || overtaken < 500 {
		t.Errorf("%d served, %d refused, %d overtaken: the test attacks too little", served, refused, overtaken)
	}
}

// Each session of a crowd would otherwise read a record for each person of a group.
func TestReplaySkipsRecordsWithoutNotice(t *testing.T) {
	e := new(Engine)
	e.AddNotice(RecordType[bool]{Name: "server.group"}.Notice(nil))
	types := []string{"server.group-seat", "message.ask-people", "server.group", RecordSetting, RecordEmoji, RecordMessageData}
	filter := replayFilter{me: 1, silent: e.silentRecord}
	classes := filter.classes(types)
	for i, typ := range types {
		if tag := uint8(tagRecords + i); filter.skips(eventLabel{tag: tag}, classes[tag], false) != (i < 2) {
			t.Errorf("%s should be skipped: %v", typ, i < 2)
		}
	}
}
