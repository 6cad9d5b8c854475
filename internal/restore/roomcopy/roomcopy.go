// Package roomcopy makes the events that bring back one room of a backup. "One room" in the comment of
// storage/backup has the guarantees. Records follow their declarations (package lifecycle).
package roomcopy

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/lifecycle"
	"github.com/klatch-chat/klatch/storage"
)

// Copy says how to copy a room.
type Copy struct {
	Room   engine.ID
	Name   string        // of the copy
	Origin engine.Origin // of the copy's events; no node has it
	Now    func() time.Time
}

// Options adapt a copy to the node that receives it.
type Options struct {
	Without []engine.ID // members who do not join
	// Copied receives the IDs of the copied messages, by their old ones, unless it is nil.
	Copied map[engine.ID]engine.ID
}

var errDirect = errors.New("this is a conversation, not a room: only a whole backup brings it back")

// roomCopier makes the events of a copy.
type roomCopier struct {
	Copy
	without []engine.ID // in order
	s       *storage.Store
	types   lifecycle.Catalog
	give    func(*engine.Event) error
	room    engine.ID // the copy
	seq     uint64
	stamp   engine.Stamp
	ids     map[engine.ID]engine.ID           // of the copied messages, by their old ones
	files   map[engine.ID][]engine.StoredFile // by the old ID of a message, or of the room for its avatar
	left    []engine.ID                       // users who left or were removed at some time
}

// Events calls give for each event of the copy, in order. s is the store of a backup, and types
// includes engine.OwnRecords.
func (c Copy) Events(ctx context.Context, s *storage.Store, types lifecycle.Catalog, give func(*engine.Event) error) error {
	return c.EventsWith(ctx, s, types, Options{}, give)
}

// EventsWith is Events with options.
func (c Copy) EventsWith(ctx context.Context, s *storage.Store, types lifecycle.Catalog, with Options, give func(*engine.Event) error) error {
	r, err := s.Room(c.Room)
	if err != nil {
		return err
	}
	if r.Direct {
		return errDirect
	}
	made, err := s.RoomMade(c.Room)
	if err != nil {
		return err
	}
	events, err := eventsOf(ctx, s, c.Room)
	if err != nil {
		return err
	}
	first := engine.StampAt(made.Std())
	o := &roomCopier{Copy: c, s: s, types: types, give: give, room: engine.MakeID(first, c.Origin), ids: map[engine.ID]engine.ID{}}
	if o.without = slices.SortedFunc(slices.Values(with.Without), engine.ID.Compare); with.Copied != nil {
		o.ids = with.Copied
	}
	if o.files, err = c.Files(s); err != nil {
		return err
	}
	// Nobody can find the copy before it is complete: it has no name yet, and no members.
	if err := o.add(first, engine.KindRoomCreated, engine.ID{}, &engine.RoomCreated{Topic: r.Topic, Private: true}); err != nil {
		return err
	}
	for _, e := range events {
		if err := ctx.Err(); err != nil {
			return err
		}
		if err := o.copy(e); err != nil {
			return fmt.Errorf("event %s/%d: %w", e.origin, e.seq, err)
		}
	}
	return o.open(ctx, &r)
}

// Files returns the contents that the copy needs, by the ID of their message in the backup. The avatar
// has the ID of the room.
func (c Copy) Files(s *storage.Store) (map[engine.ID][]engine.StoredFile, error) {
	list := map[engine.ID][]engine.StoredFile{}
	return list, s.FileUses(func(room, message engine.ID, f engine.StoredFile) error {
		if room == c.Room {
			list[message] = append(list[message], f)
		}
		return nil
	})
}

// roomEvent says where an event is in the log of a backup.
type roomEvent struct {
	stamp  engine.Stamp
	origin engine.Origin
	seq    uint64
}

// copiedKinds are the events of a room that copy reads.
var copiedKinds = []engine.Kind{engine.KindPosted, engine.KindEdited, engine.KindReacted, engine.KindRead, engine.KindMemberSet}

// eventsOf lists what happened to the messages and members of a room, in the order of time.
func eventsOf(ctx context.Context, s *storage.Store, room engine.ID) (list []roomEvent, err error) {
	for o, last := range s.Position().All() {
		for e, err := range s.Events(o, 0, last) {
			if err = cmp.Or(err, ctx.Err()); err != nil {
				return nil, err
			}
			if e.Room == room && slices.Contains(copiedKinds, e.Kind) {
				list = append(list, roomEvent{e.Stamp, o, e.Seq})
			}
		}
	}
	slices.SortFunc(list, func(a, b roomEvent) int {
		return cmp.Or(cmp.Compare(a.stamp, b.stamp), cmp.Compare(a.origin, b.origin))
	})
	return list, nil
}

// add gives an event that happened at a stamp, or right after the one before it.
func (o *roomCopier) add(at engine.Stamp, kind engine.Kind, user engine.ID, payload any) error {
	return o.addTo(o.room, at, kind, user, payload)
}

func (o *roomCopier) addTo(room engine.ID, at engine.Stamp, kind engine.Kind, user engine.ID, payload any) error {
	data, err := o.s.EncodePayload(payload)
	if err != nil {
		return err
	}
	o.seq++
	o.stamp = max(o.stamp+1, at)
	return o.give(&engine.Event{Origin: o.Origin, Seq: o.seq, Stamp: o.stamp, Kind: kind, Room: room, User: user, Data: data})
}

// copy repeats an event of a message that the backup shows.
func (o *roomCopier) copy(e roomEvent) error {
	for entry, err := range o.s.Events(e.origin, e.seq-1, e.seq) {
		if err != nil {
			return err
		}
		old, err := entry.Load()
		if err != nil {
			return err
		}
		switch p := old.Payload.(type) {
		case *engine.Posted:
			m, err := o.s.Message(o.Room, old.ID(), engine.ID{})
			if errors.Is(err, engine.ErrNotFound) || m.Deleted {
				return nil
			}
			if err != nil {
				return err
			}
			p.Nonce, p.Mentions, p.Everyone, p.ReplyTo = "", nil, false, o.ids[p.ReplyTo]
			p.ThreadOnly = p.ThreadOnly && !p.ReplyTo.IsZero() // a deleted root is not copied
			p.Data = o.translateData(p.Data)
			err = o.add(e.stamp, old.Kind, old.User, p)
			o.ids[old.ID()] = engine.MakeID(o.stamp, o.Origin)
			if files := o.files[old.ID()]; err == nil && len(files) > 0 {
				err = o.add(e.stamp, engine.KindAttached, old.User, &engine.Attached{Message: o.ids[old.ID()], Files: files})
			}
			if err == nil && m.Stream == engine.StreamOpen { // its writer does not know the copy
				err = o.add(e.stamp, engine.KindEdited, old.User, engine.Interruption(o.ids[old.ID()], m.Body))
			}
			return err
		case *engine.Edited:
			p.Message, p.Mentions, p.Everyone = o.ids[p.Message], nil, false
			return o.about(p.Message, e, old, p)
		case *engine.Reacted:
			p.Message = o.ids[p.Message]
			return o.about(p.Message, e, old, p)
		case *engine.Read:
			p.Message = o.ids[p.Message]
			return o.about(p.Message, e, old, p)
		case *engine.MemberSet:
			if p.Role == engine.RoleNone {
				o.left = append(o.left, old.User)
			}
		}
	}
	return nil
}

// copyRemovals removes from the copy those who were removed from the original and did not return.
// Otherwise an old token that claims the room would make them members again.
func (o *roomCopier) copyRemovals(now engine.Stamp) error {
	slices.SortFunc(o.left, engine.ID.Compare)
	for _, user := range slices.Compact(o.left) {
		role, err := o.s.Role(o.Room, user)
		if err == nil && role == engine.RoleNone {
			err = o.add(now, engine.KindMemberSet, user, &engine.MemberSet{Role: role})
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// about gives an event about a message, unless that is not copied.
func (o *roomCopier) about(message engine.ID, e roomEvent, old *engine.Event, payload any) error {
	if message.IsZero() {
		return nil
	}
	return o.add(e.stamp, old.Kind, old.User, payload)
}

// open gives the copy its name and its members, as of now.
func (o *roomCopier) open(ctx context.Context, r *engine.Room) error {
	now := engine.StampAt(o.Now())
	if err := o.copyRemovals(now); err != nil { // before a claim can find the copy
		return err
	}
	records, err := o.s.RecordsOf(o.Room)
	if err != nil {
		return err
	}
	// Messages can expire once the copy has a name, so its retention must be there by then. The key
	// comes later, because a claim finds the copy by it.
	isKey := func(r engine.RecordSet) bool { return r.Type == engine.RecordRoomKey }
	if err := o.copyRecords(now, slices.DeleteFunc(slices.Clone(records), isKey), false); err != nil {
		return err
	}
	if err := o.add(now, engine.KindRoomUpdated, engine.ID{}, &engine.RoomUpdated{Name: &o.Name, Private: &r.Private}); err != nil {
		return err
	}
	if r.Title != "" {
		if err := o.add(now, engine.KindRoomDetails, engine.ID{}, &engine.RoomDetails{Title: &r.Title}); err != nil {
			return err
		}
	}
	if r.Default && o.Name == r.Name { // new accounts should not join a copy beside the original
		if err := o.add(now, engine.KindRoomDetails, engine.ID{}, &engine.RoomDetails{Default: &r.Default}); err != nil {
			return err
		}
	}
	for _, f := range o.files[o.Room] {
		if err := o.add(now, engine.KindAvatarSet, engine.ID{}, &engine.AvatarSet{Hash: f.Hash, Size: f.Size}); err != nil {
			return err
		}
	}
	keys := slices.DeleteFunc(records, func(r engine.RecordSet) bool { return !isKey(r) })
	if err := o.copyRecords(now, keys, o.Name == r.Name); err != nil {
		return err
	}
	if r.Archived {
		if err := o.add(now, engine.KindRoomArchived, engine.ID{}, &engine.RoomArchived{Archived: true}); err != nil {
			return err
		}
	}
	if err := o.copyReferring(ctx, now, lifecycle.User); err != nil { // first, so that a muted room stays silent
		return err
	}
	if err := o.copyMembers(now); err != nil {
		return err
	}
	return o.copyReferring(ctx, now, lifecycle.Server) // last, so that members who act on a notice find the room
}

func (o *roomCopier) copyMembers(now engine.Stamp) error {
	for after := (engine.ID{}); ; {
		members, err := o.s.Members(o.Room, after, engine.MaxPage)
		if err != nil || len(members) == 0 {
			return err
		}
		for _, m := range members {
			if engine.HasID(o.without, m.ID) {
				m.RoomRole = engine.RoleNone
			}
			if err := o.add(now, engine.KindMemberSet, m.ID, &engine.MemberSet{Role: m.RoomRole}); err != nil {
				return err
			}
		}
		after = members[len(members)-1].ID
	}
}
