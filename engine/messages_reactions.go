package engine

import (
	"context"
	"slices"
	"strings"
)

// React adds or removes the caller's reaction.
func (e *Engine) React(ctx context.Context, who *Identity, room, id ID, emoji string, remove bool) (Receipt, error) {
	if err := checkEmoji(emoji); err != nil {
		return Receipt{}, err
	}
	if _, err := e.target(who, room, id, ActReact, ActReact); err != nil {
		return Receipt{}, err
	}
	if err := e.acceptsReaction(who.User, room, remove); err != nil {
		return Receipt{}, err
	}
	if err := AllowFolded(e, who, room); err != nil {
		return Receipt{}, err
	}
	return e.Write(ctx, func(b *Batch) error {
		m, err := b.Tx.Message(room, id, who.User)
		if err != nil {
			return err
		}
		i := reactionIndex(m.Reactions, emoji)
		if i >= 0 {
			emoji = m.Reactions[i].Emoji
		}
		if i < 0 && !remove {
			if err := FirstError(checkNewReaction(b.Tx, emoji), e.admitEmoji(b, who, m)); err != nil {
				return err
			}
		}
		switch {
		case i < 0 && !remove && len(m.Reactions) >= maxEmojis:
			return &Error{Code: CodeConflict, Message: "the message has too many different reactions"}
		case (i >= 0 && m.Reactions[i].Me) != remove:
			return nil // already so
		}
		return b.Append(&Event{Kind: KindReacted, Room: room, User: who.User, Payload: &Reacted{Message: id, Emoji: emoji, Remove: remove}})
	})
}

// reactionIndex returns where an emoji is among a message's reactions, or -1. Some
// keyboards write a heart as U+2764 and others as U+2764 U+FE0F, which look the
// same, so whichever came first counts both.
func reactionIndex(reactions []ReactionCount, emoji string) int {
	if i := slices.IndexFunc(reactions, func(r ReactionCount) bool { return r.Emoji == emoji }); i >= 0 {
		return i
	}
	plain := strings.ReplaceAll(emoji, "\ufe0f", "")
	return slices.IndexFunc(reactions, func(r ReactionCount) bool { return strings.ReplaceAll(r.Emoji, "\ufe0f", "") == plain })
}

// Reactors lists who has reacted to a message, emoji by emoji.
func (e *Engine) Reactors(who *Identity, room, id ID) ([]Reactors, error) {
	m, err := e.Message(who, room, id)
	if err != nil {
		return nil, err
	}
	users, _, err := e.store.Reactors(room, []Message{m})
	if err == nil {
		users, err = e.shownReactors(who, room, users)
	}
	if err != nil {
		return nil, err
	}
	all := make([]Reactors, len(m.Reactions))
	for i, r := range m.Reactions {
		all[i] = Reactors{Emoji: r.Emoji, Count: r.Count, Users: []User{}}
	}
	for _, id := range users {
		if err := e.addReactor(all, m, id); err != nil {
			return nil, err
		}
	}
	return all, nil
}

// ReactorsAfter lists at most n users who have reacted to a message with an emoji, in order, after an ID. It leaves
// out those whom the caller blocks.
func (e *Engine) ReactorsAfter(who *Identity, room, id ID, emoji string, after ID, n int) ([]ID, error) {
	m, err := e.Message(who, room, id)
	if err != nil {
		return nil, err
	}
	i := reactionIndex(m.Reactions, emoji)
	if i < 0 {
		return nil, nil
	}
	blocked, err := e.BlocksOf(who.User)
	if err != nil {
		return nil, err
	}
	t, err := e.reactionTally(room, id)
	if err != nil {
		return nil, err
	}
	return t.List(m.Reactions[i].Emoji, after, n, blocked.Has), nil
}

// addReactor adds a user to the emoji that they reacted with.
func (e *Engine) addReactor(all []Reactors, m Message, id ID) error {
	user, err := e.store.User(id)
	if err != nil {
		return err
	}
	theirs, err := e.store.Message(m.Room, m.ID, id)
	if err != nil {
		return err
	}
	for _, r := range theirs.Reactions {
		i := slices.IndexFunc(all, func(a Reactors) bool { return a.Emoji == r.Emoji })
		if r.Me && i >= 0 { // else it came a moment ago
			all[i].Users = append(all[i].Users, user)
		}
	}
	return nil
}
