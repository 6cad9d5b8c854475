package engine

import "context"

// A recovery token says which user's session a client had. It is for protocols whose first
// answer to a returning client says whether it can resume. It grants no rights: the session
// token, which the client also sends, does. A cursor alone would not be enough, because
// somebody who signs in as another user must not resume where the first one stopped.

// RecoveryToken returns a recovery token for a user. Every node of the cluster accepts it.
func (e *Engine) RecoveryToken(user ID) string {
	return e.SignToken(Claims{
		ID: e.TokenID(), Use: useRecovery, User: user, Expires: e.now().Add(e.cfg.TokenLifetime).UTC(),
	})
}

// Recovers reports whether a recovery token belongs to a user.
func (e *Engine) Recovers(ctx context.Context, token string, user ID) bool {
	c, err := e.AwaitToken(ctx, token, useRecovery)
	return err == nil && c.User == user
}

// CanResume reports whether Connect would resume from a cursor. If not, it returns the
// reason and counts a reset. The answer may have changed when Connect is called.
func (e *Engine) CanResume(ctx context.Context, cursor string) (can bool, reason string) {
	if _, can, reason = e.resumePoint(ctx, cursor); !can {
		e.resets.Add(1)
	}
	return can, reason
}
