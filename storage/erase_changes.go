package storage

import (
	"bytes"
	"fmt"
	"hash/maphash"
	"slices"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/lib/version"
)

// An event that one erasure has left alone can only become obsolete by a later event. So an erasure first notes
// what the events since the last one concern, and examines an older event only if it concerns the same. The
// others cost one step of a scan, and no lookup.
//
// It examines all events if the last erasure did not finish, or had other rules: another version, another format,
// or a hold.

// localExamined holds the rules of the last erasure, and its localErased. Other versions change only the latter.
const localExamined = "examined"

// maxTopics bounds the memory of a changeSet, to about 20 MiB.
const maxTopics = 1 << 20

// topic is something that events concern. A later event can make an earlier one of the same topic obsolete.
type topic struct {
	kind       topicKind
	room, user engine.ID
	record     string // its type and key
}

type topicKind byte

const (
	topicRoom      topicKind = iota // its texts, messages and records. A post can hide or show another by its nonce
	topicExpiry                     // of a room
	topicMarker                     // of a user in a room
	topicReactions                  // of a user in a room
	topicAccount                    // with its sign-ins and bans
	topicRecords                    // of a user: known without decoding the event
	topicRecord                     // one of those
)

// changeSet is what the events since the last erasure concern.
type changeSet struct {
	all      bool            // every event needs an examination
	at       engine.Position // at which the last erasure began
	order    engine.Stamp    // of the last erasure
	expiries bool            // messages have expired, in any room

	seed   maphash.Seed
	topics map[uint64]struct{} // by hash: a collision only costs an examination
}

// erasureRules names what decides an erasure besides the log. It returns nil while there is a hold, whose scope
// changes with events of any topic.
func (s *Store) erasureRules() ([]byte, error) {
	held, err := s.HasHolds()
	if err != nil || held {
		return nil, err
	}
	return fmt.Appendf(nil, "%s format %d\n", version.Current(), s.Format()), nil
}

// takeChanges returns the changes without their topics. It removes localExamined, so that an erasure which is
// interrupted is followed by a whole one.
func (t *Tx) takeChanges(rules []byte) (*changeSet, error) {
	erased, err := t.get(localKey(localErased))
	if err != nil {
		return nil, err
	}
	examined, err := t.get(localKey(localExamined))
	if err != nil {
		return nil, err
	}
	if err := t.del(localKey(localExamined)); err != nil {
		return nil, err
	}
	if rules == nil || len(erased) < idSize || !bytes.Equal(examined, slices.Concat(rules, erased)) {
		return &changeSet{all: true}, nil
	}
	at, err := engine.ParsePosition(string(erased[idSize:]))
	if err != nil {
		return nil, err
	}
	return &changeSet{at: at, order: engine.ID(erased).Stamp(), seed: maphash.MakeSeed(), topics: map[uint64]struct{}{}}, nil
}

// readChanges notes the topics of the events from the last erasure up to a position.
func (x *eraser) readChanges(to engine.Position) error {
	c := x.changes
	for o, last := range to.Beyond(c.at).All() {
		if c.all {
			return nil
		}
		err := x.scanLog(o, c.at.Seq(o)+1, last, func(loggedEvent) bool { return true }, func(list []loggedEvent) (bool, error) {
			for _, l := range list {
				c.addEvent(l)
			}
			return !c.all, nil
		})
		if err != nil {
			return err
		}
	}
	return nil
}

func (c *changeSet) add(t topic) {
	c.topics[maphash.Comparable(c.seed, t)] = struct{}{}
	if len(c.topics) > maxTopics {
		c.all = true
	}
}

func (c *changeSet) has(t topic) bool {
	_, found := c.topics[maphash.Comparable(c.seed, t)]
	return found
}

func recordTopic(user engine.ID, p *engine.RecordSet) topic {
	return topic{kind: topicRecord, user: user, record: p.Type + beforeKey + p.Key}
}

func (c *changeSet) addEvent(l loggedEvent) {
	room := l.head.Room
	switch kind := l.head.Kind; {
	case kind == engine.KindRead:
		c.add(topic{kind: topicMarker, room: room, user: l.event.User})
	case kind == engine.KindReacted:
		c.add(topic{kind: topicReactions, room: room, user: l.event.User})
	case kind == engine.KindExpired:
		c.add(topic{kind: topicRoom, room: room})
		c.add(topic{kind: topicExpiry, room: room})
		c.expiries = true
	case kind == engine.KindPosted || !room.IsZero():
		c.add(topic{kind: topicRoom, room: room})
	case kind == engine.KindRecordSet:
		c.addRecord(l.event)
	default:
		c.add(topic{kind: topicAccount, user: l.event.User})
	}
}

// addRecord adds a record of a user or of the server.
func (c *changeSet) addRecord(e *engine.Event) {
	var p engine.RecordSet
	if decodeRecord(e.Data, &p) != nil {
		c.all = true
		return
	}
	if p.Type == engine.RecordHold || p.Type == engine.RecordPersonHold || p.Type == engine.RecordHoldExtra {
		c.all = true // it may have begun during the last erasure, and ended since
	}
	c.add(topic{kind: topicRecords, user: e.User})
	c.add(recordTopic(e.User, &p))
}

// wasExamined reports whether the last erasure has left an event of an origin alone, under the same rules.
func (c *changeSet) wasExamined(o engine.Origin, l loggedEvent) bool {
	return !c.all && l.head.Seq <= c.at.Seq(o) && l.head.Stamp <= c.order
}

// mayConcern reports whether an event needs an examination, as far as its head can tell.
func (c *changeSet) mayConcern(o engine.Origin, l loggedEvent) bool {
	if !c.wasExamined(o, l) {
		return true
	}
	room := l.head.Room
	switch kind := l.head.Kind; {
	case kind == engine.KindRead:
		return c.has(topic{kind: topicMarker, room: room, user: l.event.User})
	case kind == engine.KindReacted:
		return c.has(topic{kind: topicReactions, room: room, user: l.event.User}) || c.has(topic{kind: topicExpiry, room: room})
	case kind == engine.KindPosted || !room.IsZero():
		return c.has(topic{kind: topicRoom, room: room})
	}
	user := l.event.User
	if c.has(topic{kind: topicAccount, user: user}) {
		return true
	}
	return l.head.Kind == engine.KindRecordSet && (user.IsZero() || c.expiries || c.has(topic{kind: topicRecords, user: user}))
}

// concerns is mayConcern for an event that has passed that, and whose payload is decoded. It tells the records
// of a user apart. Those of the server always count, because replacedReport needs them.
func (c *changeSet) concerns(o engine.Origin, l loggedEvent) bool {
	if l.head.Kind != engine.KindRecordSet || !l.head.Room.IsZero() || l.event.User.IsZero() || !c.wasExamined(o, l) {
		return true
	}
	p, ok := l.event.Payload.(*engine.RecordSet)
	if !ok {
		return true
	}
	if c.expiries && p.Type == engine.RecordThreadRead { // see marksExpiredReply
		return true
	}
	return c.has(recordTopic(l.event.User, p)) || c.has(topic{kind: topicAccount, user: l.event.User})
}

// mayHaveSkips reports whether an origin's log may have got Skipped events since the last erasure, other than
// from the present one.
func (c *changeSet) mayHaveSkips(o engine.Origin, last uint64) bool {
	return c.all || c.expiries || last > c.at.Seq(o)
}
