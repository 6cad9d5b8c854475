package client

import (
	"cmp"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"strings"
)

const (
	apiPath  = "/api/v1"
	endpoint = apiPath + "/ws"
)

// parseURL parses the address of a node, and reports whether it uses TLS.
func parseURL(text string) (u *url.URL, secure bool, err error) {
	u, err = url.Parse(text)
	if err == nil && u.Host != "" {
		switch u.Scheme {
		case "http", "ws":
			return u, false, nil
		case "https", "wss":
			return u, true, nil
		}
	}
	return nil, false, fmt.Errorf("klatch: %q is not a valid URL: it needs http, https, ws or wss and a host, such as https://example.org/chat", text)
}

// below returns the URL of a path of the node at u, which may itself name the API or the WebSocket.
func below(u url.URL, path string) *url.URL {
	base := strings.TrimRight(u.Path, "/")
	if trimmed, ok := strings.CutSuffix(base, endpoint); ok {
		base = trimmed
	} else {
		base = strings.TrimSuffix(base, apiPath)
	}
	u.Path, u.RawPath = base+path, ""
	return &u
}

// socketURL returns the first address at which to look for the WebSocket. Any path without a final
// slash may be one that a proxy maps to it, so it comes before the endpoint below it: see connect.
func (c Config) socketURL() (*url.URL, error) {
	u, secure, err := parseURL(c.URL)
	if err != nil {
		return nil, err
	}
	u.Scheme = socketScheme(secure)
	if u.Path == "" || strings.HasSuffix(u.Path, "/") {
		u = below(*u, endpoint)
	}
	if c.DirectMarkersOnly {
		q := u.Query()
		q.Set("markers", "direct")
		u.RawQuery = q.Encode()
	}
	return u, nil
}

func socketScheme(secure bool) string {
	if secure {
		return "wss"
	}
	return "ws"
}

// redirectOf returns where a refused handshake is to be repeated, or nil. The token must not reach
// another host, nor lose the protection of TLS.
func redirectOf(from *url.URL, e *handshakeError) *url.URL {
	switch e.status {
	case http.StatusMovedPermanently, http.StatusFound, http.StatusTemporaryRedirect, http.StatusPermanentRedirect:
	default:
		return nil
	}
	target, err := from.Parse(e.location)
	if err != nil || e.location == "" {
		return nil
	}
	to, secure, err := parseURL(target.String())
	if err != nil || !strings.EqualFold(to.Hostname(), from.Hostname()) || from.Scheme == "wss" && !secure || strings.HasSuffix(to.Path, "/") {
		return nil // a path with a final slash is a page
	}
	to.Scheme = socketScheme(secure)
	to.RawQuery = cmp.Or(to.RawQuery, from.RawQuery)
	return to
}

// address returns the host and port to dial.
func address(u *url.URL) string {
	port := u.Port()
	if port == "" {
		port = map[string]string{"ws": "80", "wss": "443"}[u.Scheme]
	}
	return net.JoinHostPort(u.Hostname(), port)
}

// restBase returns the address to which REST appends its paths.
func restBase(text string) (string, error) {
	u, secure, err := parseURL(text)
	if err != nil {
		return "", err
	}
	if u.Scheme = "http"; secure {
		u.Scheme = "https"
	}
	u.RawQuery, u.Fragment = "", ""
	return below(*u, "").String(), nil
}
