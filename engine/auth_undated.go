package engine

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"time"

	"github.com/klatch-chat/klatch/internal/lifecycle"
)

// A token of another backend is valid only if it was issued after its user's tokens were last revoked.
// Many backends write exp and no iat. Such a token counts as issued at its expiry, minus the longest
// lifetime that any of its user's tokens had left when a node saw it. So a revocation ends every token
// that was used before it, and every unused one that expires no later than those could. A new token of
// the usual lifetime is accepted.
//
// The lifetime is kept for each user: one long-lived token of a service must not lock others out.

// undated is the time of issue of a token that cannot show one. Every revocation ends it.
const undated Time = 1

// Both records hold milliseconds, with leading zeros because their values compare as text.
var (
	// tokenLifetimes has the longest lifetime of a user's tokens without iat.
	tokenLifetimes = RecordType[string]{Name: "user.token-lifetime" + RecordMaximum, Owner: lifecycle.User}
	// revokedExpiries has the expiry of the first such token, if it came after a revocation. Nothing
	// shows that it is newer, so only tokens that expire later are.
	revokedExpiries = RecordType[string]{Name: "user.revoked-expiry" + RecordMaximum, Owner: lifecycle.User}
)

var errUndated = &Error{Code: CodeUnauthorized,
	Message: "this user's tokens were revoked, and this one has no valid iat to show that it is newer: sign a new token, with iat in seconds"}

// lifetimeWait is how long a request waits for the write of a token's lifetime.
const lifetimeWait = time.Second

// needsEstimate reports whether a token has only its expiry, and no request has dated it yet.
func (g *grant) needsEstimate() bool {
	return g.Issued.IsZero() && !g.Expires.IsZero() && g.estimate.Load() == 0
}

// lifetimeLeft rounds up to seconds, so that a backend's later tokens seldom cause another write.
func (g *grant) lifetimeLeft(now time.Time) Time {
	left := Time(g.Expires.UnixMilli() - now.UnixMilli())
	return max(1, (left+999)/1000) * 1000
}

// issueTime returns the time of a token that revocations are compared with. It is never zero.
func (e *Engine) issueTime(ctx context.Context, g *grant) (Time, error) {
	if !g.needsEstimate() {
		return max(g.issued(), Time(g.estimate.Load()), undated), nil
	}
	left := g.lifetimeLeft(e.now())
	expires := timeOrZero(g.Expires)
	err := e.CheckAccount(g.user)
	if errors.Is(err, ErrNotFound) {
		return max(expires-left, undated), nil // provision stores the lifetime
	}
	if err != nil {
		return 0, err
	}
	longest, err := readMillis(e.store, tokenLifetimes, g.user)
	if err != nil {
		return 0, err
	}
	if longest == 0 {
		e.CatchUp(ctx) // another node may have a lifetime, or a revocation
	}
	if left > longest {
		e.storeLifetime(ctx, g, left)
	}
	issued, err := estimateIssue(e.store, g, left)
	if err != nil {
		return 0, err
	}
	g.estimate.Store(int64(issued))
	return issued, nil
}

// estimateIssue dates a token by the user's records, which may lack the token's own lifetime.
func estimateIssue(in Reader, g *grant, left Time) (Time, error) {
	longest, err := readMillis(in, tokenLifetimes, g.user)
	if err != nil {
		return 0, err
	}
	revokedExpiry, err := readMillis(in, revokedExpiries, g.user)
	if err != nil {
		return 0, err
	}
	revoked, err := RevokedUpTo(in, g.user)
	if err != nil {
		return 0, err
	}
	expires := timeOrZero(g.Expires)
	if expires <= revokedExpiry || longest == 0 && revoked != 0 {
		return undated, nil
	}
	return max(expires-max(longest, left), undated), nil
}

// storeLifetime ignores a failed write, because a full disk must not lock users out. The next
// verification of the token tries again.
func (e *Engine) storeLifetime(ctx context.Context, g *grant, left Time) {
	ctx, cancel := context.WithTimeout(ctx, lifetimeWait)
	defer cancel()
	_, _ = e.WriteOptional(ctx, func(b *Batch) error { return b.noteLifetime(g, left) })
}

// noteLifetime stores a token's lifetime if it is the user's longest.
func (b *Batch) noteLifetime(g *grant, left Time) error {
	longest, err := readMillis(b.Tx, tokenLifetimes, g.user)
	if err != nil || left <= longest {
		return err
	}
	revoked, err := RevokedUpTo(b.Tx, g.user)
	if err != nil {
		return err
	}
	if longest == 0 && revoked != 0 {
		if err := b.writeMillis(revokedExpiries, g.user, timeOrZero(g.Expires)); err != nil {
			return err
		}
	}
	return b.writeMillis(tokenLifetimes, g.user, left)
}

// lifetimePending reports whether issueTime would write.
func (e *Engine) lifetimePending(g *grant) bool {
	if !g.needsEstimate() {
		return false
	}
	longest, err := readMillis(e.store, tokenLifetimes, g.user)
	return err == nil && g.lifetimeLeft(e.now()) > longest
}

// readMillis returns zero if the user has no such record.
func readMillis(in Reader, t RecordType[string], user ID) (Time, error) {
	text, found, err := t.GetOf(in, user, "")
	if err != nil || !found {
		return 0, err
	}
	millis, err := strconv.ParseInt(text, 10, 64)
	if err != nil {
		return 0, fmt.Errorf("read %s: %w", t.Name, err)
	}
	return Time(millis), nil
}

func (b *Batch) writeMillis(t RecordType[string], user ID, millis Time) error {
	return t.SetIn(b, OfUser(user), "", fmt.Sprintf("%019d", int64(millis)))
}
