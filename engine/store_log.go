package engine

// Log reads the log.
type Log interface {
	// Origin returns this node's own origin, which was created with the store.
	Origin() Origin
	// Position returns what has been committed. It moves before Commit returns.
	Position() Position
	// Events yields the events of one origin with after < seq <= through, in order. Each entry
	// is valid until the next one. If an event is missing the sequence ends with an error. Events
	// that have been dropped are of KindSkipped, and a post may have become one when it is loaded.
	Events(origin Origin, after, through uint64) func(yield func(LogEntry, error) bool)
}

// LogEntry is an event of the log whose content has not been read.
type LogEntry struct {
	Seq   uint64
	Stamp Stamp
	Kind  Kind
	Room  ID
	Load  func() (*Event, error) // reads the content, Payload included
	// AppendBinary appends the event's binary form, without decoding its content.
	AppendBinary func(dst []byte) ([]byte, error)
}

// Tx is one batch. Commit makes everything that it appends durable and visible together.
type Tx interface {
	Reader

	// Append adds a stamped event of any origin and derives its views. Data and Payload must
	// both be set (Payload is nil for an unknown kind). For an event that the store already
	// has, applied is false and nothing changes. An event that is ahead of its origin's
	// position returns ErrGap.
	//
	// effects lists what else became visible or invisible. It is mostly zero.
	Append(e *Event) (applied bool, effects Effects, err error)

	// Commit writes all appended events as one batch with one sync, then removes stale data
	// from caches. After an error none of the events counts as stored, and the store refuses
	// further batches until it is opened again.
	Commit() error
	// Discard ends the Tx and drops its events. After Commit it does nothing.
	Discard()
}

// Effects lists what an event changed besides its own subject.
type Effects struct {
	Hidden    []MessageRef // messages that left the views, because an earlier post of their room has their nonce
	Shown     []MessageRef // messages that returned to the views
	Renamed   []ID         // other rooms and users whose displayed name changed
	Amended   bool         // for a post: an edit, a deletion, a reaction or the first post of its nonce was stored before it
	Entered   bool         // for a read marker: it is the user's first one in the room
	Contested string       // the event's name, if another user or room has it too; else empty
}
