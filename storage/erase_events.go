package storage

import (
	"bytes"
	"cmp"
	"errors"
	"slices"
	"strings"

	"github.com/fxamacker/cbor/v2"

	"github.com/klatch-chat/klatch/engine"
)

// This file decides what is erased of each event. One rule keeps the views derivable from the log at
// every moment: erasing an event never changes which event wins, and a view that holds the event's
// content loses it in the same batch. marksExpiredReply is the one exception.

// erasure is a batch that erases events.
type erasure struct {
	*Tx
	Erased
	rooms map[engine.ID]roomStatus
}

type roomStatus struct{ deleted, held bool }

func newErasure(t *Tx) *erasure {
	return &erasure{Tx: t, rooms: map[engine.ID]roomStatus{}}
}

func (x *erasure) status(room engine.ID) roomStatus {
	st, ok := x.rooms[room]
	if ok || room.IsZero() {
		return st
	}
	r, err1 := x.s.RoomState(room)
	_, err2 := x.s.Record(engine.ID{}, engine.ID{}, engine.RecordHold, room.String())
	x.note(errors.Join(ignoreNotFound(err1), ignoreNotFound(err2)))
	st = roomStatus{deleted: r.Deleted != 0, held: err2 == nil}
	x.rooms[room] = st
	return st
}

// entry erases what is obsolete of a log entry, and of the post that it changes.
func (x *erasure) entry(o engine.Origin, l loggedEvent) error {
	room, e := x.status(l.head.Room), l.event
	switch {
	case room.held || e == nil && !room.deleted:
		return nil
	case e == nil:
		_, err := x.blankPost(l.head.Room, engine.MakeID(l.head.Stamp, o), false)
		return err
	case x.hasExpired(e.Room, subjectOf(e)):
		if _, ok := e.Payload.(*engine.Edited); ok {
			x.markStale(o, e.Seq)
		}
		return x.drop(e, contentFields[e.Kind]...)
	}
	switch p := e.Payload.(type) {
	case *engine.Deleted:
		_, err := x.blankPost(e.Room, p.Message, true)
		return err
	case *engine.Edited:
		return x.edited(e, p)
	case *engine.Attached:
		return x.attached(e, p)
	case *engine.RecordSet:
		return x.record(e, p)
	case *engine.UserCreated, *engine.UserUpdated:
		return x.account(e)
	case *engine.RoomCreated, *engine.RoomUpdated, *engine.RoomDetails:
		return x.roomTexts(e)
	case *engine.TokenIssued:
		return x.signIn(e, p)
	case *engine.UserBanned:
		return x.banReason(e)
	}
	if dead, err := x.superseded(e); err != nil || !dead {
		return err
	}
	return x.drop(e)
}

// superseded reports whether an event without text has lost to another one.
func (x *erasure) superseded(e *engine.Event) (bool, error) {
	if x.format == formatVersion {
		return false, nil
	}
	switch p := e.Payload.(type) {
	case *engine.Read:
		marker, err := parseExpiry(x.get(idKey(kindMarker, e.User, e.Room)))
		return p.Message.Compare(marker) < 0, err
	case *engine.Reacted:
		r, err := readReaction(x, reactionKey(e.Room, p.Message, e.User, p.Emoji))
		return e.ID().Compare(r.version) < 0, err
	case *engine.Expired:
		return !p.More && x.hasExpired(e.Room, p.Before), nil
	}
	return false, nil
}

// A fieldChange replaces the value of a payload's field, by its number, or removes it if value is nil.
type fieldChange struct {
	number uint64
	value  any
}

func emptied(number uint64) fieldChange { return fieldChange{number, ""} }
func removed(number uint64) fieldChange { return fieldChange{number: number} }

// contentFields is what an event loses with its message.
var contentFields = map[engine.Kind][]fieldChange{
	engine.KindEdited:    {emptied(2), removed(3), removed(4)},
	engine.KindAttached:  {removed(2)},
	engine.KindRecordSet: {removed(2), removed(3), removed(5)},
}

// changed returns a payload with some fields changed; nil if it has none of them, or they are like
// that already. Fields of later versions stay.
func changed(data []byte, changes []fieldChange) ([]byte, error) {
	if len(changes) == 0 {
		return nil, nil
	}
	var fields map[uint64]cbor.RawMessage
	if err := decodeRecord(data, &fields); err != nil {
		return nil, err
	}
	same := true
	for _, c := range changes {
		old, ok := fields[c.number]
		switch {
		case !ok:
		case c.value == nil:
			delete(fields, c.number)
			same = false
		default:
			fields[c.number] = must(encMode.Marshal(c.value))
			same = same && bytes.Equal(old, fields[c.number])
		}
	}
	if same {
		return nil, nil
	}
	return encMode.Marshal(fields)
}

// blank rewrites the log entry of an event. It returns the new event, or nil if nothing changes.
func (x *erasure) blank(e *engine.Event, changes ...fieldChange) (*engine.Event, error) {
	data, err := changed(e.Data, changes)
	if data == nil {
		return nil, err
	}
	blanked := *e
	blanked.Data = data
	x.Blanked++
	return &blanked, errors.Join(decodePayload(&blanked), x.writeEntry(&blanked))
}

// drop takes an event that no view depends on out of the log, or else blanks it. The first event of a
// log stays, because it tells whether the origin is a restored room.
func (x *erasure) drop(e *engine.Event, orElse ...fieldChange) error {
	if x.format == formatVersion || e.Seq == 1 {
		_, err := x.blank(e, orElse...)
		return err
	}
	x.Dropped++
	return x.writeEntry(skip(e.Origin, e.Seq, e.Seq, e.Stamp))
}

// obsolete says what no view shows of a message.
type obsolete struct {
	*message
	all, body, data bool
	repeat          bool // it is hidden, and has the content of a message that has changed
}

func (x *erasure) obsoleteOf(room, id engine.ID) (o obsolete, err error) {
	if o.message, err = x.message(room, id); err != nil {
		return o, err
	}
	o.all, o.body = !o.deleted.IsZero() || x.status(room).deleted, o.edited != nil
	if o.posted != nil && o.posted.Data != "" {
		_, err := readRecord(x, room, engine.RecordSet{Type: engine.RecordMessageData, Message: id})
		o.data = err == nil
		x.note(ignoreNotFound(err))
	}
	if !o.hidden || o.posted == nil {
		return o, nil
	}
	visible, _, err := x.Nonce(o.author, o.posted.Nonce)
	visible = slices.DeleteFunc(visible, func(r engine.MessageRef) bool { return r.Room != room || r.Message.Compare(id) >= 0 })
	if err != nil || len(visible) == 0 {
		return o, err
	}
	first, err := x.obsoleteOf(room, visible[len(visible)-1].Message)
	o.repeat = first.all || first.body
	o.all, o.body = o.all || first.all, o.body || first.body
	o.data = o.data || first.data || first.posted != nil && first.posted.Data == ""
	return o, err
}

// blankPost blanks what is obsolete of a post, and with repeats also of those that repeat it.
func (x *erasure) blankPost(room, id engine.ID, repeats bool) (o obsolete, err error) {
	if o, err = x.obsoleteOf(room, id); err != nil || o.posted == nil {
		return o, err
	}
	var changes []fieldChange
	if o.all || o.body {
		changes = append(changes, emptied(1))
	}
	if !o.deleted.IsZero() || o.edited != nil { // else the index has its mentions
		changes = append(changes, removed(4), removed(5))
	}
	if o.all { // a retry of the post names its uploads
		uploads := make([]engine.Attachment, len(o.posted.Files))
		for i, f := range o.posted.Files {
			uploads[i].ID = f.ID
		}
		changes = append(changes, fieldChange{6, uploads})
	}
	if (o.all || o.data) && o.posted.Data != engine.AsideData { // that one says where a reply shows
		changes = append(changes, removed(7))
	}
	if err := x.rewritePost(o.message, changes); err != nil || !repeats || o.posted.Nonce == "" {
		return o, err
	}
	_, hidden, err := x.Nonce(o.author, o.posted.Nonce)
	for _, ref := range hidden {
		if ref.Room == room && err == nil {
			_, err = x.blankPost(room, ref.Message, false)
		}
	}
	return o, err
}

func (x *erasure) rewritePost(m *message, changes []fieldChange) error {
	k := messageKey(m.room, m.id, subPost)
	v, err := x.get(k)
	if err != nil || v == nil { // a trial reads two states of the store
		return err
	}
	seq, _, data, err := parsePost(v)
	if err != nil {
		return err
	}
	if data, err = changed(data, changes); data == nil {
		return err
	}
	x.Blanked++
	x.markStale(m.id.Origin(), seq)
	if m.edited != nil && len(m.posted.Files) > 0 { // the edit's document has the names of the files
		edit, err := x.s.entryOf(m.editVersion)
		x.note(ignoreNotFound(err)) // a trial may see a batch that is not committed yet
		x.markStale(m.editVersion.Origin(), edit.Seq)
	}
	return x.set(k, slices.Concat(v[:postHeader], data))
}

func (x *erasure) edited(e *engine.Event, p *engine.Edited) error {
	o, err := x.blankPost(e.Room, p.Message, true)
	wins := err == nil && o.editVersion == e.ID()
	if err != nil || wins && !o.all && !o.repeat {
		return err
	}
	changes := []fieldChange{emptied(2)}
	if p.End == engine.StreamInterrupted { // the longer one wins
		changes[0].value = strings.Repeat(" ", len(p.Body))
	}
	if !wins || !o.deleted.IsZero() {
		changes = append(changes, removed(3), removed(4))
	}
	blanked, err := x.blank(e, changes...)
	if err != nil || blanked == nil {
		return err
	}
	x.markStale(e.Origin, e.Seq)
	if o.posted != nil && len(o.posted.Files) > 0 { // the post's document may have the edit's words
		v, err := x.get(messageKey(e.Room, p.Message, subPost))
		if seq, _, _, bad := parsePost(v); err == nil && bad == nil {
			x.markStale(p.Message.Origin(), seq)
		}
		x.note(err)
	}
	if !wins {
		return nil
	}
	return x.set(messageKey(e.Room, p.Message, subEdit), slices.Concat(o.editVersion[:], blanked.Data))
}

// attached blanks the hashes of files. A hidden repeat of a deleted message still holds its files.
func (x *erasure) attached(e *engine.Event, p *engine.Attached) error {
	if len(p.Files) == 0 {
		return nil
	}
	if o, err := x.obsoleteOf(e.Room, p.Message); err != nil || !o.all {
		return err
	}
	blanked, err := x.blank(e, contentFields[e.Kind]...)
	if err != nil || blanked == nil {
		return err
	}
	return x.derive(blanked)
}

func (x *erasure) record(e *engine.Event, p *engine.RecordSet) error {
	deleted, err1 := ownerDeleted(x.get, e, p)
	version, err2 := recordVersion(x.get, cmp.Or(e.Room, e.User), p)
	if err := errors.Join(err1, err2); err != nil {
		return err
	}
	early := false
	if p.Type == engine.RecordMessageData && !p.Message.IsZero() {
		o, err := x.blankPost(e.Room, p.Message, true)
		if err != nil {
			return err
		}
		early = o.posted == nil // a view says that the event came before its post
	}
	changes := contentFields[e.Kind]
	switch {
	case !deleted.IsZero():
	case e.Seq > 1 && x.marksExpiredReply(p):
		if version == e.ID() {
			x.invalidate(recordsTag(e.User))
			x.note(x.del(recordKey(cmp.Or(e.Room, e.User), p, false)))
		}
	case version == e.ID():
		return nil
	default:
		changes = changes[1:] // the key says which record the event loses to
	}
	if early {
		_, err := x.blank(e, changes...)
		return err
	}
	return x.drop(e, changes...)
}

// marksExpiredReply reports whether a record says that a thread was read up to a reply that has expired.
// That is the same as no record. The greatest value wins, so the events that lost to it go too, but
// maybe in a later batch: the check leaves these records out.
func (x *erasure) marksExpiredReply(p *engine.RecordSet) bool {
	thread, ok := engine.ParseThreadKey(p.Key)
	if p.Type != engine.RecordThreadRead || !ok {
		return false
	}
	reply, err := engine.ParseID(strings.Trim(p.Value, `"`))
	return err == nil && x.hasExpired(thread.Room, reply) && x.hasExpired(thread.Room, thread.Message)
}

// textField is a text in a payload, and the register that holds it if its event is the last writer.
type textField struct {
	number   uint64
	register *register[string]
}

// blankTexts blanks the texts that an event has set: all of them, or those that others have replaced.
// It reports whether a register has changed.
func (x *erasure) blankTexts(e *engine.Event, all bool, changes []fieldChange, fields ...textField) (bool, error) {
	for _, f := range fields {
		if f.register != nil && (all || f.register.Version != e.ID()) {
			changes = append(changes, emptied(f.number))
		}
		if all && f.register != nil && f.register.Version == e.ID() {
			f.register.Value = ""
		}
	}
	blanked, err := x.blank(e, changes...)
	return all && blanked != nil, err
}

// account blanks names and password hashes. A password stays present: it ends older tokens.
func (x *erasure) account(e *engine.Event) error {
	r, err := readUserRecord(x, e.User)
	if err != nil {
		return err
	}
	fields := []textField{{2, &r.DisplayName}, {3, &r.Password}, {1, &r.Username}}
	if e.Kind == engine.KindUserUpdated {
		fields = []textField{{1, &r.DisplayName}, {2, &r.Password}, {4, &r.Username}}
	}
	if !r.deleted() {
		fields = fields[:2] // a node that lacks the later event needs a name
	}
	if changed, err := x.blankTexts(e, r.deleted(), nil, fields...); err != nil || !changed {
		return err
	}
	return x.changeUser(e.User, func(stored *userRecord) { *stored = *r })
}

// roomTexts blanks topics and titles. The names of a deleted room become their hashes.
func (x *erasure) roomTexts(e *engine.Event) error {
	r, err := readRoomRecord(x, e.Room)
	if err != nil {
		return err
	}
	field, name, deleted := textField{2, &r.Topic}, "", !r.Deleted.IsZero()
	switch p := e.Payload.(type) {
	case *engine.RoomCreated:
		name = p.Name
	case *engine.RoomUpdated:
		if p.Name != nil {
			name = *p.Name
		}
	default:
		field = textField{1, r.Title}
	}
	var changes []fieldChange
	if deleted && name != "" {
		name = engine.ErasedName(name)
		if changes = []fieldChange{{1, name}}; r.Name.Version == e.ID() {
			r.Name.Value = name
		}
	}
	if changed, err := x.blankTexts(e, deleted, changes, field); err != nil || !changed {
		return err
	}
	return x.changeRoom(e.Room, func(stored *roomRecord) { *stored = *r })
}

// signIn erases a sign-in that has ended. The time of a user's last one is a view.
func (x *erasure) signIn(e *engine.Event, p *engine.TokenIssued) error {
	if stored, err := isPresent(x.get(idKey(kindSignIn, e.User, p.Token))); err != nil || stored {
		return err
	}
	latest, err := x.latestSignIn(e.User, e.Stamp.Time())
	if err == nil && latest > e.Stamp.Time() {
		return x.drop(e, removed(3))
	}
	if err == nil {
		_, err = x.blank(e, removed(3))
	}
	return err
}

// banReason blanks the reason of a ban that was replaced, or whose account is deleted.
func (x *erasure) banReason(e *engine.Event) error {
	var ban banRecord
	k := idKey(kindUserBan, e.User)
	v, err1 := x.get(k)
	user, err2 := readUserRecord(x, e.User)
	if err := errors.Join(err1, err2, decodeRecord(v, &ban)); err != nil || ban.Version == e.ID() && !user.deleted() {
		return err
	}
	if blanked, err := x.blank(e, removed(1)); err != nil || blanked == nil || ban.Version != e.ID() {
		return err
	}
	ban.Reason = ""
	return x.set(k, must(encMode.Marshal(ban)))
}
