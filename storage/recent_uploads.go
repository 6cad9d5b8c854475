package storage

import (
	"cmp"
	"context"
	"sort"

	"github.com/klatch-chat/klatch/engine"
)

// UploadsPostedSince returns the uploads that messages have named since a time, also messages that
// have been deleted or erased. It reads only that part of the log.
func (s *Store) UploadsPostedSince(ctx context.Context, since engine.Time) (map[engine.ID]bool, error) {
	uploads := map[engine.ID]bool{}
	for origin, last := range s.Position().All() {
		// The stamps of an origin increase. An unreadable event counts as recent, so the scan reports it.
		older := sort.Search(int(last), func(i int) (recent bool) {
			for e, err := range s.Events(origin, uint64(i), uint64(i)+1) {
				recent = err != nil || e.Stamp.Time() >= since
			}
			return recent
		})
		for entry, err := range s.Events(origin, uint64(older), last) {
			if err = cmp.Or(err, ctx.Err()); err != nil {
				return nil, err
			}
			if entry.Kind != engine.KindPosted {
				continue
			}
			e, err := entry.Load()
			if err != nil {
				return nil, err
			}
			if p, ok := e.Payload.(*engine.Posted); ok {
				for _, f := range p.Files {
					uploads[f.ID] = true
				}
			}
		}
	}
	return uploads, nil
}
