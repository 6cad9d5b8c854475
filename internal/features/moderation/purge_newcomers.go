package moderation

import (
	"context"
	"fmt"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
	"github.com/klatch-chat/klatch/internal/features/bans"
)

// BanNewcomers bans some users and stores the jobs that purge them, all in one write. It changes nothing unless
// each of them is a newcomer. Repeating it is harmless.
func BanNewcomers(ctx context.Context, c *feature.Call, users []engine.ID, reason string) (err error) {
	e := c.Engine
	c.Receipt, err = e.Moderate(ctx, c.Who, len(users)*engine.WriteOverhead, func(b *engine.Batch) error {
		for _, user := range users {
			if err := checkStillNew(e, b.Tx, user); err != nil {
				return err
			}
		}
		banned := b.Stamp().Time() // not later than any of the bans
		if err := bans.BanUsersIn(e, b, c.Who, users, reason); err != nil {
			return err
		}
		for _, user := range users {
			job := purgeJob{User: user, Ban: banned}
			if err := purgeJobs.SetIn(b, engine.OfServer, job.key(), job); err != nil {
				return err
			}
			if err := engine.NewcomerIndex.RemoveIn(b, engine.OfServer, engine.NewestFirst(user)); err != nil {
				return err
			}
			entry := engine.AuditEntry{Action: "ban_and_purge", By: c.Who.User, User: user}
			if reason != "" {
				entry.Details = map[string]string{"reason": reason}
			}
			if err := engine.AuditIn(b, entry); err != nil {
				return err
			}
		}
		return nil
	})
	return err
}

func checkStillNew(e *engine.Engine, in engine.Reader, user engine.ID) error {
	probation, err := e.ProbationOf(in, user)
	if err != nil || probation.Active {
		return err
	}
	u, err := in.User(user)
	if err != nil {
		return err
	}
	return &engine.Error{
		Code: engine.CodeConflict, Fields: []engine.FieldError{{Field: "users", Code: "not_newcomer"}},
		Message: fmt.Sprintf("nobody was banned, because %s is not a newcomer: leave that account out", u.Username),
	}
}

// PurgeBanned does the request's share of the jobs that BanNewcomers has stored.
func PurgeBanned(ctx context.Context, c *feature.Call, users []engine.ID) PurgeResult {
	keys := make([]string, len(users))
	for i, user := range users {
		keys[i] = purgeJob{User: user}.key()
	}
	return purgeNow(ctx, c, keys...)
}
