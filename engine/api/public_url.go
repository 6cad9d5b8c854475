package api

import (
	"net/http"
	"net/url"
	"strings"
)

// callbackOf returns the address of providerEnd as the browser knows it.
func callbackOf(r *http.Request, base string) string {
	u := url.URL{Scheme: "http", Host: r.Host, Path: strings.TrimSuffix(base, "/") + providerEnd}
	if infoOf(r).secure {
		u.Scheme = "https"
	}
	return u.String()
}
