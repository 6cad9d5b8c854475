package storage

import (
	"errors"
	"maps"
	"slices"

	"github.com/klatch-chat/klatch/engine"
)

// An Expired event removes the oldest messages of a room in its own batch, with all that is stored
// about them, and a post's log entry becomes a Skipped event. Events about such a message that arrive
// later derive nothing. So the views are the same in any order, and no reader has to filter.
//
// The writer keeps each step small (engine/expiry.go). A node that receives a later step first, from
// another origin, removes more at once.
//
// Rejected: hiding messages at once and removing them later. Every reader would need a filter, and
// the check a rule for each view that is half removed.

func parseExpiry(v []byte, err error) (engine.ID, error) {
	if err != nil || v == nil {
		return engine.ID{}, err
	}
	return parseID(v)
}

// ExpiredBefore returns the ID below which a room's messages have expired; zero if none has.
func (s *Store) ExpiredBefore(room engine.ID) (engine.ID, error) {
	return parseExpiry(s.get(idKey(kindExpiry, room)))
}

func (s *Store) lastExpired() (last engine.Stamp, err error) {
	err = s.scan([]byte{kindExpiry}, func(_ key, v []byte) error {
		before, err := parseID(v)
		last = max(last, before.Stamp())
		return err
	})
	return last, err
}

// subjectOf returns the message that an event changes; zero if there is none.
func subjectOf(e *engine.Event) engine.ID {
	switch p := e.Payload.(type) {
	case *engine.Edited:
		return p.Message
	case *engine.Deleted:
		return p.Message
	case *engine.Reacted:
		return p.Message
	case *engine.Attached:
		return p.Message
	case *engine.RecordSet:
		if !p.OutlivesOwner() {
			return p.Message
		}
	}
	return engine.ID{}
}

// hasExpired reads nothing for a message that is newer than all that have expired.
func (t *Tx) hasExpired(room, message engine.ID) bool {
	if message.Stamp() > t.expired || message.IsZero() {
		return false
	}
	before, err := parseExpiry(t.get(idKey(kindExpiry, room)))
	t.note(err)
	return message.Compare(before) < 0
}

// expiry is the removal of a room's messages from one ID up to, and without, another.
type expiry struct {
	*Tx
	room, from, to engine.ID
	roots          map[engine.ID]bool // of threads that lose replies
}

func (t *Tx) expire(room, before engine.ID) error {
	k := idKey(kindExpiry, room)
	from, err := parseExpiry(t.get(k))
	if err != nil || before.Compare(from) <= 0 || room.IsZero() {
		return err
	}
	if from.IsZero() {
		from[idSize-1] = 1 // the zero ID is no message
	}
	t.expired = max(t.expired, before.Stamp())
	t.invalidateMessages(room)
	x := &expiry{t, room, from, before, map[engine.ID]bool{}}
	return errors.Join(t.set(k, before[:]), x.messages(), x.indexes(), x.threads(), t.deleteRecordsWithin(room, from, previousID(before)))
}

func previousID(id engine.ID) engine.ID {
	for i := idSize - 1; i >= 0; i-- {
		if id[i]--; id[i] != 0xFF {
			break
		}
	}
	return id
}

// entriesWithin lists the keys and values of a range in no order, with the changes of the batch.
func (t *Tx) entriesWithin(lower, upper []byte) (list []keyValue) {
	it, err := t.s.within(lower, upper)
	if t.note(err); err != nil {
		return nil
	}
	for ok := it.First(); ok; ok = it.Next() {
		if _, changed := t.overlay[string(it.Key())]; !changed {
			list = append(list, keyValue{slices.Clone(it.Key()), append([]byte{}, it.Value()...)})
		}
	}
	t.note(done(it, nil))
	for k, v := range t.overlay {
		if k[0] == lower[0] && v != nil && compare([]byte(k), lower) >= 0 && compare([]byte(k), upper) < 0 {
			list = append(list, keyValue{[]byte(k), v})
		}
	}
	return list
}

func (t *Tx) keysWithin(lower, upper []byte) (keys [][]byte) {
	for _, e := range t.entriesWithin(lower, upper) {
		keys = append(keys, e.key)
	}
	return keys
}

// keysOf lists the keys that have the room and an expiring message after a prefix.
func (x *expiry) keysOf(prefix []byte) [][]byte {
	bound := func(id engine.ID) []byte { return slices.Concat(prefix, x.room[:], id[:], []byte{noSuffix}) }
	return x.keysWithin(bound(x.from), bound(x.to))
}

func (x *expiry) has(id engine.ID) bool { return id.Compare(x.from) >= 0 && id.Compare(x.to) < 0 }

func (x *expiry) messages() error {
	parts := x.entriesWithin(messageKey(x.room, x.from, subPost), messageKey(x.room, x.to, subPost))
	for id, e := range x.posts {
		if e.Room == x.room && x.has(id) {
			parts = append(parts, keyValue{messageKey(x.room, id, subPost), appendPost(nil, e)})
		}
	}
	slices.SortFunc(parts, func(a, b keyValue) int { return compare(a.key, b.key) })
	for len(parts) > 0 {
		m, first := &message{room: x.room, id: messageID(parts[0].key)}, parts[0].value
		for ; len(parts) > 0 && messageID(parts[0].key) == m.id; parts = parts[1:] {
			k := parts[0].key
			x.note(errors.Join(m.put(k[len(k)-2], parts[0].value), x.del(k)))
		}
		if x.err == nil && m.posted != nil {
			x.note(x.post(m, first))
		}
	}
	return x.err
}

// post removes what has been derived from a post, and its log entry.
func (x *expiry) post(m *message, stored []byte) error {
	id := m.id
	seq, _, _, err := parsePost(stored)
	if err != nil {
		return err
	}
	delete(x.posts, id)
	x.markStale(id.Origin(), seq)
	x.setTargets(m, m.targets(), nil)
	involved := m.involved()
	m.hidden = true
	x.setReply(m)
	if involved != nil {
		x.roots[m.posted.ReplyTo] = true
	}
	return errors.Join(x.setThread(m, involved), x.releaseNonce(m), x.writeEntry(skip(id.Origin(), seq, seq, id.Stamp())))
}

// releaseNonce removes all expiring claims of a message's nonce. That may show a repeat.
func (x *expiry) releaseNonce(m *message) error {
	if m.posted.Nonce == "" {
		return nil
	}
	k := textKey(kindNonce, m.posted.Nonce, m.author)
	claims, err := readClaims(x, k)
	if err != nil {
		return err
	}
	expiring := func(c idPair) bool { return c.b == x.room && x.has(c.a) }
	before := slices.DeleteFunc(shown(claims), expiring)
	if claims = slices.DeleteFunc(claims, expiring); len(claims) == 0 {
		return x.del(k)
	}
	return errors.Join(x.set(k, appendPairs(nil, claims)), x.rehide(idPair{}, before, shown(claims)))
}

// indexes removes what other events than posts have left outside the messages.
func (x *expiry) indexes() error {
	early := x.keysOf([]byte{kindEarly})
	x.early -= len(early)
	reactions := x.keysOf([]byte{kindReaction})
	for _, k := range reactions {
		x.note(x.unindexReaction(k))
	}
	for _, k := range slices.Concat(early, reactions, x.keysOf(threadPrefix(threadNeighbour)), x.keysOf(threadPrefix(indexEdit))) {
		x.note(x.del(k))
	}
	for _, k := range x.keysOf([]byte{kindFiles}) {
		if id := lastID(k); id != x.room { // that is the room's avatar
			x.note(x.releaseMessage(x.room, id))
		}
	}
	return nil
}

// threads removes the threads that have neither their root nor a live reply.
func (x *expiry) threads() error {
	users := x.keysOf(threadPrefix(threadUser))
	for _, root := range slices.Collect(maps.Keys(x.roots)) {
		if root.Compare(x.from) < 0 {
			users = append(users, x.keysWithin(bounds(threadPrefix(threadUser, x.room, root)))...)
		}
	}
	for _, k := range users {
		root := engine.ID(k[len(k)-1-2*idSize:])
		x.changeParticipant(lastID(k), x.room, root)
		count := threadKey(threadCount, x.room, root)
		v, err := x.get(count)
		if err != nil {
			return err
		}
		if n, err := parseCount(v); err == nil && n == 0 {
			x.note(errors.Join(x.del(count), x.del(k), x.del(threadKey(threadOfUser, lastID(k), x.room, root))))
		}
	}
	return nil
}
