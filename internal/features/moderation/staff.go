package moderation

import (
	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
)

// A deletion is final, and a volunteer's account may be stolen. So the rank of moderator deletes all messages
// of a person only while that person is a newcomer, whether on the whole server or room by room.

var (
	errNoNewcomer   = &engine.Error{Code: engine.CodeForbidden, Message: "moderators of the server may delete all messages only of a newcomer: ban without deleting, or ask an administrator"}
	errRevokeInvite = &engine.Error{Code: engine.CodeForbidden, Message: "only administrators revoke an invitation together with a ban: leave that out"}
)

// staffRank returns the rank with which a caller administers or moderates the server now, or else RankMember.
// Unlike Engine.RankOf it refuses tokens for some rooms.
func staffRank(e *engine.Engine, who *engine.Identity) engine.Rank {
	if e.Moderates(who) != nil {
		return engine.RankMember
	}
	if e.Administers(who) != nil {
		return engine.RankModerator
	}
	return engine.RankAdmin
}

// mayBanAndPurge checks that one of the staff may ban a user from the server and delete all their messages.
func mayBanAndPurge(c *feature.Call, user engine.ID, in BanAndPurge) error {
	if c.Engine.Administers(c.Who) == nil {
		return nil
	}
	if err := c.Engine.MayActOn(c.Engine.Store(), c.Who, user); err != nil {
		return err
	}
	if in.RevokeInvite {
		return errRevokeInvite
	}
	return requireNewcomer(c.Engine, user)
}

// mayPurgeRoom checks that a caller who may ban a user from a room may also delete their messages in it.
func mayPurgeRoom(c *feature.Call, user engine.ID) error {
	if c.Engine.Administers(c.Who) == nil {
		return nil
	}
	role, err := c.Engine.Store().Role(c.Room, c.Who.User)
	if err != nil || role >= engine.RoleModerator {
		return err
	}
	return requireNewcomer(c.Engine, user)
}

func requireNewcomer(e *engine.Engine, user engine.ID) error {
	rank, err := e.RankOf(e.Store(), &engine.Identity{User: user})
	if err != nil {
		return err
	}
	if rank != engine.RankNewcomer {
		return errNoNewcomer
	}
	return nil
}
