package core

import (
	"context"
	"strings"
)

// CreateRoom creates a room; the caller becomes its owner.
func (e *Engine) CreateRoom(ctx context.Context, who *Identity, n NewRoom) (RoomView, Receipt, error) {
	if err := e.mayCreateRoom(who); err != nil {
		return RoomView{}, Receipt{}, err
	}
	if n.Key != "" {
		if err := e.Administers(who); err != nil {
			return RoomView{}, Receipt{}, err
		}
	}
	id, receipt, err := e.CreateRoomFor(ctx, who, who.User, n)
	return e.Viewed(who, id, receipt, err)
}

// CreateRoomFor creates a room for a caller who may do that. owner may be zero.
func (e *Engine) CreateRoomFor(ctx context.Context, who *Identity, owner ID, n NewRoom) (id ID, receipt Receipt, err error) {
	n.Name, n.Title, n.Private = NormalName(n.Name), strings.TrimSpace(n.Title), n.Private || e.cfg.AppMode
	data, err := compactData(string(n.Data))
	n.Data, err = AppData(data), FirstError(checkTitle(n.Title), CheckText("topic", n.Topic, 0, maxTopic), err)
	if err == nil && n.Key != "" {
		if err = checkKey(n.Key); strings.HasPrefix(n.Key, keyPrefix) {
			err = InvalidField("key", "malformed", `write the key without "key:", which only references to the room need`)
		}
	}
	if err == nil && (n.Name != "" || n.Title == "" && n.Key == "") {
		err = checkName("name", n.Name)
	}
	if err == nil && !owner.IsZero() {
		err = e.MayJoin(owner, false)
	}
	if err != nil {
		return ID{}, Receipt{}, err
	}
	var made ID // the committer may still write it after a timeout
	receipt, err = e.Write(ctx, func(b *Batch) (err error) {
		if n.Key != "" {
			made, err = e.createKeyed(b, who.User, owner, n)
		} else {
			made, err = e.createNamed(b, who.User, owner, n)
		}
		return err
	})
	if err != nil {
		return ID{}, Receipt{}, err
	}
	return made, receipt, nil
}

// createNamed creates a room without a key.
func (e *Engine) createNamed(b *Batch, by, owner ID, n NewRoom) (ID, error) {
	first, err := b.untouchedFirst(owner, n.Name)
	if err != nil {
		return ID{}, err
	}
	if !first.IsZero() {
		return first, b.takeFirst(first, owner, n)
	}
	s := b.Stamp()
	id, derived := b.Id(s), false
	switch {
	case n.Name != "":
		err = e.nameAvailable(b.Tx, owner, n.Name, id)
	case e.cfg.AppMode: // a title may be a customer's text, and must not become another room's claim
		n.Name = AnonymousName(id)
	default:
		n.Name, err = freeNameFor(b.Tx, owner, n.Title, id)
		derived = true
	}
	if err == nil {
		err = b.appendRoom(&Event{Stamp: s, Room: id, User: by}, owner, n)
	}
	if err == nil && derived {
		err = DerivedNames.SetIn(b, ofRoom(id), "", n.Name)
	}
	return id, err
}

// appendRoom completes and appends the event that creates a room, and its title and data.
func (b *Batch) appendRoom(ev *Event, owner ID, n NewRoom) error {
	p := &RoomCreated{Name: n.Name, Topic: n.Topic, Private: n.Private}
	if !owner.IsZero() {
		p.Members = []MemberRole{{owner, RoleOwner}}
	}
	ev.Kind, ev.Payload = KindRoomCreated, p
	err := b.Append(ev)
	if err == nil && n.Private {
		err = b.namedPrivate(ev.Room, ev.User, n.Name)
	}
	if err == nil && n.Data != "" {
		err = b.setData(ev.Room, ID{}, string(n.Data))
	}
	if err != nil || n.Title == "" || n.Title == n.Name {
		return err
	}
	return b.titled(ev.Room, ev.User, n.Title)
}
