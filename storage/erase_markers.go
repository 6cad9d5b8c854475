package storage

import (
	"slices"

	"github.com/klatch-chat/klatch/engine"
)

// Nearly all that an erasure drops is read markers, so they have a path of their own. A marker never moves
// back: one that is superseded stays so, and the batch need not look at it again. Neighbours become one run at once.

// markersBatch is how many markers one batch drops.
const markersBatch = 128

func isMarker(l loggedEvent) bool { return l.head.Kind == engine.KindRead }

// dropMarkers takes the superseded markers among some entries out of the log.
func (x *eraser) dropMarkers(list []loggedEvent) error {
	if x.s.Format() == formatVersion {
		return nil
	}
	var dead []*engine.Event
	for _, l := range list {
		e := l.event
		if !isMarker(l) || e == nil || e.Seq == 1 || x.s.DecodePayload(e) != nil { // see drop for the first event
			continue
		}
		marker, err := x.s.Marker(e.Room, e.User)
		if err != nil {
			return err
		}
		if p, ok := e.Payload.(*engine.Read); ok && p.Message.Compare(marker) < 0 {
			dead = append(dead, e)
			x.dropped[e.Origin] = true
		}
	}
	for part := range slices.Chunk(dead, markersBatch) {
		err := x.write(func(t *Tx) error {
			holds, err := x.s.holds()
			if !holds.isEmpty() {
				rooms := newErasure(t, nil) // only for the status of rooms
				part = slices.DeleteFunc(part, func(e *engine.Event) bool { return rooms.status(e.Room).held })
			}
			t.skipAll(part)
			return err
		})
		if err != nil {
			return err
		}
		x.Dropped += uint64(len(part))
	}
	return nil
}

// skipAll replaces events of one origin, which are in order, with runs.
func (t *Tx) skipAll(events []*engine.Event) {
	first := 0
	for i, e := range events {
		if i+1 < len(events) && events[i+1].Seq == e.Seq+1 {
			t.note(t.batch.Delete(logKey(e.Origin, e.Seq), nil))
			continue
		}
		t.note(t.writeEntry(skip(e.Origin, events[first].Seq, e.Seq, events[first].Stamp+engine.Stamp(i-first))))
		first = i + 1
	}
}
