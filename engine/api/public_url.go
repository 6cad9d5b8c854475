package api

import (
	"cmp"
	"fmt"
	"net/http"
	"net/url"
	"strings"

	"github.com/klatch-chat/klatch/engine/internal/origin"
	"github.com/klatch-chat/klatch/internal/lib/weborigin"
)

// Config.PublicURL decides the origin check, the names of cookies, their Secure attribute and the
// redirect URI, whatever a proxy does to Host and whether or not it adds forwarding headers. A
// browser that uses another address of the node is treated as if there were no public URL: see
// origin.WithPublic.

// parsePublicURL returns the scheme, host and path of Config.PublicURL; nil if it is empty.
func parsePublicURL(text string) (*url.URL, error) {
	if text == "" {
		return nil, nil
	}
	u, err := url.Parse(text)
	if err != nil || u.Scheme != "http" && u.Scheme != "https" {
		return nil, fmt.Errorf("api: PublicURL is %q: it must begin with http:// or https://", text)
	}
	normal, err := weborigin.Of(u)
	if err != nil {
		return nil, fmt.Errorf("api: PublicURL is %q: %w", text, err)
	}
	return &url.URL{Scheme: u.Scheme, Host: strings.TrimPrefix(normal, u.Scheme+"://"), Path: strings.TrimRight(u.Path, "/")}, nil
}

// pageURL returns the address of the page as the browser knows it, without a slash at the end.
// base is the path of the request's cookies.
func pageURL(r *http.Request, base string) *url.URL {
	u := &url.URL{Scheme: "http", Host: r.Host}
	if infoOf(r).secure {
		u.Scheme = "https"
	}
	if public := origin.Public(r); public != nil {
		*u = *public
	}
	u.Path = cmp.Or(u.Path, strings.TrimSuffix(base, "/"))
	return u
}

// PageURL implements feature.Client.
func (r *request) PageURL() *url.URL {
	base := r.requestInfo.basePath
	if sent, err := url.ParseRequestURI(r.RequestURI); err == nil && base == "" {
		if prefix, found := strings.CutSuffix(sent.Path, r.URL.Path); found { // removed by http.StripPrefix
			base = prefix
		}
	}
	return pageURL(r.Request, base)
}

// callbackOf returns the address of providerEnd as the browser knows it.
func callbackOf(r *http.Request, base string) string { return pageURL(r, base).String() + providerEnd }

// sentToPublicURL redirects a browser that starts a sign-in at the provider from another address
// than the public one, and reports whether it did. The provider sends it back to the public
// address, where it needs the cookie of the start.
func (s *server) sentToPublicURL(w http.ResponseWriter, r *http.Request) bool {
	if s.public == nil || s.Provider == nil || r.Method != http.MethodGet || r.URL.Path != providerStart || origin.Public(r) != nil {
		return false
	}
	infoOf(r).route = providerStart
	to := *s.public
	to.Path = cmp.Or(to.Path, strings.TrimSuffix(s.cookiePath(r), "/"))
	to.Path, to.RawQuery = to.Path+providerStart, r.URL.RawQuery
	w.Header().Set("Referrer-Policy", "no-referrer") // or the next request would count as direct too
	w.Header().Set("Location", to.String())
	w.WriteHeader(http.StatusSeeOther)
	return true
}
