package api

import (
	"net/http"
	"strings"

	"github.com/klatch-chat/klatch/engine/internal/cookie"
	"github.com/klatch-chat/klatch/engine/internal/origin"
)

// credentials returns the token of a request. A bearer token that is wrong or empty is not
// replaced by the cookie. Other schemes are ignored: they are for a proxy, such as Basic.
func credentials(r *http.Request) (token string, fromCookie bool) {
	if scheme, token, _ := strings.Cut(r.Header.Get("Authorization"), " "); strings.EqualFold(scheme, "Bearer") {
		return strings.TrimSpace(token), false
	}
	if c, err := cookie.Find(r, sessionCookie); err == nil {
		return c.Value, true
	}
	return "", false
}

// browserSignedInAtProxy reports whether a browser sends credentials of another scheme than ours.
// It would take our 401 for their refusal, forget them, and ask its user for the proxy's password
// again. So it gets 403, with the same code. Programs keep their 401.
func browserSignedInAtProxy(r *http.Request) bool {
	scheme, _, _ := strings.Cut(r.Header.Get("Authorization"), " ")
	return scheme != "" && !strings.EqualFold(scheme, "Bearer") && (r.Header.Get("Sec-Fetch-Site") != "" || r.Referer() != "")
}

// sameOrigin reports whether a request shows that a page of this host sent it. It matters
// only for requests that rely on the cookie, which a browser also adds to requests from
// other sites' pages. Signing in needs no cookie. Only the origins that CORS allows can send
// its JSON, and they receive no cookie.
func sameOrigin(r *http.Request) bool {
	if len(r.Header.Values("Origin")) == 0 && r.Header.Get("Sec-Fetch-Site") == "none" {
		return true // the user's own doing, such as a typed address
	}
	return origin.Same(r)
}
