package api

import (
	"net/http"
	"net/netip"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/lib/ratelimit"
)

// addressQuota is a quota for each ratelimit.Client, below the ceiling of its network.
type addressQuota struct {
	own     quota[ratelimit.Client]
	ceiling quota[netip.Prefix]
}

func newAddressQuota(name string, r ratelimit.Rate, now func() time.Time) addressQuota {
	shared := ratelimit.Rate{PerSecond: ratelimit.SharedFactor * r.PerSecond, Burst: ratelimit.SharedFactor * max(1, r.Burst)}
	return addressQuota{
		own:     newQuota(name, ratelimit.NewLimiter[ratelimit.Client](r, now)),
		ceiling: newQuota(name, ratelimit.NewLimiter[netip.Prefix](shared, now)),
	}
}

// take takes a token for a request, and adds what is left to the response's header, unless that is nil.
//
// The ceiling comes first, so that invented addresses cannot push others' buckets out of memory faster than
// its rate. A request that its own bucket refuses costs the others nothing.
func (q *addressQuota) take(h http.Header, from *requestInfo) error {
	return q.takeAs(h, from.client, from.limitedAs())
}

// takeAs is take for a peer whose networks the caller has chosen.
func (q *addressQuota) takeAs(h http.Header, peer netip.Addr, client ratelimit.Client) error {
	if !ratelimit.IsPrivate(peer) {
		return q.own.take(h, client)
	}
	if err := q.ceiling.take(h, client.Network); err != nil {
		return &engine.Error{Code: engine.CodeRateLimited, RetryAfter: engine.AsError(err).RetryAfter,
			Message: "too many requests through one proxy: try again later, or ask the operator to add it to --trusted-proxies"}
	}
	if err := q.own.take(h, client); err != nil {
		q.ceiling.limiter.Refund(client.Network)
		return err
	}
	return nil
}

func (q *addressQuota) refused() uint64 { return q.own.limiter.Refused() + q.ceiling.limiter.Refused() }

func (t *requestInfo) limitedAs() ratelimit.Client {
	return ratelimit.Client{Network: ratelimit.ClientNetwork(t.client), Forwarded: ratelimit.ClientNetwork(t.forwarded)}
}

// LimitedAs returns what limits by address count a request as, for the handlers Realtime and SocketIO.
func LimitedAs(r *http.Request) ratelimit.Client {
	if t, ok := r.Context().Value(requestInfoKey{}).(*requestInfo); ok {
		return t.limitedAs()
	}
	peer, _ := netip.ParseAddrPort(r.RemoteAddr) // the zero AddrPort after an error
	return ratelimit.Client{Network: ratelimit.ClientNetwork(peer.Addr())}
}
