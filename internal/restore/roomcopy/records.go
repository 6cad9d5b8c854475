package roomcopy

import (
	"cmp"
	"context"
	"slices"
	"strconv"
	"strings"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/lifecycle"
)

// undeclared stands for an unknown type of a user's records. Such records follow the room by the convention
// of the known ones: the key is a room or a thread, and a value that is an ID is a read marker.
var undeclared = lifecycle.Type{Owner: lifecycle.User, Key: lifecycle.Key{lifecycle.Room, lifecycle.WeakMessage}, Refs: lifecycle.Refs{"": lifecycle.Marker}}

// copyRecords gives the copy records of its original and of its messages. A copy that takes the
// original's name also inherits its key.
func (o *roomCopier) copyRecords(now engine.Stamp, records []engine.RecordSet, replaces bool) error {
	for _, r := range records {
		if t := o.types.Find(r.Type); t != nil && !o.translate(t, &r) {
			continue
		}
		if !r.Message.IsZero() {
			if r.Message = o.ids[r.Message]; r.Message.IsZero() {
				continue
			}
		}
		if err := o.add(now, engine.KindRecordSet, engine.ID{}, &r); err != nil {
			return err
		}
		if r.Type == engine.RecordRoomKey && replaces {
			successor := &engine.RecordSet{Type: engine.RecordRoomSuccessor, Value: strconv.Quote(o.room.String())}
			if err := o.addTo(o.Room, now, engine.KindRecordSet, engine.ID{}, successor); err != nil {
				return err
			}
		}
	}
	return nil
}

// copyReferring copies the records that refer to the original: those of the server, or those of users.
// These need not be members: anybody can save a public message.
func (o *roomCopier) copyReferring(ctx context.Context, now engine.Stamp, of lifecycle.Kind) error {
	original := lifecycle.Reference{Kind: lifecycle.Room, ID: o.Room.String()}
	typeOf := func(name string) *lifecycle.Type { return cmp.Or(o.types.Find(name), &undeclared) }
	return o.s.EachRecord(ctx, engine.ID{}, "", func(name string) bool {
		t := typeOf(name)
		return t.Owner&of != 0 && t.Refers(lifecycle.Room)
	}, func(owner engine.ID, r *engine.RecordSet) error {
		t, key := typeOf(r.Type), r.Key
		if owner.IsZero() != (of == lifecycle.Server) || !slices.Contains(t.References(key, r.Value), original) {
			return nil
		}
		if !o.translate(t, r) || r.Key == key { // it would replace the original's record
			return nil
		}
		if !owner.IsZero() {
			if _, err := o.s.User(owner); err != nil { // a room may own an undeclared record
				return engine.IgnoreNotFound(err)
			}
		}
		return o.addTo(engine.ID{}, now, engine.KindRecordSet, owner, r)
	})
}

// translateData returns the data of a post's copy.
func (o *roomCopier) translateData(data string) string {
	r := engine.RecordSet{Value: data}
	if data != "" {
		o.translate(o.types.Find(engine.RecordMessageData), &r)
	}
	return r.Value
}

// translate replaces the IDs in a record by those of the copy, and leaves all other bytes as they are. It
// reports whether the copy needs the record.
func (o *roomCopier) translate(t *lifecycle.Type, r *engine.RecordSet) bool {
	refs, room := t.References(r.Key, r.Value), o.Room.String()
	elsewhere := slices.ContainsFunc(refs, func(ref lifecycle.Reference) bool { return ref.Kind&lifecycle.Room != 0 && ref.ID != room })
	for _, ref := range refs {
		old, _ := engine.ParseID(ref.ID)
		id, copied := o.ids[old]
		switch {
		case ref.Kind&lifecycle.Room != 0 && old == o.Room:
			id = o.room
		case old.IsZero() || elsewhere || ref.Kind&(lifecycle.Message|lifecycle.Marker) == 0:
			continue
		case copied:
		case ref.Kind == lifecycle.Marker: // copies have the times of their originals
			id = engine.MakeID(old.Stamp(), o.Origin)
		case ref.Kind == lifecycle.Message || strings.Contains(r.Key, ref.ID):
			return false
		default:
			continue
		}
		r.Key = strings.ReplaceAll(r.Key, ref.ID, id.String())
		r.Value = strings.ReplaceAll(r.Value, `"`+ref.ID+`"`, `"`+id.String()+`"`)
	}
	return !t.NoCopy
}
