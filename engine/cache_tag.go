package engine

import (
	"crypto/sha256"
	"encoding/binary"
)

// Subject is a cache tag. It names data that answers are derived from and that commits
// change: a kind, and up to two IDs. A cached answer is stored with the versions (Mark) of
// its subjects, and is stale once one of these has changed.
type Subject [1 + 2*len(ID{})]byte

// SubjectKind is the kind of data that a subject names.
type SubjectKind byte

// The kinds of subjects. Package storage changes their versions, next to the views.
const (
	AboutUser     SubjectKind = 'U' // a user's record, shown name, password and blocks
	AboutRoom     SubjectKind = 'R' // a room's record and shown name, and the list of its members with their roles
	AboutRole     SubjectKind = 'G' // of a user (second) in a room
	AboutRoomsOf  SubjectKind = 'L' // the list of a user's rooms that exist, and the roles there
	AboutToken    SubjectKind = 'T' // whether a token is revoked
	AboutContent  SubjectKind = 'M' // the messages of a room: any change, new ones too
	AboutAmended  SubjectKind = 'A' // the messages of a room: any change but one added at its end
	AboutMarker   SubjectKind = 'V' // a user's (second) read marker in a room
	AboutPublic   SubjectKind = 'W' // the list of public rooms
	AboutRecords  SubjectKind = 'K' // the records of the server, a user, or a room and its messages
	aboutNodeKey  SubjectKind = 'O'
	aboutUserName SubjectKind = 'u'
	aboutRoomName SubjectKind = 'r'

	aboutServerRecords SubjectKind = 'y'
	AboutTypedRecords  SubjectKind = 'F' // see AboutRecordType
)

// About returns a subject. The second ID may be zero.
func About(kind SubjectKind, a, b ID) (s Subject) {
	s[0] = byte(kind)
	copy(s[1:], a[:])
	copy(s[1+len(a):], b[:])
	return s
}

// AboutKeyOf returns the subject for the key of an origin.
func AboutKeyOf(o Origin) (s Subject) {
	s[0] = byte(aboutNodeKey)
	binary.BigEndian.PutUint64(s[1:], uint64(o))
	return s
}

// AboutUserName returns the subject for the user who has a displayed name.
func AboutUserName(name string) Subject { return AboutText(aboutUserName, name) }

// AboutRoomName returns the subject for the room that has a displayed name.
func AboutRoomName(name string) Subject { return AboutText(aboutRoomName, name) }

// AboutText returns the subject of a kind that a text names. A short text stands in it with its length, and a
// longer one as its hash.
func AboutText(kind SubjectKind, text string) (s Subject) {
	s[0] = byte(kind)
	if len(text) < len(s)-1 {
		s[1] = byte(len(text))
		copy(s[2:], text)
		return s
	}
	sum := sha256.Sum256([]byte(text))
	s[1] = 0xFF // no length
	copy(s[2:], sum[:])
	return s
}

// Mark is the version of a subject: how often it, or another subject in the same shard
// (Place), has changed.
type Mark struct {
	Place  uint32
	Number uint64
}

// Freshness tells callers that cache answers of the store whether these are still valid
// (I8).
//
// Cache an answer like this: get the marks first, then read, and store both. Before you use
// the answer again, check that its marks are fresh. A commit changes the marks of its
// subjects after its data can be read and before Commit returns, and so before the position
// moves. Therefore an answer with fresh marks is one that the store could have given at the
// time of the check. Nothing needs to be deleted, so no late writer can undo a deletion.
// Subjects share places: an answer may also become stale because another subject changed.
type Freshness interface {
	Mark(Subject) Mark
	Fresh(marks ...Mark) bool
}

// Marks collects the versions that an answer depends on.
type Marks []Mark

// Add adds the present version of a subject. Call it before the read.
func (m *Marks) Add(e *Engine, about Subject) { *m = append(*m, e.store.Mark(about)) }

// AboutServerRecords returns the subject for the server's records of one type.
func AboutServerRecords(typ string) Subject { return AboutText(aboutServerRecords, typ) }

// Subject returns the subject for the server's records of this type.
func (t RecordType[T]) Subject() Subject { return AboutServerRecords(t.Name) }

// AboutDeletedAccounts is the subject for which accounts are deleted, disabled or suspended.
var AboutDeletedAccounts = About('d', ID{}, ID{})

// AboutStaff is the subject that changes when an account may have become a moderator or an administrator.
var AboutStaff = About('s', ID{}, ID{})

// AboutOutsiders is the subject for which accounts are guests or bots.
var AboutOutsiders = About('b', ID{}, ID{})

// AboutRecordType returns the subject for an owner's records of one type. Use it only for
// a type that rarely changes: it shares its versions with accounts and rooms.
func AboutRecordType(owner ID, typ string) Subject {
	var prefix ID
	copy(prefix[:], typ)
	return About(AboutTypedRecords, owner, prefix)
}
