package invites

import (
	"context"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
	"github.com/klatch-chat/klatch/internal/lifecycle"
)

// The recipient of an invitation is the address to which it was mailed, until an account uses it up. An address
// belongs to somebody who may never join, so it is kept only for a while after the invitation has expired.

const addressLifetime = 30 * 24 * time.Hour

// Both are by invitation.
var (
	addresses  = engine.RecordType[string]{Name: "server.invite-address", Owner: lifecycle.Server, Key: lifecycle.Key{lifecycle.Other}}
	acceptedBy = engine.RecordType[engine.ID]{
		Name: "server.invite-user", Owner: lifecycle.Server, Key: lifecycle.Key{lifecycle.Other}, Refs: lifecycle.Refs{"": lifecycle.User},
	}
)

// noteRecipient stores who has used up an invitation for one person, in place of its address.
func noteRecipient(b *engine.Batch, user engine.ID, invite engine.Claims) error {
	if invite.ID.IsZero() || invite.Setup || invite.Uses > 1 {
		return nil
	}
	if err := addresses.RemoveIn(b, engine.OfServer, invite.ID.String()); err != nil {
		return err
	}
	return acceptedBy.SetIn(b, engine.OfServer, invite.ID.String(), user)
}

func start(e *engine.Engine, _ feature.Settings) (stop func() error, err error) {
	return feature.Periodically(e, "invite.addresses", time.Hour, func(ctx context.Context, _ func() bool) {
		if err := ForgetAddresses(ctx, e); err != nil && ctx.Err() == nil {
			e.Logger().Warn("could not remove the addresses of expired invitations; trying again", "err", err)
		}
	}), nil
}

// ForgetAddresses removes the addresses whose time is over.
func ForgetAddresses(ctx context.Context, e *engine.Engine) error {
	stored, err := addresses.List(e.Store(), engine.OfServer)
	if err != nil {
		return err
	}
	for _, r := range stored {
		id, err := engine.ParseID(r.Key)
		if err != nil {
			return err
		}
		i, err := e.Store().Invitation(id)
		if engine.IgnoreNotFound(err) != nil {
			return err
		}
		if e.Now().Sub(i.ExpiresAt.Std()) < addressLifetime {
			continue
		}
		_, err = e.Update(ctx, func(u *engine.Update) error { return addresses.Remove(u, engine.OfServer, r.Key) })
		if err != nil {
			return err
		}
	}
	return nil
}
