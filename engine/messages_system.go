package engine

import (
	"context"
	"encoding/hex"
	"errors"
)

// System messages come from administrators, mostly an app's backend, who need not be members. Their
// author is one built-in bot, so clients and exports of every version show them like any bot's.
// Nobody can sign in as that bot, so nobody else can write one.

// SystemUserID is the result of SystemUser.
var SystemUserID = DerivedID("system", "author")

// SystemUser returns the ID of the account that is the author of system messages. The first of them
// creates it.
func SystemUser() ID { return SystemUserID }

// PostSystem stores a system message in any room. It does not call Config.BeforePost.
func (e *Engine) PostSystem(ctx context.Context, who *Identity, n NewMessage) (Message, Receipt, error) {
	repeats, err := e.admitSystemPost(who, n)
	if err != nil {
		return Message{}, Receipt{}, err
	}
	if n.hasFiles() {
		return Message{}, Receipt{}, InvalidField("attachments", "unknown", "a system message cannot have attachments")
	}
	data, err := e.checkPost(n)
	if err != nil {
		return Message{}, Receipt{}, err
	}
	ev, err := e.postEvent(&Identity{User: SystemUserID}, n, data)
	if err == nil {
		err = e.createSystemUser(ctx, who)
	}
	if err != nil {
		return Message{}, Receipt{}, err
	}
	room, err := e.store.Room(n.Room)
	if err != nil {
		return Message{}, Receipt{}, err
	}
	p := post{event: ev, known: true, direct: room.Direct, repeats: repeats}
	if err := e.addPostRecords(&Identity{User: SystemUserID}, n, &p); err != nil {
		return Message{}, Receipt{}, err
	}
	if n.Stream {
		p.streams = streamsPerBot
	}
	return awaitPost(ctx, func(done func(Message, Receipt, error)) { e.submitPost(p, done) })
}

// admitSystemPost is managesRoom, but lets the caller repeat a post whose room has been archived since.
func (e *Engine) admitSystemPost(who *Identity, n NewMessage) (repeats bool, err error) {
	refusal := e.managesRoom(who, n.Room)
	if !errors.Is(refusal, ErrArchived) || n.Stream {
		return false, refusal
	}
	repeats, err = e.nonceUsed(SystemUserID, n)
	if err != nil {
		return false, err
	}
	if !repeats {
		return false, refusal
	}
	return true, nil
}

// managesRoom checks that the caller is an administrator, and that a room accepts writes.
func (e *Engine) managesRoom(who *Identity, room ID) error {
	if err := e.Administers(who); err != nil {
		return err
	}
	_, err := e.Authorize(TheOperator, room, RightPost)
	return err
}

func (e *Engine) createSystemUser(ctx context.Context, who *Identity) error {
	if _, err := e.store.User(SystemUserID); !errors.Is(err, ErrNotFound) {
		return err
	}
	_, err := e.Manage(ctx, who, WriteOverhead, func(b *Batch) error {
		if _, err := b.Tx.User(SystemUserID); !errors.Is(err, ErrNotFound) {
			return err
		}
		n := NewUser{ID: SystemUserID, Username: "system", DisplayName: "System", Bot: true, Sponsor: ByOperator}
		if NameFree(b.Tx, n.Username) != nil {
			n.Username += "-" + hex.EncodeToString(SystemUserID[:3])
		}
		return e.CreateAccount(b, n)
	})
	return err
}

// AdminChangeMessage replaces the data of any message, or the body of a system message. It does not
// return the message, because administrators may not read every room.
func (e *Engine) AdminChangeMessage(ctx context.Context, who *Identity, id ID, c MessageChange) (Receipt, error) {
	if c.Body == nil && c.Data == "" {
		return Receipt{}, FirstError(e.Administers(who), InvalidField("data", "required", "nothing to change: set data or body"))
	}
	_, receipt, err := e.change(ctx, who, c, "", func() (Message, error) {
		m, err := e.managedMessage(who, id)
		if err == nil && c.Body != nil && !m.System {
			err = &Error{Code: CodeForbidden, Message: "only its author may change the body of this message; you may change its data"}
		}
		return m, err
	})
	return receipt, err
}

// managedMessage returns a message that an administrator wants to change.
func (e *Engine) managedMessage(who *Identity, id ID) (Message, error) {
	if err := e.Administers(who); err != nil {
		return Message{}, err
	}
	m, err := e.AnyMessage(id)
	if err == nil && m.Deleted {
		err = ErrNotFound
	}
	if err != nil {
		return Message{}, err
	}
	return m, e.managesRoom(who, m.Room)
}

// AppendEventLine appends a line of package eventline that counts as its author's post in slow mode, and
// returns its ID. It checks no rights.
func AppendEventLine(b *Batch, room Room, author ID, line *Posted) (ID, error) {
	ev := &Event{Kind: KindPosted, Room: room.ID, User: author, Payload: line}
	err := b.Append(ev)
	if err == nil && room.SlowMode > 0 {
		err = slowPosts.SetIn(b, OfUser(author), room.ID.String(), ev.Stamp.Time())
	}
	return ev.ID(), err
}
