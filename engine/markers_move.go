package engine

import "context"

// MoveMarker moves the caller's read marker forward to a message. It never moves backwards. Unless keepMark
// is set, it also reads the messages up to that one which the caller has marked as unread.
func (e *Engine) MoveMarker(ctx context.Context, who *Identity, room, id ID, keepMark bool) (Receipt, error) {
	if _, _, err := e.Enter(who, room, ActSignal); err != nil {
		return Receipt{}, err
	}
	if _, err := e.store.Message(room, id, ID{}); err != nil {
		return Receipt{}, err
	}
	return e.Write(ctx, func(b *Batch) error {
		marker, err := b.k.store.Marker(room, who.User)
		if err == nil && !keepMark {
			err = b.advanceMark(room, who.User, id, marker)
		}
		if err != nil || marker.Compare(id) >= 0 {
			return err
		}
		return b.Append(&Event{Kind: KindRead, Room: room, User: who.User, Payload: &Read{Message: id}})
	})
}
