package engine

import (
	"cmp"
	"slices"
	"sort"
)

// Most events are read markers, and markers are state: a session that resumes needs only the latest of each
// user and room. So the log index keeps them apart from the other events, a new one replaces the old one, and
// they do not count towards Config.ResumeLimit.
//
// A replay sends each marker at the place of its latest event. A client that is cut off before that place
// still lacks the event, on every node. Only an event of the same origin replaces another, because a cursor
// may have either of two events of different origins.
//
// Rejected: sending all markers of the user's rooms after each resume, which is thousands of frames for a
// client that was away for a second.

const (
	markerIndexBytes = 64 << 20 // past this the oldest markers go, and cursors that lack them get Reset
	markerEntryBytes = 48
	markerListBytes  = 96   // of a list's place in the map
	markerSearch     = 1024 // entries of a list that a marker may replace. One that stays is only sent twice
)

// markerIndex is the part of logIndex for read markers. logIndex.mu guards it.
type markerIndex struct {
	lists  map[markerList][]indexedMarker // each in order of number
	first  int64                          // no marker has a lower number
	next   int64
	bytes  int
	budget int      // of bytes
	lost   Position // covers the markers that went for lack of memory; not shared
}

// markerList names the markers that have the same audience.
type markerList struct {
	of       ID // a room, or the user for toReader
	audience uint8
}

const (
	toMembers    = iota // of a personal room
	toInterested        // the reader, and members who have not opted out
	toReader            // in a large room
)

type indexedMarker struct {
	origin Origin
	seq    uint64
	other  ID     // the user, or the room for toReader
	number int64  // among the markers
	before uint64 // the number of the next other event
}

func (m *indexedMarker) lackedBy(p Position) bool { return m.seq > p.Seq(m.origin) }

// placeIn returns the index of the entry with the marker's user, room and origin, or -1.
func (m *indexedMarker) placeIn(list []indexedMarker) int {
	for i, end := len(list)-1, max(0, len(list)-markerSearch); i >= end; i-- {
		if list[i].other == m.other && list[i].origin == m.origin {
			return i
		}
	}
	return -1
}

// add lists the event of a marker. in is zero if the room is unknown.
func (x *markerIndex) add(ev *Event, in Room, before uint64) {
	key, m := markerList{ev.Room, toMembers}, indexedMarker{ev.Origin, ev.Seq, ev.User, x.next, before}
	if in.Members > PresenceLimit {
		key, m.other = markerList{ev.User, toReader}, ev.Room
	} else if in.Members > 0 && !IsPersonal(in) {
		key.audience = toInterested
	}
	x.next++
	list := x.lists[key]
	if i := m.placeIn(list); i >= 0 {
		copy(list[i:], list[i+1:])
		list[len(list)-1] = m
		return
	}
	x.set(key, append(list, m))
	x.shrink()
}

// prepend adds markers that are older than all others of their list, unless those replace them.
func (x *markerIndex) prepend(key markerList, older []indexedMarker) {
	list := x.lists[key]
	if older = slices.DeleteFunc(older, func(m indexedMarker) bool { return m.placeIn(list) >= 0 }); len(older) > 0 {
		x.first = min(x.first, older[0].number)
		x.set(key, slices.Concat(older, list))
	}
}

func (x *markerIndex) set(key markerList, list []indexedMarker) {
	if old, ok := x.lists[key]; ok {
		x.bytes -= markerListBytes + cap(old)*markerEntryBytes
	}
	if len(list) == 0 {
		delete(x.lists, key)
		return
	}
	x.lists[key] = list
	x.bytes += markerListBytes + cap(list)*markerEntryBytes
}

// dropWhile removes the oldest markers of each list.
func (x *markerIndex) dropWhile(old func(*indexedMarker) bool) {
	x.first = x.next
	for key, list := range x.lists {
		n := 0
		for n < len(list) && old(&list[n]) {
			n++
		}
		if n < len(list) {
			x.first = min(x.first, list[n].number)
		}
		if n > 0 {
			x.set(key, slices.Clone(list[n:]))
		}
	}
}

// shrink keeps the budget. It frees a quarter at once, because it visits every list.
func (x *markerIndex) shrink() {
	if x.bytes <= x.budget {
		return
	}
	for x.bytes > x.budget/4*3 {
		last := x.first + (x.next-x.first)/4
		x.dropWhile(func(m *indexedMarker) bool {
			if m.number <= last && m.lackedBy(x.lost) {
				x.lost.raise(m.origin, m.seq)
			}
			return m.number <= last
		})
	}
}

// missedMarker is an entry with its list. It is valid while the index is locked.
type missedMarker struct {
	*indexedMarker
	list markerList
}

func (m missedMarker) event() missedEvent {
	ev := missedEvent{indexedEvent{origin: m.origin, seq: m.seq, kind: KindRead}, m.list.of, m.other}
	if m.list.audience == toReader {
		ev.room, ev.user = ev.user, ev.room
	}
	return ev
}

// missed returns, in order, the oldest markers for a user who is in rooms that from lacks and to has. from has
// all that came before the event since-1.
func (x *markerIndex) missed(user ID, rooms []ID, optedOut bool, since uint64, from, to Position, limit int) (found []missedMarker) {
	end := x.next // later ones are not among the oldest
	trim := func() {
		slices.SortFunc(found, func(a, b missedMarker) int { return cmp.Compare(a.number, b.number) })
		if len(found) > limit {
			found, end = found[:limit], found[limit].number
		}
	}
	collect := func(key markerList, ownOnly bool) {
		list := x.lists[key]
		for i := sort.Search(len(list), func(i int) bool { return list[i].before >= since }); i < len(list) && list[i].number < end; i++ {
			if m := &list[i]; (!ownOnly || m.other == user) && m.lackedBy(from) && !m.lackedBy(to) {
				if found = append(found, missedMarker{m, key}); len(found) > 2*limit {
					trim()
				}
			}
		}
	}
	collect(markerList{user, toReader}, false)
	for _, room := range rooms {
		collect(markerList{room, toMembers}, false)
		collect(markerList{room, toInterested}, optedOut)
	}
	trim()
	return found
}
