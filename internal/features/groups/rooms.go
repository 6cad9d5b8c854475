package groups

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/lifecycle"
)

const (
	maxAttachments = 2000 // bounds the rooms that groups give one person, and so the write of a sign-on
	commitSize     = 50   // memberships that one commit changes while posts wait
)

// A restored room gets the server's records after its members, in order of type. So its attachments precede
// its seats, and nobody loses a seat for lack of them.
var (
	attachments = engine.RecordType[bool]{
		Name: "server.group-room", Owner: lifecycle.Server, Key: lifecycle.Key{lifecycle.Room, lifecycle.Other, lifecycle.Other}, Limit: maxAttachments,
	}
	// seats mark the memberships that groups have created. A seat without a membership keeps its user out.
	seats = engine.RecordType[bool]{Name: "server.group-seat", Owner: lifecycle.Server, Key: lifecycle.Key{lifecycle.Room, lifecycle.User}}
)

func (g *group) attachmentKey(room engine.ID) string { return room.String() + "/" + g.key }

// attachedRooms returns the rooms of all groups, by group.key.
func attachedRooms(store engine.Store) (map[string][]engine.ID, error) {
	rooms := map[string][]engine.ID{}
	return rooms, scan(store, attachments.Name, "", func(r engine.RecordSet) bool {
		_, key, _ := strings.Cut(r.Key, "/")
		rooms[key] = append(rooms[key], idAt(r.Key, 0))
		return true
	})
}

// grants says whom groups admit to one room.
type grants struct {
	from   engine.Reader
	room   engine.ID
	groups []group
}

// grantsOf reads from a store or its batch. It misses attachments of that batch, whose request reconciles
// the room afterwards.
func grantsOf(store engine.Store, from engine.Reader, room engine.ID) (grants, error) {
	gr := grants{from: from, room: room}
	var failed error
	err := scan(store, attachments.Name, room.String()+"/", func(r engine.RecordSet) bool {
		g, err := load(from, idAt(r.Key, 1))
		if err == nil && r.Key == g.attachmentKey(room) {
			gr.groups = append(gr.groups, g)
		}
		failed = engine.IgnoreNotFound(err)
		return failed == nil
	})
	return gr, cmp.Or(err, failed)
}

// eligible reports whether groups grant rooms to an account.
func eligible(from engine.Reader, user engine.ID) (bool, error) {
	u, err1 := from.User(user)
	standing, err2 := from.Standing(user)
	err := cmp.Or(err1, err2)
	return err == nil && u.Role != engine.RoleGuest && !standing.Deleted, engine.IgnoreNotFound(err)
}

func (gr grants) cover(user engine.ID) (bool, error) {
	for _, g := range gr.groups {
		if in, err := g.has(gr.from, user); err != nil {
			return false, err
		} else if in {
			return eligible(gr.from, user)
		}
	}
	return false, nil
}

// mayJoin reports whether a user is neither in the room nor banned from it.
func (gr grants) mayJoin(user engine.ID) (bool, error) {
	if role, err := gr.from.Role(gr.room, user); err != nil || role != engine.RoleNone {
		return false, err
	}
	err := engine.RefuseBanned(gr.from, gr.room, user, engine.ErrRoomBan)
	if errors.Is(err, engine.ErrRoomBan) {
		return false, nil
	}
	return err == nil, err
}

// seat gives a user a seat, and another role or none. The two are a pair: if only one of them won over
// another node's writes, a group's join or leave would look as if it was made by hand.
func seat(b *engine.Batch, room, user engine.ID, role engine.Role, by engine.ID) error {
	return b.Pair(func() error {
		return cmp.Or(seats.SetIn(b, engine.OfServer, keyOf(room, user), true), b.SetRole(room, user, role, by))
	})
}

// unseat ends a seat and its membership. It writes the whole pair also for a user who has already left.
func unseat(b *engine.Batch, room, user engine.ID) error {
	return b.Pair(func() error {
		return cmp.Or(seats.RemoveIn(b, engine.OfServer, keyOf(room, user)), b.Append(&engine.Event{Kind: engine.KindMemberSet, Room: room, User: user, Payload: &engine.MemberSet{}}))
	})
}

// apply adds or removes some people, as the room's groups say.
func apply(b *engine.Batch, room engine.ID, users ...engine.ID) error {
	if _, err := b.Tx.Room(room); err != nil {
		return engine.IgnoreNotFound(err)
	}
	gr, err := grantsOf(b.Store(), b.Tx, room)
	for i := 0; err == nil && i < len(users); i++ {
		user, key := users[i], keyOf(room, users[i])
		covered, err1 := gr.cover(user)
		joins, err2 := gr.mayJoin(user)
		_, seated, err3 := seats.Get(b.Tx, engine.OfServer, key)
		switch err = cmp.Or(err1, err2, err3); {
		case err != nil:
		case covered && !seated && joins:
			err = seat(b, room, user, engine.RoleMember, engine.ID{})
		case !covered && seated:
			err = unseat(b, room, user)
		}
	}
	return err
}

// outdated returns the people whose membership apply would change, first those who must leave.
func outdated(e *engine.Engine, room engine.ID) (users []engine.ID, err error) {
	store := e.Store()
	if _, err := store.Room(room); err != nil {
		return nil, engine.IgnoreNotFound(err)
	}
	var covered, seated []engine.ID
	gr, err := grantsOf(store, store, room)
	for _, g := range gr.groups {
		people, failed := rosters.Get(e, g.ID)
		covered, err = append(covered, people...), cmp.Or(err, failed)
	}
	covered = slices.DeleteFunc(sorted(covered), func(user engine.ID) bool {
		ok, failed := eligible(store, user)
		err = cmp.Or(err, failed)
		return !ok
	})
	err = cmp.Or(err, scan(store, seats.Name, room.String()+"/", func(r engine.RecordSet) bool {
		user := idAt(r.Key, 1)
		if seated = append(seated, user); !engine.HasID(covered, user) {
			users = append(users, user)
		}
		return true
	}))
	seated = sorted(seated)
	for _, user := range covered {
		var joins bool
		if err == nil && !engine.HasID(seated, user) {
			joins, err = gr.mayJoin(user)
		}
		if joins {
			users = append(users, user)
		}
	}
	return users, err
}

// commitEach writes items in small commits, and stores the last one's receipt.
func commitEach[T any](ctx context.Context, e *engine.Engine, last *engine.Receipt, items []T, write func(*engine.Batch, []T) error) (err error) {
	for some := range slices.Chunk(items, commitSize) {
		if *last, err = e.WriteSized(ctx, len(some)*engine.WriteOverhead, func(b *engine.Batch) error { return write(b, some) }); err != nil {
			break
		}
	}
	return err
}

func applyInSteps(ctx context.Context, e *engine.Engine, last *engine.Receipt, room engine.ID, users []engine.ID) error {
	return commitEach(ctx, e, last, users, func(b *engine.Batch, some []engine.ID) error { return apply(b, room, some...) })
}

// SetRole is Batch.SetRole for a change by hand. Groups undo neither a join nor a leave. A granted
// membership stays granted.
func SetRole(b *engine.Batch, room, user engine.ID, role engine.Role, by engine.ID) error {
	had, err := b.Tx.Role(room, user)
	switch {
	case err != nil || had == role:
		return err
	case had == engine.RoleNone:
		err = seats.RemoveIn(b, engine.OfServer, keyOf(room, user))
	case role == engine.RoleNone:
		gr, err1 := grantsOf(b.Store(), b.Tx, room)
		covered, err2 := gr.cover(user)
		if err = cmp.Or(err1, err2); err == nil && covered {
			return seat(b, room, user, role, by)
		}
	default: // the new role may win over another node's leave, and then its seat must win too
		var seated bool
		if _, seated, err = seats.Get(b.Tx, engine.OfServer, keyOf(room, user)); seated {
			return seat(b, room, user, role, by)
		}
	}
	if err != nil {
		return err
	}
	return b.SetRole(room, user, role, by)
}

// Join is SetRole for a user who keeps their role if they have one.
func Join(b *engine.Batch, room, user, by engine.ID) error {
	if had, err := b.Tx.Role(room, user); err != nil || had != engine.RoleNone {
		return err
	}
	return SetRole(b, room, user, engine.RoleMember, by)
}

// GuestChanged updates the granted rooms of a user who has become a guest or a member.
func GuestChanged(b *engine.Batch, user engine.ID) error {
	theirs, err := groupsOf(b.Tx, user)
	if err != nil {
		return err
	}
	return applyToUser(b, user, theirs)
}

func applyToUser(b *engine.Batch, user engine.ID, changed []group) error {
	if len(changed) == 0 {
		return nil
	}
	rooms, err := attachedRooms(b.Store())
	for _, g := range changed {
		for _, room := range rooms[g.key] {
			if err == nil {
				err = apply(b, room, user)
			}
		}
	}
	return err
}

func groupsOf(from engine.Reader, user engine.ID) ([]group, error) {
	all, err := loadAll(from)
	all = slices.DeleteFunc(all, func(g group) bool {
		in, failed := g.has(from, user)
		err = cmp.Or(err, failed)
		return !in
	})
	return all, err
}

// Attached reports whether a group adds its members to a room.
func Attached(store engine.Store, room engine.ID) (bool, error) {
	gr, err := grantsOf(store, store, room)
	return len(gr.groups) > 0, err
}
