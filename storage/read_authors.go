package storage

import (
	"context"
	"errors"

	"github.com/klatch-chat/klatch/engine"
)

// No index leads from a user to the rooms that they have named: only moderation asks, and scans instead.

// scanReactionsBy is ReactionsBy without the index. It looks at so many reactions, or until it has found
// authorPlaces, and then at the rest of the last message's.
func (s *Store) scanReactionsBy(user, room engine.ID, after engine.MessageRef, most int) (engine.ReactionPage, error) {
	it, err := s.iter(prefixIn(kindReaction, room))
	if err != nil {
		return engine.ReactionPage{}, err
	}
	var page engine.ReactionPage
	last := after
	looked := 0
	_, start := bounds(appendIDs(nil, kindReaction, after.Room, after.Message))
	for ok := it.SeekGE(start); ok; ok = it.Next() {
		k := it.Key()
		if len(k) < 2+3*idSize {
			return engine.ReactionPage{}, done(it, errKey)
		}
		of := engine.MessageRef{Room: engine.ID(k[1:]), Message: engine.ID(k[1+idSize:])}
		if (looked >= most || len(page.Items) >= authorPlaces) && of != last {
			page.Next = &last
			break
		}
		last = of
		looked++
		if engine.ID(k[1+2*idSize:]) != user {
			continue
		}
		r, err := parseReaction(it.Value())
		if err != nil {
			return engine.ReactionPage{}, done(it, err)
		}
		if r.on {
			page.Items = append(page.Items, engine.ReactionRef{MessageRef: of, Emoji: string(k[1+3*idSize : len(k)-1])})
		}
	}
	if err := done(it, nil); err != nil {
		return engine.ReactionPage{}, err
	}
	return page, nil
}

// EachReaction calls fn for the reactions to a message or, if that is zero, to all messages of a room. If
// the room is zero too, it covers all rooms. Deleted messages and rooms are included.
func (s *Store) EachReaction(ctx context.Context, room, message engine.ID, fn func(of engine.MessageRef, user engine.ID, emoji string)) error {
	prefix := []byte{kindReaction}
	if !message.IsZero() {
		prefix = appendIDs(nil, kindReaction, room, message)
	} else if !room.IsZero() {
		prefix = appendIDs(nil, kindReaction, room)
	}
	return s.scan(prefix, func(k key, v []byte) error {
		r, err := parseReaction(v)
		if r.on {
			fn(engine.MessageRef{Room: k.ids[0], Message: k.ids[1]}, k.ids[2], k.text)
		}
		return errors.Join(err, ctx.Err())
	})
}

// RoomsSetBy calls fn for each room whose present name, title, topic or avatar a user has set.
func (s *Store) RoomsSetBy(ctx context.Context, user engine.ID, fn func(room engine.ID, name, title, topic, avatar bool)) error {
	account, err := readUserRecord(s, user)
	if err != nil {
		return err
	}
	return s.scan([]byte{kindRoom}, func(k key, v []byte) (err error) {
		var r roomRecord
		if err := decodeRecord(v, &r); err != nil || !r.exists() {
			return err
		}
		by := func(version engine.ID) bool {
			if version == r.Created {
				return r.By == user
			}
			if version.Compare(account.Created) < 0 { // their events follow that one (I4), and a look-up searches the log
				return false
			}
			actor, failed := s.actorOf(version)
			err = errors.Join(err, ignoreNotFound(failed))
			return actor == user
		}
		name, topic := r.Name.Value != "" && by(r.Name.Version), r.Topic.Value != "" && by(r.Topic.Version)
		title, avatar := r.Title.get() != "" && by(r.Title.Version), !r.avatar().Hash.IsZero() && by(r.Avatar.Version)
		if name || title || topic || avatar {
			fn(k.ids[0], name, title, topic, avatar)
		}
		return errors.Join(err, ctx.Err())
	})
}

// DirectRoomsOpenedBy implements engine.Store.
func (s *Store) DirectRoomsOpenedBy(ctx context.Context, user engine.ID) ([]engine.ID, error) {
	rooms, err := s.RoomsEverOf(user)
	if err != nil {
		return nil, err
	}
	var opened []engine.ID
	for _, room := range rooms {
		if err := ctx.Err(); err != nil {
			return nil, err
		}
		r, err := readRoomRecord(s, room)
		if err != nil {
			return nil, err
		}
		if r.exists() && r.Direct.Value && r.By == user {
			opened = append(opened, room)
		}
	}
	return opened, nil
}

// actorOf returns the User of an event.
func (s *Store) actorOf(id engine.ID) (engine.ID, error) {
	head, err := s.entryOf(id)
	if err != nil {
		return engine.ID{}, err
	}
	for entry, err := range s.Events(id.Origin(), head.Seq-1, head.Seq) {
		if err != nil {
			return engine.ID{}, err
		}
		e, err := entry.Load()
		if err != nil {
			return engine.ID{}, err
		}
		return e.User, nil
	}
	return engine.ID{}, engine.ErrNotFound
}
