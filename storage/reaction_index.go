package storage

import (
	"context"
	"errors"

	"github.com/klatch-chat/klatch/engine"
)

// The reaction index leads from a user to their reactions, so that a ban, a deletion or an export reads only
// those. Its keys are the node's own, and are built and repaired with the thread index:
//
//	R | user | room | message    empty: the user has reacted to the message
//
// A key stays until its message expires, also if the user takes their reactions back. So a write reads nothing.

const indexReaction = 'R'

func (t *Tx) indexReaction(room, message, user engine.ID) error {
	return t.set(threadKey(indexReaction, user, room, message), []byte{})
}

// unindexReaction removes the entry for the key of a reaction whose message has expired.
func (t *Tx) unindexReaction(raw []byte) error {
	k, err := parseKey(raw)
	if err != nil {
		return err
	}
	return t.del(threadKey(indexReaction, k.ids[2], k.ids[0], k.ids[1]))
}

// indexReaction adds a reaction's register to the index.
func (r *viewRepair) indexReaction(k key, v []byte) error {
	register, err := parseReaction(v)
	if err != nil || !register.on {
		return err
	}
	return r.t.indexReaction(k.ids[0], k.ids[1], k.ids[2])
}

// ReactionsBy implements engine.Store. Without the index it scans the reactions of all users.
func (s *Store) ReactionsBy(ctx context.Context, user, room engine.ID, after engine.MessageRef) (engine.ReactionPage, error) {
	if err := ctx.Err(); err != nil {
		return engine.ReactionPage{}, err
	}
	page, err := s.indexedReactionsBy(user, room, after, authorPlaces)
	if errors.Is(err, errors.ErrUnsupported) || isDamage(err) {
		return s.scanReactionsBy(user, room, after, authorScan)
	}
	return page, err
}

// indexedReactionsBy returns a user's reactions to at most so many messages.
func (s *Store) indexedReactionsBy(user, room engine.ID, after engine.MessageRef, most int) (engine.ReactionPage, error) {
	messages, err := s.reactedMessages(user, room, after, most)
	if err != nil {
		return engine.ReactionPage{}, err
	}
	var page engine.ReactionPage
	for _, of := range messages {
		err := s.listAfter(appendIDs(nil, kindReaction, of.Room, of.Message, user), nil, func(k key, v []byte) (bool, error) {
			register, err := parseReaction(v)
			if register.on {
				page.Items = append(page.Items, engine.ReactionRef{MessageRef: of, Emoji: k.text})
			}
			return true, err
		})
		if err != nil {
			return engine.ReactionPage{}, err
		}
	}
	if len(messages) == most {
		page.Next = &messages[most-1]
	}
	return page, nil
}

// reactedMessages reads the index, for one room or for all if that is zero.
func (s *Store) reactedMessages(user, room engine.ID, after engine.MessageRef, most int) ([]engine.MessageRef, error) {
	if !s.roomsIndexed.Load() {
		return nil, errors.ErrUnsupported
	}
	prefix := threadPrefix(indexReaction, user)
	if !room.IsZero() {
		prefix = threadPrefix(indexReaction, user, room)
	}
	it, err := s.iter(prefix)
	if err != nil {
		return nil, err
	}
	var messages []engine.MessageRef
	start := threadKey(indexReaction, user, after.Room, nextID(after.Message))
	for ok := it.SeekGE(start); ok && len(messages) < most; ok = it.Next() {
		k := it.Key()
		if len(k) != len(start) {
			return nil, done(it, errKey)
		}
		messages = append(messages, engine.MessageRef{Room: lastID(k[:len(k)-idSize]), Message: lastID(k)})
	}
	if err := done(it, nil); err != nil {
		return nil, err
	}
	return messages, nil
}
