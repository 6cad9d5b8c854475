package oidc

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"sync"
	"time"

	"github.com/coreos/go-oidc/v3/oidc"

	"github.com/klatch-chat/klatch/internal/lib/retry"
)

// Logout is a provider's request to end sessions: those that began with Session or, without one, all
// of Subject. At least one of the two is set.
type Logout struct {
	Issuer, Subject, Session string
	ID                       string // of the request
	IssuedAt                 time.Time
}

const logoutEvent = "http://schemas.openid.net/event/backchannel-logout"

// clockSkew is how far the provider's clock may be ahead, as for the nbf of ID tokens.
const clockSkew = 5 * time.Minute

// VerifyLogout validates a logout token (OpenID Connect Back-Channel Logout 1.0, section 2.6). The
// caller deals with repeated tokens.
func (p *Provider) VerifyLogout(ctx context.Context, raw string) (Logout, error) {
	verifier, err := p.logoutVerifier(ctx)
	if err != nil {
		return Logout{}, err
	}
	token, err := verifier.VerifyLogout(ctx, raw) // signature, iss, aud, exp, jti, sub or sid, no nonce
	if err != nil {
		return Logout{}, err
	}
	var said claims
	if err := token.Claims(&said); err != nil {
		return Logout{}, err
	}
	events, _ := said["events"].(map[string]any)
	if _, ok := events[logoutEvent].(map[string]any); !ok {
		return Logout{}, errors.New("the logout token's event is not a JSON object")
	}
	if said["iat"] == nil {
		return Logout{}, errors.New("the logout token has no iat")
	}
	if token.IssuedAt.After(p.cfg.Now().Add(clockSkew)) {
		return Logout{}, fmt.Errorf("the logout token was issued at %s: one of the two clocks is wrong", token.IssuedAt.UTC().Format(time.RFC3339))
	}
	return Logout{Issuer: token.Issuer, Subject: token.Subject, Session: token.SessionID, ID: token.TokenID, IssuedAt: token.IssuedAt}, nil
}

// logoutVerifier returns a verifier with a key cache of its own. Anybody can send a logout token, and
// each wrong signature makes the cache fetch the keys again, so those requests are paced.
func (p *Provider) logoutVerifier(ctx context.Context) (*oidc.IDTokenVerifier, error) {
	client := &http.Client{Timeout: timeout, Transport: &p.paced}
	found, err := p.discover(oidc.ClientContext(ctx, p.client))
	if err != nil {
		return nil, err
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.logouts == nil {
		p.logouts = found.VerifierContext(oidc.ClientContext(context.Background(), client), &oidc.Config{ClientID: p.cfg.ClientID, Now: p.cfg.Now})
	}
	return p.logouts, nil
}

// pacedTransport sends at most one request in keysEvery.
type pacedTransport struct {
	next http.RoundTripper

	mu   sync.Mutex
	last time.Time // when the latest request was, or will be, sent
}

const keysEvery = time.Second

// RoundTrip implements http.RoundTripper.
func (t *pacedTransport) RoundTrip(r *http.Request) (*http.Response, error) {
	t.mu.Lock()
	wait := max(0, keysEvery-time.Since(t.last))
	t.last = time.Now().Add(wait)
	t.mu.Unlock()
	if err := retry.Sleep(r.Context(), wait); err != nil {
		return nil, err
	}
	return t.next.RoundTrip(r)
}
