package api

import (
	"cmp"
	"net/http"
	"net/netip"
	"strings"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/accounts"
	"github.com/klatch-chat/klatch/internal/features/newcomers"
	"github.com/klatch-chat/klatch/internal/lib/ratelimit"
	"github.com/klatch-chat/klatch/internal/lib/turns"
)

// strangerAccountRate bounds the accounts that strangers create from one network. It admits a classroom behind
// one address at once, and another an hour later. Failed attempts do not count.
var strangerAccountRate = ratelimit.Rate{PerSecond: 1.0 / 120, Burst: 50}

// registration is a new account.
type registration struct {
	Username    string `json:"username" schema:"Name"`
	Password    string `json:"password" schema:"minLength=8,maxLength=256"`
	DisplayName string `json:"display_name,omitempty" schema:"maxLength=100"`
	Invite      string `json:"invite,omitempty"` // required where registration is by invite
}

func (s *server) register(r *request, b registration) (reply, error) {
	from := r.requestInfo
	address := cmp.Or(from.forwarded, from.client)
	u, token, receipt, err := accounts.Register(turns.As(r.Context(), from.limitedAs()), s.engine, accounts.Registering{
		Username: b.Username, Password: b.Password, DisplayName: b.DisplayName, Invite: b.Invite, Agent: r.UserAgent(),
		Stranger: s.mayBeStranger(r.Request),
		AdmitStranger: func() error {
			if err := newcomers.AdmitStranger(s.engine, address); err != nil {
				return err
			}
			return s.limits().takeStrangerAccount(from)
		},
	})
	if err != nil {
		return reply{}, err
	}
	if isClientsOwn(address, r.Header) {
		if err := newcomers.RememberNetwork(r.Context(), s.engine, u.ID, address); err != nil { // the account exists, so its owner needs the token
			s.Logger.WarnContext(r.Context(), "could not keep the network of a newcomer, so it cannot be banned with them", "err", err)
		}
	}
	return reply{status: http.StatusCreated, body: signedIn{u, token}, receipt: receipt, signIn: token}, nil
}

// takeStrangerAccount counts an account against its network.
func (l *limits) takeStrangerAccount(from *requestInfo) error {
	client := ratelimit.Client{Network: newcomers.NetworkOf(from.client), Forwarded: newcomers.NetworkOf(from.forwarded)}
	err := l.strangerAccounts.takeAs(nil, from.client, client)
	if err != nil {
		return newcomers.RegistrationRefusal("network_limit", "too many accounts were created from your network", engine.AsError(err).RetryAfter)
	}
	return nil
}

// isClientsOwn reports whether an address is public, and forwards nobody else: its ban would not hit a proxy.
func isClientsOwn(address netip.Addr, h http.Header) bool {
	if !address.IsValid() || ratelimit.IsPrivate(address) {
		return false
	}
	chain := h.Get("X-Forwarded-For")
	if chain == "" {
		return true
	}
	first, _, _ := strings.Cut(chain, ",")
	origin, err := parseHop(strings.TrimSpace(first))
	return err == nil && origin == address
}
