package api

import (
	"bytes"
	"log/slog"
	"net/url"
	"strings"
	"testing"

	"github.com/klatch-chat/klatch/engine"
)

// The Host of requests in these tests is that of a node, as a proxy that replaces it sends it.
const (
	firstNode    = "http://127.0.0.1:8080"
	secondNode   = "http://127.0.0.1:8090"
	publicOrigin = "https://chat.example.org"
)

var annLogin = map[string]any{"username": "ann", "password": "correct horse"}

func newPublicNode(t *testing.T, public, base string) *node {
	t.Helper()
	return newNode(t, func(_ *engine.Config, c *Config) { c.PublicURL, c.BasePath, c.Provider = public, base, somebody{} })
}

func TestPublicURLCookies(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct {
		public, origin, cookie string
		secure                 bool
	}{
		{publicOrigin, publicOrigin, sessionCookie, true},
		{"https://Chat.Example.org:443/", publicOrigin, sessionCookie, true},
		{publicOrigin + ":8443", publicOrigin + ":8443", sessionCookie + "_8443", true},
		{"http://chat.example.org", "http://chat.example.org", sessionCookie, false},
		{publicOrigin, firstNode, sessionCookie + "_8080", false}, // without the proxy
	} {
		n := newPublicNode(t, tt.public, "")
		n.user(t, "ann")
		page := n.anonymous(t).with("Origin", tt.origin)
		c := page.raw("POST", firstNode+basePath+"/login", annLogin).want(200).cookie(tt.cookie)
		if c == nil || c.Secure != tt.secure {
			t.Fatalf("%+v: the cookie is %v", tt, c)
		}
		next := secondNode
		if tt.origin == firstNode {
			next = firstNode
		}
		browser := n.anonymous(t).with("Cookie", c.Name+"="+c.Value)
		browser.raw("GET", next+basePath+"/me", nil).want(200)
		for _, other := range []string{"https://app.example.org", publicOrigin + ":1", "null"} {
			browser.with("Origin", other).raw("POST", next+basePath+"/logout", nil).want(403)
		}
		if gone := browser.with("Origin", tt.origin).raw("POST", next+basePath+"/logout", nil).want(204).cookie(tt.cookie); gone == nil || gone.MaxAge >= 0 {
			t.Errorf("%+v: after signing out the cookie is %v", tt, gone)
		}
	}
}

// TestPublicURLKeepsSessions: a cookie that was set without the public URL has the port of the node.
func TestPublicURLKeepsSessions(t *testing.T) {
	t.Parallel()
	const old = sessionCookie + "_8080"
	n := newPublicNode(t, publicOrigin, "")
	ann := n.user(t, "ann")
	browser := n.anonymous(t).with("Cookie", old+"="+ann.token).with("Origin", publicOrigin)
	browser.raw("PATCH", firstNode+basePath+"/me", map[string]any{"display_name": "A"}).want(200)
	for _, a := range []*response{browser.raw("POST", firstNode+basePath+"/login", annLogin), browser.raw("POST", firstNode+basePath+"/logout", nil)} {
		if c := a.cookie(old); c == nil || c.MaxAge >= 0 {
			t.Errorf("%s leaves the old cookie: %v", a, c)
		}
	}
	foreign := n.anonymous(t).with("Cookie", old+"="+newNode(t, nil).user(t, "eve").token).with("Origin", publicOrigin)
	if c := foreign.raw("POST", firstNode+basePath+"/login", annLogin).want(200).cookie(old); c != nil {
		t.Errorf("signing in changes the cookie of another server: %v", c)
	}
}

func TestWithoutPublicURL(t *testing.T) {
	t.Parallel()
	var log bytes.Buffer
	n := newNode(t, func(_ *engine.Config, c *Config) { c.Logger = slog.New(slog.NewTextHandler(&log, nil)) })
	n.user(t, "ann")
	page := n.anonymous(t).with("Origin", publicOrigin)
	c := page.raw("POST", firstNode+basePath+"/login", annLogin).want(200).cookie(sessionCookie + "_8080")
	if c == nil || c.Secure {
		t.Fatalf("the cookie is %v", c)
	}
	page.with("Cookie", c.Name+"="+c.Value).raw("POST", firstNode+basePath+"/logout", nil).want(403)
	if !strings.Contains(log.String(), "set --public-url") {
		t.Errorf("the log names no remedy:\n%s", &log)
	}
}

func TestPublicURLProvider(t *testing.T) {
	t.Parallel()
	for name, tt := range map[string]struct{ public, base, passed, page string }{
		"at the root":      {publicOrigin, "", "", publicOrigin},
		"path passed on":   {publicOrigin + "/chat", "/chat", "/chat", publicOrigin + "/chat"},
		"path removed":     {publicOrigin + "/chat", "", "", publicOrigin + "/chat"},
		"only a base path": {publicOrigin, "/chat", "/chat", publicOrigin + "/chat"},
	} {
		t.Run(name, func(t *testing.T) {
			browser := newPublicNode(t, tt.public, tt.base).anonymous(t)
			get := func(c caller, target string) (*response, *url.URL) {
				r := c.request("GET", target)
				r.Header.Del("Authorization")
				r.RequestURI = r.URL.RequestURI()
				a := c.unchecked(r).want(303)
				page, err := url.Parse(tt.page + providerEnd)
				must(t, err)
				to, err := page.Parse(a.Header.Get("Location"))
				must(t, err)
				return a, to
			}
			if _, to := get(browser.with("Referer", firstNode+tt.passed+"/"), firstNode+tt.passed+providerStart); to.String() != tt.page+providerStart {
				t.Errorf("a sign-in without the proxy continues at %s", to)
			}
			start, to := get(browser, firstNode+tt.passed+providerStart)
			callback, kept := to.Query().Get("to"), start.cookie(providerCookie)
			if callback != tt.page+providerEnd || kept == nil || !kept.Secure {
				t.Fatalf("the redirect URI is %s, and the cookie %v", callback, kept)
			}
			back := secondNode + tt.passed + providerEnd + "?" + url.Values{"callback": {callback}, "sub": {"1"}}.Encode()
			end, to := get(browser.with("Cookie", kept.Name+"="+kept.Value), back)
			if c := end.cookie(sessionCookie); to.String() != tt.page+"/" || c == nil || !c.Secure {
				t.Errorf("the sign-in ends at %s, with the cookie %v", to, c)
			}
		})
	}
}

// TestOtherScheme: a proxy's own authentication leaves the cookie, and its origin check, in force.
func TestOtherScheme(t *testing.T) {
	t.Parallel()
	n := newFileNode(t)
	ann := n.user(t, "ann")
	for _, header := range []string{"Basic YTpi", "Negotiate YTpi", `Digest username="a"`} {
		browser := n.anonymous(t).with("Authorization", header).with("Cookie", sessionCookie+"="+ann.token)
		browser.do("GET", "/me", nil).want(200)
		signedOut := n.anonymous(t).with("Authorization", header)
		signedOut.do("GET", "/me", nil).want(401)
		signedOut.unchecked(signedOut.with("Sec-Fetch-Site", "same-origin").request("GET", basePath+"/me")).refused(403, engine.CodeUnauthorized)
		upload := browser.with("Upload-Length", "1")
		upload.with("Origin", "http://example.com").do("POST", "/uploads", nil).want(201)
		upload.with("Origin", "http://app.example.com").do("POST", "/uploads", nil).want(403)
	}
}
