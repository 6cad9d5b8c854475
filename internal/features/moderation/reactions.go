package moderation

import (
	"context"
	"slices"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
	"github.com/klatch-chat/klatch/internal/features/messageadmin"
)

// ReactionRemoval selects reactions to a message: those with an emoji, those of a user, or the one with both.
type ReactionRemoval struct {
	Emoji string `json:"emoji,omitempty" schema:"Emoji" flag:"emoji" usage:"only reactions with this EMOJI"`
	User  string `json:"user,omitempty" schema:"Ref" flag:"user" usage:"only reactions of this USER"`
}

func removeReactions(ctx context.Context, c *feature.Call, in ReactionRemoval) (none feature.None, err error) {
	who := c.Who
	if c.Admin { // as for deleting a message by its id
		who = engine.TheOperator
	}
	if _, err := c.Engine.Authorize(who, c.Room, engine.RightDelete); err != nil {
		return none, err
	}
	m, err := c.Engine.Store().Message(c.Room, c.Message, engine.ID{})
	if err == nil && in.Emoji != "" && !slices.ContainsFunc(m.Reactions, func(r engine.ReactionCount) bool { return r.Emoji == in.Emoji }) {
		err = c.Engine.CheckReaction(in.Emoji) // a name such as "smile" would match nothing
	}
	var user engine.User
	switch {
	case err != nil:
	case in.User != "":
		user, err = findUser(c, in.User)
	case in.Emoji == "":
		err = feature.Invalid("emoji", "required", "specify an emoji, a user, or both")
	}
	if err == nil {
		c.Receipt, err = messageadmin.PurgeReactions(ctx, c.Engine, who, messageadmin.ReactionFilter{Room: c.Room, Message: c.Message, User: user.ID, Emoji: in.Emoji})
	}
	return none, err
}
