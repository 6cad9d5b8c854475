package engine

import (
	"context"
	"fmt"
	"time"
)

const (
	inviteLifetime    = 7 * 24 * time.Hour
	maxInviteLifetime = 365 * 24 * time.Hour
	maxInviteNote     = 200 // bytes
	maxInviteUses     = 1000
	invitationsListed = 1000 // the newest
)

// InviteCounter is an optional interface of Store and Tx. Without it an invite is for one person.
type InviteCounter interface {
	// InviteUses counts the accounts that were made with an invite for several people.
	InviteUses(invite ID) (int, error)
}

// Invitation is an invitation, without its token.
type Invitation struct {
	ID        ID     `json:"id"`
	Admin     bool   `json:"admin"` // the account becomes an administrator
	Note      string `json:"note"`
	CreatedAt Time   `json:"created_at"`
	ExpiresAt Time   `json:"expires_at"`
	By        ID     `json:"by,omitzero"` // the administrator who created it; absent if the operator did
	Used      bool   `json:"used"`        // as many people as may use it have done so
	Revoked   bool   `json:"revoked"`

	Uses  int `json:"uses,omitempty" schema:"minimum=2"`  // how many people may use it; absent: one
	Taken int `json:"taken,omitempty" schema:"minimum=1"` // how many of several people have used it; absent: none

	Code string `json:"-"` // a short form of the token; only in the result of Invite
}

// NewInvite describes an invite to make.
type NewInvite struct {
	Admin    bool // the account becomes an administrator
	Note     string
	Lifetime time.Duration // 0: a week
	Uses     int           // how many people may use it; 0: one
}

// MakeInvite is Invite for one person.
func (e *Engine) MakeInvite(ctx context.Context, who *Identity, admin bool, note string, lifetime time.Duration) (token string, i Invitation, r Receipt, err error) {
	return e.Invite(ctx, who, NewInvite{Admin: admin, Note: note, Lifetime: lifetime})
}

// Invite returns a token with which people may register. It is valid only while the
// administrator who made it has that role.
func (e *Engine) Invite(ctx context.Context, who *Identity, n NewInvite) (token string, i Invitation, r Receipt, err error) {
	if err := e.administers(who); err != nil {
		return "", i, r, err
	}
	if n.Lifetime == 0 {
		n.Lifetime = inviteLifetime
	}
	if n.Uses == 0 {
		n.Uses = 1
	}
	if err := n.check(); err != nil {
		return "", i, r, err
	}
	c := claims{Use: useInvite, Admin: n.Admin, Expires: e.now().Add(n.Lifetime).UTC()}
	if n.Uses > 1 {
		c.Uses = n.Uses
	}
	code := newInviteCode()
	r, err = e.manage(ctx, who, writeOverhead, func(b *batch) error {
		c.ID = b.id(b.stamp())
		expires := Time(c.Expires.UnixMilli())
		ev := &Event{Kind: KindInvited, Payload: &Invited{Invite: c.ID, Expires: expires, Admin: n.Admin, Note: n.Note, By: who.User}}
		if n.Uses > 1 {
			ev = &Event{Kind: KindGroupInvited, Payload: &GroupInvited{Invite: c.ID, Expires: expires, Uses: n.Uses, Note: n.Note, By: who.User}}
		}
		if err := b.append(ev); err != nil {
			return err
		}
		return inviteCodes.set(b, ofServer, inviteCodeKey(code), c.ID)
	})
	if err == nil {
		i, err = e.store.Invitation(c.ID)
	}
	if err != nil {
		return "", i, r, err
	}
	i.Code = code
	return e.signToken(c), i, r, nil
}

func (n *NewInvite) check() error {
	switch {
	case n.Lifetime < 0 || n.Lifetime > maxInviteLifetime:
		return invalidField("expires_in_s", "malformed", "an invite can be valid for at most a year")
	case n.Uses < 0 || n.Uses > maxInviteUses:
		return invalidField("uses", "malformed", fmt.Sprintf("an invite can be for 1 to %d people", maxInviteUses))
	case n.Uses > 1 && n.Admin:
		return invalidField("uses", "malformed", "an invite for an administrator is for one person")
	}
	return checkText("note", n.Note, 0, maxInviteNote)
}

// inviteSpent reports whether as many people as may use an invite have done so. Nodes without
// contact may each let the last ones in.
func inviteSpent(s Secrets, c claims) (bool, error) {
	used, err := s.InviteUsed(c.ID)
	counter, ok := s.(InviteCounter)
	if err != nil || c.Uses < 2 || !ok {
		return used, err
	}
	n, err := counter.InviteUses(c.ID)
	if used { // on a node of an earlier version
		n++
	}
	return n >= c.Uses, err
}

// Invites lists the newest invitations, newest first, without the first administrator's.
func (e *Engine) Invites(who *Identity) ([]Invitation, error) {
	if err := e.administers(who); err != nil {
		return nil, err
	}
	return e.store.Invitations(invitationsListed)
}

// RevokeInvite revokes an unused invite on every node.
func (e *Engine) RevokeInvite(ctx context.Context, who *Identity, id ID) (Receipt, error) {
	if err := e.administers(who); err != nil {
		return Receipt{}, err
	}
	i, err := e.store.Invitation(id)
	if err != nil {
		return Receipt{}, err
	}
	return e.manage(ctx, who, writeOverhead, func(b *batch) error {
		used, err := b.tx.InviteUsed(id)
		if err == nil && used {
			err = &Error{Code: CodeConflict, Message: "the invite has been used"}
		}
		if err != nil {
			return err
		}
		if revoked, err := b.tx.TokenRevoked(id); err != nil || revoked {
			return err
		}
		return b.revoke(ID{}, id, i.ExpiresAt)
	})
}
