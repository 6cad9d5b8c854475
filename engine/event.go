package engine

import (
	"encoding/binary"
	"errors"
)

// Event is one durable fact. (Origin, Seq) names it permanently. (Stamp, Origin) is its ID,
// which is unique too, and the version that decides which of two writes wins.
//
// Nodes exchange events in the form of AppendBinary: a fixed header, then Data. Data is the
// payload in the store's encoding. Nodes forward it byte for byte, including kinds and
// fields that they do not know.
type Event struct {
	Origin Origin
	Seq    uint64
	Stamp  Stamp
	Kind   Kind
	Room   ID // zero for events of no room
	User   ID // the user concerned: the author, the member, the account

	Payload any    // a pointer to the payload struct of Kind; nil when the kind is unknown
	Data    []byte // Payload as encoded; immutable
}

// ID returns the event's ID, which is also the ID of the message, room or user that it
// creates.
func (e *Event) ID() ID { return MakeID(e.Stamp, e.Origin) }

// Kind says what happened, and so which payload the event has. Numbers never change: logs
// contain them, and versions exchange them. A released payload gets no further fields: an older
// node would ignore them, for good. What is new is a new kind, which it keeps for later. The
// exceptions are Posted and Edited, whose views are their payloads as received.
type Kind uint8

// The kinds of events, each with the type of its payload.
const (
	KindNodeKey      Kind = 1 // NodeKey
	KindUserCreated  Kind = 2 // UserCreated; User is the new account
	KindUserUpdated  Kind = 3 // UserUpdated; User is the account
	KindTokenRevoked Kind = 4 // TokenRevoked; User is its owner
	KindTokenIssued  Kind = 5 // TokenIssued; User is its owner
	KindAccountSet   Kind = 6 // AccountSet; User is the account
	KindUserBanned   Kind = 7 // UserBanned; User is who is banned
	KindNetBanned    Kind = 8 // NetBanned
	KindInvited      Kind = 9 // Invited
	KindRoomCreated  Kind = 10
	KindRoomUpdated  Kind = 11
	KindRoomDeleted  Kind = 12 // By
	KindMemberSet    Kind = 13 // MemberSet; User is the member
	KindRoomArchived Kind = 14 // RoomArchived
	KindBlocked      Kind = 15 // Blocked; User blocks
	KindRoomDetails  Kind = 16 // RoomDetails
	KindGroupInvited Kind = 17 // GroupInvited
	KindInviteTaken  Kind = 18 // InviteTaken; User is the new account
	KindPosted       Kind = 20 // Posted; User is the author
	KindEdited       Kind = 21 // Edited
	KindDeleted      Kind = 22 // Deleted
	KindReacted      Kind = 23 // Reacted
	KindRead         Kind = 24 // Read; User is the reader
	KindAttached     Kind = 25 // Attached; User is the author
	KindAvatarSet    Kind = 26 // AvatarSet, of Room or, if that is zero, of User
	KindRecordSet    Kind = 27 // RecordSet
	KindExpired      Kind = 28 // Expired; only in store format 2
)

// KindSkipped is the kind of an event that stands in the log for events that no view depends on any
// more. Its payload is Skipped, and its stamp is only a lower bound. Store format 1 has none.
const KindSkipped Kind = 254

// KindLost is the kind of an event that stands in the log for one that a disk has lost. It has no
// payload.
const KindLost Kind = 255

// NodeKey publishes the Ed25519 key with which Origin signs tokens.
type NodeKey struct {
	Public []byte `cbor:"1,keyasint"`
}

// UserCreated creates an account.
type UserCreated struct {
	Username    string `cbor:"1,keyasint"`
	DisplayName string `cbor:"2,keyasint,omitempty"`
	Password    string `cbor:"3,keyasint,omitempty"` // PHC string; empty: no password sign-in
	Admin       bool   `cbor:"4,keyasint,omitempty"`
	Bot         bool   `cbor:"5,keyasint,omitempty"`
	Invite      ID     `cbor:"6,keyasint,omitzero"` // the invite this used up
}

// UserUpdated sets the fields that are not nil. For each field the last writer wins.
type UserUpdated struct {
	DisplayName *string `cbor:"1,keyasint,omitempty"`
	Password    *string `cbor:"2,keyasint,omitempty"` // PHC string; tokens issued before this event end
	Admin       *bool   `cbor:"3,keyasint,omitempty"`
	Username    *string `cbor:"4,keyasint,omitempty"`
}

// TokenRevoked ends one token on every node.
type TokenRevoked struct {
	Token   ID   `cbor:"1,keyasint"`
	Expires Time `cbor:"2,keyasint"` // after this the revocation may be forgotten
}

// TokenIssued records a sign-in, so that its user can see and end it. The token is valid
// without it.
type TokenIssued struct {
	Token   ID     `cbor:"1,keyasint"`
	Expires Time   `cbor:"2,keyasint"` // after this the sign-in is forgotten
	Agent   string `cbor:"3,keyasint,omitempty"`
}

// AccountSet disables, enables or deletes an account.
type AccountSet struct {
	Disabled *bool `cbor:"1,keyasint,omitempty"` // last writer wins
	Deleted  bool  `cbor:"2,keyasint,omitempty"` // permanently
	By       ID    `cbor:"3,keyasint,omitzero"`  // zero: the operator
}

// UserBanned bans User, or lifts the ban. The last writer wins.
type UserBanned struct {
	Reason string `cbor:"1,keyasint,omitempty"`
	Until  Time   `cbor:"2,keyasint,omitzero"` // zero: permanent
	Lifted bool   `cbor:"3,keyasint,omitempty"`
	By     ID     `cbor:"4,keyasint,omitzero"`
}

// NetBanned bans the addresses of a network, or lifts the ban. The last writer wins.
type NetBanned struct {
	Network string `cbor:"1,keyasint"` // a prefix as netip writes it, masked
	Reason  string `cbor:"2,keyasint,omitempty"`
	Until   Time   `cbor:"3,keyasint,omitzero"` // zero: permanent
	Lifted  bool   `cbor:"4,keyasint,omitempty"`
	By      ID     `cbor:"5,keyasint,omitzero"`
}

// Invited records a signed invite. TokenRevoked revokes it, and UserCreated uses it up.
type Invited struct {
	Invite  ID     `cbor:"1,keyasint"`
	Expires Time   `cbor:"2,keyasint"`
	Admin   bool   `cbor:"3,keyasint,omitempty"`
	Note    string `cbor:"4,keyasint,omitempty"`
	By      ID     `cbor:"5,keyasint,omitzero"`
}

// GroupInvited records a signed invite for several people. It is not part of Invited, because
// earlier versions would take that for an invite for one.
type GroupInvited struct {
	Invite  ID     `cbor:"1,keyasint"`
	Expires Time   `cbor:"2,keyasint"`
	Uses    int    `cbor:"3,keyasint"`
	Note    string `cbor:"4,keyasint,omitempty"`
	By      ID     `cbor:"5,keyasint,omitzero"`
}

// InviteTaken counts one use of an invite for several people.
type InviteTaken struct {
	Invite ID `cbor:"1,keyasint"`
}

// RoomCreated creates Room. User is its creator. Two events may create the same room if its
// ID is derived, such as a direct room created on two nodes; their fields are merged.
type RoomCreated struct {
	Name    string       `cbor:"1,keyasint,omitempty"` // empty for direct rooms
	Topic   string       `cbor:"2,keyasint,omitempty"`
	Private bool         `cbor:"3,keyasint,omitempty"`
	Direct  bool         `cbor:"4,keyasint,omitempty"`
	Members []MemberRole `cbor:"5,keyasint,omitempty"`
}

// MemberRole is an initial member of a room.
type MemberRole struct {
	User ID   `cbor:"1,keyasint"`
	Role Role `cbor:"2,keyasint"`
}

// RoomUpdated sets the fields that are not nil. For each field the last writer wins.
type RoomUpdated struct {
	Name    *string `cbor:"1,keyasint,omitempty"`
	Topic   *string `cbor:"2,keyasint,omitempty"`
	Private *bool   `cbor:"3,keyasint,omitempty"`
	By      ID      `cbor:"4,keyasint,omitzero"`
}

// RoomDeleted permanently deletes a room, and removes its messages from the views.
type RoomDeleted struct {
	By ID `cbor:"1,keyasint,omitzero"`
}

// RoomArchived makes Room read-only, or writable again. The last writer wins.
type RoomArchived struct {
	Archived bool `cbor:"1,keyasint,omitempty"`
	By       ID   `cbor:"2,keyasint,omitzero"`
}

// RoomDetails sets the fields that are not nil. For each field the last writer wins. It is not
// part of RoomUpdated, because earlier versions would drop fields there that they do not know.
type RoomDetails struct {
	Title   *string `cbor:"1,keyasint,omitempty"` // empty: none
	Default *bool   `cbor:"2,keyasint,omitempty"` // new accounts join the room
	By      ID      `cbor:"3,keyasint,omitzero"`
}

// MemberSet sets User's role in Room. RoleNone ends the membership.
type MemberSet struct {
	Role Role `cbor:"1,keyasint"`
	By   ID   `cbor:"2,keyasint,omitzero"`
}

// Blocked has User block another user, or a room, or ends that. The last writer wins.
type Blocked struct {
	Target ID   `cbor:"1,keyasint"`
	Lifted bool `cbor:"2,keyasint,omitempty"`
}

// Posted is a new message; its ID is the event's.
type Posted struct {
	Body     string       `cbor:"1,keyasint"`
	Nonce    string       `cbor:"2,keyasint,omitempty"`
	ReplyTo  ID           `cbor:"3,keyasint,omitzero"`
	Mentions []ID         `cbor:"4,keyasint,omitempty"` // users who are named
	Everyone bool         `cbor:"5,keyasint,omitempty"` // the message names the whole room
	Files    []Attachment `cbor:"6,keyasint,omitempty"`
	Data     string       `cbor:"7,keyasint,omitempty"` // the app's own, as JSON without spaces
	Stream   bool         `cbor:"8,keyasint,omitempty"` // the body continues in memory until an edit: see stream.go

	ThreadOnly bool   `cbor:"9,keyasint,omitempty"`  // of a reply: see threads.go
	Writer     string `cbor:"10,keyasint,omitempty"` // of a stream: see NewMessage
}

// Edited replaces the body of a message. Replaces says which of two edits wins.
type Edited struct {
	Message  ID     `cbor:"1,keyasint"`
	Body     string `cbor:"2,keyasint"`
	Mentions []ID   `cbor:"3,keyasint,omitempty"`
	Everyone bool   `cbor:"4,keyasint,omitempty"`

	End StreamState `cbor:"5,keyasint,omitempty"` // how the edit ends a stream; empty for other edits
}

// Deleted permanently hides the content of a message. User deleted it.
type Deleted struct {
	Message ID `cbor:"1,keyasint"`
}

// Reacted adds or removes User's reaction. The last writer wins.
type Reacted struct {
	Message ID     `cbor:"1,keyasint"`
	Emoji   string `cbor:"2,keyasint"`
	Remove  bool   `cbor:"3,keyasint,omitempty"`
}

// Read moves User's read marker in Room. The newest message wins.
type Read struct {
	Message ID `cbor:"1,keyasint"`
}

// Attached names the content that a message needs. It follows the message's Posted.
type Attached struct {
	Message ID           `cbor:"1,keyasint"`
	Files   []StoredFile `cbor:"2,keyasint"`
}

// StoredFile is the content of a file.
type StoredFile struct {
	Hash FileHash `cbor:"1,keyasint"`
	Size int64    `cbor:"2,keyasint"`
}

// AvatarSet gives a user or room a picture; a zero Hash takes it away. The last writer wins.
type AvatarSet struct {
	Hash FileHash `cbor:"1,keyasint"`
	Size int64    `cbor:"2,keyasint"`
	By   ID       `cbor:"3,keyasint,omitzero"`
}

// Expired removes the messages of Room whose IDs are less than Before, and everything about them. The
// greatest Before wins. Without a room it only switches to store format 2.
type Expired struct {
	Before ID `cbor:"1,keyasint,omitzero"`
	// More says that the step ended at its limit. Such events stay in the log, so that a node that
	// was away also removes messages in small steps.
	More bool `cbor:"2,keyasint,omitempty"`
}

// Skipped stands for the event with its sequence number, and for some directly before it.
type Skipped struct {
	Earlier uint64 `cbor:"1,keyasint,omitempty"` // how many. Log.Events yields them one by one, with 0
}

// NewPayload returns a pointer to the empty payload of a kind; nil for an unknown kind.
func NewPayload(k Kind) any {
	switch k {
	case KindNodeKey:
		return new(NodeKey)
	case KindUserCreated:
		return new(UserCreated)
	case KindUserUpdated:
		return new(UserUpdated)
	case KindTokenRevoked:
		return new(TokenRevoked)
	case KindTokenIssued:
		return new(TokenIssued)
	case KindAccountSet:
		return new(AccountSet)
	case KindUserBanned:
		return new(UserBanned)
	case KindNetBanned:
		return new(NetBanned)
	case KindInvited:
		return new(Invited)
	case KindRoomCreated:
		return new(RoomCreated)
	case KindRoomUpdated:
		return new(RoomUpdated)
	case KindRoomDeleted:
		return new(RoomDeleted)
	case KindMemberSet:
		return new(MemberSet)
	case KindRoomArchived:
		return new(RoomArchived)
	case KindBlocked:
		return new(Blocked)
	case KindRoomDetails:
		return new(RoomDetails)
	case KindGroupInvited:
		return new(GroupInvited)
	case KindInviteTaken:
		return new(InviteTaken)
	case KindPosted:
		return new(Posted)
	case KindEdited:
		return new(Edited)
	case KindDeleted:
		return new(Deleted)
	case KindReacted:
		return new(Reacted)
	case KindRead:
		return new(Read)
	case KindAttached:
		return new(Attached)
	case KindAvatarSet:
		return new(AvatarSet)
	case KindRecordSet:
		return new(RecordSet)
	case KindExpired:
		return new(Expired)
	case KindSkipped:
		return new(Skipped)
	}
	return nil
}

// The binary form is version(1) kind(1) origin(8) seq(8) stamp(8) room(16) user(16), all
// big-endian, then Data.
const (
	eventVersion    = 1
	EventHeaderSize = 1 + 1 + 8 + 8 + 8 + 16 + 16
)

var errEvent = errors.New("malformed event")

// AppendBinary implements encoding.BinaryAppender.
func (e *Event) AppendBinary(b []byte) ([]byte, error) {
	b = append(b, eventVersion, byte(e.Kind))
	b = binary.BigEndian.AppendUint64(b, uint64(e.Origin))
	b = binary.BigEndian.AppendUint64(b, e.Seq)
	b = binary.BigEndian.AppendUint64(b, uint64(e.Stamp))
	b = append(b, e.Room[:]...)
	b = append(b, e.User[:]...)
	return append(b, e.Data...), nil
}

// ParseEvent parses the binary form. The event refers to b; its Payload is still nil.
func ParseEvent(b []byte) (*Event, error) {
	if len(b) < EventHeaderSize || b[0] != eventVersion {
		return nil, errEvent
	}
	e := &Event{
		Kind:   Kind(b[1]),
		Origin: Origin(binary.BigEndian.Uint64(b[2:])),
		Seq:    binary.BigEndian.Uint64(b[10:]),
		Stamp:  Stamp(binary.BigEndian.Uint64(b[18:])),
		Room:   ID(b[26:42]),
		User:   ID(b[42:58]),
		Data:   b[EventHeaderSize:len(b):len(b)],
	}
	if e.Origin == 0 || e.Seq == 0 || e.Stamp == 0 {
		return nil, errEvent
	}
	return e, nil
}
