package newcomers

import (
	"context"
	"fmt"
	"net/netip"
	"strconv"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
	"github.com/klatch-chat/klatch/internal/lifecycle"
)

// The network from which a newcomer has registered is kept for a day, so that a moderator can ban it for
// another. Both records are secret, so exports leave them out, and the erasure after their removal takes them
// off the disk. No operation returns them. The ban refuses only registrations of strangers.

const networkLifetime = 24 * time.Hour // of both records

// The key of both types is the newcomer.
var (
	networks    = engine.RecordType[string]{Name: "server.newcomer-network", Owner: lifecycle.Server, Key: lifecycle.Key{lifecycle.WeakUser}, Secret: true}
	networkBans = engine.RecordType[networkBan]{Name: "server.newcomer-network-ban", Owner: lifecycle.Server, Key: lifecycle.Key{lifecycle.WeakUser}, Secret: true}
)

type networkBan struct {
	Network string      `json:"network"`
	Until   engine.Time `json:"until"`
}

// networkBanEnds caches the end of each network's ban, which may have passed.
var networkBanEnds = engine.Derived[map[string]engine.Time]{Build: func(e *engine.Engine, _ engine.ID, marks *engine.Marks) (map[string]engine.Time, error) {
	marks.Add(e, networkBans.Subject())
	bans, err := networkBans.List(e.Store(), engine.OfServer)
	if err != nil {
		return nil, err
	}
	ends := map[string]engine.Time{}
	for _, ban := range bans {
		ends[ban.Value.Network] = max(ends[ban.Value.Network], ban.Value.Until)
	}
	return ends, nil
}}

// NetworkOf returns what counts as one network for registrations: an IPv4 address, or a /48 of IPv6, which a
// single customer may have (RFC 6177). It returns the zero Prefix for the zero Addr.
func NetworkOf(a netip.Addr) netip.Prefix {
	a = a.Unmap().WithZone("")
	bits := 32
	if a.Is6() {
		bits = 48
	}
	network, _ := a.Prefix(bits) // fails for the zero Addr only
	return network
}

// AdmitStranger refuses a stranger's registration during the pause, or from a banned network.
func AdmitStranger(e *engine.Engine, from netip.Addr) error {
	paused, err := e.NewcomerPause(e.Store())
	if err != nil {
		return err
	}
	if paused > 0 {
		return RegistrationRefusal("paused", "a moderator has paused registrations", paused)
	}
	ends, err := networkBanEnds.Get(e, engine.ID{})
	if err != nil {
		return err
	}
	banned := ends[NetworkOf(from).String()].Std().Sub(e.Now())
	if banned > 0 {
		return RegistrationRefusal("network_banned", "registrations from your network are closed because of spam", banned)
	}
	return nil
}

// RegistrationRefusal returns an error with a code for the field registration. Clients do not repeat the request.
func RegistrationRefusal(code, cause string, wait time.Duration) error {
	return &engine.Error{
		Code: engine.CodeForbidden, RetryAfter: wait, Fields: []engine.FieldError{{Field: "registration", Code: code}},
		Message: fmt.Sprintf("%s: try again in %s, or ask for a personal invitation", cause, engine.Roughly(wait)),
	}
}

// RememberNetwork keeps the network of an account that has just registered, if it is a newcomer.
func RememberNetwork(ctx context.Context, e *engine.Engine, user engine.ID, from netip.Addr) error {
	probation, err := e.ProbationOf(e.Store(), user)
	if err != nil || !probation.Active {
		return err
	}
	_, err = e.Update(ctx, func(u *engine.Update) error {
		return networks.Set(u, engine.OfServer, user.String(), NetworkOf(from).String())
	})
	return err
}

// banNetworks bans the known networks of some users, and returns their number. It spares the caller's own: a
// proxy that leaves no trace would be everybody's.
func banNetworks(ctx context.Context, c *feature.Call, users []engine.ID) (int, error) {
	own := NetworkOf(c.Browser).String()
	userOf := map[string]engine.ID{}
	for _, user := range users {
		network, found, err := networks.Get(c.Engine.Store(), engine.OfServer, user.String())
		if err != nil {
			return 0, err
		}
		if found && network != own {
			userOf[network] = user
		}
	}
	if len(userOf) == 0 {
		return 0, nil
	}

	entry := &engine.AuditEntry{Action: "ban_newcomer_networks", By: c.Who.User, Users: users, Details: map[string]string{"networks": strconv.Itoa(len(userOf))}}
	until := timeAfter(c.Engine, networkLifetime)
	err := c.Update(engine.WithAudit(ctx, entry), func(u *engine.Update) error {
		for network, user := range userOf {
			if err := networkBans.Set(u, engine.OfServer, user.String(), networkBan{Network: network, Until: until}); err != nil {
				return err
			}
		}
		return nil
	})
	if err != nil {
		return 0, err
	}
	return len(userOf), nil
}

func unbanNetworks(ctx context.Context, c *feature.Call, _ feature.None) (NewcomerStatus, error) {
	bans, err := networkBans.List(c.Engine.Store(), engine.OfServer)
	if err != nil {
		return NewcomerStatus{}, err
	}
	return changeStatus(ctx, c, func(b *engine.Batch) error {
		for _, ban := range bans {
			if err := networkBans.RemoveIn(b, engine.OfServer, ban.Key); err != nil {
				return err
			}
		}
		return nil
	})
}
