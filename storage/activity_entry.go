package storage

import (
	"encoding/binary"
	"slices"

	"github.com/klatch-chat/klatch/engine"
)

// The values of the activity index:
//
//	head     newest reply, direct, 0, (user, state)* in order of user
//	         of a crowd: newest reply, direct, 1, position, everyone
//	entry    room, root, the newest reply, the user's state
//	state    marker, follows, the four fields of backlog
const (
	stateSize     = idSize + 6
	headSize      = idSize + 2
	crowdHeadSize = headSize + 2*idSize

	entryThread, entryMention = 0, 1
)

// The sections of a user's keys.
const (
	sectionCursor = iota
	sectionByRoom
	sectionPending
	sectionOrdered
)

type threadHead struct {
	last          engine.ID
	direct, crowd bool
	participants  []participant // unless it is a crowd

	// Only in a crowd.
	position engine.ID // in the list of its room
	everyone engine.ID // no later reply is an aside with @room; zero: none is
}

type participant struct {
	user, marker engine.ID
	follows      bool
	backlog
	stale bool // the backlog must be counted again; not stored
}

// backlog counts the replies after a user's marker and after their own last reply.
type backlog struct {
	replies    uint16 // at engine.UnreadReplySteps the other fields have no meaning
	threadOnly uint8
	mentions   uint8 // among threadOnly
	inRoom     bool  // there are others, which the marker of the room may cover
}

// add adds a reply to the backlog. It returns false if the user has seen it, and so all before it.
func (p *participant) add(r engine.Reply) bool {
	switch {
	case r.User == p.user || r.ID.Compare(p.marker) <= 0:
		return false
	case p.replies >= engine.UnreadReplySteps-1:
		p.backlog = backlog{replies: engine.UnreadReplySteps}
		return true
	case r.ID.Origin().Imported():
	case !r.ThreadOnly:
		p.inRoom = true
	default:
		if p.threadOnly = min(p.threadOnly+1, engine.UnreadLimit); engine.HasID(r.Mentions, p.user) {
			p.mentions = min(p.mentions+1, engine.UnreadLimit)
		}
	}
	p.replies++
	return true
}

func (p *participant) unread() engine.Counts {
	if p.follows {
		return engine.Counts{Unread: int(p.threadOnly), Mentions: int(p.mentions)}
	}
	return engine.Counts{Unread: int(p.mentions), Mentions: int(p.mentions)}
}

func (h *threadHead) find(user engine.ID) (int, bool) {
	return slices.BinarySearchFunc(h.participants, user, func(p participant, user engine.ID) int { return p.user.Compare(user) })
}

func entryKey(user engine.ID, section byte, ids ...engine.ID) []byte {
	return append(appendIDs(threadPrefix(activityEntry, user), section, ids...), noSuffix)
}

func pendingKey(user, room, root engine.ID) []byte { return entryKey(user, sectionPending, room, root) }

func byRoomKey(user, room, last engine.ID) []byte {
	return entryKey(user, sectionByRoom, room, invertedID(last))
}

func orderedKey(user, message engine.ID, kind byte) []byte {
	return append(appendIDs(threadPrefix(activityEntry, user), sectionOrdered, invertedID(message)), kind, noSuffix)
}

func invertedID(id engine.ID) engine.ID {
	for i := range id {
		id[i] = ^id[i]
	}
	return id
}

func (p *participant) isPending() bool {
	return p.unread().Unread > 0 || p.replies == engine.UnreadReplySteps
}

func (p *participant) needsEntry() bool { return p.follows || p.isPending() }

func (p *participant) entryKeys(c *threadChange, last engine.ID) [][]byte {
	if p.isPending() {
		return [][]byte{pendingKey(p.user, c.room, c.root)}
	}
	return [][]byte{orderedKey(p.user, last, entryThread), byRoomKey(p.user, c.room, last)}
}

func (p *participant) entry(c *threadChange, last engine.ID) []byte {
	v := make([]byte, 0, 3*idSize+stateSize)
	v = append(v, c.room[:]...)
	v = append(v, c.root[:]...)
	v = append(v, last[:]...)
	return p.appendState(v)
}

// parseActivity parses an entry. k is its key after the user.
func parseActivity(k, v []byte) (engine.IndexedActivity, error) {
	if len(k) < idSize+3 {
		return engine.IndexedActivity{}, errKey
	}
	if k[0] == sectionOrdered && k[1+idSize] == entryMention && len(v) == 2*idSize {
		return engine.IndexedActivity{Room: engine.ID(v), Message: invertedID(engine.ID(k[1:])), Author: engine.ID(v[idSize:])}, nil
	}
	if len(v) != 3*idSize+stateSize {
		return engine.IndexedActivity{}, errRecord
	}
	p := parseState(v[3*idSize:])
	return engine.IndexedActivity{
		Room:      engine.ID(v),
		Root:      engine.ID(v[idSize:]),
		Message:   engine.ID(v[2*idSize:]),
		Following: p.follows,
		Pending:   k[0] == sectionPending,
		Counted:   p.replies < engine.UnreadReplySteps,
		Marker:    p.marker,
		InRoom:    p.inRoom,
		OnlyHere:  p.unread(),
	}, nil
}

func flagByte(set bool) byte {
	if set {
		return 1
	}
	return 0
}

func (p *participant) appendState(dst []byte) []byte {
	dst = binary.BigEndian.AppendUint16(append(append(dst, p.marker[:]...), flagByte(p.follows)), p.replies)
	return append(dst, p.threadOnly, p.mentions, flagByte(p.inRoom))
}

func parseState(v []byte) participant {
	marker, v := engine.ID(v), v[idSize:]
	return participant{marker: marker, follows: v[0] == 1, backlog: backlog{binary.BigEndian.Uint16(v[1:]), v[3], v[4], v[5] == 1}}
}

func (h *threadHead) encode() []byte {
	v := append(make([]byte, 0, headSize+len(h.participants)*(idSize+stateSize)), h.last[:]...)
	v = append(v, flagByte(h.direct), flagByte(h.crowd))
	if h.crowd {
		return slices.Concat(v, h.position[:], h.everyone[:])
	}
	for _, p := range h.participants {
		v = p.appendState(append(v, p.user[:]...))
	}
	return v
}

func parseHead(v []byte) (h threadHead, err error) {
	if v == nil {
		return h, nil
	}
	if len(v) < headSize {
		return threadHead{}, errRecord
	}
	h = threadHead{last: engine.ID(v), direct: v[idSize] == 1, crowd: v[idSize+1] == 1}
	if h.crowd && len(v) == crowdHeadSize {
		h.position = engine.ID(v[headSize:])
		h.everyone = engine.ID(v[headSize+idSize:])
		return h, nil
	}
	if h.crowd || len(v)%(idSize+stateSize) != headSize {
		return threadHead{}, errRecord
	}
	for part := range slices.Chunk(v[headSize:], idSize+stateSize) {
		p := parseState(part[idSize:])
		p.user = engine.ID(part)
		h.participants = append(h.participants, p)
	}
	return h, nil
}
