package storage

import (
	"bytes"
	"errors"
	"math"
	"slices"

	"github.com/klatch-chat/klatch/engine"
)

// ActivityIndex implements engine.Store.
func (s *Store) ActivityIndex() engine.ActivityIndex { return activityIndex{s} }

type activityIndex struct{ s *Store }

func (x activityIndex) Complete() bool { return x.s.activityIndexed.Load() }

func (x activityIndex) MayMentionEveryone(room engine.ID) bool {
	return x.s.threadRooms.has(room, hasEveryone)
}

func (x activityIndex) Scan(user engine.ID, rooms []engine.ID, blocked engine.BlockSet, from engine.ID, yield func(int, engine.IndexedActivity) bool) error {
	installed := x.s.installed.Load()
	prefix := threadPrefix(activityEntry, user)
	it, err := x.s.iter(prefix)
	if err != nil {
		return err
	}
	if !x.s.activityIndexed.Load() { // a snapshot is being installed
		return done(it, errors.ErrUnsupported)
	}
	scan := activityScan{s: x.s, user: user, rooms: rooms, blocked: blocked, yield: yield, entries: it, prefix: len(prefix)}
	if err := done(it, scan.run(from)); err != nil {
		return err
	}
	if x.s.installed.Load() != installed { // the cursors may be those of other lists
		return errors.ErrUnsupported
	}
	for _, room := range scan.behind {
		if err := x.s.moveCursor(user, room); err != nil {
			return err
		}
	}
	return nil
}

// maxSkippedEntries is how many entries of other rooms and blocked users a scan steps over before it reads by room.
const maxSkippedEntries = 200

// activityScan is one call of Scan.
type activityScan struct {
	s       *Store
	user    engine.ID
	rooms   []engine.ID
	blocked engine.BlockSet
	yield   func(room int, e engine.IndexedActivity) bool

	// entries has the user's keys. It is older than the lists of crowds that the scan reads, so a thread that
	// becomes a crowd meanwhile is in one of them.
	entries *iterator
	prefix  int // length of the iterator's prefix

	listed map[idPair]bool // room and root of the crowds after the user's cursors
	behind []engine.ID     // rooms whose cursor is worth moving
}

func (a *activityScan) run(from engine.ID) error {
	for i, room := range a.rooms {
		if !a.s.threadRooms.has(room, hasCrowds) {
			continue
		}
		more, err := a.crowds(i)
		if err != nil || !more {
			return err
		}
	}
	return a.byTime(from)
}

// get implements getter for the user's keys.
func (a *activityScan) get(key []byte) ([]byte, error) {
	if a.entries.SeekGE(key) && bytes.Equal(a.entries.Key(), key) {
		return slices.Clone(a.entries.Value()), nil
	}
	return nil, a.entries.Error()
}

// crowds yields those crowds after the user's cursor in a room that may concern them.
func (a *activityScan) crowds(i int) (more bool, err error) {
	room := a.rooms[i]
	cursor, err := readCursor(a, a.s, a.user, room)
	if err != nil {
		return false, err
	}
	crowds, err := a.s.crowdsAfter(room, cursor.position, math.MaxInt)
	if err != nil {
		return false, err
	}
	if a.listed == nil && len(crowds) > 0 {
		a.listed = map[idPair]bool{}
	}
	unread := 0
	for _, crowd := range crowds {
		a.listed[idPair{room, crowd.root}] = true
		takesPart, mentioned, err := a.partIn(room, &crowd, cursor.joined)
		if err != nil {
			return false, err
		}
		if mentioned {
			unread++
		}
		e := engine.IndexedActivity{Room: room, Root: crowd.root, Following: takesPart, Pending: true}
		if (takesPart || mentioned) && !a.yield(i, e) {
			return false, nil
		}
	}
	// An entry for an unread @room would save nothing, until the room's count is full.
	if len(crowds)-min(unread, engine.UnreadLimit) > maxPassedCrowds {
		a.behind = append(a.behind, room)
	}
	return true, nil
}

// partIn reports whether the user takes part in a crowd, or else may have an unread @room there.
func (a *activityScan) partIn(room engine.ID, crowd *listedCrowd, joined engine.Time) (takesPart, mentioned bool, err error) {
	if crowd.last.IsZero() {
		return false, false, nil
	}
	involved, err := isPresent(a.s.get(threadKey(threadOfUser, a.user, room, crowd.root)))
	if err != nil {
		return false, false, err
	}
	if involved || crowd.direct {
		return true, false, nil
	}
	if !crowd.reaches(joined) {
		return false, false, nil
	}
	var marker engine.ID
	if _, err := readThreadRecord(a.s, a.user, engine.RecordThreadRead, room, crowd.root, &marker); err != nil {
		return false, false, err
	}
	return false, marker.Compare(crowd.everyone) < 0, nil
}

func (a *activityScan) entry() (engine.IndexedActivity, error) {
	return parseActivity(a.entries.Key()[a.prefix:], a.entries.Value())
}

// offer yields an entry, unless the list of crowds has replaced it.
func (a *activityScan) offer(room int, e engine.IndexedActivity) bool {
	return a.listed[idPair{e.Room, e.Root}] || a.yield(room, e)
}

// byTime yields the pending entries, and then the others from a message on.
func (a *activityScan) byTime(from engine.ID) error {
	it := a.entries
	skipped := 0
	for ok := len(a.rooms) > 0 && it.SeekGE(pendingKey(a.user, a.rooms[0], engine.ID{})); ok; {
		e, err := a.entry()
		if err != nil {
			return err
		}
		i, member := slices.BinarySearchFunc(a.rooms, e.Room, engine.ID.Compare)
		switch {
		case e.Pending && i == len(a.rooms) || !e.Pending && e.Message.Compare(from) > 0:
			ok = it.SeekGE(orderedKey(a.user, from, entryThread))
		case e.Pending && !member:
			ok = it.SeekGE(pendingKey(a.user, a.rooms[i], engine.ID{}))
		case member && !a.blocked.Has(e.Author):
			ok = a.offer(i, e) && it.Next()
		case skipped == maxSkippedEntries:
			return a.byRoom(e.Message)
		default:
			skipped++
			ok = it.Next()
		}
	}
	return nil
}

// byRoom yields the threads and the mentions before a message for each room in turn. It costs two seeks for each
// of the user's rooms, and nothing for other rooms.
func (a *activityScan) byRoom(before engine.ID) error {
	for i, room := range a.rooms {
		if err := a.threadsIn(i, before); err != nil {
			return err
		}
		err := a.s.MentionsExcept(a.blocked, a.user, room, before, func(message, author engine.ID) bool {
			return a.yield(i, engine.IndexedActivity{Room: room, Message: message, Author: author})
		})
		if err != nil {
			return err
		}
	}
	return nil
}

func (a *activityScan) threadsIn(i int, before engine.ID) error {
	if !a.s.threadRooms.has(a.rooms[i], hasReplies) {
		return nil
	}
	it := a.entries
	prefix := appendIDs(threadPrefix(activityEntry, a.user), sectionByRoom, a.rooms[i])
	for ok := it.SeekGE(byRoomKey(a.user, a.rooms[i], previousID(before))); ok && bytes.HasPrefix(it.Key(), prefix); ok = it.Next() {
		e, err := a.entry()
		if err != nil || !a.offer(i, e) {
			return err
		}
	}
	return it.Error()
}
