package storage

import (
	"bytes"
	"context"

	"github.com/klatch-chat/klatch/engine"
)

// postsPerIterator bounds the life of an iterator, which keeps replaced tables on the disk.
const postsPerIterator = 10_000

// postScan selects the messages whose IDs are from first to before end.
type postScan struct {
	first, end engine.ID
	fn         func(m engine.MessageRef, author engine.ID) error
}

// EachPost implements engine.Store.
func (s *Store) EachPost(ctx context.Context, from, until engine.Time, fn func(m engine.MessageRef, author engine.ID) error) error {
	scan := postScan{
		first: engine.MakeID(engine.StampAt(from.Std()), 0),
		end:   engine.MakeID(engine.StampAt(until.Std()), 0),
		fn:    fn,
	}
	next := messageKey(engine.ID{}, scan.first, subPost)
	for next != nil {
		if err := ctx.Err(); err != nil {
			return err
		}
		it, err := s.iter([]byte{kindMessage})
		if err != nil {
			return err
		}
		next, err = scan.continueAt(it, next)
		if err := done(it, err); err != nil {
			return err
		}
	}
	return nil
}

// continueAt scans from a key. It returns the key at which to continue, or nil at the end.
func (p *postScan) continueAt(it *iterator, start []byte) ([]byte, error) {
	it.SeekGE(start)
	for steps := 0; it.Valid(); steps++ {
		k := it.Key()
		if len(k) != messageKeySize {
			return nil, errKey
		}
		if steps == postsPerIterator {
			return bytes.Clone(k), nil
		}
		m := engine.MessageRef{Room: engine.ID(k[1:]), Message: messageID(k)}
		switch {
		case m.Message.Compare(p.first) < 0:
			it.SeekGE(messageKey(m.Room, p.first, subPost))
		case m.Message.Compare(p.end) >= 0:
			_, nextRoom := bounds(appendIDs(nil, kindMessage, m.Room))
			it.SeekGE(nextRoom)
		default:
			if err := p.visit(it, m); err != nil {
				return nil, err
			}
		}
	}
	return nil, nil
}

// visit passes the message at the iterator to fn if it shows, and moves past its parts.
func (p *postScan) visit(it *iterator, m engine.MessageRef) error {
	var author engine.ID
	shows := false
	prefix := [roomPrefix + idSize]byte(it.Key())
	for ; it.Valid() && bytes.HasPrefix(it.Key(), prefix[:]); it.Next() {
		switch it.Key()[len(prefix)] {
		case subPost:
			var err error
			_, author, _, err = parsePost(it.Value())
			if err != nil {
				return err
			}
			shows = true
		case subDeleted, subHidden:
			shows = false
		}
	}
	if !shows {
		return nil
	}
	return p.fn(m, author)
}
