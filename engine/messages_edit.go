package engine

import (
	"context"
	"encoding/json"
)

// MessageChange lists what to change of a message.
type MessageChange struct {
	Body *string // nil: it stays
	Data AppData // empty: it stays; null removes it
}

// Edit replaces the body of the caller's own message.
func (e *Engine) Edit(ctx context.Context, who *Identity, room, id ID, body string) (Message, Receipt, error) {
	return e.ChangeMessage(ctx, who, room, id, MessageChange{Body: &body})
}

// ChangeMessage replaces the body or the data of the caller's own message. New data alone does not
// mark the message as edited. A new body ends the message's stream.
func (e *Engine) ChangeMessage(ctx context.Context, who *Identity, room, id ID, c MessageChange) (Message, Receipt, error) {
	if c.Body == nil && c.Data == "" {
		c.Body = new("")
	}
	return e.change(ctx, who, c, "", func() (Message, error) { return e.editable(who, room, id) })
}

// editable returns a message if the caller wrote it, and may still post in its room.
func (e *Engine) editable(who *Identity, room, id ID) (Message, error) {
	m, err := e.target(who, room, id, ActEditOwn, nobody)
	if err != nil {
		return m, err
	}
	r, err := e.store.Room(room)
	if err != nil {
		return m, err
	}
	if r.ThreadReplies && !m.ThreadOnly { // that rule lets members edit only what they could post
		if _, _, err := e.Enter(who, room, ActPost); err != nil {
			return m, err
		}
	}
	return m, e.acceptsPost(who.User, r)
}

var errAsideFixed = InvalidField("data", "malformed", "the data of a reply decides whether only its thread shows it, and that cannot change")

// change stores a change of the message that load returns if the caller may change it. end is
// StreamFinished if the change finishes a stream.
func (e *Engine) change(ctx context.Context, who *Identity, c MessageChange, end StreamState, load func() (Message, error)) (Message, Receipt, error) {
	old, err := load()
	m, invalid := e.changed(old, c)
	if err = FirstError(invalid, err); err == nil && c.Data != "" {
		err = e.checkData(m.User, string(m.Data))
	}
	if err == nil && e.cfg.BeforePost != nil && old.User == who.User {
		var body string
		if body, err = e.runHook(ctx, m); err == nil {
			_, err = load()
		}
		if err == nil && c.Body != nil { // a body that stays has passed the hook before
			m.Body, err = body, e.checkBody(body, len(m.Files) > 0)
		}
	}
	var edit *Edited
	var mentions mentionSet
	// Clients send the present body along with new data, which is no edit.
	if err == nil && c.Body != nil && (m.Body != old.Body || c.Data == "" || end != "" || old.Stream == StreamOpen) {
		edit = &Edited{Message: m.ID, Body: m.Body, End: end}
		mentions, err = e.editedMentions(who, old, edit)
	}
	if err == nil {
		err = e.chargeEdit(who, edit, c.Data)
	}
	if err != nil {
		return Message{}, Receipt{}, err
	}
	size := WriteOverhead + len(m.Body) + len(m.Data)
	if edit != nil {
		size += len(edit.Mentions) * len(ID{})
	}
	receipt, err := e.WriteSized(ctx, size, func(b *Batch) (err error) {
		if err := e.checkEdit(b, m, edit != nil, c.Data != ""); err != nil {
			return err
		}
		if endsStream := end != "" || edit != nil && old.Stream == StreamOpen; !endsStream && old.User == who.User {
			err = e.countEdit(b, m.Room, who)
		}
		if err == nil && c.Data != "" {
			err = b.SetData(m.Room, m.ID, string(m.Data))
		}
		if err != nil || edit == nil {
			return err
		}
		if err := mentions.limitEdit(b, m.Room, edit); err != nil {
			return err
		}
		if err := e.recordEdit(b, old, edit.Body); err != nil {
			return err
		}
		return b.edit(old, edit)
	})
	if err != nil {
		return Message{}, Receipt{}, err
	}
	m, err = e.store.Message(m.Room, m.ID, who.User)
	e.streams.fill(&m)
	return m, receipt, err
}

// checkEdit asks the features (feature.CheckEdits) whether a message may get the body or the data of m.
func (e *Engine) checkEdit(b *Batch, m Message, body, data bool) error {
	checks := Slot[[]func(*Engine, Reader, Message, Message) error](e).Load()
	if checks == nil {
		return nil
	}
	before, err := b.Tx.Message(m.Room, m.ID, ID{})
	after := before
	if body {
		after.Body = m.Body
	}
	if data {
		after.Data = m.Data
	}
	for _, check := range *checks {
		if err == nil {
			err = check(e, b.Tx, before, after)
		}
	}
	return err
}

// changed returns a message with a change applied, or why the change is invalid.
func (e *Engine) changed(m Message, c MessageChange) (Message, error) {
	if m.Event != "" {
		return m, errEventLine
	}
	if c.Body != nil {
		m.Body = *c.Body
		if err := e.checkBody(m.Body, len(m.Files) > 0); err != nil {
			return m, err
		}
	}
	if c.Data == "" {
		return m, nil
	}
	data, err := CompactData(string(c.Data))
	if err == nil && !m.ReplyTo.IsZero() && (data == AsideData) != (string(m.Data) == AsideData) {
		err = errAsideFixed // counts of unread messages follow the post
	}
	if m.Data = nil; data != "" {
		m.Data = json.RawMessage(data)
	}
	return m, err
}

// edit appends an edit of a message, which ends its stream if it has one.
func (b *Batch) edit(m Message, p *Edited) error {
	return b.AppendEnd(m, &Event{Kind: KindEdited, Room: m.Room, User: m.User, Payload: p})
}

// AppendEnd appends an edit or deletion of a message, and removes the record of its stream.
func (b *Batch) AppendEnd(m Message, ev *Event) error {
	if err := b.Append(ev); err != nil || m.Stream != StreamOpen {
		return err
	}
	return openStreams.RemoveIn(b, streamsOwner, m.ID.String())
}

// Replaces reports whether an edit wins over another one of its message. The later one does, except
// that an interruption is a node's guess: it loses to all that the author wrote, and to an
// interruption with more text.
func (p *Edited) Replaces(version ID, old *Edited, oldVersion ID) bool {
	guess, oldGuess := p.End == StreamInterrupted, old.End == StreamInterrupted
	switch {
	case guess != oldGuess:
		return oldGuess
	case guess && len(p.Body) != len(old.Body):
		return len(p.Body) > len(old.Body)
	}
	return version.Compare(oldVersion) > 0
}

// target loads a message that the caller wants to change, and checks that they may: as its
// author, or because they may change the messages of others.
func (e *Engine) target(who *Identity, room, id ID, own, others action) (Message, error) {
	m, err := e.Message(who, room, id)
	if err != nil {
		return m, err
	}
	if m.Deleted {
		return m, ErrNotFound
	}
	err = ErrForbidden
	if m.User == who.User {
		_, _, err = e.Enter(who, room, own)
	}
	if err == nil || others == nobody {
		return m, err
	}
	_, _, asModerator := e.Enter(who, room, others)
	if asModerator == ErrForbidden { // the author's refusal says more
		return m, err
	}
	return m, asModerator
}

// nobody marks an action that only the author may do.
const nobody action = -1

// deletable returns a message if the caller may delete it.
func (e *Engine) deletable(who *Identity, room, id ID) (Message, error) {
	m, err := e.Message(who, room, id)
	if err != nil {
		return Message{}, err
	}
	if m.Deleted {
		return Message{}, ErrNotFound
	}
	if m.User == who.User {
		err = e.MayDeleteOwnIn(who, room)
	} else {
		_, _, err = e.Enter(who, room, ActDeleteOthers)
	}
	if err != nil {
		return Message{}, err
	}
	return m, nil
}

// MayDeleteOwnIn checks that the caller may delete their own messages in a room. The right to delete those of
// others stands in for a membership, but not for the server's permission.
func (e *Engine) MayDeleteOwnIn(who *Identity, room ID) error {
	_, _, asAuthor := e.Enter(who, room, ActDeleteOwn)
	if asAuthor == nil {
		return nil
	}
	_, _, err := e.Enter(who, room, ActDeleteOthers)
	if err == ErrForbidden { // the author's refusal says more
		return asAuthor
	}
	if err != nil {
		return err
	}
	return e.May(e.store, who, PermitDeleteOwn)
}

// Delete permanently hides the content of a message.
func (e *Engine) Delete(ctx context.Context, who *Identity, room, id ID) (Receipt, error) {
	m, err := e.deletable(who, room, id)
	if err != nil {
		return Receipt{}, err
	}
	if m.User != who.User {
		ctx = Auditing(ctx, who, AuditEntry{Action: "delete_message", Room: room, User: m.User, Object: id.String()})
	}
	return e.Write(ctx, func(b *Batch) error {
		if hook := Slot[func(*Batch, ID, MessageRef) error](e).Load(); hook != nil { // feature.WithdrawalHook
			if err := (*hook)(b, who.User, MessageRef{room, id}); err != nil {
				return err
			}
		}
		return b.AppendEnd(m, &Event{Kind: KindDeleted, Room: room, User: who.User, Payload: &Deleted{Message: id}})
	})
}
