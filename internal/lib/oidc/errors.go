package oidc

import (
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/coreos/go-oidc/v3/oidc"
	"golang.org/x/oauth2"
)

// These errors go to the log, where administrators read them.

// explainDiscovery says what to mend if the provider's endpoints cannot be read.
func (p *Provider) explainDiscovery(err error) error {
	if other, ok := errors.AsType[*oidc.IssuerMismatchError](err); ok {
		how := ""
		if strings.TrimSuffix(other.Discovered, "/") == strings.TrimSuffix(p.cfg.Issuer, "/") {
			how = ": they differ by a trailing slash"
		}
		return fmt.Errorf("the provider's issuer is %q, and --oidc-issuer is %q%s", other.Discovered, p.cfg.Issuer, how)
	}
	return fmt.Errorf("read %s/.well-known/openid-configuration: %w", strings.TrimSuffix(p.cfg.Issuer, "/"), err)
}

// explainExchange says what to mend if the provider refuses to exchange the code for a token.
func (p *Provider) explainExchange(err error, callback string) error {
	var refused *oauth2.RetrieveError
	if !errors.As(err, &refused) {
		return fmt.Errorf("ask the provider for the ID token: %w", err)
	}
	switch refused.ErrorCode {
	case "invalid_client", "unauthorized_client":
		return fmt.Errorf("the provider does not accept --oidc-client-id %q with --oidc-client-secret: %w", p.cfg.ClientID, err)
	case "invalid_grant":
		return fmt.Errorf("the provider does not accept its own code: it was used before, or is too old, or the redirect URI %s is not registered: %w", callback, err)
	}
	return fmt.Errorf("the provider returned no ID token: %w", err)
}

// explainToken says what to mend if an ID token is not valid.
func (p *Provider) explainToken(err error) error {
	now := p.cfg.Now().UTC().Format(time.RFC3339)
	var expired *oidc.TokenExpiredError
	switch {
	case errors.As(err, &expired):
		return fmt.Errorf("the ID token expired at %s, and the clock here says %s: one of the two clocks is wrong", expired.Expiry.UTC().Format(time.RFC3339), now)
	case strings.Contains(err.Error(), "nbf"):
		return fmt.Errorf("the ID token is not valid yet, and the clock here says %s: one of the two clocks is wrong: %w", now, err)
	}
	return fmt.Errorf("verify the ID token: %w", err)
}
