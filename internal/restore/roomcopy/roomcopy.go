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

	"github.com/klatch-chat/klatch/internal/core"
	"github.com/klatch-chat/klatch/internal/lifecycle"
	"github.com/klatch-chat/klatch/storage"
)

// Copy says how to copy a room.
type Copy struct {
	Room   core.ID
	Name   string      // of the copy
	Origin core.Origin // of the copy's events; no node has it
	Now    func() time.Time
}

// Options adapt a copy to the node that receives it.
type Options struct {
	Without []core.ID // members who do not join
	// Copied receives the IDs of the copied messages, by their old ones, unless it is nil.
	Copied map[core.ID]core.ID
}

var errDirect = errors.New("this is a conversation, not a room: only a whole backup brings it back")

// roomCopier makes the events of a copy.
type roomCopier struct {
	Copy
	without []core.ID // in order
	s       *storage.Store
	types   lifecycle.Catalog
	give    func(*core.Event) error
	room    core.ID // the copy
	seq     uint64
	stamp   core.Stamp
	ids     map[core.ID]core.ID           // of the copied messages, by their old ones
	files   map[core.ID][]core.StoredFile // by the old ID of a message, or of the room for its avatar
	left    []core.ID                     // users who left or were removed at some time
}

// Events calls give for each event of the copy, in order. s is the store of a backup, and types
// includes core.OwnRecords.
func (c Copy) Events(ctx context.Context, s *storage.Store, types lifecycle.Catalog, give func(*core.Event) error) error {
	return c.EventsWith(ctx, s, types, Options{}, give)
}

// EventsWith is Events with options.
func (c Copy) EventsWith(ctx context.Context, s *storage.Store, types lifecycle.Catalog, with Options, give func(*core.Event) error) error {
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
	first := core.StampAt(made.Std())
	o := &roomCopier{Copy: c, s: s, types: types, give: give, room: core.MakeID(first, c.Origin), ids: map[core.ID]core.ID{}}
	if o.without = slices.SortedFunc(slices.Values(with.Without), core.ID.Compare); with.Copied != nil {
		o.ids = with.Copied
	}
	if o.files, err = c.Files(s); err != nil {
		return err
	}
	// Nobody can find the copy before it is complete: it has no name yet, and no members.
	if err := o.add(first, core.KindRoomCreated, core.ID{}, &core.RoomCreated{Topic: r.Topic, Private: true}); err != nil {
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
func (c Copy) Files(s *storage.Store) (map[core.ID][]core.StoredFile, error) {
	list := map[core.ID][]core.StoredFile{}
	return list, s.FileUses(func(room, message core.ID, f core.StoredFile) error {
		if room == c.Room {
			list[message] = append(list[message], f)
		}
		return nil
	})
}

// roomEvent says where an event is in the log of a backup.
type roomEvent struct {
	stamp  core.Stamp
	origin core.Origin
	seq    uint64
}

// copiedKinds are the events of a room that copy reads.
var copiedKinds = []core.Kind{core.KindPosted, core.KindEdited, core.KindReacted, core.KindRead, core.KindMemberSet}

// eventsOf lists what happened to the messages and members of a room, in the order of time.
func eventsOf(ctx context.Context, s *storage.Store, room core.ID) (list []roomEvent, err error) {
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
func (o *roomCopier) add(at core.Stamp, kind core.Kind, user core.ID, payload any) error {
	return o.addTo(o.room, at, kind, user, payload)
}

func (o *roomCopier) addTo(room core.ID, at core.Stamp, kind core.Kind, user core.ID, payload any) error {
	data, err := o.s.EncodePayload(payload)
	if err != nil {
		return err
	}
	o.seq++
	o.stamp = max(o.stamp+1, at)
	return o.give(&core.Event{Origin: o.Origin, Seq: o.seq, Stamp: o.stamp, Kind: kind, Room: room, User: user, Data: data})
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
		case *core.Posted:
			m, err := o.s.Message(o.Room, old.ID(), core.ID{})
			if errors.Is(err, core.ErrNotFound) || m.Deleted {
				return nil
			}
			if err != nil {
				return err
			}
			p.Nonce, p.Mentions, p.Everyone, p.ReplyTo = "", nil, false, o.ids[p.ReplyTo]
			p.ThreadOnly = p.ThreadOnly && !p.ReplyTo.IsZero() // a deleted root is not copied
			p.Data = o.translateData(p.Data)
			err = o.add(e.stamp, old.Kind, old.User, p)
			o.ids[old.ID()] = core.MakeID(o.stamp, o.Origin)
			if files := o.files[old.ID()]; err == nil && len(files) > 0 {
				err = o.add(e.stamp, core.KindAttached, old.User, &core.Attached{Message: o.ids[old.ID()], Files: files})
			}
			if err == nil && m.Stream == core.StreamOpen { // its writer does not know the copy
				err = o.add(e.stamp, core.KindEdited, old.User, core.Interruption(o.ids[old.ID()], m.Body))
			}
			return err
		case *core.Edited:
			p.Message, p.Mentions, p.Everyone = o.ids[p.Message], nil, false
			return o.about(p.Message, e, old, p)
		case *core.Reacted:
			p.Message = o.ids[p.Message]
			return o.about(p.Message, e, old, p)
		case *core.Read:
			p.Message = o.ids[p.Message]
			return o.about(p.Message, e, old, p)
		case *core.MemberSet:
			if p.Role == core.RoleNone {
				o.left = append(o.left, old.User)
			}
		}
	}
	return nil
}

// copyRemovals removes from the copy those who were removed from the original and did not return.
// Otherwise an old token that claims the room would make them members again.
func (o *roomCopier) copyRemovals(now core.Stamp) error {
	slices.SortFunc(o.left, core.ID.Compare)
	for _, user := range slices.Compact(o.left) {
		role, err := o.s.Role(o.Room, user)
		if err == nil && role == core.RoleNone {
			err = o.add(now, core.KindMemberSet, user, &core.MemberSet{Role: role})
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// about gives an event about a message, unless that is not copied.
func (o *roomCopier) about(message core.ID, e roomEvent, old *core.Event, payload any) error {
	if message.IsZero() {
		return nil
	}
	return o.add(e.stamp, old.Kind, old.User, payload)
}

// open gives the copy its name and its members, as of now.
func (o *roomCopier) open(ctx context.Context, r *core.Room) error {
	now := core.StampAt(o.Now())
	if err := o.copyRemovals(now); err != nil { // before a claim can find the copy
		return err
	}
	records, err := o.s.RecordsOf(o.Room)
	if err != nil {
		return err
	}
	// Messages can expire once the copy has a name, so its retention must be there by then. The key
	// comes later, because a claim finds the copy by it.
	isKey := func(r core.RecordSet) bool { return r.Type == core.RecordRoomKey }
	if err := o.copyRecords(now, slices.DeleteFunc(slices.Clone(records), isKey), false); err != nil {
		return err
	}
	if err := o.add(now, core.KindRoomUpdated, core.ID{}, &core.RoomUpdated{Name: &o.Name, Private: &r.Private}); err != nil {
		return err
	}
	if r.Title != "" {
		if err := o.add(now, core.KindRoomDetails, core.ID{}, &core.RoomDetails{Title: &r.Title}); err != nil {
			return err
		}
	}
	if r.Default && o.Name == r.Name { // new accounts should not join a copy beside the original
		if err := o.add(now, core.KindRoomDetails, core.ID{}, &core.RoomDetails{Default: &r.Default}); err != nil {
			return err
		}
	}
	for _, f := range o.files[o.Room] {
		if err := o.add(now, core.KindAvatarSet, core.ID{}, &core.AvatarSet{Hash: f.Hash, Size: f.Size}); err != nil {
			return err
		}
	}
	keys := slices.DeleteFunc(records, func(r core.RecordSet) bool { return !isKey(r) })
	if err := o.copyRecords(now, keys, o.Name == r.Name); err != nil {
		return err
	}
	if r.Archived {
		if err := o.add(now, core.KindRoomArchived, core.ID{}, &core.RoomArchived{Archived: true}); err != nil {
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

func (o *roomCopier) copyMembers(now core.Stamp) error {
	for after := (core.ID{}); ; {
		members, err := o.s.Members(o.Room, after, core.MaxPage)
		if err != nil || len(members) == 0 {
			return err
		}
		for _, m := range members {
			if core.HasID(o.without, m.ID) {
				m.RoomRole = core.RoleNone
			}
			if err := o.add(now, core.KindMemberSet, m.ID, &core.MemberSet{Role: m.RoomRole}); err != nil {
				return err
			}
		}
		after = members[len(members)-1].ID
	}
}
