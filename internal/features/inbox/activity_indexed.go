package inbox

import (
	"context"
	"slices"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/seen"
)

// collectIndexed is collectByRoom at the cost of the page and the unread threads. It reads the replies only of
// threads whose entry in the index cannot answer for the user: uncounted, with marks or ranges of package seen,
// or with replies that are unread in the room. If the user blocks somebody, it trusts no entry's counts.
func (l *activityList) collectIndexed(ctx context.Context, e *engine.Engine, index engine.ActivityIndex, user engine.ID, saw seen.Set) (err error) {
	c := collector{engine: e, user: user, saw: saw, list: l}
	if c.blocked, err = e.BlocksOf(user); err != nil {
		return err
	}
	if err := l.eachRoom(ctx, user, func(m engine.Membership) error { c.ids = append(c.ids, m.Room); return nil }); err != nil {
		return err
	}
	c.rooms = make([]*activityRoom, len(c.ids))
	c.addMarkedThreads()
	from := engine.ID(l.before[:])
	if len(c.blocked) > 0 { // a newer thread may end with blocked replies
		from = engine.ID{0xFF}
	}
	if err := index.Scan(user, c.ids, c.blocked, from, c.add); err != nil {
		return err
	}
	for i, r := range c.rooms {
		if r == nil && index.MayMentionEveryone(c.ids[i]) {
			r = c.room(i)
		}
		if r == nil {
			continue
		}
		if l.addCounts(r); r.Everyone {
			c.note(e.Store().MentionsExcept(c.blocked, engine.ID{}, r.Room.ID, l.mentionsBefore(), func(message, author engine.ID) bool {
				return l.offerMention(r, message, author)
			}))
		}
	}
	return c.err
}

// collector fills a list from the activity index.
type collector struct {
	engine  *engine.Engine
	user    engine.ID
	saw     seen.Set
	blocked engine.BlockSet
	list    *activityList

	ids   []engine.ID     // of the user's rooms, in order
	rooms []*activityRoom // for each of ids; nil until it is needed
	err   error
}

func (c *collector) note(err error) { c.err = engine.FirstError(c.err, engine.IgnoreNotFound(err)) }

// room returns nil after an error, and for a room that has just been deleted.
func (c *collector) room(i int) *activityRoom {
	if c.rooms[i] == nil {
		r, err := openActivityRoom(c.engine, c.user, c.ids[i])
		c.rooms[i] = r
		c.note(err)
	}
	return c.rooms[i]
}

// addMarkedThreads adds the threads that the user has marked.
func (c *collector) addMarkedThreads() {
	for ref := range c.saw {
		i, member := slices.BinarySearchFunc(c.ids, ref.Room, engine.ID.Compare)
		if member && !ref.Message.IsZero() && c.room(i) != nil {
			c.note(c.list.scanThread(c.rooms[i], ref.Message, c.saw))
		}
	}
}

// add adds an entry of the index, and reports whether later ones are needed.
func (c *collector) add(room int, e engine.IndexedActivity) bool {
	l := c.list
	if !e.Pending && l.endsAfter(e.Message) {
		return false
	}
	switch r := c.room(room); {
	case r == nil || !e.Root.IsZero() && r.isMarked(e.Root, c.saw):
	case e.Root.IsZero():
		l.offerMention(r, e.Message, e.Author)
	case !e.Following && r.counts.Mentions == engine.UnreadLimit && len(c.ids) <= maxActivityRooms: // it can change nothing
	case !e.Counted || len(c.blocked) > 0 || e.InRoom && !r.IsReadInRoom(e.Message):
		c.note(l.scanThread(r, e.Root, c.saw))
	default:
		state := engine.ThreadState{Following: e.Following, LastRead: e.Marker, Unread: e.OnlyHere.Unread, Mentions: e.OnlyHere.Mentions}
		l.addThread(r, e.Root, engine.ThreadScan{ThreadState: state, Last: e.Message, OnlyHere: e.OnlyHere})
	}
	return c.err == nil
}
