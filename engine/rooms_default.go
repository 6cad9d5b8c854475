package engine

import (
	"context"
	"errors"
	"slices"
)

// New accounts join the default rooms, so that newcomers do not find an empty page. Bots do not:
// people decide where a program listens. Accounts that exist when a room becomes a default one
// stay where they are, unless an administrator adds them all (AddEveryone).

// Defaults is an optional interface of Store.
type Defaults interface {
	// DefaultRooms lists the rooms that new accounts join, in order of ID.
	DefaultRooms() ([]ID, error)
}

const maxDefaultRooms = 20 // each is one more membership to write for every new account

// The room that the first administrator finds. Its ID is derived from its name, so that two
// nodes that make it at the same time make one room.
const (
	firstRoomName  = "general"
	firstRoomTitle = "General"
)

func defaultRooms(s Store) ([]ID, error) {
	if d, ok := s.(Defaults); ok {
		return d.DefaultRooms()
	}
	return nil, nil
}

// welcome adds a new account to the default rooms.
func (b *batch) welcome(user ID) error {
	if b.k.appMode {
		return nil
	}
	rooms, err := defaultRooms(b.k.store)
	for _, room := range rooms {
		if err == nil {
			err = b.join(room, user, RoleMember, user)
		}
	}
	return err
}

// welcomeFirst makes a default room for the first administrator, who owns it. If there is
// a public room of its name already, that one becomes the default room.
func (b *batch) welcomeFirst(admin ID) error {
	rooms, err := defaultRooms(b.k.store)
	if err != nil || len(rooms) > 0 || b.k.appMode {
		return firstError(err, b.welcome(admin))
	}
	on, title := true, firstRoomTitle
	details := &RoomDetails{Default: &on, By: admin}
	room, err := b.publicRoomNamed(firstRoomName)
	if errors.Is(err, ErrNotFound) {
		details.Title = &title
		room, err = b.createFirst(admin)
	} else if err == nil {
		err = b.join(room, admin, RoleMember, admin)
	}
	if err != nil {
		return err
	}
	return b.append(&Event{Kind: KindRoomDetails, Room: room, User: admin, Payload: details})
}

func (b *batch) createFirst(admin ID) (ID, error) {
	room := DerivedID("room", firstRoomName)
	used, err := b.tx.RoomExists(room)
	if err != nil {
		return room, err
	}
	ev := &Event{Kind: KindRoomCreated, User: admin, Payload: &RoomCreated{Name: firstRoomName, Members: []MemberRole{{admin, RoleOwner}}}}
	if used { // that room was renamed or deleted
		ev.Stamp = b.stamp()
		room = b.id(ev.Stamp)
	}
	ev.Room = room
	if err := b.append(ev); err != nil {
		return room, err
	}
	return room, derivedNames.set(b, ofRoom(room), "", firstRoomName)
}

// untouchedFirst returns the first administrator's room if nobody has written there, and its owner
// creates a room of that name. Programs that set up a server for an earlier version do that.
func (b *batch) untouchedFirst(owner ID, name string) (ID, error) {
	id := DerivedID("room", firstRoomName)
	if name != firstRoomName {
		return ID{}, nil
	}
	r, err := b.tx.Room(id)
	if errors.Is(err, ErrNotFound) || err == nil && (r.Name != name || !r.Default) {
		return ID{}, nil
	}
	role, err1 := b.tx.Role(id, owner)
	last, err2 := b.lastOf(id)
	if err := firstError(err, err1, err2); err != nil || role != RoleOwner || !last.IsZero() {
		return ID{}, err
	}
	return id, nil
}

// takeFirst makes the first administrator's room what the owner wanted to create.
func (b *batch) takeFirst(room, owner ID, n NewRoom) error {
	err := b.append(&Event{Kind: KindRoomUpdated, Room: room, User: owner, Payload: &RoomUpdated{Topic: &n.Topic, Private: &n.Private, By: owner}})
	if err == nil {
		err = derivedNames.remove(b, ofRoom(room), "")
	}
	if err == nil && n.Data != "" {
		err = b.setData(room, ID{}, string(n.Data))
	}
	if err != nil || n.Title == "" {
		return err
	}
	return b.titled(room, owner, n.Title)
}

// publicRoomNamed finds a room that everybody can join.
func (b *batch) publicRoomNamed(name string) (ID, error) {
	rooms, err := roomsNamed(b.tx, name)
	if err != nil {
		return ID{}, err
	}
	for _, id := range rooms {
		if r, err := b.tx.Room(id); err != nil || !r.Private && !r.Archived {
			return id, err
		}
	}
	return ID{}, ErrNotFound
}

// SetDefaultRoom decides whether new accounts join a room. While the room is private or archived,
// they do not.
func (e *Engine) SetDefaultRoom(ctx context.Context, who *Identity, room ID, on bool) (Receipt, error) {
	r, err := e.AdminRoom(who, room)
	if err == nil && on && e.cfg.AppMode {
		err = errNoDefaults
	}
	if err == nil && on && (r.Private || r.Direct || r.Archived) {
		err = &Error{Code: CodeConflict, Message: "only a public room can be a default room, and not while it is archived"}
	}
	if err != nil {
		return Receipt{}, err
	}
	return e.manage(ctx, who, writeOverhead, func(b *batch) error {
		r, err := b.tx.Room(room)
		if err != nil || r.Default == on {
			return err
		}
		if rooms, err := defaultRooms(b.k.store); err != nil || on && len(rooms) >= maxDefaultRooms {
			return firstError(err, errDefaultRooms)
		}
		return b.append(&Event{Kind: KindRoomDetails, Room: room, User: who.User, Payload: &RoomDetails{Default: &on, By: who.User}})
	})
}

var errDefaultRooms = &Error{Code: CodeConflict, Message: "the limit of 20 default rooms is reached"}

// addStep is how many accounts one step of AddEveryone looks at, and addCommit how many of them one
// commit adds: each sends a frame to every session of the room.
const addStep, addCommit = 1000, 50

// AddStep is the result of one step of adding all accounts to a room.
type AddStep struct {
	Added int     `json:"added" schema:"minimum=0"`
	Next  *string `json:"next" schema:"minLength=1"` // pass it as cursor to continue; nil at the end
}

// AddEveryone adds existing accounts to a public room, in bounded steps. after is the ID in Next of the
// step before, or zero to begin. It skips bots, accounts that cannot sign in, and people who block the
// room, are banned from it or are in too many rooms.
func (e *Engine) AddEveryone(ctx context.Context, who *Identity, room, after ID) (step AddStep, receipt Receipt, err error) {
	r, err := e.AdminRoom(who, room)
	if err == nil && e.cfg.AppMode {
		err = errNoDefaults
	}
	if err == nil && (r.Private || r.Direct || r.Archived) {
		err = &Error{Code: CodeConflict, Message: "everybody can be added only to a public room, and not while it is archived"}
	}
	if err != nil {
		return step, receipt, err
	}
	ids, err := e.store.Users(after, addStep+1)
	ids, next := pageOfIDs(ids, addStep)
	if !next.IsZero() {
		step.Next = new(next.String())
	}
	ids = slices.DeleteFunc(ids, func(user ID) bool {
		skip := e.mayAdd(room, user)
		if skip != nil && !denied(skip) && !errors.Is(skip, ErrUnauthorized) {
			err = skip
		}
		return skip != nil
	})
	if err == nil && len(ids) == 0 {
		receipt, err = e.settled(ctx)
	}
	for some := range slices.Chunk(ids, addCommit) {
		if err != nil {
			break
		}
		receipt, err = e.manage(ctx, who, len(some)*writeOverhead, func(b *batch) (err error) {
			for i := 0; i < len(some) && err == nil; i++ {
				err = b.join(room, some[i], RoleMember, who.User)
			}
			return err
		})
	}
	step.Added = len(ids)
	return step, receipt, err
}

// mayAdd returns why AddEveryone skips a user.
func (e *Engine) mayAdd(room, user ID) error {
	role, err1 := e.store.Role(room, user)
	u, err2 := e.store.User(user)
	if err := firstError(err1, err2); err != nil || role != RoleNone || u.Bot {
		return firstError(err, ErrForbidden)
	}
	if err := firstError(e.checkAccount(user), e.accepts(user, room), refuseBanned(e.store, room, user, errRoomBanned)); err != nil {
		return err
	}
	return e.mayJoin(user, false)
}
