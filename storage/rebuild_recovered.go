package storage

import (
	"context"
	"encoding/binary"
	"errors"

	"github.com/klatch-chat/klatch/engine"
)

// Recovered is what can still be read of a damaged store. It is open for reading only.
type Recovered struct {
	*Store
	Report RebuildReport // what is missing
	of     *rebuild
}

// OpenRecovered derives a temporary store from all readable events of a damaged one, with an event of
// kind engine.KindLost in the place of each other. It changes nothing in the data directory, and
// needs space there, or for temporary files, for a copy of the store.
func OpenRecovered(ctx context.Context, dir string, opts Options, progress func(CheckProgress)) (*Recovered, error) {
	opts = opts.withDefaults()
	damaged, err := openAt(dir, opts, toExamine)
	if err != nil {
		return nil, err
	}
	b := &rebuild{s: damaged, ctx: ctx, mark: true, random: opts.Rand}
	b.progress.tell = progress
	if err := b.deriveAll(); err != nil {
		return nil, errors.Join(err, b.close(), damaged.Close())
	}
	s := b.scratch.s
	s.adopt(b.scratch.heads)
	s.readOnly = true
	if o, err := damaged.get(localKey(localOrigin)); err == nil && len(o) == 8 {
		s.origin = engine.Origin(binary.BigEndian.Uint64(o))
	}
	return &Recovered{s, b.report, b}, nil
}

// Close removes the temporary store.
func (r *Recovered) Close() error { return errors.Join(r.of.close(), r.of.s.Close()) }
