package engine

import (
	"context"
	"slices"
	"strings"

	"github.com/klatch-chat/klatch/internal/lifecycle"
)

// A thread is a message, its root, with the replies to it. The room's timeline shows a reply too,
// unless it is an aside (Posted.Aside).
//
// # Following
//
// A user follows a thread if they say so. Until they say either, they follow it if it is in a direct
// room, they wrote its root, or a reply that is not deleted is theirs or mentions them by name. That
// is derived when it is read, so it covers the replies of earlier versions, and a reply adds no event
// for it. The store's ActivityIndex follows these rules too.
//
// # What is unread
//
// A reply is unread if it is after the user's marker of the thread and after their own last reply. One
// without ThreadOnly must also be after their marker of the room: that is where they see it, or where
// earlier versions counted it. Replies with ThreadOnly are in no count of a RoomView, and reading the
// room never clears them. In a thread that a user does not follow only mentions count.
// The replies of users whom they block never count, and do not make them follow.
//
// Rejected: an event for each follower when a reply is posted, which makes a post cost as much as its
// thread has people. The counts of threads in Ready, which every reconnect would pay for.

// Reply is a reply without its content.
type Reply struct {
	ID, User   ID
	ThreadOnly bool
	Mentions   []ID // the zero ID is @room
}

// RecentReplies is how many replies Thread.Participants covers.
const RecentReplies = 10

// Thread summarises the replies to a message, without deleted ones.
type Thread struct {
	Replies      int  `json:"replies" schema:"minimum=1"`
	Last         Last `json:"last"`
	Participants []ID `json:"participants"` // who wrote the last ten replies, the latest first
}

// ThreadState is a thread as one user sees it.
type ThreadState struct {
	Following bool `json:"following"`
	LastRead  ID   `json:"last_read,omitzero"` // the user's marker of the thread
	// Unread is the number of unread replies, or only of mentions if the user does not follow the
	// thread; 100 means that many or more.
	Unread   int `json:"unread" schema:"minimum=0,maximum=100"`
	Mentions int `json:"mentions" schema:"minimum=0,maximum=100"` // those of them that mention the user
}

// The types of a user's records about a thread. Their key is the room and the root.
const (
	RecordThreadFollow = "thread.follow"
	RecordThreadRead   = "thread.read" + RecordMaximum
)

var (
	threadFollows = RecordType[bool]{
		Name: RecordThreadFollow, Owner: lifecycle.User, Key: lifecycle.Key{lifecycle.Room, lifecycle.WeakMessage}, Personal: true,
	}
	threadMarkers = RecordType[ID]{
		Name: RecordThreadRead, Owner: lifecycle.User, Key: lifecycle.Key{lifecycle.Room, lifecycle.WeakMessage}, Personal: true,
		Refs: lifecycle.Refs{"": lifecycle.Marker},
	}
)

func threadKey(room, root ID) string { return room.String() + "/" + root.String() }

// ParseThreadKey returns the root that the key of a record names.
func ParseThreadKey(key string) (root MessageRef, ok bool) {
	first, second, _ := strings.Cut(key, "/")
	room, err1 := ParseID(first)
	id, err2 := ParseID(second)
	return MessageRef{room, id}, err1 == nil && err2 == nil
}

// UnreadReplySteps is how many of its newest replies the counts of a thread cover.
const UnreadReplySteps = 1000

// ThreadReader reads the threads of one room for one of its members.
type ThreadReader struct {
	Engine *Engine
	User   ID
	Room   Room
	marker ID   // of the room
	joined Time // @room does not mean those who came later

	blocked BlockSet

	Everyone bool           // a message mentions the whole room; otherwise joined is not read
	Records  *ThreadRecords // nil: they are looked up one by one
}

// ThreadRecords are all records of a user about threads. For many threads two scans cost less than look-ups.
type ThreadRecords struct {
	follows, markers []RecordSet
	index            *userIndex // nil if it is too long
}

// userIndex saves two look-ups for each room of a user.
type userIndex struct {
	Threads   []MessageRef // of Store.ThreadsOf, in order
	Mentioned []ID         // rooms
}

func (r *ThreadReader) index() *userIndex {
	if r.Records == nil {
		return nil
	}
	return r.Records.index
}

// OwnThreads is Store.ThreadsOf for the reader.
func (r *ThreadReader) OwnThreads() (roots []ID, err error) {
	x := r.index()
	if x == nil {
		return r.Engine.store.ThreadsOf(r.User, r.Room.ID)
	}
	i, _ := slices.BinarySearchFunc(x.Threads, r.Room.ID, func(t MessageRef, room ID) int { return t.Room.Compare(room) })
	for ; i < len(x.Threads) && x.Threads[i].Room == r.Room.ID; i++ {
		roots = append(roots, x.Threads[i].Message)
	}
	return roots, nil
}

// maxThreadRecords bounds those scans: rooms that the user has left keep their records.
const maxThreadRecords = 1000

// ThreadRecordsOf returns a user's records about threads, or nil if they are too many.
func (e *Engine) ThreadRecordsOf(user ID) (*ThreadRecords, error) {
	follows, err1 := e.store.RecordsAfter(user, RecordThreadFollow, "", maxThreadRecords)
	markers, err2 := e.store.RecordsAfter(user, RecordThreadRead, "", maxThreadRecords)
	if err := FirstError(err1, err2); err != nil || max(len(follows), len(markers)) == maxThreadRecords {
		return nil, err
	}
	records := &ThreadRecords{follows: follows, markers: markers}
	threads, mentioned, whole, err := e.store.ThreadsAndMentions(user, maxThreadRecords)
	if err != nil {
		return nil, err
	}
	if whole {
		records.index = &userIndex{threads, mentioned}
	}
	return records, nil
}

// threadRecord returns the reader's record about a thread.
func threadRecord[T any](r *ThreadReader, t RecordType[T], root ID) (value T, found bool, err error) {
	key := threadKey(r.Room.ID, root)
	if r.Records == nil {
		return t.GetOf(r.Engine.store, r.User, key)
	}
	all := r.Records.markers
	if t.Name == RecordThreadFollow {
		all = r.Records.follows
	}
	i, found := slices.BinarySearchFunc(all, key, func(p RecordSet, key string) int { return strings.Compare(p.Key, key) })
	if !found {
		return value, false, nil
	}
	return t.Decode(r.Engine.store, &all[i])
}

// NewThreadReader returns a reader of a room's threads for a member.
func (e *Engine) NewThreadReader(user ID, room Room) (r ThreadReader, err error) {
	r = ThreadReader{Engine: e, User: user, Room: room}
	if r.marker, err = e.markers.marker(room.ID, user); err == nil {
		err = e.store.MentionsExcept(nil, ID{}, room.ID, ID{0xFF}, func(_, _ ID) bool { r.Everyone = true; return false })
	}
	if err == nil && r.Everyone {
		r.joined, err = JoinedAt(e.store, room.ID, user)
	}
	if err == nil {
		r.blocked, err = e.BlocksOf(user)
	}
	return r, err
}

// Mentions yields the messages before an ID that mention the user, and then those that mention the
// room. Each list is newest first, without blocked authors, and ends when yield returns false.
func (r *ThreadReader) Mentions(before ID, yield func(message, author ID) bool) (err error) {
	if x := r.index(); x == nil || slices.Contains(x.Mentioned, r.Room.ID) {
		err = r.Engine.store.MentionsExcept(r.blocked, r.User, r.Room.ID, before, yield)
	}
	if r.Everyone {
		err = FirstError(err, r.Engine.store.MentionsExcept(r.blocked, ID{}, r.Room.ID, before, yield))
	}
	return err
}

// ThreadScan is the result of reading the unread replies of a thread.
type ThreadScan struct {
	ThreadState
	Last     ID     // the newest live reply of a user who is not blocked
	Seen     ID     // the user's marker or their own last reply
	OnlyHere Counts // of the unread replies with ThreadOnly
}

// Replies yields a thread's live replies, newest first. Their mentions may lack other users.
func (r *ThreadReader) Replies(root ID, yield func(Reply) bool) error {
	return r.Engine.store.LiveRepliesFor([]ID{r.User}, r.Room.ID, root, yield)
}

// follows reports whether the user follows a thread.
func (r *ThreadReader) follows(root ID) (bool, error) {
	if said, found, err := threadRecord(r, threadFollows, root); err != nil || found || r.Room.Direct {
		return said || !found, err
	}
	if involved, err := r.isInvolved(root); err != nil || involved {
		return involved, err
	}
	m, err := r.Engine.store.Message(r.Room.ID, root, ID{})
	return err == nil && m.User == r.User, IgnoreNotFound(err)
}

// isInvolved is Store.Involved without the mentions by blocked users, among the newest replies.
func (r *ThreadReader) isInvolved(root ID) (bool, error) {
	involved, err := r.Engine.store.Involved(r.User, r.Room.ID, root)
	if err != nil || !involved || len(r.blocked) == 0 {
		return involved, err
	}
	steps := 0
	err = r.Replies(root, func(reply Reply) bool {
		steps++
		involved = steps > UnreadReplySteps || reply.User == r.User || slices.Contains(reply.Mentions, r.User) && !r.blocked.Has(reply.User)
		return !involved
	})
	return involved, err
}

// IsRead returns the newest reply of a thread, and whether it is the user's own or within their marker. Then
// Scan would find nothing unread, at a higher cost.
func (r *ThreadReader) IsRead(root ID) (last ID, read bool, err error) {
	marker, _, err := threadRecord(r, threadMarkers, root)
	err = FirstError(err, r.Replies(root, func(reply Reply) bool {
		last, read = reply.ID, !r.blocked.Has(reply.User) && (reply.User == r.User || reply.ID.Compare(marker) <= 0)
		return false
	}))
	return last, read, err
}

// Scan reads the unread replies of a thread.
func (r *ThreadReader) Scan(root ID) (s ThreadScan, err error) {
	if s.Following, err = r.follows(root); err == nil {
		s.LastRead, _, err = threadRecord(r, threadMarkers, root)
	}
	if err != nil {
		return s, err
	}
	s.Seen = s.LastRead
	steps, skipped, oldest := 0, false, ID{}
	err = r.Replies(root, func(reply Reply) bool {
		if steps, oldest = steps+1, reply.ID; r.blocked.Has(reply.User) {
			skipped = true
		} else {
			r.count(&s, reply)
		}
		return (reply.ID.Compare(s.Seen) > 0 || s.Last.IsZero()) && steps < UnreadReplySteps
	})
	if err == nil && skipped && steps == UnreadReplySteps {
		err = r.countMentions(&s, root, oldest)
	}
	return s, err
}

// count adds a reply to the scan of its thread.
func (r *ThreadReader) count(s *ThreadScan, reply Reply) {
	if reply.ID.Compare(s.Last) > 0 {
		s.Last = reply.ID
	}
	if reply.User == r.User && reply.ID.Compare(s.Seen) > 0 {
		s.Seen = reply.ID
	}
	if named := r.isNamed(reply.ID, reply.Mentions); r.IsUnread(reply.ID, reply.ThreadOnly, s.Seen) && (named || s.Following) {
		c := Counts{s.Unread, s.Mentions}.plus(named)
		if s.Unread, s.Mentions = c.Unread, c.Mentions; reply.ThreadOnly {
			s.OnlyHere = s.OnlyHere.plus(named)
		}
	}
}

// countMentions adds a thread's mentions before an ID to its scan, so that a blocked user's replies
// cannot push them out of it.
func (r *ThreadReader) countMentions(s *ThreadScan, root, before ID) error {
	var ids []ID
	err := r.Mentions(before, func(message, _ ID) bool {
		ids = append(ids, message)
		return message.Compare(s.Seen) > 0 && len(ids) < UnreadLimit
	})
	slices.SortFunc(ids, func(a, b ID) int { return b.Compare(a) })
	for _, id := range slices.Compact(ids) {
		m, readErr := r.Engine.store.Message(r.Room.ID, id, ID{})
		if err = FirstError(err, IgnoreNotFound(readErr)); m.ReplyTo == root && r.IsMentioned(&m) {
			r.count(s, Reply{id, m.User, m.ThreadOnly, []ID{r.User}})
		}
	}
	return err
}

// isNamed reports whether a message mentions the user. The zero ID among its mentions is @room.
func (r *ThreadReader) isNamed(message ID, mentions []ID) bool {
	return slices.Contains(mentions, r.User) || slices.Contains(mentions, ID{}) && message.Time() >= r.joined
}

// IsUnread reports whether a message of another user is unread. seen is that of its thread.
func (r *ThreadReader) IsUnread(message ID, threadOnly bool, seen ID) bool {
	return message.Compare(seen) > 0 && (threadOnly || message.Compare(r.marker) > 0) && !message.Origin().Imported()
}

// IsReadInRoom reports whether the user's marker of the room has reached a message.
func (r *ThreadReader) IsReadInRoom(message ID) bool { return message.Compare(r.marker) <= 0 }

// enterThread returns a room of which the caller is a member, if it has the root.
func (e *Engine) enterThread(who *Identity, room, root ID, a action) (Room, error) {
	r, role, err := e.Enter(who, room, a)
	if err == nil && role == RoleNone {
		err = ErrForbidden
	}
	if err == nil {
		_, err = e.ThreadRoot(room, root, ID{})
	}
	return r, err
}

// ThreadState returns a thread of one of the caller's rooms as they see it.
func (e *Engine) ThreadState(who *Identity, room, root ID) (ThreadState, error) {
	in, err := e.enterThread(who, room, root, ActRead)
	if err != nil {
		return ThreadState{}, err
	}
	r, err := e.NewThreadReader(who.User, in)
	if err != nil {
		return ThreadState{}, err
	}
	s, err := r.Scan(root)
	return s.ThreadState, err
}

// FollowThread decides whether the caller follows a thread, which need not have replies yet.
func (e *Engine) FollowThread(ctx context.Context, who *Identity, room, root ID, follow bool) (Receipt, error) {
	if _, err := e.enterThread(who, room, root, ActSignal); err != nil {
		return Receipt{}, err
	}
	return e.Write(ctx, func(b *Batch) error {
		if said, found, err := threadFollows.GetOf(b.Tx, who.User, threadKey(room, root)); err != nil || found && said == follow {
			return err
		}
		return threadFollows.SetIn(b, OfUser(who.User), threadKey(room, root), follow)
	})
}

// ReadThread moves the caller's marker of a thread forward to one of its replies.
func (e *Engine) ReadThread(ctx context.Context, who *Identity, room, reply ID) (Receipt, error) {
	if _, _, err := e.Enter(who, room, ActSignal); err != nil {
		return Receipt{}, err
	}
	m, err := e.store.Message(room, reply, ID{})
	if err == nil && m.ReplyTo.IsZero() {
		err = InvalidField("id", "wrong", "the message is in no thread: name the newest reply that was read, not the root")
	}
	if err != nil {
		return Receipt{}, err
	}
	return e.Write(ctx, func(b *Batch) error {
		if marker, _, err := threadMarkers.GetOf(b.Tx, who.User, threadKey(room, m.ReplyTo)); err != nil || marker.Compare(reply) >= 0 {
			return err
		}
		return threadMarkers.SetIn(b, OfUser(who.User), threadKey(room, m.ReplyTo), reply)
	})
}

// Counts are numbers of unread messages; 100 means that many or more.
type Counts struct {
	Unread   int `json:"unread" schema:"minimum=0,maximum=100"`
	Mentions int `json:"mentions" schema:"minimum=0,maximum=100"`
}

// AddCounts returns the sum of two counts, within their limit.
func AddCounts(c, d Counts) Counts {
	return Counts{min(UnreadLimit, c.Unread+d.Unread), min(UnreadLimit, c.Mentions+d.Mentions)}
}

// plus counts one more message.
func (c Counts) plus(mention bool) Counts {
	if mention {
		return AddCounts(c, Counts{1, 1})
	}
	return AddCounts(c, Counts{1, 0})
}
