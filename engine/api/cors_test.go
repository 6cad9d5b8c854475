package api

import (
	"net/http/httptest"
	"slices"
	"testing"

	"github.com/klatch-chat/klatch/engine"
)

// TestCORS calls as browsers do for pages of other origins: first they ask for leave.
func TestCORS(t *testing.T) {
	t.Parallel()
	const app = "https://app.example"
	n := newNode(t, func(_ *engine.Config, c *Config) { c.CORSOrigins = []string{app, "https://*.shop.example"} })
	ann := n.user(t, "ann")
	for origin, allowed := range map[string]string{
		app: app, "https://evil.example": "", app + ".evil.example": "", "null": "",
		"https://eu.shop.example": "https://eu.shop.example", "https://shop.example": "", "https://evilshop.example": "",
	} {
		ask := httptest.NewRequest("OPTIONS", basePath+"/me", nil)
		ask.Header.Set("Origin", origin)
		ask.Header.Set("Access-Control-Request-Method", "PATCH")
		ask.Header.Set("Access-Control-Request-Headers", "authorization,traceparent,x-requested-with")
		status := 204
		if allowed == "" {
			status = 405
		}
		a := n.anonymous(t).unchecked(ask)
		if a.StatusCode != status || a.Header.Get("Access-Control-Allow-Origin") != allowed {
			t.Errorf("%s asks: %s, %v", origin, a.Status, a.Header)
		}
		if allowed != "" && (a.Header.Get("Access-Control-Allow-Headers") != ask.Header.Get("Access-Control-Request-Headers") || a.Header.Get("Access-Control-Allow-Credentials") != "true") {
			t.Errorf("%s may not send its headers and credentials: %v", origin, a.Header)
		}
		for _, method := range []string{"GET", "PATCH"} {
			var body any
			if method == "PATCH" {
				body = map[string]any{"display_name": "A"}
			}
			a := ann.with("Origin", origin).do(method, "/me", body).want(200)
			if a.Header.Get("Access-Control-Allow-Origin") != allowed || (a.Header.Get("Access-Control-Allow-Credentials") == "true") != (allowed != "") {
				t.Errorf("%s calls %s: %v", origin, method, a.Header)
			}
			if method == "GET" && !slices.Contains(a.Header.Values("Vary"), "Origin") {
				t.Errorf("caches may mix up origins: %v", a.Header)
			}
		}
		a = n.anonymous(t).with("Origin", origin).do("GET", "/me", nil).want(401)
		if a.Header.Get("Access-Control-Allow-Origin") != allowed {
			t.Errorf("%s may not read why it is refused: %v", origin, a.Header)
		}
	}
}

// TestCORSWithoutCookies: browsers send our cookies for a page of the same site, and let it read
// the response.
func TestCORSWithoutCookies(t *testing.T) {
	t.Parallel()
	n := newNode(t, func(_ *engine.Config, c *Config) {
		c.PublicURL, c.CORSOrigins = publicOrigin, []string{"https://*.example.org", "http://example.com"}
	})
	ann := n.user(t, "ann")
	browser := n.anonymous(t).with("Cookie", sessionCookie+"="+ann.token)
	for name, app := range map[string]caller{
		"a subdomain":             browser.with("Origin", "https://app.example.org"),
		"our host, but not https": browser.with("Origin", "http://example.com").with("Sec-Fetch-Site", "cross-site"),
	} {
		app.do("GET", "/me", nil).want(401)
		app.do("POST", "/logout", nil).want(401)
		var in signedIn
		login := app.do("POST", "/login", annLogin).want(200)
		login.into(&in)
		logout := app.with("Authorization", "Bearer "+in.Token).do("POST", "/logout", nil).want(204)
		if set := append(login.Cookies(), logout.Cookies()...); len(set) > 0 {
			t.Errorf("%s changes cookies: %v", name, set)
		}
	}
	own := browser.with("Origin", publicOrigin).do("PATCH", "/me", map[string]any{"display_name": "A"}).want(200)
	if own.Header.Get("Access-Control-Allow-Credentials") != "" {
		t.Errorf("a response to the cookie allows credentials: %v", own.Header)
	}
}
