package invites

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/klatch-chat/klatch/engine"
)

const (
	inviteLifetime    = 7 * 24 * time.Hour
	maxInviteLifetime = 365 * 24 * time.Hour
	maxInviteNote     = 200 // bytes
	maxInviteUses     = 1000
)

// NewInvite describes an invite to make.
type NewInvite struct {
	Admin    bool // the account becomes an administrator
	Note     string
	Lifetime time.Duration // 0: a week or, if it is public, forever
	Uses     int           // how many people may use it; 0: one

	GuestRooms []engine.ID // with any, it is for guests
	Public     bool        // any number of people may use it, and become newcomers
	Recipient  string      // the address to which the caller mails it
}

// Invite returns a token with which people may register; for a public invitation that is its code. It is
// valid only while the administrator who made it has that role.
func Invite(ctx context.Context, e *engine.Engine, who *engine.Identity, n NewInvite) (string, engine.Invitation, engine.Receipt, error) {
	if err := n.checkFor(e, who); err != nil {
		return "", engine.Invitation{}, engine.Receipt{}, err
	}
	c := n.claims(e.Now())
	code := newInviteCode()
	receipt, err := e.Manage(ctx, who, engine.WriteOverhead, func(b *engine.Batch) error {
		c.ID = b.Id(b.Stamp())
		return n.store(b, who.User, c, code)
	})
	if err != nil {
		return "", engine.Invitation{}, engine.Receipt{}, err
	}
	i, err := e.Store().Invitation(c.ID)
	if err != nil {
		return "", engine.Invitation{}, engine.Receipt{}, err
	}
	markPublic(&i)
	i.Code = code
	i.Guest = ForGuest(c)
	if n.Public {
		return code, i, receipt, nil
	}
	return e.SignToken(c), i, receipt, nil
}

// claims returns the claims of the invitation, without its ID.
func (n *NewInvite) claims(now time.Time) engine.Claims {
	c := engine.Claims{Use: engine.UseInvite, Admin: n.Admin, GuestRooms: n.GuestRooms, Expires: now.Add(cmp.Or(n.Lifetime, inviteLifetime)).UTC()}
	if n.Uses > 1 {
		c.Uses = n.Uses
	}
	if n.Public {
		c.Uses = anyNumber
	}
	if n.Public && n.Lifetime == 0 {
		c.Expires = never
	}
	return c
}

func (n *NewInvite) store(b *engine.Batch, by engine.ID, c engine.Claims, code string) error {
	expires := engine.Time(c.Expires.UnixMilli())
	ev := &engine.Event{Kind: engine.KindInvited, Payload: &engine.Invited{Invite: c.ID, Expires: expires, Admin: n.Admin, Note: n.Note, By: by}}
	if c.Uses > 1 {
		ev = &engine.Event{Kind: engine.KindGroupInvited, Payload: &engine.GroupInvited{Invite: c.ID, Expires: expires, Uses: c.Uses, Note: n.Note, By: by}}
	}
	if err := b.Append(ev); err != nil {
		return err
	}
	if n.Recipient != "" {
		if err := addresses.SetIn(b, engine.OfServer, c.ID.String(), n.Recipient); err != nil {
			return err
		}
	}
	switch {
	case n.Public:
		return publicCodes.SetIn(b, engine.OfServer, inviteCodeKey(code), c.ID)
	case ForGuest(c):
		return storeGuestCode(b, code, c)
	}
	return inviteCodes.SetIn(b, engine.OfServer, inviteCodeKey(code), c.ID)
}

// checkFor returns why a caller cannot create the invitation, if so.
func (n *NewInvite) checkFor(e *engine.Engine, who *engine.Identity) error {
	if err := e.Administers(who); err != nil {
		return err
	}
	if err := n.check(); err != nil {
		return err
	}
	if !n.Public {
		return nil
	}
	if e.AppMode() {
		return errPublicInApp
	}
	if err := n.checkPublic(); err != nil {
		return err
	}
	return checkPublicLimit(e)
}

func (n *NewInvite) check() error {
	switch {
	case n.Lifetime < 0 || n.Lifetime > maxInviteLifetime:
		return engine.InvalidField("expires_in_s", "malformed", "an invite can be valid for at most a year")
	case n.Uses < 0 || n.Uses > maxInviteUses:
		return engine.InvalidField("uses", "malformed", fmt.Sprintf("an invite can be for 1 to %d people", maxInviteUses))
	case len(n.GuestRooms) > 0 && n.Admin:
		return engine.InvalidField("guest_rooms", "malformed", "an invite is for an administrator or for guests, not both")
	case n.Uses > 1 && n.Admin:
		return engine.InvalidField("uses", "malformed", "an invite for an administrator is for one person")
	}
	return engine.CheckText("note", n.Note, 0, maxInviteNote)
}

// inviteSpent reports whether as many people as may use an invite have done so. Nodes without
// contact may each let the last ones in.
func inviteSpent(s engine.Reader, c engine.Claims) (bool, error) {
	used, err := s.InviteUsed(c.ID)
	if err != nil || c.Uses < 2 {
		return used, err
	}
	n, err := s.InviteUses(c.ID)
	if used { // on a node of an earlier version
		n++
	}
	return n >= c.Uses, err
}

// RevokeInvite revokes an unused invite on every node.
func RevokeInvite(ctx context.Context, e *engine.Engine, who *engine.Identity, id engine.ID) (engine.Receipt, error) {
	if err := e.Administers(who); err != nil {
		return engine.Receipt{}, err
	}
	i, err := e.Store().Invitation(id)
	if err != nil {
		return engine.Receipt{}, err
	}
	return e.Manage(ctx, who, engine.WriteOverhead, func(b *engine.Batch) error { return revokeUnused(b, i) })
}

func revokeUnused(b *engine.Batch, i engine.Invitation) error {
	used, err := b.Tx.InviteUsed(i.ID)
	if err != nil {
		return err
	}
	if used {
		return &engine.Error{Code: engine.CodeConflict, Message: "the invite has been used"}
	}
	return revoke(b, i.ID, i.ExpiresAt)
}

func revoke(b *engine.Batch, id engine.ID, expires engine.Time) error {
	if revoked, err := b.Tx.TokenRevoked(id); err != nil || revoked {
		return err
	}
	return b.Append(&engine.Event{Kind: engine.KindTokenRevoked, Payload: &engine.TokenRevoked{Token: id, Expires: expires}})
}

func isOpen(e *engine.Engine, i engine.Invitation) bool {
	return !i.Used && !i.Revoked && e.Now().Before(i.ExpiresAt.Std())
}
