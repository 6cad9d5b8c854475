package storage

import (
	"cmp"
	"context"
	"strings"

	"github.com/klatch-chat/klatch/engine"
)

// EachRecord calls fn for the records of a user, or of a room and its messages. With a zero owner it covers
// all owners, the server first. It seeks past the types that are not wanted, and past keys without the prefix.
func (s *Store) EachRecord(ctx context.Context, owner engine.ID, keyPrefix string, wanted func(typ string) bool, fn func(owner engine.ID, r *engine.RecordSet) error) error {
	prefix := []byte{kindRecord}
	if !owner.IsZero() {
		prefix = appendIDs(nil, kindRecord, owner)
	}
	it, err := s.iter(prefix)
	if err != nil {
		return err
	}
	for ok := it.First(); ok; {
		p, removed, err := parseRecordKey(it.Key())
		if err = cmp.Or(err, ctx.Err()); err != nil {
			return done(it, err)
		}
		owner := engine.ID(it.Key()[1:])
		switch {
		case removed || !wanted(p.Type):
			p = engine.RecordSet{Type: p.Type + removedType}
		case p.Key < keyPrefix:
			p.Key = keyPrefix
		case !strings.HasPrefix(p.Key, keyPrefix):
			p.Key = max("\xff", p.Key+"\x00") // to the next message or type, because keys are UTF-8
		default:
			if p, err = withValue(p, it.Value()); err == nil {
				err = fn(owner, &p)
			}
			if err != nil {
				return done(it, err)
			}
			ok = it.Next()
			continue
		}
		ok = it.SeekGE(recordKey(owner, &p, removed))
	}
	return done(it, nil)
}
