package engine

// ActivityIndex lists a user's threads, and the messages that mention them by name, across all rooms.
type ActivityIndex interface {
	// Complete reports whether the index can be used at present.
	Complete() bool
	// Scan yields the pending threads, and then the other entries from a message on. These come in runs, each
	// newest first, and false from yield ends a run. rooms are in order, and yield gets a position in them. It
	// leaves out other rooms and mentions by blocked users. It returns errors.ErrUnsupported if the index has
	// stopped being complete.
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

	Following bool // unless Counted, true only means that the user may follow the thread
	Pending   bool // the thread may have unread replies with ThreadOnly
	Counted   bool // the fields below are set

	Marker   ID
	InRoom   bool // replies without ThreadOnly are unread too, unless the room's marker covers them
	OnlyHere Counts
}

// ActivityIndex returns the store's index, or nil if it has none at present.
func (e *Engine) ActivityIndex() ActivityIndex {
	index := e.store.ActivityIndex()
	if !index.Complete() {
		return nil
	}
	return index
}
