package storage

import (
	"hash/maphash"
	"slices"
	"sync/atomic"

	"github.com/klatch-chat/klatch/engine"
)

// messageTable caches single short messages. A room's members ask for the same ones when they resume, move
// their markers, vote or list their threads. Most others are asked for once, so each message has one
// possible slot, and adding it costs less than Ristretto's admission would.
type messageTable []atomic.Pointer[markedMessage]

type markedMessage struct {
	mark engine.Mark // of AboutAmended
	engine.Message
}

// shortMessage is the most bytes of content that a message in the table has.
const shortMessage = 512

// newMessageTable returns a table that adds at most a quarter to a cache of this size.
func newMessageTable(cacheBytes int64) messageTable {
	return make(messageTable, min(groupShards, max(1, cacheBytes/4/(2*shortMessage))))
}

// message returns a message as everybody sees it. The caller may change it.
func (c *cache) message(room, id engine.ID, load func() (engine.Message, error)) (engine.Message, error) {
	slot := &c.messages[maphash.Bytes(c.seed, id[:])%uint64(len(c.messages))]
	if m := slot.Load(); m != nil && m.ID == id && m.Room == room && c.validSince(m.mark) {
		c.hits.Add(1)
		return cloneShort(m.Message), nil
	}
	c.misses.Add(1)
	tag := engine.About(engine.AboutAmended, room, engine.ID{})
	mark := c.mark(&tag)
	m, err := load()
	if err == nil && isShort(&m) {
		slot.Store(&markedMessage{mark, cloneShort(m)})
	}
	return m, err
}

func isShort(m *engine.Message) bool {
	const reactionBytes = 64
	return len(m.Files) == 0 && len(m.Body)+len(m.Data)+len(m.Mentions)*idSize+len(m.Reactions)*reactionBytes <= shortMessage
}

func cloneShort(m engine.Message) engine.Message {
	m.Reactions, m.Mentions, m.Data = slices.Clone(m.Reactions), slices.Clone(m.Mentions), slices.Clone(m.Data)
	if m.Thread != nil {
		m.Thread = new(*m.Thread)
		m.Thread.Participants = slices.Clone(m.Thread.Participants)
	}
	return m
}
