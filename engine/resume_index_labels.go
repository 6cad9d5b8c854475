package engine

import (
	"hash/crc32"
	"math"
	"slices"
)

// Many events of a crowd mean nothing to a session that resumes: the profiles of others, and
// reactions and votes that later ones have outdated. The log index labels those, so that a replay skips
// them without reading them. It sends the last event of each folded subject, as its present state.

// eventLabel describes an event that some sessions skip. All receive an event with the zero label.
type eventLabel struct {
	tag   uint8
	actor uint16 // a hash. A collision only causes a read
	next  uint32 // in the segment, the next event of the same subject; 0 if there is none
}

const (
	tagReaction = iota + 1 // in a large room
	tagRecords             // plus an index of logIndex.types: a record of the server, or of a message in a large room
)

func actorHash(id ID) uint16 { return uint16(crc32.ChecksumIEEE(id[:])) }

// hasDetails reports whether the index needs more of an event than its kind and its room.
func hasDetails(k Kind) bool {
	return k == KindMemberSet || k == KindBlocked || k == KindRecordSet || k == KindReacted
}

// classify appends the rooms and users that an event concerns to lists, and returns its tag. In a large
// room, joins and leaves concern their user alone.
func (x *logIndex) classify(ev *Event, lists []ID) (_ []ID, tag uint8) {
	room := ev.Room
	var r Room
	if hasDetails(ev.Kind) && !room.IsZero() {
		r, _ = x.store.Room(room) // without it, everybody in the room reads the event
	}
	large := r.Members > PresenceLimit
	switch p := ev.Payload.(type) {
	case *MemberSet:
		if lists = append(lists, ev.User); large {
			room = ID{}
		}
	case *Reacted:
		if large {
			tag = tagReaction
		}
	case *Blocked:
		lists = append(lists, ev.User)
	case *RecordSet:
		if room.IsZero() && !isCheckpoint(ev) { // every resume would read those
			room = recordAudience(ev)
		}
		if room == allUsers || large && !p.Message.IsZero() {
			tag = tagRecords
		}
	}
	if ev.Kind == KindRoomCreated || ev.Kind == KindRoomArchived {
		lists = append(lists, ID{})
	}
	if !room.IsZero() {
		lists = append(lists, room)
	}
	return lists, tag
}

// recordTagLocked returns the tag of a type of records; zero if there are too many types.
func (x *logIndex) recordTagLocked(typ string) uint8 {
	i := slices.Index(x.types, typ)
	if i < 0 {
		if i = len(x.types); tagRecords+i > math.MaxUint8 {
			return 0
		}
		x.types = append(x.types, typ)
	}
	return uint8(tagRecords + i)
}

// labelLocked labels the event that was added last.
func (x *logIndex) labelLocked(ev *Event, tag uint8) {
	if p, ok := ev.Payload.(*RecordSet); ok {
		if tag = x.recordTagLocked(p.Type); tag == 0 {
			return
		}
	}
	g := x.segments[len(x.segments)-1]
	n := uint32(len(g.labels) - 1)
	g.labels[n] = eventLabel{tag: tag, actor: actorHash(actorOf(ev))}
	if ev.Room.IsZero() {
		return
	}
	subject := subjectOf(ev)
	if before, ok := g.latest[subject]; ok {
		g.labels[before].next = n
	}
	g.latest[subject], g.events[n].large = n, true
}

// replayFilter decides by labels which events a session skips. The zero value skips none.
type replayFilter struct {
	me      uint16
	markers bool                         // it skips those that are optional
	class   func(typ string) NoticeClass // nil unless it watches
	silent  func(typ string) bool        // whether records of a type have no notice
	users   []uint16                     // whom it watches
	blocked []uint16                     // in order
}

func (s *Session) replayFilter() replayFilter {
	f := replayFilter{me: actorHash(s.identity.User), markers: !s.allMarkers, silent: s.engine.silentRecord}
	if s.watch != nil {
		f.class = func(typ string) NoticeClass { return s.engine.recordNotice(typ).Class }
		for _, id := range s.watch.Users {
			f.users = append(f.users, actorHash(id))
		}
		for _, id := range s.blocks {
			f.blocked = append(f.blocked, actorHash(id))
		}
		slices.Sort(f.blocked)
	}
	return f
}

// blocks reports whether an event may be of a blocked user. Such an event stands for no earlier one: the
// session may be cut off before it, and resume where the room is small.
func (f *replayFilter) blocks(l eventLabel) bool {
	_, found := slices.BinarySearch(f.blocked, l.actor)
	return found
}

// noNotice is the class of events that every session skips.
const noNotice NoticeClass = math.MaxUint8

// classes returns the classes of notices for the session, by tag.
func (f *replayFilter) classes(types []string) (of [math.MaxUint8 + 1]NoticeClass) {
	if f.class != nil {
		of[tagReaction] = Folded
		for i, typ := range types {
			of[tagRecords+i] = f.class(typ)
		}
	}
	for i, typ := range types {
		if f.silent != nil && f.silent(typ) {
			of[tagRecords+i] = noNotice
		}
	}
	return of
}

// skips reports whether the session skips an event. repeated says that the replay has a later one of its subject.
func (f *replayFilter) skips(l eventLabel, class NoticeClass, repeated bool) bool {
	switch {
	case class == noNotice:
		return true
	case l.tag == 0 || l.actor == f.me:
		return false
	case class == Passing:
		return !slices.Contains(f.users, l.actor)
	}
	return class == Folded && repeated
}
