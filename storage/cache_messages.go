package storage

import (
	"slices"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/lib/pagesize"
)

// aboutMessage names the cache entry of a single message. A room's members ask for the same ones when they
// resume, move their markers, vote or list their threads. It is valid until AboutAmended lists it as changed.
const aboutMessage engine.SubjectKind = 'm'

// message returns a message as everybody sees it. The caller may change it.
func (c *cache) message(room, id engine.ID, load func() (engine.Message, error)) (engine.Message, error) {
	key := engine.About(aboutMessage, room, id)
	if e, ok := c.get(key[:]); ok {
		changes, known := c.changedSince(e.deps[0])
		if m, ok := e.value.(*engine.Message); ok && known && !slices.ContainsFunc(changes, func(c change) bool { return c.message == id }) {
			c.hits.Add(1)
			return cloneMessage(*m), nil
		}
	}
	c.misses.Add(1)
	tag := engine.About(engine.AboutAmended, room, engine.ID{})
	mark := c.mark(&tag)
	m, err := load()
	if err == nil {
		c.entries.Set(key[:], &entry{deps: [2]engine.Mark{mark, mark}, value: new(cloneMessage(m))}, int64(2*entryCost+pagesize.Of(&m)+idSize*m.MentionCount))
	}
	return m, err
}

func cloneMessage(m engine.Message) engine.Message {
	m.Reactions, m.Mentions, m.Data = slices.Clone(m.Reactions), slices.Clone(m.Mentions), slices.Clone(m.Data)
	m.Files = slices.Clone(m.Files)
	if m.Thread != nil {
		m.Thread = new(*m.Thread)
		m.Thread.Participants = slices.Clone(m.Thread.Participants)
	}
	return m
}

// roomOfKey names the cache entry of a message's room, whose tag is AboutAmended. A client that has read a thread
// moves its marker by the newest reply's ID alone, and finding that in a long log takes over twenty reads.
func roomOfKey(message engine.ID) engine.Subject { return engine.About('w', message, engine.ID{}) }
