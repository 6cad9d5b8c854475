package inbox

import (
	"bytes"
	"context"
	"slices"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/seen"
)

// activityKey orders entries, and is their cursor: the message's ID, then 1 for a thread.
type activityKey [len(engine.ID{}) + 1]byte

func keyOfActivity(message engine.ID, thread bool) (k activityKey) {
	if copy(k[:], message[:]); thread {
		k[len(message)] = 1
	}
	return k
}

func (k activityKey) compare(l activityKey) int { return bytes.Compare(k[:], l[:]) }

// activityRoom reads one of the user's rooms, and sums up its threads.
type activityRoom struct {
	engine.ThreadReader
	counts    engine.Counts // of RoomActivity
	newest    engine.ID     // reply of the threads in counts
	inThreads bool          // there are unread mentions, which the room's marker does not cover
}

func openActivityRoom(e *engine.Engine, user, room engine.ID) (*activityRoom, error) {
	in, err := e.Store().Room(room)
	if err != nil {
		return nil, err
	}
	r, err := e.NewThreadReader(user, in)
	if err != nil {
		return nil, err
	}
	return &activityRoom{ThreadReader: r}, nil
}

func (r *activityRoom) isMarked(root engine.ID, saw seen.Set) bool {
	_, marked := saw[engine.MessageRef{Room: r.Room.ID, Message: root}]
	return marked
}

// activityItem is an entry whose messages have not been read yet.
type activityItem struct {
	key   activityKey
	room  *activityRoom
	root  engine.ID          // zero for a mention
	state engine.ThreadState // of root
}

func (item *activityItem) mayBeUnread(saw seen.Set) bool {
	if r, message := item.room, engine.ID(item.key[:]); item.root.IsZero() {
		return r.IsUnread(message, r.inThreads, engine.ID{}) || saw.IsMarked(r.Room.ID, message)
	}
	return item.state.Unread > 0
}

// activityList collects the newest items before a cursor.
type activityList struct {
	before   activityKey
	size     int
	eachRoom func(ctx context.Context, user engine.ID, f func(engine.Membership) error) error

	items  []activityItem  // newest first
	unread []*activityRoom // those with counts
}

// offer reports whether older items could still get into the list.
func (l *activityList) offer(item activityItem) bool {
	i, found := len(l.items), false
	if i > 0 && l.items[i-1].key.compare(item.key) <= 0 { // the index offers most items in order
		i, found = slices.BinarySearchFunc(l.items, item.key, func(a activityItem, k activityKey) int { return k.compare(a.key) })
	}
	if !found && i < l.size && item.key.compare(l.before) < 0 {
		l.items = slices.Insert(l.items[:min(len(l.items), l.size-1)], i, item)
	}
	return i < l.size
}

// endsAfter reports whether the list is full of items that are newer than a message.
func (l *activityList) endsAfter(message engine.ID) bool {
	return len(l.items) == l.size && keyOfActivity(message, true).compare(l.items[l.size-1].key) < 0
}

func (l *activityList) offerMention(r *activityRoom, message, author engine.ID) bool {
	return author == r.User || l.offer(activityItem{key: keyOfActivity(message, false), room: r})
}

// mentionsBefore is after the cursor's own message, since a mention follows the thread entry of the same message.
func (l *activityList) mentionsBefore() engine.ID {
	return engine.MakeID(engine.ID(l.before[:]).Stamp()+1, 0)
}

func (l *activityList) scanThread(r *activityRoom, root engine.ID, saw seen.Set) error {
	s, err := saw.Scan(&r.ThreadReader, root)
	l.addThread(r, root, s)
	r.inThreads = r.inThreads || s.Mentions > 0 && r.isMarked(root, saw)
	return err
}

func (l *activityList) addThread(r *activityRoom, root engine.ID, s engine.ThreadScan) {
	if s.OnlyHere.Unread > 0 && s.Last.Compare(r.newest) > 0 {
		r.newest = s.Last
	}
	r.counts, r.inThreads = engine.AddCounts(r.counts, s.OnlyHere), r.inThreads || s.OnlyHere.Mentions > 0
	if s.Following && !s.Last.IsZero() {
		l.offer(activityItem{keyOfActivity(s.Last, true), r, root, s.ThreadState})
	}
}

func (l *activityList) addCounts(r *activityRoom) {
	if r.counts.Unread > 0 {
		l.unread = append(l.unread, r)
	}
}

// collectByRoom fills the list without the activity index. It costs a few look-ups for each of the user's rooms,
// and for each thread in which they have taken part.
func (l *activityList) collectByRoom(ctx context.Context, e *engine.Engine, user engine.ID, saw seen.Set) error {
	records, err := e.ThreadRecordsOf(user)
	if err != nil {
		return err
	}
	return l.eachRoom(ctx, user, func(m engine.Membership) error {
		r, err := openActivityRoom(e, user, m.Room)
		if err != nil {
			return engine.IgnoreNotFound(err) // deleted after the list was read
		}
		r.Records = records
		roots, err := candidates(&r.ThreadReader)
		for i := len(roots) - 1; err == nil && i >= 0; i-- {
			if l.endsAfter(roots[i]) && !r.isMarked(roots[i], saw) {
				if newest, read, err := r.IsRead(roots[i]); err == nil && read && l.endsAfter(newest) {
					continue
				}
			}
			err = l.scanThread(r, roots[i], saw)
		}
		l.addCounts(r)
		return engine.IgnoreNotFound(engine.FirstError(err, r.Mentions(l.mentionsBefore(), func(message, author engine.ID) bool {
			return l.offerMention(r, message, author)
		})))
	})
}

// candidates lists the threads that the user may follow, or that may mention them.
func candidates(r *engine.ThreadReader) ([]engine.ID, error) {
	if r.Room.Direct {
		return r.Engine.Store().ThreadsIn(r.Room.ID)
	}
	own, err1 := r.OwnThreads()
	if !r.Everyone {
		return own, err1
	}
	all, err2 := r.Engine.Store().ThreadsOf(engine.ID{}, r.Room.ID)
	all = append(all, own...)
	slices.SortFunc(all, engine.ID.Compare)
	return slices.Compact(all), engine.FirstError(err1, err2)
}
