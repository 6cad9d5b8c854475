package core

// ActivityIndex lists a user's threads, and the messages that mention them by name, across all rooms.
type ActivityIndex interface {
	// Complete reports whether the index can be used at present.
	Complete() bool
	// Unsettled yields the threads of some rooms whose entries may be wrong or missing. Call it before Scan.
	Unsettled(rooms []ID, yield func(room int, root ID)) error
	// Settle takes one step of a pass over those threads, as the store does by itself after a delay.
	Settle() (complete bool, err error)
	// Scan yields the pending threads, and then the other entries from a message on, newest first, until yield
	// returns false. rooms are in order, and yield gets a position in them. It leaves out other rooms and mentions
	// by blocked users, and returns errors.ErrUnsupported if these are so many that reading each room is cheaper.
	Scan(user ID, rooms []ID, blocked BlockSet, from ID, yield func(room int, e IndexedActivity) bool) error
	// MayMentionEveryone is false only if no message of the room has @room. It does not read the disk.
	MayMentionEveryone(room ID) bool
}

// IndexedActivity is a mention or a thread, as it would be without blocks.
type IndexedActivity struct {
	Room    ID
	Message ID // the mention, or the newest reply; of a thread only if Counted
	Author  ID // of a mention
	Root    ID // of a thread

	Following bool
	Pending   bool // the thread may have unread replies with ThreadOnly
	Counted   bool // the fields below are set

	Marker   ID
	InRoom   bool // replies without ThreadOnly are unread too, unless the room's marker covers them
	OnlyHere Counts
}

// ActivitySource offers an ActivityIndex to the engine. Package storage embeds it, so that its public API does not grow.
type ActivitySource struct{ activity ActivityIndex }

// NewActivitySource returns the source of an index.
func NewActivitySource(index ActivityIndex) ActivitySource { return ActivitySource{index} }

func (s ActivitySource) activityIndex() ActivityIndex { return s.activity }

// ActivityIndex returns the store's index, or nil if it has none at present.
func (e *Engine) ActivityIndex() ActivityIndex {
	if s, ok := e.cfg.Store.(interface{ activityIndex() ActivityIndex }); ok && s.activityIndex().Complete() {
		return s.activityIndex()
	}
	return nil
}
