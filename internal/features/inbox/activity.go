package inbox

import (
	"context"
	"encoding/base64"
	"errors"
	"slices"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/seen"
	"github.com/klatch-chat/klatch/internal/lib/pagesize"
)

// Activity is a page of what is meant for a user, newest first, from the rooms that they are in.
// It has nothing of users whom they block.
type Activity struct {
	Items []ActivityEntry `json:"items"`
	Next  *string         `json:"next" schema:"Cursor"`
	// Rooms has the unread replies with thread_only, for each room that has any. The counts of a room
	// do not include them: add the two for its badge. Every page has the whole list: at most 1,000
	// rooms, those with the newest replies.
	Rooms []RoomActivity `json:"rooms"`
	Users []engine.User  `json:"users,omitempty"` // who wrote the messages, each once
	// Asks has messages that wait for the user's answer, read or not: urgent ones first, then the newest. Only the first
	// page has them: at most 20, and fewer if they are long.
	Asks []engine.Message `json:"asks,omitempty"`
}

// ActivityEntry is a message that mentions the user, or the newest reply of a thread that they follow.
type ActivityEntry struct {
	Kind    string              `json:"kind" schema:"enum=mention|thread"`
	Message engine.Message      `json:"message"`
	Unread  bool                `json:"unread"`          // the mention is, or any reply of the thread
	Root    *engine.Message     `json:"root,omitempty"`  // of a thread
	State   *engine.ThreadState `json:"state,omitempty"` // of a thread
}

// RoomActivity counts the unread replies of a room that only their threads show.
type RoomActivity struct {
	Room engine.ID `json:"room"`
	engine.Counts
}

// ListActivity lists the caller's mentions and followed threads. after is "" or Next of the previous page.
// It costs the page, and a step for each of their unread threads.
func ListActivity(ctx context.Context, e *engine.Engine, who *engine.Identity, after string, limit int) (a Activity, err error) {
	return SelectActivity(ctx, e, who, after, limit, ActivityOptions{})
}

// briefEntries is the least length of a brief page.
const briefEntries = 2

// ActivityOptions make a page of the activity cheaper.
type ActivityOptions struct {
	// Brief is for badges: the page ends after the last entry that may be unread. Reading the messages of
	// entries is most of a page's cost.
	Brief    bool
	OnlyOpen bool // leaves out archived rooms
}

// SelectActivity is ListActivity with options.
func SelectActivity(ctx context.Context, e *engine.Engine, who *engine.Identity, after string, limit int, o ActivityOptions) (Activity, error) {
	return selectActivity(ctx, e, e.ActivityIndex(), who, after, limit, o)
}

func selectActivity(ctx context.Context, e *engine.Engine, index engine.ActivityIndex, who *engine.Identity, after string, limit int, o ActivityOptions) (a Activity, err error) {
	list := activityList{before: activityKey{0xFF}, size: max(limit, 1) + 1, eachRoom: e.EachRoomOf}
	if after != "" {
		b, err := base64.RawURLEncoding.DecodeString(after)
		if err != nil || len(b) != len(list.before) {
			return a, engine.InvalidField("after", "malformed", "after must be next of the previous page of the activity")
		}
		list.before = activityKey(b)
	}
	a.Items, a.Rooms = []ActivityEntry{}, []RoomActivity{}
	saw, err := seen.Load(e.Store(), who.User)
	if err := engine.FirstError(err, saw.AddRoomMarks(e.Store(), who.User)); err != nil {
		return a, err
	}
	if o.OnlyOpen {
		list.eachRoom = e.EachOpenRoomOf
	}
	list.items = make([]activityItem, 0, min(list.size, engine.MaxPage+1))
	if index != nil {
		err = list.collectIndexed(ctx, e, index, who.User, saw)
	}
	if index == nil || errors.Is(err, errors.ErrUnsupported) {
		list.items, list.unread = list.items[:0], nil
		err = list.collectByRoom(ctx, e, who.User, saw)
	}
	if len(list.unread) > maxActivityRooms {
		slices.SortFunc(list.unread, func(x, y *activityRoom) int { return y.newest.Compare(x.newest) })
		list.unread = list.unread[:maxActivityRooms]
	}
	for _, r := range list.unread {
		a.Rooms = append(a.Rooms, RoomActivity{r.Room.ID, r.counts})
	}
	n := min(len(list.items), list.size-1)
	for o.Brief && n > briefEntries && !list.items[n-1].mayBeUnread(saw) {
		n--
	}
	if n < len(list.items) {
		list.items = list.items[:n]
		a.Next = new(base64.RawURLEncoding.EncodeToString(list.items[n-1].key[:]))
	}
	page := pageBudget{engine: e, who: who}
	if err == nil && after == "" {
		a.Asks, err = page.owedAsks(ctx)
	}
	for i := 0; err == nil && i < len(list.items); i++ {
		if i > 0 && page.bytes >= activityPageBytes {
			a.Next = new(base64.RawURLEncoding.EncodeToString(list.items[i-1].key[:]))
			break
		}
		var entry ActivityEntry
		if entry, err = list.items[i].load(saw); err == nil {
			a.Items, err = append(a.Items, entry), page.add(&entry, &entry.Message, entry.Root)
		}
		err = engine.IgnoreNotFound(err) // its root has not arrived yet
	}
	a.Users = page.users
	return a, err
}

// activityPageBytes is the size after which a page ends early. Other users decide what is in a page, and
// clients request it at every connect: a frame above the bound of their queue would end each connection.
const activityPageBytes = 64 << 10

// maxActivityRooms bounds Activity.Rooms, for the same reason.
const maxActivityRooms = 1000

// pageBudget measures the entries of a page and their authors.
type pageBudget struct {
	engine *engine.Engine
	who    *engine.Identity
	bytes  int
	users  []engine.User // each once
}

// add adds an entry, and the authors of its messages, which may be nil.
func (p *pageBudget) add(entry any, messages ...*engine.Message) error {
	known := len(p.users)
	for _, m := range messages {
		if m == nil || slices.ContainsFunc(p.users, func(u engine.User) bool { return u.ID == m.User }) {
			continue
		}
		author, err := p.engine.UsersIn(p.who, m.Room, []engine.ID{m.User})
		if err != nil {
			return err
		}
		p.users = append(p.users, author...)
	}
	p.bytes += pagesize.Of(entry) + pagesize.Of(p.users[known:])
	return nil
}

func (item *activityItem) load(saw seen.Set) (entry ActivityEntry, err error) {
	r := &item.room.ThreadReader
	load := func(id engine.ID) (engine.Message, error) {
		m, err := r.Engine.ThreadRoot(r.Room.ID, id, r.User)
		r.Engine.FillStream(&m)
		return m, err
	}
	m, err := load(engine.ID(item.key[:]))
	if err != nil {
		return entry, err
	}
	if !item.root.IsZero() {
		root, err := load(item.root)
		return ActivityEntry{"thread", m, item.state.Unread > 0, &root, &item.state}, err
	}
	var thread engine.ThreadScan
	if !m.ReplyTo.IsZero() {
		thread, err = saw.Scan(r, m.ReplyTo)
	}
	return ActivityEntry{Kind: "mention", Message: m, Unread: r.IsMentioned(&m) && saw.IsUnread(r, &m, thread.Seen)}, err
}
