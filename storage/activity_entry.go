package storage

import (
	"encoding/binary"
	"slices"

	"github.com/klatch-chat/klatch/internal/core"
)

// The values of the activity index:
//
//	head     newest reply, direct, crowd + 2*settleAll, (user, state)* in order of user
//	entry    room, root and, unless the user is zero, the newest reply and the user's state
//	state    marker, follows, the four fields of backlog
const (
	stateSize = idSize + 6
	headSize  = idSize + 2

	sectionPending, sectionOrdered = 0, 1
	entryThread, entryMention      = 0, 1
)

type threadHead struct {
	last          core.ID
	direct, crowd bool
	settleAll     bool // users who are not participants may have wrong entries too
	participants  []participant
}

type participant struct {
	user, marker core.ID
	follows      bool
	backlog
	stale bool // the backlog must be counted again; not stored
}

// backlog counts the replies after a user's marker and after their own last reply.
type backlog struct {
	replies    uint16 // at core.UnreadReplySteps the other fields have no meaning
	threadOnly uint8
	mentions   uint8 // among threadOnly
	inRoom     bool  // there are others, which the marker of the room may cover
}

// add adds a reply to the backlog. It returns false if the user has seen it, and so all before it.
func (p *participant) add(r core.Reply) bool {
	switch {
	case r.User == p.user || r.ID.Compare(p.marker) <= 0:
		return false
	case p.replies >= core.UnreadReplySteps-1:
		p.backlog = backlog{replies: core.UnreadReplySteps}
		return true
	case r.ID.Origin().Imported():
	case !r.ThreadOnly:
		p.inRoom = true
	default:
		if p.threadOnly = min(p.threadOnly+1, core.UnreadLimit); core.HasID(r.Mentions, p.user) {
			p.mentions = min(p.mentions+1, core.UnreadLimit)
		}
	}
	p.replies++
	return true
}

func (p *participant) unread() core.Counts {
	if p.follows {
		return core.Counts{Unread: int(p.threadOnly), Mentions: int(p.mentions)}
	}
	return core.Counts{Unread: int(p.mentions), Mentions: int(p.mentions)}
}

func (h *threadHead) find(user core.ID) (int, bool) {
	return slices.BinarySearchFunc(h.participants, user, func(p participant, user core.ID) int { return p.user.Compare(user) })
}

func pendingPrefix(user core.ID, ids ...core.ID) []byte {
	return appendIDs(threadPrefix(activityEntry, user), sectionPending, ids...)
}

func pendingKey(user, room, root core.ID) []byte {
	return append(pendingPrefix(user, room, root), noSuffix)
}

func orderedKey(user, message core.ID, kind byte) []byte {
	return append(appendIDs(threadPrefix(activityEntry, user), sectionOrdered, invertedID(message)), kind, noSuffix)
}

func invertedID(id core.ID) core.ID {
	for i := range id {
		id[i] = ^id[i]
	}
	return id
}

func (p *participant) isPending() bool {
	return p.unread().Unread > 0 || p.replies == core.UnreadReplySteps
}

func (p *participant) needsEntry() bool { return p.follows || p.isPending() }

func (p *participant) entryKey(c *threadChange, last core.ID) []byte {
	if p.isPending() {
		return pendingKey(p.user, c.room, c.root)
	}
	return orderedKey(p.user, last, entryThread)
}

func threadEntry(c *threadChange) []byte {
	return append(append(make([]byte, 0, 3*idSize+stateSize), c.room[:]...), c.root[:]...)
}

func (p *participant) entry(c *threadChange, last core.ID) []byte {
	return p.appendState(append(threadEntry(c), last[:]...))
}

// parseActivity parses an entry. k is its key after the user.
func parseActivity(k, v []byte) (e core.IndexedActivity, err error) {
	if len(k) < idSize+3 || len(v) != 2*idSize && len(v) != 3*idSize+stateSize {
		return e, errRecord
	}
	e.Room, e.Pending = core.ID(v), k[0] == sectionPending
	if !e.Pending && k[1+idSize] == entryMention {
		e.Message, e.Author = invertedID(core.ID(k[1:])), core.ID(v[idSize:])
		return e, nil
	}
	if e.Root = core.ID(v[idSize:]); len(v) > 2*idSize {
		p := parseState(v[3*idSize:])
		e.Message, e.Marker, e.Following = core.ID(v[2*idSize:]), p.marker, p.follows
		e.Counted, e.InRoom, e.OnlyHere = p.replies < core.UnreadReplySteps, p.inRoom, p.unread()
	}
	return e, nil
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
	marker, v := core.ID(v), v[idSize:]
	return participant{marker: marker, follows: v[0] == 1, backlog: backlog{binary.BigEndian.Uint16(v[1:]), v[3], v[4], v[5] == 1}}
}

func (h *threadHead) encode() []byte {
	v := append(make([]byte, 0, headSize+len(h.participants)*(idSize+stateSize)), h.last[:]...)
	v = append(v, flagByte(h.direct), flagByte(h.crowd)+2*flagByte(h.settleAll))
	for i := 0; !h.crowd && i < len(h.participants); i++ {
		v = h.participants[i].appendState(append(v, h.participants[i].user[:]...))
	}
	return v
}

func parseHead(v []byte) (h threadHead, err error) {
	if v == nil {
		return h, nil
	}
	if len(v)%(idSize+stateSize) != headSize {
		return h, errRecord
	}
	h = threadHead{last: core.ID(v), direct: v[idSize] == 1, crowd: v[idSize+1]&1 != 0, settleAll: v[idSize+1]&2 != 0}
	for part := range slices.Chunk(v[headSize:], idSize+stateSize) {
		p := parseState(part[idSize:])
		p.user = core.ID(part)
		h.participants = append(h.participants, p)
	}
	return h, nil
}
