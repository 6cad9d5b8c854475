package origin

import (
	"cmp"
	"context"
	"net/http"
	"net/url"
	"strings"
)

type publicKey struct{}

// WithPublic returns a request for which Public returns public, unless the request shows that a
// browser uses another address of the server. public has a scheme and a host, as browsers
// write them.
//
// Host alone cannot tell: a proxy may replace it with the node's address, and add nothing. So a
// request counts as direct only if the page that sent it, by Origin or else Referer, is at Host.
// Browsers send Origin with every POST, so they always show it when they sign in.
func WithPublic(r *http.Request, public *url.URL) *http.Request {
	from := r.Header.Get("Origin")
	from = cmp.Or(from, r.Referer())
	page, err := url.Parse(from)
	if err == nil && strings.EqualFold(page.Host, r.Host) && page.Host != "" && (page.Scheme != public.Scheme || page.Host != public.Host) {
		return r
	}
	return r.WithContext(context.WithValue(r.Context(), publicKey{}, public))
}

// Public returns the server's public origin if a request counts as sent there; otherwise nil.
func Public(r *http.Request) *url.URL {
	public, _ := r.Context().Value(publicKey{}).(*url.URL)
	return public
}
