package engine

import "context"

// FullStore is everything that the core and the features read. Package storage implements it. For any
// other Store, such as a wrapper that hides methods, complete supplies what is missing.
type FullStore interface {
	Store
	State
	Avatars
	Blocklist
	Defaults
	NameHistory
	Names
	RecordPager
	Scanner
	Searcher
	Threads
	storageMethods

	// Methods that no public interface has, but that stores of programs may forward from package storage.
	expiryStore
	markerStore
	presentStore
	standingStore
	twinStore
	writableStore
}

// State is what both a FullStore and its batches can read. A batch also sees its own events.
type State interface {
	Reader
	Secrets
	InviteCounter
	PostReader
	RecordReader
	RoomFinder
	roleHistory
}

// FullTx is a batch of a FullStore.
type FullTx interface {
	Tx
	State
}

type roleHistory interface {
	RoleChanged(room, user ID) (Time, error)
}

// storageMethods are those of FullStore that only package storage has. New methods belong here.
type storageMethods interface {
	// OpenRoomsOf is Pages.RoomsOf without archived rooms, or errors.ErrUnsupported.
	OpenRoomsOf(user, after ID, limit int) ([]Membership, error)
	// ArchivedRoomsOf is Engine.EachArchivedRoomOf, or errors.ErrUnsupported.
	ArchivedRoomsOf(user ID, yield func(m Membership, event ID) (more bool, err error)) error
	// LastFor is Pages.Last without the messages of users whom the reader blocks.
	LastFor(room, reader ID) (ID, error)
	// MentionsExcept is Threads.Mentions without those by some authors, who are in order.
	MentionsExcept(authors []ID, user, room, before ID, yield func(message, author ID) bool) error
	// ReactionUsers lists who has reacted to a message, by emoji. It stops after limit reactions,
	// removed ones included.
	ReactionUsers(room, message ID, limit int) (map[string][]ID, error)
	// EverMembers lists at most limit users who are or were in a room.
	EverMembers(room ID, limit int) ([]ID, error)
	// PossibleUsernames returns at least those names for which UserNamed finds a user, in any order.
	PossibleUsernames(names []string) ([]string, error)
	// ProfileChanged returns when a user's names or avatar were last changed; zero if never.
	ProfileChanged(user ID) (Time, error)
	// RoomsSetBy calls fn for each room whose present name, title, topic or avatar a user has set.
	RoomsSetBy(ctx context.Context, user ID, fn func(room ID, name, title, topic, avatar bool)) error
	// EachReaction calls fn for the reactions to a message, in a room, or everywhere if both are zero.
	EachReaction(ctx context.Context, room, message ID, fn func(of MessageRef, user ID, emoji string)) error
}

type expiryStore interface {
	// Format returns the store format; zero if it is unknown.
	Format() int
	// ExpiredBefore returns the ID before which a room's messages have expired.
	ExpiredBefore(room ID) (ID, error)
	// NextExpiry plans the removal of at most limit of a room's oldest messages.
	NextExpiry(room, before ID, limit int) (ExpiryStep, error)
}

type markerStore interface {
	// UnreadAfter is Unread for a marker that is not stored.
	UnreadAfter(room, user, marker ID) (Unread, error)
	// InvalidateMarker changes the Mark of AboutMarker. Any goroutine may call it.
	InvalidateMarker(room, user ID)
}

type (
	presentStore  interface{ Present() bool }  // whether the data directory still exists
	standingStore interface{ Stand(Position) } // makes the store's position relative to a floor
	twinStore     interface {
		WinningEdit(room, id ID) (*Edited, error)
	} // the edit that a message shows, or nil
	writableStore interface{ Writable() error } // why the store takes no writes now, or nil
)
