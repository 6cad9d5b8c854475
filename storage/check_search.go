package storage

import (
	"encoding/binary"
	"errors"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/storage/search"
)

// checkSearch checks that the search index is well formed, and has one document for each post and edit
// up to its position. Like bodies, its words have only their checksums. After other findings there is
// nothing to add: the rebuild that they need drops the index.
func (c *checkRun) checkSearch() error {
	if len(c.found.counts) > 0 {
		return nil
	}
	var docs entrySets
	expired := map[engine.ID]engine.Stamp{}
	err := scanOf(c.at, []byte{kindExpiry}, func(k key, v []byte) error {
		before, err := parseID(v)
		expired[k.ids[0]] = before.Stamp()
		return err
	})
	if err != nil {
		return c.unreadable([]byte{kindExpiry}, nil, err)
	}
	// The index keeps expired messages until the next erasure.
	into := func(f *fingerprint) func(engine.ID, engine.Stamp) {
		return func(room engine.ID, stamp engine.Stamp) {
			if stamp > expired[room] {
				f.addDocument(room, stamp)
			}
		}
	}
	segments, at, err := loadSegments(c.at)
	if err == nil {
		err = c.indexedDocuments(segments, into(&docs.actual))
	}
	if err == nil {
		err = c.loggedDocuments(at, into(&docs.expected))
	}
	switch {
	case errors.Is(err, errNoIndex):
	case errors.Is(err, search.ErrFormat):
		c.found.add(CodeSearch, localSearch, true, "%s", textOf(err))
	case err != nil:
		return c.unreadable(searchPrefix, nil, err)
	case docs.differs():
		c.found.add(CodeSearch, localSearch, true, "the search index has other messages than the log")
	}
	return nil
}

func (f *fingerprint) addDocument(room engine.ID, stamp engine.Stamp) {
	f.add(binary.BigEndian.AppendUint64(append(make([]byte, 0, idSize+8), room[:]...), uint64(stamp)))
}

func (c *checkRun) indexedDocuments(segments []*search.Segment, add func(engine.ID, engine.Stamp)) error {
	it, err := iterOf(c.at, searchPrefix)
	if err != nil {
		return err
	}
	for _, s := range segments {
		if err := errors.Join(c.ctx.Err(), s.Check(searchPrefix, it, add)); err != nil {
			return done(it, err)
		}
	}
	return done(it, nil)
}

func (c *checkRun) loggedDocuments(at engine.Position, add func(engine.ID, engine.Stamp)) error {
	for origin, last := range at.All() {
		log, err := span{logKey(origin, 1), logKey(origin, last+1)}.iter(c.at)
		if err != nil {
			return err
		}
		for ok := log.First(); ok && c.ctx.Err() == nil; ok = log.Next() {
			v, err := log.ValueAndErr()
			if err != nil {
				return done(log, err)
			}
			head, e, err := parseEntry(v)
			if err != nil {
				return done(log, err)
			}
			if head.Kind == engine.KindPosted {
				add(head.Room, head.Stamp)
			} else if edit := editOf(e); edit != nil {
				add(e.Room, edit.Message.Stamp())
			}
		}
		if err := done(log, c.ctx.Err()); err != nil {
			return err
		}
	}
	return nil
}
