package storage

import (
	"encoding/binary"
	"errors"
	"slices"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/text/eventline"
)

// message is what is stored about a message under its sub-keys. Each part comes from an event
// of its own, and these arrive in any order. So there may be an edit without a post.
type message struct {
	room, id    engine.ID
	posted      *engine.Posted // nil: has not arrived yet
	author      engine.ID
	edited      *engine.Edited // the winning edit
	editVersion engine.ID
	deleted     engine.ID // the first deletion; zero: none
	reactions   []reactionCount
	hidden      bool
}

// put sets one part from its stored value. A nil value removes the part.
func (m *message) put(sub byte, value []byte) (err error) {
	switch sub {
	case subPost:
		return m.putPost(value)
	case subEdit:
		return m.putEdit(value)
	case subDeleted:
		if m.deleted = (engine.ID{}); value != nil {
			m.deleted, err = parseID(value)
		}
	case subReactions:
		m.reactions, err = parseReactions(value)
	case subHidden:
		m.hidden = value != nil
	default:
		err = errRecord
	}
	return err
}

func (m *message) putPost(value []byte) (err error) {
	if value == nil {
		m.posted = nil
		return nil
	}
	var data []byte
	if _, m.author, data, err = parsePost(value); err != nil {
		return err
	}
	m.posted = new(engine.Posted)
	return decodeRecord(data, m.posted)
}

func (m *message) putEdit(value []byte) (err error) {
	if value == nil {
		m.edited, m.editVersion = nil, engine.ID{}
		return nil
	}
	var data []byte
	if m.editVersion, data, err = versioned(value); err != nil {
		return err
	}
	m.edited = new(engine.Edited)
	return decodeRecord(data, m.edited)
}

// visible reports whether views show the message at all.
func (m *message) visible() bool { return m.posted != nil && !m.hidden }

// show returns the message as everybody sees it, without what complete adds.
func (m *message) show() engine.Message {
	out := engine.Message{
		ID: m.id, Room: m.room, User: m.author, At: m.id.Time(),
		Nonce: m.posted.Nonce, ReplyTo: m.posted.ReplyTo, ThreadOnly: m.posted.ThreadOnly, System: m.author == engine.SystemUser(),
	}
	if !m.deleted.IsZero() {
		out.Deleted = true
		return out
	}
	out.Body, out.Mentions, out.Everyone = m.posted.Body, m.posted.Mentions, m.posted.Everyone
	out.Files, out.Data = m.posted.Attachments(m.id), m.posted.AppData()
	if m.edited != nil {
		out.Body, out.Mentions, out.Everyone = m.edited.Body, m.edited.Mentions, m.edited.Everyone
		out.EditedAt, out.Stream = m.editVersion.Time(), m.edited.End
	} else if m.posted.Stream {
		out.Stream = engine.StreamOpen
	} else {
		out.Event = eventline.Of(m.posted.Body, m.posted.Data)
	}
	engine.SetMentions(&out, out.Mentions)
	for _, r := range m.reactions {
		out.Reactions = append(out.Reactions, engine.ReactionCount{Emoji: r.emoji, Count: r.count})
	}
	return out
}

// own returns the message as one reader sees it.
func (m *message) showTo(g getter, reader engine.ID) (engine.Message, error) {
	out := m.show()
	return out, setMine(g, &out, reader)
}

// Message implements engine.Reader.
func (s *Store) Message(room, id, reader engine.ID) (engine.Message, error) {
	m, err := s.cache.message(room, id, func() (engine.Message, error) { return s.readMessage(room, id) })
	if err == nil {
		err = setMine(s, &m, reader)
	}
	return m, err
}

func (s *Store) readMessage(room, id engine.ID) (engine.Message, error) {
	it, err := s.messages(room)
	if err != nil {
		return engine.Message{}, err
	}
	m, err := seekMessage(it, room, id)
	if err == nil && !m.visible() {
		err = engine.ErrNotFound
	}
	if err != nil {
		return engine.Message{}, done(it, err)
	}
	out := m.show()
	err = s.complete(instant{it}, &out)
	return out, done(it, err)
}

// complete adds to messages of one room, oldest first, what is stored apart from them.
func (s *Store) complete(at instant, list ...*engine.Message) error {
	return errors.Join(s.withChangedData(at, list...), s.withThreads(at, list...), s.withSubjects(list...))
}

func (s *Store) message(room, id engine.ID) (*message, error) {
	it, err := s.messages(room)
	if err != nil {
		return nil, err
	}
	m, err := seekMessage(it, room, id)
	return m, done(it, err)
}

// messages opens an iterator over the messages of a room.
func (s *Store) messages(room engine.ID) (*iterator, error) {
	return s.iter(appendIDs(nil, kindMessage, room))
}

// seekMessage reads one message. If there is none, it returns one without parts.
//
// After the post it seeks each part: Next would step over every version of the previous part that a memtable
// still holds, and a message that changes often has thousands.
func seekMessage(it *iterator, room, id engine.ID) (*message, error) {
	m := &message{room: room, id: id}
	for ok := it.SeekPrefixGE(messageKey(room, id, subPost)); ok && messageID(it.Key()) == id; {
		sub, err := m.read(it)
		if err != nil {
			return nil, err
		}
		if sub == subPost {
			ok = it.Next()
		} else {
			ok = sub < subLast && it.SeekPrefixGE(messageKey(room, id, sub+1))
		}
	}
	return m, it.Error()
}

// messageID returns the ID in a message key.
func messageID(k []byte) (id engine.ID) {
	copy(id[:], k[roomPrefix:])
	return id
}

// readParts reads the parts of the message at the iterator, and leaves the iterator at the
// first key of another message.
func readParts(it *iterator, room, id engine.ID, step func() bool) (*message, error) {
	m := &message{room: room, id: id}
	for ok := true; ok && messageID(it.Key()) == id; ok = step() {
		if _, err := m.read(it); err != nil {
			return nil, err
		}
	}
	return m, it.Error()
}

// read reads the part at the iterator, and returns its sub-key.
func (m *message) read(it *iterator) (sub byte, err error) {
	v, err := it.ValueAndErr()
	if err != nil {
		return 0, err
	}
	if v == nil {
		v = []byte{}
	}
	k := it.Key()
	sub = k[len(k)-2]
	return sub, m.put(sub, v)
}

// post applies a new message. This is the hot path: without a nonce, a reply, a mention or an
// edit that arrived earlier, it reads nothing and writes two keys.
func (t *Tx) post(e *engine.Event, p *engine.Posted) error {
	if err := t.writePost(e); err != nil {
		return err
	}
	t.posts[e.ID()] = e
	t.invalidatePosted(e)
	early, err := t.takeEarly(e.Room, e.ID())
	if err != nil {
		return err
	}
	if early {
		if t.latePosts == nil {
			t.latePosts = map[engine.ID]bool{}
		}
		t.latePosts[e.ID()] = true
	}
	hidden, err := t.claimNonce(e, p.Nonce)
	if err != nil {
		return err
	}
	t.effects.Amended = early || hidden
	m := &message{room: e.Room, id: e.ID(), posted: p, author: e.User, hidden: hidden}
	if early {
		m, err = t.message(e.Room, e.ID())
		if err != nil {
			return err
		}
	}
	t.setTargets(m, nil, m.targets())
	if m.visible() {
		t.setReply(m)
	}
	return t.indexPost(m)
}

// writePost writes the log pointer and the message itself.
func (t *Tx) writePost(e *engine.Event) error {
	op := t.batch.SetDeferred(logKeySize, pointerSize)
	appendLogKey(op.Key[:0], e.Origin, e.Seq)
	appendPointer(op.Value[:0], e)
	if err := op.Finish(); err != nil {
		return err
	}
	op = t.batch.SetDeferred(messageKeySize, postHeader+len(e.Data))
	appendMessageKey(op.Key[:0], e.Room, e.ID(), subPost)
	appendPost(op.Value[:0], e)
	return op.Finish()
}

// takeEarly reports whether an edit, deletion or reaction arrived before this post, and
// removes the key that says so.
func (t *Tx) takeEarly(room, id engine.ID) (bool, error) {
	if t.early == 0 {
		return false, nil
	}
	k := idKey(kindEarly, room, id)
	v, err := t.get(k)
	if err != nil {
		return false, err
	}
	if v == nil {
		return false, nil
	}
	t.early--
	return true, t.del(k)
}

// change applies an event to a message whose post may not have arrived yet. Then it updates
// the indexes that depend on the message's content.
func (t *Tx) change(room, id engine.ID, apply func(m *message) error) error {
	m, err := t.message(room, id)
	if err != nil {
		return err
	}
	before, involved := m.targets(), m.involved()
	if err := apply(m); err != nil {
		return err
	}
	t.invalidateMessage(room, id)
	t.invalidateSpansAt(room, id)
	if m.posted == nil {
		return t.markEarly(room, id)
	}
	t.setTargets(m, before, m.targets())
	return t.setThread(m, involved)
}

// posted reports whether a message's post has arrived.
func (t *Tx) posted(room, id engine.ID) (bool, error) {
	if t.posts[id] != nil {
		return true, nil
	}
	v, err := t.get(messageKey(room, id, subPost))
	return v != nil, err
}

// isNew reports whether this batch has all that there is of a message, so that the disk need not be read.
func (t *Tx) isNew(room, id engine.ID) bool {
	e := t.posts[id]
	return e != nil && e.Room == room && !t.latePosts[id]
}

// markEarly records that something arrived before its post.
func (t *Tx) markEarly(room, id engine.ID) error {
	k := idKey(kindEarly, room, id)
	v, err := t.get(k)
	if err != nil || v != nil {
		return err
	}
	t.early++
	return t.set(k, []byte{})
}

func (t *Tx) edit(e *engine.Event, p *engine.Edited) error {
	return t.change(e.Room, p.Message, func(m *message) error {
		if err := t.indexEdit(e, m); err != nil {
			return err
		}
		if m.edited != nil && !p.Replaces(e.ID(), m.edited, m.editVersion) {
			return nil
		}
		m.edited, m.editVersion = p, e.ID()
		value := append(append(make([]byte, 0, idSize+len(e.Data)), m.editVersion[:]...), e.Data...)
		return t.set(messageKey(e.Room, p.Message, subEdit), value)
	})
}

func (t *Tx) remove(e *engine.Event, p *engine.Deleted) error {
	err := t.change(e.Room, p.Message, func(m *message) error {
		m.deleted = minID(m.deleted, e.ID())
		return t.set(messageKey(e.Room, p.Message, subDeleted), slices.Clone(m.deleted[:]))
	})
	if err != nil {
		return err
	}
	return errors.Join(t.releaseMessage(e.Room, p.Message), t.deleteRecords(e.Room, p.Message))
}

// setHidden hides a message from the views, or shows it again.
func (t *Tx) setHidden(ref engine.MessageRef, hidden bool) error {
	m, err := t.message(ref.Room, ref.Message)
	if err != nil {
		return err
	}
	before, involved := m.targets(), m.involved()
	if err := t.writeHidden(ref, hidden); err != nil {
		return err
	}
	m.hidden = hidden
	t.changeParticipant(m.author, m.room, m.id) // authors follow only a visible root
	t.invalidateMessages(ref.Room)
	t.setTargets(m, before, m.targets())
	t.setReply(m)
	if !hidden {
		return t.indexPost(m) // the repair has not seen it if it is a reply
	}
	return t.setThread(m, involved)
}

func (t *Tx) writeHidden(ref engine.MessageRef, hidden bool) error {
	k := messageKey(ref.Room, ref.Message, subHidden)
	if hidden {
		return t.set(k, []byte{})
	}
	return t.del(k)
}

// setReply updates the index of replies. It holds visible ones, whether deleted or not.
func (t *Tx) setReply(m *message) {
	if m.posted.ReplyTo.IsZero() {
		return
	}
	k := idKey(kindReply, m.room, m.posted.ReplyTo, m.id)
	if m.visible() {
		t.note(t.set(k, []byte{}))
	} else {
		t.note(t.del(k))
	}
}

// message returns what is stored about a message. Parts that the batch has changed replace those on disk.
func (t *Tx) message(room, id engine.ID) (*message, error) {
	m, err := t.storedMessage(room, id)
	if err != nil {
		return nil, err
	}
	e, posted := t.posts[id]
	if posted && e.Room == room {
		m.posted = e.Payload.(*engine.Posted)
		m.author = e.User
	}
	for sub := byte(subEdit); sub <= subLast; sub++ {
		v, changed := t.overlay[string(messageKey(room, id, sub))]
		if !changed {
			continue
		}
		if err := m.put(sub, v); err != nil {
			return nil, err
		}
	}
	return m, nil
}

// storedMessage returns what the disk has of a message.
func (t *Tx) storedMessage(room, id engine.ID) (*message, error) {
	if t.isNew(room, id) {
		return &message{room: room, id: id}, nil
	}
	return t.s.message(room, id)
}

// Message implements engine.Reader. The message has no Thread.
func (t *Tx) Message(room, id, reader engine.ID) (engine.Message, error) {
	m, err := t.message(room, id)
	if err != nil {
		return engine.Message{}, err
	}
	if !m.visible() {
		return engine.Message{}, engine.ErrNotFound
	}
	out, err := m.showTo(t, reader)
	if err == nil {
		err = errors.Join(withData(t, &out), t.s.withSubjects(&out))
	}
	return out, err
}

// reactionCount is the number of users who react with an emoji.
type reactionCount struct {
	emoji string
	count int
}

func appendReactions(dst []byte, list []reactionCount) []byte {
	for _, r := range list {
		dst = binary.AppendUvarint(dst, uint64(len(r.emoji)))
		dst = append(dst, r.emoji...)
		dst = binary.AppendUvarint(dst, uint64(r.count))
	}
	return dst
}

func parseReactions(b []byte) (list []reactionCount, err error) {
	for len(b) > 0 {
		n, size := binary.Uvarint(b)
		if size <= 0 || n > uint64(len(b)-size) {
			return nil, errRecord
		}
		r := reactionCount{emoji: string(b[size : size+int(n)])}
		b = b[size+int(n):]
		count, size := binary.Uvarint(b)
		if size <= 0 || count == 0 || count > 1<<40 {
			return nil, errRecord
		}
		if r.count = int(count); len(list) > 0 && list[len(list)-1].emoji >= r.emoji {
			return nil, errRecord
		}
		list, b = append(list, r), b[size:]
	}
	return list, nil
}
