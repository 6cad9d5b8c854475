package people

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/klatch-chat/klatch/engine"
)

// maxBlocks bounds what one user blocks, because all of it is listed at once.
const maxBlocks = 1000

// Block has the caller block a user or a room, or ends that. A blocked user cannot write to
// them in a direct room, nor add them to rooms. That user's messages stay in history, but not in the
// caller's counts, activity, inbox or notifications, and their reactions are left out. Nobody can add
// the caller to a blocked room. A target need not exist: that would tell which private rooms do.
func Block(ctx context.Context, e *engine.Engine, who *engine.Identity, target engine.ID, block bool) (engine.Receipt, error) {
	if target == who.User || target.IsZero() {
		return engine.Receipt{}, engine.InvalidField("id", "malformed", "specify another user, or a room")
	}
	return e.Write(ctx, func(b *engine.Batch) error {
		blocked, err := e.Store().Blocks(who.User)
		if err != nil || slices.Contains(blocked, target) == block {
			return err
		}
		if block && len(blocked) >= maxBlocks {
			return &engine.Error{Code: engine.CodeConflict, Message: fmt.Sprintf("nobody can block more than %d users and rooms", maxBlocks)}
		}
		return b.Append(&engine.Event{Kind: engine.KindBlocked, User: who.User, Payload: &engine.Blocked{Target: target, Lifted: !block}})
	})
}

// BlockedBy lists the users that the caller blocks, and the IDs of everything else.
func BlockedBy(e *engine.Engine, who *engine.Identity) (users []engine.User, rooms []engine.ID, err error) {
	targets, err := e.Store().Blocks(who.User)
	for _, id := range targets {
		switch u, err := e.ShownUser(who, id.String()); {
		case err == nil:
			users = append(users, u)
		case errors.Is(err, engine.ErrNotFound):
			rooms = append(rooms, id)
		default:
			return nil, nil, err
		}
	}
	return users, rooms, err
}
