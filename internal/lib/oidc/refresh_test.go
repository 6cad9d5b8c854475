package oidc

import (
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"net/http/httptest"
	"net/url"
	"testing"
	"testing/synctest"
	"time"
)

// inMemory is a provider that needs no network, and so works with fake time.
type inMemory struct {
	metadata string // more fields
	token    func(w http.ResponseWriter) error
	delay    time.Duration
	requests int // for tokens
}

func (m *inMemory) RoundTrip(r *http.Request) (*http.Response, error) {
	w := httptest.NewRecorder()
	w.Header().Set("Content-Type", "application/json")
	switch r.URL.Path {
	case "/token":
		m.requests++
		select {
		case <-time.After(m.delay):
		case <-r.Context().Done():
			return nil, r.Context().Err()
		}
		if err := m.token(w); err != nil {
			return nil, err
		}
	case "/userinfo":
		fmt.Fprint(w, `{"sub":"ada"}`)
	default:
		fmt.Fprintf(w, `{%s"issuer":"memory://id","token_endpoint":"memory://id/token","userinfo_endpoint":"memory://id/userinfo"}`, m.metadata)
	}
	return w.Result(), nil
}

func (m *inMemory) open(scopes ...string) *Provider {
	return New(Config{
		Issuer: "memory://id", ClientID: "klatch", Now: time.Now, Logger: slog.New(slog.DiscardHandler), Offline: true, Scopes: scopes,
		ConfigureTransport: func(t *http.Transport) { t.RegisterProtocol("memory", m) },
	})
}

func respond(status int, body string) func(http.ResponseWriter) error {
	return func(w http.ResponseWriter) error {
		w.WriteHeader(status)
		_, err := fmt.Fprint(w, body)
		return err
	}
}

func TestLostResponses(t *testing.T) {
	next := respond(200, `{"access_token":"x","refresh_token":"next"}`)
	for name, tt := range map[string]struct {
		inMemory
		ok, lost bool
	}{
		"it takes 11 s":       {inMemory{token: next, delay: 11 * time.Second}, true, false},
		"it takes a minute":   {inMemory{token: next, delay: time.Minute}, false, true},
		"a proxy returns 504": {inMemory{token: respond(504, "<h1>Gateway Timeout</h1>")}, false, true},
		"it is cut off":       {inMemory{token: respond(200, `{"access_tok`)}, false, true},
		"invalid_grant":       {inMemory{token: respond(400, `{"error":"invalid_grant"}`)}, false, false},
		"dex without LDAP":    {inMemory{token: respond(500, `{"error":"invalid_request"}`)}, false, false},
		"no connection":       {inMemory{token: func(http.ResponseWriter) error { return &net.OpError{Op: "dial", Err: net.ErrClosed} }}, false, false},
	} {
		synctest.Test(t, func(t *testing.T) {
			u, err := tt.open().Refresh(t.Context(), "ada", "first")
			if (u.RefreshToken == "next") != tt.ok || (err == nil) != tt.ok || errors.Is(err, ErrLost) != tt.lost || tt.requests != 1 {
				t.Errorf("%s: %+v, %v, after %d requests", name, u, err, tt.requests)
			}
		})
	}
}

func TestScopesFollowTheMetadata(t *testing.T) {
	const likeGitLab = `"scopes_supported":["api","openid","profile","email"],`
	for _, tt := range []struct {
		metadata      string
		setting       []string
		scope, prompt string
	}{
		{"", nil, "openid profile email offline_access", "consent"},
		{`"scopes_supported":["openid","email","offline_access"],`, []string{"groups"}, "openid profile email offline_access groups", "consent"},
		{`"scopes_supported":["openid","email"],`, []string{"-profile"}, "openid email", ""},
		{likeGitLab, nil, "openid profile email", ""},
		{likeGitLab, []string{"offline_access"}, "openid profile email offline_access", "consent"},
		{"", []string{"-offline_access", "-openid"}, "openid profile email", ""},
	} {
		m := inMemory{metadata: tt.metadata}
		text, _, err := m.open(tt.setting...).Start(t.Context(), "")
		if err != nil {
			t.Fatal(err)
		}
		address, err := url.Parse(text)
		if err != nil || address.Query().Get("scope") != tt.scope || address.Query().Get("prompt") != tt.prompt {
			t.Errorf("%+v: %s, %v", tt, text, err)
		}
	}
}
