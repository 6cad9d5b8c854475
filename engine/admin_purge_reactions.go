package engine

import (
	"context"
	"slices"
	"strings"
	"time"
)

// reactionLister is implemented by package storage.
type reactionLister interface {
	EachReaction(ctx context.Context, room, message ID, fn func(of MessageRef, user ID, emoji string)) error
}

// reactionsAtOnce is the most reactions that one commit removes.
const reactionsAtOnce = 100

// ReactionFilter selects the reactions that match every field that is set. Message needs Room.
type ReactionFilter struct {
	Room, Message, User ID
	Emoji               string
}

// PurgeReactions removes reactions of other users, at the pace of Purge. The caller needs RightDelete in the
// room; only the operator may name none.
func (e *Engine) PurgeReactions(ctx context.Context, who *Identity, f ReactionFilter) (receipt Receipt, err error) {
	store, ok := e.store.(reactionLister)
	switch {
	case !ok:
		err = &Error{Code: CodeUnavailable, Message: "this store cannot list reactions"}
	case !who.Operator || !f.Room.IsZero() || !f.Message.IsZero():
		_, err = e.Authorize(who, f.Room, RightDelete)
	}
	if err == nil && f.User.IsZero() && (f.Emoji == "" || f.Message.IsZero()) {
		err = invalidField("user", "required", "specify a user, or a message and an emoji")
	}
	if err != nil {
		return receipt, err
	}
	var found []foundMessage
	var removals []*Event
	plain := strings.ReplaceAll(f.Emoji, "\ufe0f", "") // as in reactionIndex
	err = store.EachReaction(ctx, f.Room, f.Message, func(of MessageRef, user ID, emoji string) {
		if (f.User.IsZero() || f.User == user) && (f.Emoji == "" || plain == strings.ReplaceAll(emoji, "\ufe0f", "")) {
			found = append(found, foundMessage{MessageRef: of})
			removals = append(removals, &Event{Kind: KindReacted, Room: of.Room, User: user, Payload: &Reacted{Message: of.Message, Emoji: emoji, Remove: true}})
		}
	})
	if err == nil && len(found) == 0 {
		return e.settled(ctx)
	}
	for err == nil && len(found) > 0 {
		n, frames := e.hub.purgeable(found[:min(len(found), reactionsAtOnce)])
		some := removals[:n]
		receipt, err = e.writeSized(ctx, n*writeOverhead, func(b *batch) error { return b.removeReactions(some) })
		if found, removals = found[n:], removals[n:]; len(found) > 0 {
			select {
			case <-time.After(time.Duration(frames) * time.Second / purgeRate):
			case <-ctx.Done():
				return receipt, ctx.Err()
			}
		}
	}
	return receipt, err
}

// removeReactions appends the removals of those reactions that anybody can still see.
func (b *batch) removeReactions(removals []*Event) error {
	var due []*Event
	for _, ev := range removals {
		p := ev.Payload.(*Reacted)
		_, err1 := b.tx.Room(ev.Room)
		m, err2 := b.tx.Message(ev.Room, p.Message, ev.User)
		if err := firstError(ignoreNotFound(err1), ignoreNotFound(err2)); err != nil {
			return err
		}
		if err1 == nil && slices.ContainsFunc(m.Reactions, func(r ReactionCount) bool { return r.Me && r.Emoji == p.Emoji }) {
			due = append(due, ev)
		}
	}
	for _, ev := range due {
		if err := b.append(ev); err != nil {
			return err
		}
	}
	return nil
}
