package storage

import "github.com/klatch-chat/klatch/engine"

// Parts implements engine.Store.
func (s *Store) Parts() engine.PartCache { return s.parts }

// partCache implements engine.PartCache.
type partCache struct {
	*cache
	store *Store
}

// markedPart is the value of an entry with any number of tags.
type markedPart struct {
	marks engine.Marks
	value any
}

// Part implements engine.PartCache.
func (c *cache) Part(key []byte) any {
	e := c.getPage(key)
	if p, ok := e.value.(*markedPart); ok && !c.bypasses(p.marks) && c.fresh(p.marks) {
		c.hits.Add(1)
		return p.value
	}
	c.misses.Add(1)
	return nil
}

// SetPart implements engine.PartCache.
func (c *cache) SetPart(key []byte, value any, size int, marks engine.Marks) {
	const markBytes = 16
	c.setPage(key, &entry{value: &markedPart{marks, value}}, int64(entryCost+size+cap(marks)*markBytes))
}

// Wait implements engine.PartCache.
func (c partCache) Wait() {
	c.entries.Wait()
	c.pages.Wait()
}

// EncodePage implements engine.PartCache.
func (c partCache) EncodePage(room engine.ID, p engine.Page) (engine.SharedPage, error) {
	scan := reactorScan{s: c.store, room: room, left: reactorSteps}
	messages := make([]cachedMessage, len(p.Items))
	for i := range p.Items {
		m, err := encodeMessage(&scan, &p.Items[i])
		if err != nil {
			return nil, scan.close(err)
		}
		messages[i] = m
	}
	if err := scan.close(nil); err != nil {
		return nil, err
	}
	page, err := newEncodedPage(c.store, messages, p.Prev, p.Next)
	if err != nil {
		return nil, err
	}
	return &page, nil
}
