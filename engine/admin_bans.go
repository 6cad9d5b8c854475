package engine

import (
	"context"
	"errors"
	"net/netip"
)

const (
	maxBans        = 10_000 // of users, and of networks
	maxBanReason   = 200    // bytes
	expiredRemoved = 16     // expired bans that the next new ban removes
)

// ParseNetwork parses the network of a ban as people write it: an address or a prefix.
// A Ban names the network by the String of the result.
func ParseNetwork(s string) (netip.Prefix, error) { return parseNetwork(s) }

// Bans lists the bans in force: users in order of ID, then networks. The ban of a deleted account
// has no reason: an erasure removes that from the store, but not from the bans in memory.
func (e *Engine) Bans(who *Identity) ([]Ban, error) {
	if err := e.administers(who); err != nil {
		return nil, err
	}
	list := e.bans.list()
	for i, ban := range list {
		if ban.User.IsZero() || ban.Reason == "" {
			continue
		}
		st, err := e.store.Standing(ban.User)
		if ignoreNotFound(err) != nil {
			return nil, err
		}
		if st.Deleted {
			list[i].Reason = ""
		}
	}
	return list, nil
}

// AddressBan returns the ban of an address, from memory. For loopback and trusted proxies
// only a ban of exactly that address counts.
func (e *Engine) AddressBan(a netip.Addr) (Ban, bool) { return e.bans.ofAddress(a) }

// AdmitAddress returns an error with CodeForbidden for a banned address.
func (e *Engine) AdmitAddress(a netip.Addr) error {
	if ban, ok := e.bans.ofAddress(a); ok {
		return ban.refusal("this address")
	}
	return nil
}

// admits is AdmitAddress for the address of a connection.
func (e *Engine) admits(c Conn) error { return e.AdmitAddress(addressOf(c)) }

func addressOf(c Conn) netip.Addr {
	if l, ok := c.(Located); ok {
		return l.Address()
	}
	return netip.Addr{}
}

// Ban refuses a user or a network on every node, and permanently ends the tokens of the
// user. It replaces an earlier ban of the same user or network. There can be maxBans of
// users and as many of networks; nodes without contact each apply that limit on their own.
func (e *Engine) Ban(ctx context.Context, who *Identity, ban Ban) (Receipt, error) {
	err := e.administers(who)
	if err == nil {
		ban, err = e.banSubject(ban)
	}
	if err == nil {
		err = checkText("reason", ban.Reason, 0, maxBanReason)
	}
	if err == nil && !ban.holds(e.now()) {
		err = invalidField("until", "malformed", "until must be in the future")
	}
	if err != nil {
		return Receipt{}, err
	}
	return e.manage(ctx, who, writeOverhead, func(b *batch) error {
		if err := b.mayBan(who, ban.User); err != nil {
			return err
		}
		ended := e.bans.ended(expiredRemoved)
		known, err := b.banned(ban)
		if err != nil {
			return err
		}
		if !known && len(ended) == 0 && e.bans.full(ban) {
			return errTooManyBans
		}
		for _, old := range ended {
			if err := b.setBan(who, old, true); err != nil {
				return err
			}
		}
		if err := b.setBan(who, ban, false); err != nil || ban.User.IsZero() {
			return err
		}
		return b.endTokens(ban.User)
	})
}

// Unban lifts a ban of a user or a network before it expires.
func (e *Engine) Unban(ctx context.Context, who *Identity, ban Ban) (Receipt, error) {
	err := e.administers(who)
	if err == nil {
		ban, err = e.banSubject(ban)
	}
	if err != nil {
		return Receipt{}, err
	}
	return e.manage(ctx, who, writeOverhead, func(b *batch) error {
		known, err := b.banned(ban)
		if err == nil && !known {
			err = ErrNotFound
		}
		if err != nil {
			return err
		}
		return b.setBan(who, ban, true)
	})
}

// banSubject checks which user or network a ban names, and normalises the network.
func (e *Engine) banSubject(ban Ban) (Ban, error) {
	if ban.User.IsZero() == (ban.Network == "") {
		return ban, invalidField("user", "required", "specify either a user or a network")
	}
	if ban.Network == "" {
		_, err := e.store.User(ban.User)
		return ban, err
	}
	p, err := parseNetwork(ban.Network)
	ban.Network = p.String()
	return ban, err
}

// mayBan prevents administrators from banning each other: somebody must take the role away
// first.
func (b *batch) mayBan(who *Identity, user ID) error {
	if user.IsZero() || who.Operator {
		return nil
	}
	u, err := b.tx.User(user)
	if err == nil && u.Admin() {
		err = &Error{Code: CodeConflict, Message: "an administrator cannot be banned; take the role away first"}
	}
	return err
}

// banned reports whether there is a ban, expired or not. It may not see a ban of the same
// batch; then the later of the two counts.
func (b *batch) banned(subject Ban) (bool, error) {
	_, err := b.k.store.BanOf(subject)
	if errors.Is(err, ErrNotFound) {
		return false, nil
	}
	return err == nil, err
}

func (b *batch) setBan(who *Identity, ban Ban, lifted bool) error {
	if lifted {
		ban.Reason, ban.Until = "", 0
		if err := purgeJobs.remove(b, ofServer, ban.User.String()); err != nil {
			return err
		}
	}
	ev := &Event{Kind: KindUserBanned, User: ban.User, Payload: &UserBanned{Reason: ban.Reason, Until: ban.Until, Lifted: lifted, By: who.User}}
	if ban.Network != "" {
		ev.Kind = KindNetBanned
		ev.Payload = &NetBanned{Network: ban.Network, Reason: ban.Reason, Until: ban.Until, Lifted: lifted, By: who.User}
	}
	return b.append(ev)
}

// noteBan updates the bans in memory after a durable event. It must not fail: if the disk
// cannot be read, it applies the event itself, which holds until the next start.
func (e *Engine) noteBan(c committed) {
	var said Ban
	lifted := false
	switch p := c.Payload.(type) {
	case *UserBanned:
		said, lifted = Ban{User: c.User, Reason: p.Reason, CreatedAt: c.Stamp.Time(), Until: p.Until, By: p.By}, p.Lifted
	case *NetBanned:
		said, lifted = Ban{Network: p.Network, Reason: p.Reason, CreatedAt: c.Stamp.Time(), Until: p.Until, By: p.By}, p.Lifted
	default:
		return
	}
	switch now, err := e.store.BanOf(said); {
	case err == nil:
		said, lifted = now, false
	case errors.Is(err, ErrNotFound):
		lifted = true
	default:
		e.log.Warn("could not read a ban back; using its event", "err", err)
	}
	if lifted {
		e.bans.lift(said)
	} else {
		e.bans.set(said)
	}
}
