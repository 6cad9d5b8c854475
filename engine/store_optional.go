package engine

// Store is released and cannot grow, so programs with a store of their own may implement these
// interfaces too. The core reads all of them through FullStore.

// Scanner is an optional interface of Store. Without it lists cannot be filtered.
type Scanner interface {
	// ScanAccounts calls fn for the accounts after an ID, in order, until fn returns false. They have
	// only ID, Role, Bot, Disabled and Deleted.
	ScanAccounts(after ID, fn func(Account) (more bool)) error
	// ScanRooms does the same for rooms, which have only ID, Name, Title and Direct.
	ScanRooms(after ID, fn func(Room) (more bool)) error
}

// InviteCounter is an optional interface of Store and Tx. Without it an invite is for one person.
type InviteCounter interface {
	// InviteUses counts the accounts that were made with an invite for several people.
	InviteUses(invite ID) (int, error)
}

// Names is an optional interface of Store. Without it nobody can be searched for.
type Names interface {
	// EachName calls fn for every account that is not deleted, in order of ID.
	EachName(fn func(id ID, username, displayName string)) error
}

// RoomFinder is an optional interface of Store and Tx. Several rooms may have one name if no
// more than one of them is public.
type RoomFinder interface {
	// RoomsNamed lists the rooms that have taken a name, private ones too, the first one first.
	RoomsNamed(name string) ([]ID, error)
}

// PostReader is an optional interface of Tx. With it, Post can distinguish a post that is
// repeated from another one that has the same nonce.
type PostReader interface {
	// Posted returns a post as its author sent it, also if it has been edited or deleted.
	Posted(room, message ID) (*Posted, error)
}

// Avatars is an optional interface of Store. Without it nobody has an avatar.
type Avatars interface {
	// AvatarOf returns the picture of a user or room. Without one the error matches ErrNotFound.
	AvatarOf(owner ID) (FileHash, error)
}

// Blocklist is an optional interface of Store: without it nobody can block anybody.
type Blocklist interface {
	// Blocks lists what a user blocks, in order of ID.
	Blocks(user ID) ([]ID, error)
	Blocked(user, target ID) (bool, error)
}

// Defaults is an optional interface of Store.
type Defaults interface {
	// DefaultRooms lists the rooms that new accounts join, in order of ID.
	DefaultRooms() ([]ID, error)
}

// NameHistory is an optional interface of Store. Without it the engine knows only present names
// and members, and Config.AppMode is refused.
type NameHistory interface {
	// RoomsEverNamed lists the rooms that have or had a name, at most MaxNameHistory + 1. It may
	// omit rooms that were public when they were deleted.
	RoomsEverNamed(name string) ([]ID, error)
	// NamedBy returns the user who last gave a room a name, and when. The zero user is the operator.
	NamedBy(room ID, name string) (user ID, at Time, err error)
	// RoomState describes a room, also a deleted one.
	RoomState(ID) (RoomState, error)
	// RoleChanged returns when a user's role in a room was last set or taken away; zero if never.
	RoleChanged(room, user ID) (Time, error)
	// UsersNamed lists the accounts that have a username, with or without a suffix.
	UsersNamed(name string) ([]ID, error)
}

// RecordReader is an optional interface of Store and Tx. Without it no record is ever found. An
// owner is a room, a user, or zero for the server. Results may be shared: do not change Sealed.
type RecordReader interface {
	// Record returns a record of an owner or of one of its messages, or ErrNotFound.
	Record(owner, message ID, typ, key string) (RecordSet, error)
	// Records lists the records of one type that an owner and its messages have, in order of
	// message and key.
	Records(owner ID, typ string) ([]RecordSet, error)
	// RecordKey returns the password that an ID has, although it is no user; "" if there is none.
	RecordKey(ID) (string, error)
}

// RecordPager is an optional interface of Store. Without it the audit log appears empty.
type RecordPager interface {
	// RecordsAfter lists at most limit records of an owner whose keys follow a given one, in order of key.
	RecordsAfter(owner ID, typ, key string, limit int) ([]RecordSet, error)
}

// Threads is an optional interface of Store. Without it nobody has activity.
type Threads interface {
	// NewestCollapsed is Pages.Newest for Range.Collapsed.
	NewestCollapsed(room ID, limit int, reader ID) (NewestPage, error)
	// ThreadsIn lists the roots in a room that have or had replies.
	ThreadsIn(room ID) ([]ID, error)
	// ThreadsOf lists at least the roots that a user wrote, has followed or is Involved in.
	ThreadsOf(user, room ID) ([]ID, error)
	// ThreadUsers is the reverse of ThreadsOf.
	ThreadUsers(room, root ID) ([]ID, error)
	// Involved reports whether a live reply is the user's or mentions them. The zero user is @room.
	Involved(user, room, root ID) (bool, error)
	// LiveReplies yields the replies that are not deleted, newest first, until yield returns false.
	LiveReplies(room, root ID, yield func(Reply) bool) error
	// Mentions yields the messages before an ID that mention a user, or the room, in the same way.
	Mentions(user, room, before ID, yield func(message, author ID) bool) error
}

// MaxNameHistory is how many rooms of one name the engine examines. A name with a longer history
// is ambiguous unless an administrator gave it.
const MaxNameHistory = 100

// RoomState is what remains known of a room after its deletion.
type RoomState struct {
	Name    string // without a suffix
	Private bool
	Named   Time // when it got Name
	Deleted Time // zero while it exists
}
