// Package cookie names the cookies that klatch's page uses.
//
// Browsers send the cookies of a host name to every port of it (RFC 6265, section 8.5). So
// where the URL has a port, the name of a cookie has it too: two servers on one host then
// do not replace each other's. The port is that of the public URL, which is the same for
// all nodes behind one load balancer; without one, that of the Host header.
package cookie

import (
	"net"
	"net/http"
	"slices"
	"strconv"

	"github.com/klatch-chat/klatch/engine/internal/origin"
)

// The names of the cookies where the URL has no port.
const (
	Session = "klatch_session"
	After   = "klatch_after"
)

// Name returns the name of a cookie for the host that a request names.
func Name(name, host string) string {
	if _, port, err := net.SplitHostPort(host); err == nil {
		if n, err := strconv.ParseUint(port, 10, 16); err == nil {
			return name + "_" + strconv.FormatUint(n, 10)
		}
	}
	return name
}

// Names returns the names that a cookie may have in a request. The first is the one to set.
// The second is that of a browser which has signed in at the node's own address instead of the
// public URL. Not all its requests show that: see [origin.WithPublic].
func Names(r *http.Request, name string) []string {
	direct := Name(name, r.Host)
	public := origin.Public(r)
	if public == nil {
		return []string{direct}
	}
	return slices.Compact([]string{Name(name, public.Host), direct})
}

// Find returns the cookie of a request that has the first of its Names.
func Find(r *http.Request, name string) (*http.Cookie, error) {
	if len(r.Header["Cookie"]) == 0 {
		return nil, http.ErrNoCookie
	}
	for _, name := range Names(r, name) {
		if c, err := r.Cookie(name); err == nil {
			return c, nil
		}
	}
	return nil, http.ErrNoCookie
}
