package engine

import (
	"context"
	"iter"
)

// Store is the disk of a node: the log of all events that the node has, and the views,
// derived from the log, that queries read. Package storage implements it on Pebble.
//
// Only the committer may call Begin, with one Tx at a time. Everything else may be called
// from any goroutine at any time until Close. Methods block only for disk reads, and
// Tx.Commit for one sync. Errors match ErrNotFound if something does not exist; all others
// come from the disk. Returned values belong to the caller, except Event.Data and byte
// slices inside it, which are immutable and shared.
//
// Views depend on the set of applied events, never on their order (I3). Each method that reads a page is
// a seek and a range scan. A page of large messages may be shorter than its limit although there are more.
type Store interface {
	Reader
	Log
	Freshness
	HoldStore

	// Writing.

	// Begin starts the next batch. While the store takes no writes, because the disk is full
	// or a sync has failed, it returns an error that matches ErrUnavailable.
	Begin() (Tx, error)
	// BeginInReserve is Begin, but also succeeds on a nearly full disk while that share of the reserve has space.
	BeginInReserve(Reserve) (Tx, error)
	// Writable returns why the store takes no writes at present, or nil.
	Writable() error
	// Present reports whether the data directory is still the one that was opened.
	Present() bool
	// Stand makes the store's position relative to the floor of another one. Only the committer may call it.
	Stand(on Position)
	// EncodePayload returns the bytes for Event.Data.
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

	// Accounts.

	Account(user ID) (Account, error)
	// Users lists existing users in order of ID, after a given one.
	Users(after ID, limit int) ([]ID, error)
	// ScanAccounts calls fn for the accounts after an ID, in order, until fn returns false. They have
	// only ID, Role, Bot, Disabled, Deleted and CreatedAt.
	ScanAccounts(after ID, fn func(Account) (more bool)) error
	// Outsiders lists the guests and bots that are not deleted, in order of ID. It may include
	// accounts whose creation has not arrived. Its subject is AboutOutsiders.
	Outsiders() ([]ID, error)
	// ProfileChanged returns when a user's names or avatar were last changed; zero if never.
	ProfileChanged(user ID) (Time, error)
	// AvatarOf returns the image of a user or room. Without one the error matches ErrNotFound.
	AvatarOf(owner ID) (FileHash, error)
	// ShowSubjects says whether users and messages have their subjects. Open calls it.
	ShowSubjects(on bool)
	// Blocks lists the users and rooms that a user blocks, in order of ID.
	Blocks(user ID) ([]ID, error)
	Blocked(user, target ID) (bool, error)
	// Bans lists all bans that nobody has lifted, expired ones too: users by ID, then networks.
	Bans() ([]Ban, error)
	Invitation(ID) (Invitation, error)
	// Invitations lists the newest invitations, newest first.
	Invitations(limit int) ([]Invitation, error)

	// Names.

	// EachName calls fn for every account that is not deleted, in order of ID.
	EachName(fn func(id ID, username, displayName string)) error
	// LastNames returns the names that an account claims, or claimed when it was deleted. They are empty
	// once an erasure has removed them.
	LastNames(user ID) (username, displayName string, err error)
	// AccountDeleted returns when an account was deleted; zero if it was not.
	AccountDeleted(user ID) (Time, error)
	// UsersNamed lists the accounts that have a username, with or without a suffix.
	UsersNamed(name string) ([]ID, error)
	// PossibleUsernames returns at least those names for which UserNamed finds a user, in any order.
	PossibleUsernames(names []string) ([]string, error)
	// RoomsEverNamed lists the rooms that have or had a name, at most MaxNameHistory + 1. It may
	// omit rooms that were public when they were deleted.
	RoomsEverNamed(name string) ([]ID, error)
	// NamedBy returns the user who last gave a room a name, and when. The zero user is the operator.
	NamedBy(room ID, name string) (user ID, at Time, err error)
	// Conflicts lists names with more than one claim, at most limit of them.
	Conflicts(limit int) ([]Conflict, error)

	// Rooms and their members.

	// Rooms lists existing rooms in order of ID, after a given one.
	Rooms(after ID, limit int) ([]ID, error)
	// ScanRooms is ScanAccounts for rooms, which have only ID, Name, Title and Direct.
	ScanRooms(after ID, fn func(Room) (more bool)) error
	// PublicRooms lists public rooms by claimed name, then ID; next is the cursor, "" at the end.
	PublicRooms(after string, limit int) (rooms []Room, next string, err error)
	// DefaultRooms lists the rooms that new accounts join, in order of ID.
	DefaultRooms() ([]ID, error)
	// RoomMade returns when a room was created.
	RoomMade(room ID) (Time, error)
	// RoomState describes a room, also a deleted one.
	RoomState(ID) (RoomState, error)
	// RoomsSetBy calls fn for each room whose present name, title, topic or avatar a user has set.
	RoomsSetBy(ctx context.Context, user ID, fn func(room ID, name, title, topic, avatar bool)) error
	// DirectRoomsOpenedBy lists the direct rooms that a user has created, without those that a backend has made for others.
	DirectRoomsOpenedBy(ctx context.Context, user ID) ([]ID, error)
	// RoomsOf lists the rooms of a user in order of ID, after a room (zero: from the start).
	RoomsOf(user, after ID, limit int) ([]Membership, error)
	// RoomsEverOf lists the rooms that a user is or was in, in order of ID. They include deleted rooms, and
	// those whose creation has not arrived.
	RoomsEverOf(user ID) ([]ID, error)
	// OpenRoomsOf is RoomsOf without archived rooms. It returns errors.ErrUnsupported while the store
	// lacks its index of rooms.
	OpenRoomsOf(user, after ID, limit int) ([]Membership, error)
	// ArchivedRoomsOf is Engine.EachArchivedRoomOf, and needs that index too.
	ArchivedRoomsOf(user ID, yield func(m Membership, event ID) (more bool, err error)) error
	// Members lists the members of a room in order of ID.
	Members(room, after ID, limit int) ([]Member, error)
	// MemberIDs is Members without reading the users.
	MemberIDs(room, after ID, limit int) ([]ID, error)
	// EverMembers lists at most limit users who are or were in a room.
	EverMembers(room ID, limit int) ([]ID, error)

	// Messages and reactions.

	History(room ID, r Range, reader ID) (Page, error)
	// Newest is History with a Range of only a limit, in JSON, from a cache of the newest
	// messages. New messages are added to that cache, so that the page is not read again.
	Newest(room ID, limit int, reader ID) (NewestPage, error)
	// NewestCollapsed is Newest for Range.Collapsed.
	NewestCollapsed(room ID, limit int, reader ID) (NewestPage, error)
	// Parts returns the cache of the parts that responses are assembled from.
	Parts() PartCache
	// Last returns the newest visible message of a room, deleted ones included; zero if there is none.
	Last(room ID) (ID, error)
	// LastFor is Last without the messages of users whom the reader blocks.
	LastFor(room, reader ID) (ID, error)
	// RoomOf returns the room of a message, given only the message's ID.
	RoomOf(message ID) (ID, error)
	// WinningEdit returns the edit that a message shows, or nil.
	WinningEdit(room, id ID) (*Edited, error)
	// Reactors lists, in order, the users who have reacted to messages of a room. If there are
	// too many to list, ok is false, and users are some of them.
	Reactors(room ID, messages []Message) (users []ID, ok bool, err error)
	// ReactionUsers lists the users who have reacted to a message, by emoji. It stops after limit
	// reactions, removed ones included.
	ReactionUsers(room, message ID, limit int) (map[string][]ID, error)
	// MessagesBy lists a user's messages in the order of MessageRef.Compare, without deleted ones and those of
	// deleted rooms. Together the pages have every message that was committed before the first call.
	MessagesBy(ctx context.Context, q AuthorQuery) (AuthorPage, error)
	// EachPost calls fn for the messages that were posted from one time until before another, room by room. It leaves
	// out deleted and hidden messages, but not those of deleted rooms. It seeks in each room that has any message,
	// and decodes none.
	EachPost(ctx context.Context, from, until Time, fn func(m MessageRef, author ID) error) error
	// ReactionsBy lists a user's reactions in the same order: in one room, or in all if that is zero. It
	// includes those to deleted messages, and scans the reactions of all users.
	ReactionsBy(ctx context.Context, user, room ID, after MessageRef) (ReactionPage, error)
	// EachReaction calls fn for the reactions to a message, in a room, or everywhere if both are zero.
	EachReaction(ctx context.Context, room, message ID, fn func(of MessageRef, user ID, emoji string)) error

	// What is deleted or replaced, and still stored. Only the operator may see these.

	// NextRoom returns the first room after an ID that has messages, deleted or not; zero at the end.
	NextRoom(after ID) (ID, error)
	// Deletion describes a deleted message. It returns ErrNotFound for any other.
	Deletion(room, id ID) (Deletion, error)
	// ReplacedTexts lists the earlier texts of a message that no erasure has removed.
	ReplacedTexts(ctx context.Context, room, id, after ID) (TextPage, error)
	// DataVersions yields the values of a message's data that no erasure has removed, as JSON in Body. The last
	// one is the newest. It yields nothing if the data has never changed.
	DataVersions(room, id ID) iter.Seq2[ReplacedText, error]

	// Threads and mentions.

	Replies(room, parent ID, r Range, reader ID) (Page, error)
	// LiveReplies yields the replies that are not deleted, newest first, until yield returns false.
	LiveReplies(room, root ID, yield func(Reply) bool) error
	// LiveRepliesFor is LiveReplies, but the mentions may have only @room and some users, who are sorted.
	LiveRepliesFor(users []ID, room, root ID, yield func(Reply) bool) error
	// ThreadsIn lists the roots in a room that have or had replies.
	ThreadsIn(room ID) ([]ID, error)
	// ThreadsAfter lists at most limit of those, in order, after a given one.
	ThreadsAfter(room, after ID, limit int) ([]ID, error)
	// ThreadsOf lists at least the roots that a user wrote, has followed or is Involved in.
	ThreadsOf(user, room ID) ([]ID, error)
	// ThreadUsers is the reverse of ThreadsOf.
	ThreadUsers(room, root ID) ([]ID, error)
	// ThreadsAndMentions returns ThreadsOf for all rooms, and the rooms in which the user is mentioned
	// by name. whole is false if either list would exceed limit.
	ThreadsAndMentions(user ID, limit int) (threads []MessageRef, mentioned []ID, whole bool, err error)
	// Involved reports whether a live reply is the user's or mentions them. The zero user is @room.
	Involved(user, room, root ID) (bool, error)
	// MentionsExcept yields the messages before an ID that mention a user, or the room, newest first,
	// until yield returns false. It leaves out those by some authors, who are in order.
	MentionsExcept(authors []ID, user, room, before ID, yield func(message, author ID) bool) error
	// ActivityIndex returns the index of threads and mentions across rooms, which may be incomplete.
	ActivityIndex() ActivityIndex

	// Read markers.

	// Marker returns the newest message that the user has read; zero if there is none.
	Marker(room, user ID) (ID, error)
	// Unread counts at most UnreadLimit messages after the user's marker.
	Unread(room, user ID) (Unread, error)
	// UnreadAfter is Unread for a marker that is not stored.
	UnreadAfter(room, user, marker ID) (Unread, error)
	// InvalidateMarker changes the Mark of AboutMarker.
	InvalidateMarker(room, user ID)

	// Records.

	// RecordsAfter lists at most limit records of an owner whose keys follow a given one, in order of key.
	RecordsAfter(owner ID, typ, key string, limit int) ([]RecordSet, error)
	// MessageRecords lists a message's records of one type whose keys have a prefix, in order of key.
	MessageRecords(room, message ID, typ, keyPrefix string) ([]RecordSet, error)
	// EachRecord calls fn for the records of a user, or of a room and its messages, whose type is wanted
	// and whose key has a prefix. With a zero owner it covers all owners, the server first.
	EachRecord(ctx context.Context, owner ID, keyPrefix string, wanted func(typ string) bool, fn func(owner ID, r *RecordSet) error) error

	// Search.

	// Index starts to index messages in the background, until the store is closed.
	Index()
	// Search finds messages in the rooms of a query. It first waits a moment for the index to
	// reach the store's position.
	Search(ctx context.Context, q *SearchQuery, reader ID) (SearchPage, error)

	// Expiry and erasure.

	// Format returns the store format.
	Format() int
	// ExpiredBefore returns the ID before which a room's messages have expired.
	ExpiredBefore(room ID) (ID, error)
	// NextExpiry plans the removal of at most limit of a room's oldest messages.
	NextExpiry(room, before ID, limit int) (ExpiryStep, error)
	// OldestMessages calls fn for each room that has messages, deleted rooms too, in order of ID.
	OldestMessages(fn func(room, oldest ID, roomDeleted bool) error) error
	// CountBefore counts the messages of a room that were posted before a time, and the bytes of their files.
	CountBefore(ctx context.Context, room ID, before Time) (messages, fileBytes int64, err error)
	// HasErased reports whether the store has finished an order to erase, or a later one, and no event
	// that the order covers has arrived since.
	HasErased(order ID) (bool, error)
}

// Reader has the look-ups of both a Store and a Tx. A Tx also sees the events that it has appended.
type Reader interface {
	// Users, rooms and messages.

	User(ID) (User, error)
	UserNamed(name string) (ID, error) // by displayed name, with the suffix if it has one
	Room(ID) (Room, error)             // deleted rooms are not found
	// RoomExists reports whether the room was ever created, deleted or not.
	RoomExists(ID) (bool, error)
	RoomNamed(name string) (ID, error) // if private rooms have the name too, the one that took it first
	// RoomsNamed lists the rooms that have taken a name, the first one first. At most one of them is public.
	RoomsNamed(name string) ([]ID, error)
	Role(room, user ID) (Role, error) // RoleNone and no error for users who are not members
	// RoleChanged returns when a user's role in a room was last set or taken away; zero if never.
	RoleChanged(room, user ID) (Time, error)
	// Message returns a message of a room, also a deleted one. A message that is hidden
	// because it repeats an earlier nonce is not found. Reactions are as reader sees them;
	// the zero reader has none. A Store leaves out those of users whom reader blocks, a Tx does not.
	Message(room, id, reader ID) (Message, error)
	// Posted returns a post as its author sent it, also if it has been edited or deleted.
	Posted(room, message ID) (*Posted, error)
	// Nonce returns the messages that user posted with this nonce, in order of ID: those in
	// the views, and those hidden because they repeat an earlier one of their room within a day.
	Nonce(user ID, nonce string) (visible, hidden []MessageRef, err error)

	// Authentication. No client may see these.

	// Credentials returns the PHC password string of a user, and the version of its last
	// change; zero if it never changed. Tokens issued before that are invalid.
	Credentials(user ID) (phc string, changed ID, err error)
	TokenRevoked(token ID) (bool, error)
	// SignIns lists a user's tokens in order of ID, without those that were revoked or ended
	// by a new password. It may include expired ones.
	SignIns(user ID) ([]SignIn, error)
	NodeKey(Origin) (public []byte, err error)
	InviteUsed(invite ID) (bool, error)
	// InviteUses counts the accounts that were made with an invite for several people.
	InviteUses(invite ID) (int, error)
	HasAdmin() (bool, error)
	// Admins counts the administrators who are not disabled.
	Admins() (int, error)
	// Standing reports whether an account was disabled or deleted.
	Standing(user ID) (Standing, error)
	// BanOf finds a ban that nobody has lifted, also an expired one, by its User or Network.
	BanOf(subject Ban) (Ban, error)

	// Records. An owner is a room, a user, or zero for the server. Results may be shared: do not change Sealed.

	// Record returns a record of an owner or of one of its messages, or ErrNotFound.
	Record(owner, message ID, typ, key string) (RecordSet, error)
	// Records lists the records of one type that an owner and its messages have, in order of
	// message and key.
	Records(owner ID, typ string) ([]RecordSet, error)
	// RecordKey returns the password that an ID has, although it is no user; "" if there is none.
	RecordKey(ID) (string, error)
}
