package engine

import (
	"slices"
	"sort"
	"sync"
)

// Bounds of the log index.
const (
	indexSegments   = 8       // full ones. The oldest is dropped as a whole
	indexSegmentMax = 125_000 // events
	indexMarkEvery  = 1024    // events between two positions that are kept
)

// logIndex lists the newest events of the log by the rooms and users that they
// concern, in the order in which they came to this node. It reaches back at least
// Config.ResumeLimit events, and costs some 40 bytes for each. Read markers do not count
// (resume_index_markers.go). It is in memory only: load and extend make it from the log.
type logIndex struct {
	store   Store
	limit   uint64 // Config.ResumeLimit
	segment int    // events of one

	mu        sync.RWMutex
	segments  []*indexSegment // oldest first; the last one grows
	types     []string        // of the records that have labels
	markers   markerIndex
	extending chan struct{} // closed when the running extend ends; nil if none runs
	exhausted bool          // extend gets no further
}

// indexSegment is a part of the index that is filled once and dropped as a whole.
type indexSegment struct {
	first    uint64     // number of its first event
	marks    []Position // marks[i] covers the events before i*indexMarkEvery, and the markers among them
	position Position   // covers what came before the next event; not shared
	events   []indexedEvent
	labels   []eventLabel           // of events
	latest   map[foldSubject]uint32 // the last event of each subject; nil once the segment is full
	lists    map[ID][]uint32        // of events, by room or user; under the zero ID those that made, archived or reopened a room
}

// indexedEvent names an event of the log.
type indexedEvent struct {
	origin Origin
	seq    uint64
	kind   Kind
	large  bool // it is a reaction or a record of a message, and its room was large
}

// missedEvent is an event that a session lacks.
type missedEvent struct {
	indexedEvent
	room, user ID // of a marker, which needs no read of the log
}

// newLogIndex returns an index for cursors that are at most limit events behind.
func newLogIndex(s Store, limit uint64) *logIndex {
	return &logIndex{store: s, limit: limit, segment: int(min(limit/(indexSegments-2)+1, indexSegmentMax)), markers: markerIndex{budget: markerIndexBytes}}
}

func newIndexSegment(first uint64, base Position) *indexSegment {
	return &indexSegment{first: first, marks: []Position{base.own()}, position: base.own(), lists: map[ID][]uint32{}, latest: map[foldSubject]uint32{}}
}

// add lists an event that has been committed. Only the committer calls it, in order.
func (x *logIndex) add(ev *Event) {
	if ev.Kind == KindRead || ev.Kind == KindSkipped {
		x.addUncounted(ev)
		return
	}
	lists, tag := x.classify(ev, make([]ID, 0, 2))
	x.mu.Lock()
	defer x.mu.Unlock()
	x.addLocked(indexedEvent{origin: ev.Origin, seq: ev.Seq, kind: ev.Kind}, lists)
	if tag != 0 {
		x.labelLocked(ev, tag)
	}
}

// addUncounted adds a marker, or an event that has left the log.
func (x *logIndex) addUncounted(ev *Event) {
	var in Room
	if ev.Kind == KindRead {
		in, _ = x.store.Room(ev.Room) // without it, everybody in the room is offered the marker
	}
	x.mu.Lock()
	defer x.mu.Unlock()
	x.segments[len(x.segments)-1].position.raise(ev.Origin, ev.Seq)
	if ev.Kind == KindRead {
		x.markers.add(ev, in, x.nextLocked())
	}
}

// fullFromLocked reports whether the index needs no segments before the one at i.
func (x *logIndex) fullFromLocked(i int) bool {
	return x.nextLocked()-x.segments[i].first >= uint64((indexSegments-1)*x.segment)
}

func (x *logIndex) addLocked(ev indexedEvent, subjects []ID) {
	g := x.segments[len(x.segments)-1]
	if len(g.events) >= x.segment {
		g.latest = nil
		g = newIndexSegment(g.first+uint64(len(g.events)), g.position)
		x.segments = append(x.segments, g)
		if x.fullFromLocked(1) {
			for x.fullFromLocked(1) { // those of extend may be short
				x.segments = slices.Delete(x.segments, 0, 1)
			}
			base := x.segments[0].base()
			x.markers.dropWhile(func(m *indexedMarker) bool { return !m.lackedBy(base) })
		}
	}
	g.add(ev, subjects)
}

func (g *indexSegment) add(ev indexedEvent, subjects []ID) {
	n := len(g.events)
	if n > 0 && n%indexMarkEvery == 0 {
		g.marks = append(g.marks, g.position.own())
	}
	g.events, g.labels = append(g.events, ev), append(g.labels, eventLabel{})
	g.position.raise(ev.origin, ev.seq)
	for _, id := range subjects {
		g.lists[id] = append(g.lists[id], uint32(n))
	}
}

// base covers all that came before the segment.
func (g *indexSegment) base() Position { return g.marks[0] }

// next is the number of the next event. All before it are in the store.
func (x *logIndex) next() uint64 {
	x.mu.RLock()
	defer x.mu.RUnlock()
	return x.nextLocked()
}

func (x *logIndex) nextLocked() uint64 {
	g := x.segments[len(x.segments)-1]
	return g.first + uint64(len(g.events))
}

// sinceLocked returns a number before which a position lacks no event, and a lower one before which it lacks
// no marker either. It is not ok if it may lack one that the index has dropped.
func (x *logIndex) sinceLocked(from Position) (events, markers uint64, ok bool) {
	i := len(x.segments) - 1
	for ; i >= 0 && !from.Covers(x.segments[i].base()); i-- {
	}
	if i < 0 || !from.Covers(x.markers.lost) {
		return 0, 0, false
	}
	g := x.segments[i]
	covered := sort.Search(len(g.marks), func(m int) bool { return !from.Covers(g.marks[m]) })
	at := max(covered-1, 0) * indexMarkEvery
	markers = g.first + uint64(at)
	for at < len(g.events) && !from.lacks(g.events[at]) {
		at++
	}
	return g.first + uint64(at), markers, true
}

func (p Position) lacks(ev indexedEvent) bool { return ev.seq > p.Seq(ev.origin) }

// missed returns, in order, the oldest events that concern a user who is in rooms
// and that from lacks and to has; of those that made a room only the ones from the
// number made on. all says that there are no more.
func (x *logIndex) missed(user ID, rooms []ID, made uint64, from, to Position, limit int, filter replayFilter) (events []missedEvent, all, ok bool) {
	x.mu.RLock()
	defer x.mu.RUnlock()
	since, markersSince, ok := x.sinceLocked(from)
	if !ok {
		return nil, false, false
	}
	between := func(ev indexedEvent) bool { return from.lacks(ev) && !to.lacks(ev) }
	enough := limit + 1 // one more shows that these are not all
	classes := filter.classes(x.types)
	markers := x.markers.missed(user, rooms, filter.markers, markersSince, from, to, enough)
	addMarkers := func(before uint64) {
		for ; len(markers) > 0 && markers[0].before <= before; markers = markers[1:] {
			events = append(events, markers[0].event())
		}
	}
	for _, g := range x.segmentsFromLocked(since) {
		wanted := func(n uint32) bool {
			l := g.labels[n]
			return !filter.skips(l, classes[l.tag], l.next > 0 && between(g.events[l.next]) && !filter.blocks(g.labels[l.next])) && between(g.events[n])
		}
		list := g.collect(nil, ID{}, max(since, made), enough, wanted)
		list = g.collect(list, user, since, enough, wanted)
		list = g.collect(list, allUsers, since, enough, wanted)
		for _, room := range rooms {
			list = g.collect(list, room, since, enough, wanted)
		}
		slices.Sort(list)
		for _, n := range slices.Compact(list) {
			if addMarkers(g.first + uint64(n)); len(events) >= limit {
				return events[:limit], false, true
			}
			events = append(events, missedEvent{indexedEvent: g.events[n]})
		}
	}
	addMarkers(x.nextLocked())
	return events[:min(len(events), limit)], len(events) <= limit, true
}

// segmentsFromLocked leaves out the segments that end before an event.
func (x *logIndex) segmentsFromLocked(number uint64) []*indexSegment {
	list := x.segments
	for len(list) > 1 && list[1].first <= number {
		list = list[1:]
	}
	return list
}

// overtaken returns the posts in rooms that from has although it lacks events
// that came here before them.
func (x *logIndex) overtaken(rooms []ID, from Position) (events []indexedEvent, ok bool) {
	x.mu.RLock()
	defer x.mu.RUnlock()
	since, _, ok := x.sinceLocked(from)
	if !ok {
		return nil, false
	}
	for _, g := range x.segmentsFromLocked(since) {
		wanted := func(n uint32) bool { return g.events[n].kind == KindPosted && !from.lacks(g.events[n]) }
		var list []uint32
		for _, room := range rooms {
			list = g.collect(list, room, since, len(g.events), wanted)
		}
		slices.Sort(list)
		for _, n := range slices.Compact(list) {
			events = append(events, g.events[n])
		}
	}
	return events, true
}

// collect appends the oldest events of one list that are wanted, from a number on.
func (g *indexSegment) collect(list []uint32, of ID, since uint64, limit int, wanted func(n uint32) bool) []uint32 {
	of1 := g.lists[of]
	if len(of1) == 0 || since > g.first+uint64(of1[len(of1)-1]) {
		return list
	}
	at := 0
	if since > g.first {
		at, _ = slices.BinarySearch(of1, uint32(since-g.first))
	}
	for _, n := range of1[at:] {
		if limit == 0 {
			break
		}
		if wanted(n) {
			list = append(list, n)
			limit--
		}
	}
	return list
}
