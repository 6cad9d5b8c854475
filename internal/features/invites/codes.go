package invites

import (
	"context"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base64"
	"errors"
	"regexp"
	"strings"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/lifecycle"
)

// An invitation has a signed token and a short code, which stand for the same. The code is for links
// that people pass on. It is random, and only its hash is stored, as the key of a record.

const inviteCodeLen = 16 // characters of base 32: 80 bits

var (
	inviteCodes = engine.RecordType[engine.ID]{Name: "server.invite-code", Owner: lifecycle.Server, Refs: lifecycle.Refs{"": lifecycle.Other}}
	usedInvite  = engine.RecordType[engine.ID]{Name: "user.invite", Owner: lifecycle.User, Personal: true, Refs: lifecycle.Refs{"": lifecycle.Other}} // the invitation that admitted the user

	// inviteCode also matches what a sentence or a chat appends to a link.
	inviteCode = regexp.MustCompile(`^(?i)([a-z2-7]{16})[\pP\s>]*$`)
)

func newInviteCode() string { return strings.ToLower(rand.Text()[:inviteCodeLen]) }

func inviteCodeKey(code string) string {
	sum := sha256.Sum256([]byte(strings.ToLower(code)))
	return base64.RawURLEncoding.EncodeToString(sum[:])
}

// OpenInvite returns the claims of an invitation's token or code. It checks the expiry, but not whether
// the invitation was used or revoked.
func OpenInvite(ctx context.Context, e *engine.Engine, invite string) (engine.Claims, error) {
	code := inviteCode.FindStringSubmatch(invite)
	if code == nil {
		return openInviteToken(ctx, e, invite)
	}
	c, err := openInviteCode(e, code[1])
	if !errors.Is(err, engine.ErrNotFound) {
		return c, err
	}
	if err := e.CatchUpForAnonymous(ctx); err != nil { // another node may have created it a moment ago
		return c, err
	}
	return openInviteCode(e, code[1])
}

// openInviteToken prefers the stored rooms to the signed ones, because a restored room has a new ID.
func openInviteToken(ctx context.Context, e *engine.Engine, token string) (engine.Claims, error) {
	c, err := e.AwaitToken(ctx, token, engine.UseInvite)
	if err != nil || !ForGuest(c) {
		return c, err
	}
	rooms, _, err := guestRooms.Get(e.Store(), engine.OfServer, c.ID.String())
	if len(rooms) > 0 {
		c.GuestRooms = rooms
	}
	return c, err
}

func openInviteCode(e *engine.Engine, code string) (engine.Claims, error) {
	c, err := findCode(e.Store(), code)
	if err != nil {
		return engine.Claims{}, err
	}
	i, err := e.Store().Invitation(c.ID)
	if err != nil {
		return engine.Claims{}, err
	}
	if !e.Now().Before(i.ExpiresAt.Std()) || c.Public && e.AppMode() {
		return engine.Claims{}, engine.ErrToken
	}
	record, own, err := ownRecordOf(e.Store(), i)
	if err != nil {
		return engine.Claims{}, err
	}
	if own {
		c.By = i.By
		c.Public = record.Newcomer
	}
	c.Use = engine.UseInvite
	c.Admin = i.Admin
	c.Uses = i.Uses
	c.Expires = i.ExpiresAt.Std()
	return c, nil
}

// findCode returns the ID of a code's invitation, with the claims that follow from the type of its record.
func findCode(from engine.Reader, code string) (engine.Claims, error) {
	id, found, err := inviteCodes.Get(from, engine.OfServer, inviteCodeKey(code))
	if err != nil || found {
		return engine.Claims{ID: id}, err
	}
	id, found, err = publicCodes.Get(from, engine.OfServer, inviteCodeKey(code))
	if err != nil || found {
		return engine.Claims{ID: id, Public: true}, err
	}
	id, rooms, err := findGuestCode(from, code)
	return engine.Claims{ID: id, GuestRooms: rooms}, err
}

// CheckInvite returns why an invitation's token or code admits nobody, if so. setup reports whether it
// is that of the first administrator.
func CheckInvite(ctx context.Context, e *engine.Engine, invite string) (setup bool, err error) {
	if invite == "" {
		return false, engine.InvalidField("invite", "required", "invite is missing: an invitation's code or token")
	}
	c, err := Admission(ctx, e, invite)
	return c.Setup, err
}

// TakeInvite counts a user for an invitation for several people, which others can still use.
func TakeInvite(b *engine.Batch, user, invite engine.ID) error {
	if err := b.Append(&engine.Event{Kind: engine.KindInviteTaken, User: user, Payload: &engine.InviteTaken{Invite: invite}}); err != nil {
		return err
	}
	return usedInvite.SetIn(b, engine.OfUser(user), "", invite)
}

// RevokeInviteOf revokes the invitation that admitted a user, and reports whether others could still
// have used it.
func RevokeInviteOf(ctx context.Context, e *engine.Engine, who *engine.Identity, user engine.ID) (revoked bool, r engine.Receipt, err error) {
	id, found, err := usedInvite.GetOf(e.Store(), user, "")
	if err = engine.FirstError(e.Administers(who), err); err != nil || !found {
		return false, r, err
	}
	i, err := e.Store().Invitation(id)
	if err != nil || i.Used || i.Revoked || !e.Now().Before(i.ExpiresAt.Std()) {
		return false, r, engine.IgnoreNotFound(err)
	}
	r, err = RevokeInvite(engine.WithAudit(ctx, &engine.AuditEntry{Action: "revoke_invite", By: who.User, Object: id.String()}), e, who, id)
	return err == nil, r, err
}
