package cluster

import (
	"errors"
	"log/slog"
	"net"
	"net/netip"
	"sync"
	"sync/atomic"
	"time"

	"github.com/klatch-chat/klatch/internal/lib/ratelimit"
)

const (
	// maxLoggedRefusals bounds the table of logged refusals. When the table is full it is
	// cleared.
	maxLoggedRefusals = 1024
	// The first refusals are logged at once, later ones at most once a minute.
	refusalBurst = 10
	refusalPause = time.Minute
)

// These are the reasons for refusals besides those of the handshake.
var (
	errTooManyHandshakes = errors.New("too many unfinished handshakes")
	errBadPacket         = errors.New("sent a packet that is not encrypted with our cluster key")
)

var refusalReasons = []error{ErrWrongKey, ErrNotKlatch, errSilent, errBrokeOff, errTooManyHandshakes, errBadPacket}

type refusal struct {
	host   netip.Addr
	reason error
}

// refusals counts refused connections and packets. It logs each host and reason once, at a
// bounded rate.
type refusals struct {
	logger *slog.Logger
	now    func() time.Time
	count  atomic.Uint64

	mu     sync.Mutex
	logged map[refusal]struct{}
	lines  int       // logged so far
	next   time.Time // no line before, once the burst is spent
}

func newRefusals(logger *slog.Logger, now func() time.Time) *refusals {
	return &refusals{logger: logger, now: now, logged: map[refusal]struct{}{}}
}

// add counts a refusal, and logs it if it is new.
func (r *refusals) add(host netip.Addr, err error) {
	total := r.count.Add(1)
	reason := refusalReason(err)
	if r.shouldLog(refusal{host, reason}) {
		r.logger.Warn("cluster: refused an unauthenticated connection", "host", host, "reason", reason, "refused", total)
	}
}

// refusalReason strips ports and details, which strangers could vary without end.
func refusalReason(err error) error {
	for _, reason := range refusalReasons {
		if errors.Is(err, reason) {
			return reason
		}
	}
	return errBrokeOff
}

// shouldLog reports whether to log a refusal. One that the rate limit suppresses is not
// remembered, so that it may be logged next time.
func (r *refusals) shouldLog(x refusal) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	if _, known := r.logged[x]; known {
		return false
	}
	now := r.now()
	if r.lines >= refusalBurst && now.Before(r.next) {
		return false
	}
	if len(r.logged) == maxLoggedRefusals {
		clear(r.logged)
	}
	r.logged[x] = struct{}{}
	r.lines++
	r.next = now.Add(refusalPause)
	return true
}

// hostOf returns the host behind an address. IPv6 addresses count by /64 network, because a
// stranger may own a whole one.
func hostOf(a net.Addr) netip.Addr {
	tcp, ok := a.(*net.TCPAddr)
	if !ok {
		return netip.Addr{}
	}
	return hostOfIP(tcp.AddrPort().Addr())
}

func hostOfIP(ip netip.Addr) netip.Addr {
	if ip = ip.Unmap().WithZone(""); ip.IsLoopback() {
		return ip
	}
	return ratelimit.ClientNetwork(ip).Addr()
}
