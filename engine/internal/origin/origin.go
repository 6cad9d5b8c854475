// Package origin decides whether a page of this server sent a request, so that its cookie
// may count.
package origin

import (
	"log/slog"
	"net/http"
	"net/url"
	"strings"
	"sync"
)

// Same reports whether a browser shows that a page of this server sent a request. Browsers
// set Sec-Fetch-Site themselves, and pages cannot change it. It comes first, because a proxy
// that does not pass on Host makes Origin name another host (net/http's
// CrossOriginProtection has the same order). Browsers send it only to https and to localhost,
// and Chromium not with WebSockets. Then Origin must be the public origin, or name Host.
func Same(r *http.Request) bool {
	if r.Header.Get("Sec-Fetch-Site") == "same-origin" {
		return true
	}
	origins := r.Header.Values("Origin")
	if len(origins) != 1 {
		return false
	}
	if public := Public(r); public != nil && origins[0] == public.Scheme+"://"+public.Host {
		return true
	}
	u, err := url.Parse(origins[0])
	return err == nil && u.Host != "" && strings.EqualFold(u.Host, r.Host)
}

// mostLogged bounds the log lines, as clients choose both headers.
const mostLogged = 16

// Log logs refused origins. The zero value is ready to use.
type Log struct {
	mu   sync.Mutex
	seen map[[2]string]bool
}

// Refused logs the Origin and Host of a request, once for each pair.
func (l *Log) Refused(log *slog.Logger, r *http.Request) {
	origin := r.Header.Get("Origin")
	if origin == "" {
		return
	}
	pair := [2]string{strings.Clone(origin), strings.Clone(r.Host)}
	l.mu.Lock()
	known := l.seen[pair] || len(l.seen) == mostLogged
	if !known {
		if l.seen == nil {
			l.seen = map[[2]string]bool{}
		}
		l.seen[pair] = true
	}
	l.mu.Unlock()
	if !known {
		log.Warn("cookie ignored: Origin is not this host", "origin", pair[0], "host", pair[1],
			"remedy", "if origin is the address of this chat, set --public-url to it")
	}
}
