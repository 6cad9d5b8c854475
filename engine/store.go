package engine

// Store is the disk of a node: the log of all events that the node has, and the views,
// derived from the log, that queries read. Package storage implements it on Pebble.
//
// Only the committer may call Begin, with one Tx at a time. Everything else may be called
// from any goroutine at any time until Close. Methods block only for disk reads, and
// Tx.Commit for one sync. Errors match ErrNotFound if something does not exist; all others
// come from the disk. Returned values belong to the caller, except Event.Data and byte
// slices inside it, which are immutable and shared.
//
// Views depend on the set of applied events, never on their order (I3).
type Store interface {
	Reader
	Secrets
	Pages
	Registry
	Log
	Freshness

	// Begin starts the next batch. While the store takes no writes, because the disk is full
	// or a sync has failed, it returns an error that matches ErrUnavailable.
	Begin() (Tx, error)

	// EncodePayload returns the bytes for Event.Data. It may be called from any goroutine.
	EncodePayload(payload any) ([]byte, error)
	// DecodePayload sets e.Payload from e.Kind and e.Data; it stays nil for an unknown kind.
	DecodePayload(e *Event) error

	// Snapshot opens all replicated data, log and views, at one position.
	Snapshot() (Snapshot, error)
	// Seed starts to receive the Snapshot of another node, to replace the data of this one.
	Seed() (Seed, error)

	// Local reads and SetLocal writes, with a sync, a value that belongs to this node only. It
	// is never replicated, and in no view. If there is none, Local returns ErrNotFound.
	Local(key string) ([]byte, error)
	SetLocal(key string, value []byte) error

	Close() error
}

// Reader looks up single users, rooms and messages. A Tx also sees what it has appended
// itself.
type Reader interface {
	User(ID) (User, error)
	UserNamed(name string) (ID, error) // by displayed name, with the suffix if it has one
	Room(ID) (Room, error)             // deleted rooms are not found
	RoomNamed(name string) (ID, error) // if private rooms have the name too, the one that took it first
	Role(room, user ID) (Role, error)  // RoleNone and no error for users who are not members
	// Message returns a message of a room, also a deleted one. A message that is hidden
	// because it repeats an earlier nonce is not found. Reactions are as reader sees them;
	// the zero reader has none. A Store leaves out those of users whom reader blocks, a Tx does not.
	Message(room, id, reader ID) (Message, error)
	// Nonce returns the messages that user posted with this nonce, in order of ID: those in
	// the views, and those hidden because they repeat an earlier one of their room within a day.
	Nonce(user ID, nonce string) (visible, hidden []MessageRef, err error)
	// RoomExists reports whether the room was ever created, deleted or not. Room returns
	// ErrNotFound for a deleted one.
	RoomExists(ID) (bool, error)
}

// MessageRef names a message and its room.
type MessageRef struct{ Room, Message ID }

// Secrets looks up what authentication needs and no client may see.
type Secrets interface {
	// Credentials returns the PHC password string of a user, and the version of its last
	// change; zero if it never changed. Tokens issued before that are invalid.
	Credentials(user ID) (phc string, changed ID, err error)
	TokenRevoked(token ID) (bool, error)
	// SignIns lists a user's tokens in order of ID, without those that were revoked or ended
	// by a new password. It may include expired ones.
	SignIns(user ID) ([]SignIn, error)
	NodeKey(Origin) (public []byte, err error)
	InviteUsed(invite ID) (bool, error)
	HasAdmin() (bool, error)
	// Standing reports whether an account was disabled or deleted.
	Standing(user ID) (Standing, error)
	// Admins counts the administrators who are not disabled.
	Admins() (int, error)
}

// Registry lists what only administrators see.
type Registry interface {
	Account(user ID) (Account, error)
	// Users and Rooms list existing users and rooms in order of ID, after a given one.
	Users(after ID, limit int) ([]ID, error)
	Rooms(after ID, limit int) ([]ID, error)
	RoomMade(room ID) (Time, error) // when it was created
	// Bans lists all bans that nobody has lifted, expired ones too: users by ID, then networks.
	Bans() ([]Ban, error)
	// BanOf finds one of these bans by its User or Network.
	BanOf(subject Ban) (Ban, error)
	Invitation(ID) (Invitation, error)
	// Invitations lists the newest invitations, newest first.
	Invitations(limit int) ([]Invitation, error)
}

// Tx is one batch. Commit makes everything that it appends durable and visible together.
type Tx interface {
	Reader
	Secrets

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

// Snapshot is the state of a store at one moment, in chunks to send to another node. It
// belongs to one goroutine. The store may be written to in the meantime.
type Snapshot interface {
	Position() Position
	// Next returns the next chunk, about 256 KiB, which is valid until the next call, and
	// io.EOF after the last one.
	Next() ([]byte, error)
	Close() error
}

// Seed receives the chunks of a Snapshot, and stores them on disk apart from the store.
type Seed interface {
	// Write adds the next chunk. It returns an error if the chunk is malformed or the disk fails.
	Write(piece []byte) error
	// Install replaces all replicated data in one durable step: after a crash either all of
	// it is replaced or nothing. Only the committer may call it, between two Tx. If the
	// snapshot's position does not cover the store's, it returns ErrGap.
	Install() error
	// Discard deletes the received chunks. After Install it does nothing.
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

// Conflict is a name that several users, or several rooms, claim.
type Conflict struct {
	Space string `json:"space"` // user or room
	Name  string `json:"name"`
	First ID     `json:"first"` // has the name
	Later []ID   `json:"later"` // are displayed with a suffix
}

// Range selects a page of messages. Set at most one of Before, After and Around; with none
// it is the newest page.
type Range struct {
	Before ID
	After  ID
	Around ID
	Limit  int // 1 to 200

	Collapsed bool // in a room's history: without the replies that only their thread shows
}

// Page is a page of messages, oldest first.
type Page struct {
	Items []Message `json:"items"`
	Prev  *ID       `json:"prev"` // pass it as before; nil at the beginning
	Next  *ID       `json:"next"` // pass it as after; nil at the end
}

// NewestPage is the newest page of a room, in the JSON form of Page.
type NewestPage struct {
	JSON []byte // the whole Page, as encoding/json writes it without escaping HTML; shared, so never change it
	Prev *ID    // Page.Prev

	Authors []ID // of its messages, each once

	// Shared reports that the bytes are the same for every reader except those in Except,
	// who see their own reactions to its messages, and those who block one of them.
	Shared bool
	Except []ID // in order; nil if not Shared

	outlines []*Outline
	cached   bool
}

// Pages reads lists. Each method is a seek and a range scan: none counts or skips. A page of large
// messages may be shorter than its limit although there are more.
type Pages interface {
	History(room ID, r Range, reader ID) (Page, error)
	// Newest is History with a Range of only a limit, in JSON, from a cache of the newest
	// messages. New messages are added to that cache, so that the page is not read again.
	Newest(room ID, limit int, reader ID) (NewestPage, error)
	// Reactors lists, in order, the users who have reacted to messages of a room. If there are
	// too many to list, ok is false, and users are some of them.
	Reactors(room ID, messages []Message) (users []ID, ok bool, err error)
	Replies(room, parent ID, r Range, reader ID) (Page, error)
	// Last returns the newest visible message of a room, deleted ones included; zero if there is none.
	Last(room ID) (ID, error)
	// RoomOf returns the room of a message, given only the message's ID.
	RoomOf(message ID) (ID, error)
	// RoomsOf lists the rooms of a user in order of ID, after a room (zero: from the start).
	RoomsOf(user, after ID, limit int) ([]Membership, error)
	// PublicRooms lists public rooms by claimed name, then ID; next is the cursor, "" at the end.
	PublicRooms(after string, limit int) (rooms []Room, next string, err error)
	// Members lists the members of a room in order of ID.
	Members(room, after ID, limit int) ([]Member, error)
	// Unread counts at most UnreadLimit messages after the user's marker.
	Unread(room, user ID) (Unread, error)
	// Marker returns the newest message that the user has read; zero if there is none.
	Marker(room, user ID) (ID, error)
	// Conflicts lists names with more than one claim, at most limit of them.
	Conflicts(limit int) ([]Conflict, error)
}

// Membership is a room of a user, and their role there.
type Membership struct {
	Room ID
	Role Role
}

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
