package api

import (
	"net/http"
	"net/netip"
	"slices"

	"github.com/klatch-chat/klatch/engine"
)

// newBan is a ban of either a user or a network.
type newBan struct {
	User    string       `json:"user,omitempty" schema:"Ref"`
	Network string       `json:"network,omitempty"`                                     // an address, or one with a prefix length
	Reason  string       `json:"reason,omitempty"`                                      // shown to the user
	Until   *engine.Time `json:"until,omitempty" schema:"type=string,format=date-time"` // the end; absent if the ban is permanent
}

func (s *server) listBans(r *request) (reply, error) {
	items, err := s.engine.Bans(r.who)
	return reply{status: http.StatusOK, body: banList(newList(items, ""))}, err
}

func (s *server) addBan(r *request) (reply, error) {
	b, err := decode[newBan](r)
	if err != nil {
		return reply{}, err
	}
	ban, err := s.banned(b.User, b.Network)
	if err != nil {
		return reply{}, unknownIn("user", err)
	}
	if _, inPage := credentials(r.Request); inPage && coversClient(r, ban.Network) {
		return reply{}, &engine.Error{Code: engine.CodeConflict, Fields: []engine.FieldError{{Field: "network", Code: "own"}},
			Message: "this would ban your own address, and you could not lift the ban here: ban the account instead, or use klatch admin ban add"}
	}
	ban.Reason = b.Reason
	if ban.Until, err = givenTime("until", b.Until); err != nil {
		return reply{}, err
	}
	receipt, err := s.engine.Ban(r.Context(), r.who, ban)
	if err != nil {
		return reply{}, err
	}
	made, err := s.banAsMade(r.who, ban)
	return wrote(http.StatusCreated, made, receipt, err)
}

// coversClient reports whether a ban of a network would refuse the sender of a request.
func coversClient(r *request, network string) bool {
	p, err := netip.ParsePrefix(network)
	client := r.requestInfo.client.Unmap().WithZone("")
	return err == nil && p.Contains(client) && (p.IsSingleIP() || !client.IsLoopback())
}

func (s *server) removeBan(r *request) (reply, error) {
	q, err := r.parameters()
	if err != nil {
		return reply{}, err
	}
	ban, err := s.banned(q.Get("user"), q.Get("network"))
	if err != nil {
		return reply{}, err
	}
	return done(s.engine.Unban(r.Context(), r.who, ban))
}

// banned parses which user or network a ban names.
func (s *server) banned(user, network string) (ban engine.Ban, err error) {
	if (user == "") == (network == "") {
		return ban, fieldError("user", "required", "specify either a user or a network")
	}
	if network != "" {
		p, err := engine.ParseNetwork(network)
		return engine.Ban{Network: p.String()}, err
	}
	u, err := s.engine.FindUser(user)
	ban.User = u.ID
	return ban, err
}

// banAsMade returns a ban as the list contains it now.
func (s *server) banAsMade(who *engine.Identity, b engine.Ban) (engine.Ban, error) {
	all, err := s.engine.Bans(who)
	if err != nil {
		return b, err
	}
	i := slices.IndexFunc(all, func(x engine.Ban) bool { return x.User == b.User && x.Network == b.Network })
	if i < 0 {
		return b, engine.ErrNotFound // lifted in the meantime
	}
	return all[i], nil
}
