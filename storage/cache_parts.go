package storage

import "github.com/klatch-chat/klatch/internal/core"

type engineParts = core.Parts

// markedPart is the value of an entry with any number of tags.
type markedPart struct {
	marks core.Marks
	value any
}

// Part implements core.PartCache.
func (c *cache) Part(key []byte) any {
	e := c.getPage(key)
	if p, ok := e.value.(*markedPart); ok && !c.bypasses(p.marks) && c.fresh(p.marks) {
		c.hits.Add(1)
		return p.value
	}
	c.misses.Add(1)
	return nil
}

// SetPart implements core.PartCache.
func (c *cache) SetPart(key []byte, value any, size int, marks core.Marks) {
	const markBytes = 16
	c.setPage(key, &entry{value: &markedPart{marks, value}}, int64(entryCost+size+cap(marks)*markBytes))
}
