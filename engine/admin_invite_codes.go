package engine

import (
	"context"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base64"
	"errors"
	"regexp"
	"strings"
)

// An invitation has a signed token and a short code, which stand for the same. The code is for links
// that people pass on. It is random, and only its hash is stored, as the key of a record.

const inviteCodeLen = 16 // characters of base 32: 80 bits

var (
	inviteCodes = RecordType[ID]{Name: "server.invite-code"}
	usedInvite  = RecordType[ID]{Name: "user.invite"} // the invitation that admitted the user

	// inviteCode also matches what a sentence or a chat appends to a link.
	inviteCode = regexp.MustCompile(`^(?i)([a-z2-7]{16})[\pP\s>]*$`)
)

func newInviteCode() string { return strings.ToLower(rand.Text()[:inviteCodeLen]) }

func inviteCodeKey(code string) string {
	sum := sha256.Sum256([]byte(strings.ToLower(code)))
	return base64.RawURLEncoding.EncodeToString(sum[:])
}

// openInvite returns the claims of an invitation's token or code. It checks the expiry, but not whether
// the invitation was used or revoked.
func (e *Engine) openInvite(ctx context.Context, invite string) (claims, error) {
	code := inviteCode.FindStringSubmatch(invite)
	if code == nil {
		return e.openTokenOf(ctx, invite, useInvite)
	}
	c, err := e.openInviteCode(code[1])
	if !errors.Is(err, ErrNotFound) {
		return c, err
	}
	select { // another node may have created it a moment ago
	case e.unproven <- struct{}{}:
		defer func() { <-e.unproven }()
	default:
		return c, ErrNotCaughtUp
	}
	e.CatchUp(ctx)
	return e.openInviteCode(code[1])
}

func (e *Engine) openInviteCode(code string) (claims, error) {
	id, found, err := inviteCodes.get(e.store, ID{}, inviteCodeKey(code))
	if err != nil || !found {
		return claims{}, firstError(err, ErrNotFound)
	}
	i, err := e.store.Invitation(id)
	if err != nil || !e.now().Before(i.ExpiresAt.Std()) {
		return claims{}, firstError(err, errToken)
	}
	return claims{ID: id, Use: useInvite, Admin: i.Admin, Uses: i.Uses, Expires: i.ExpiresAt.Std()}, nil
}

// CheckInvite returns why an invitation's token or code admits nobody, if so. setup reports whether it
// is that of the first administrator.
func (e *Engine) CheckInvite(ctx context.Context, invite string) (setup bool, err error) {
	if invite == "" {
		return false, invalidField("invite", "required", "invite is missing: an invitation's code or token")
	}
	c, err := e.admission(ctx, invite)
	return c.Setup, err
}

// takeInvite counts a user for an invitation for several people, which others can still use.
func (b *batch) takeInvite(user, invite ID) error {
	if err := b.append(&Event{Kind: KindInviteTaken, User: user, Payload: &InviteTaken{Invite: invite}}); err != nil {
		return err
	}
	return usedInvite.set(b, ofUser(user), "", invite)
}

// RevokeInviteOf revokes the invitation that admitted a user, and reports whether others could still
// have used it.
func (e *Engine) RevokeInviteOf(ctx context.Context, who *Identity, user ID) (revoked bool, r Receipt, err error) {
	id, found, err := usedInvite.get(e.store, user, "")
	if err = firstError(e.administers(who), err); err != nil || !found {
		return false, r, err
	}
	i, err := e.store.Invitation(id)
	if err != nil || i.Used || i.Revoked || !e.now().Before(i.ExpiresAt.Std()) {
		return false, r, ignoreNotFound(err)
	}
	r, err = e.RevokeInvite(WithAudit(ctx, &AuditEntry{Action: "revoke_invite", By: who.User, Object: id.String()}), who, id)
	return err == nil, r, err
}
