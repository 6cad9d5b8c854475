package messageadmin

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/klatch-chat/klatch/internal/core"
)

// reactionsAtOnce is the most reactions that one commit removes.
const reactionsAtOnce = 100

// ReactionFilter selects the reactions that match every field that is set. Message needs Room.
type ReactionFilter struct {
	Room, Message, User core.ID
	Emoji               string
}

// PurgeReactions removes reactions of other users, at the pace of Purge. The caller needs RightDelete in the
// room; only the operator may name none.
func PurgeReactions(ctx context.Context, e *core.Engine, who *core.Identity, f ReactionFilter) (receipt core.Receipt, err error) {
	if !who.Operator || !f.Room.IsZero() || !f.Message.IsZero() {
		_, err = e.Authorize(who, f.Room, core.RightDelete)
	}
	if err == nil && f.User.IsZero() && (f.Emoji == "" || f.Message.IsZero()) {
		err = core.InvalidField("user", "required", "specify a user, or a message and an emoji")
	}
	if err != nil {
		return receipt, err
	}
	var found []foundMessage
	var removals []*core.Event
	plain := strings.ReplaceAll(f.Emoji, "\ufe0f", "") // as in reactionIndex
	err = e.Store().EachReaction(ctx, f.Room, f.Message, func(of core.MessageRef, user core.ID, emoji string) {
		if (f.User.IsZero() || f.User == user) && (f.Emoji == "" || plain == strings.ReplaceAll(emoji, "\ufe0f", "")) {
			found = append(found, foundMessage{MessageRef: of})
			removals = append(removals, &core.Event{Kind: core.KindReacted, Room: of.Room, User: user, Payload: &core.Reacted{Message: of.Message, Emoji: emoji, Remove: true}})
		}
	})
	if err == nil && len(found) == 0 {
		return e.Settled(ctx)
	}
	for err == nil && len(found) > 0 {
		n, frames := purgeable(e, found[:min(len(found), reactionsAtOnce)])
		some := removals[:n]
		receipt, err = e.WriteSized(ctx, n*core.WriteOverhead, func(b *core.Batch) error { return removeReactions(b, some) })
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
func removeReactions(b *core.Batch, removals []*core.Event) error {
	var due []*core.Event
	for _, ev := range removals {
		p := ev.Payload.(*core.Reacted)
		_, err1 := b.Tx.Room(ev.Room)
		m, err2 := b.Tx.Message(ev.Room, p.Message, ev.User)
		if err := core.FirstError(core.IgnoreNotFound(err1), core.IgnoreNotFound(err2)); err != nil {
			return err
		}
		if err1 == nil && slices.ContainsFunc(m.Reactions, func(r core.ReactionCount) bool { return r.Me && r.Emoji == p.Emoji }) {
			due = append(due, ev)
		}
	}
	for _, ev := range due {
		if err := b.Append(ev); err != nil {
			return err
		}
	}
	return nil
}
