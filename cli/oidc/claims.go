package oidc

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"

	"github.com/coreos/go-oidc/v3/oidc"
	"golang.org/x/oauth2"
)

// claims are the claims of an ID token or of the userinfo endpoint. Any of them may have any type.
type claims map[string]any

// UnmarshalJSON keeps numbers as they are written, so that rules compare them exactly.
func (c *claims) UnmarshalJSON(b []byte) error {
	d := json.NewDecoder(bytes.NewReader(b))
	d.UseNumber()
	return d.Decode((*map[string]any)(c))
}

func (c claims) text(name string) string {
	s, _ := c[name].(string)
	return s
}

// find returns the claim at a path such as realm_access.roles, or nil. Names may contain dots
// themselves (https://example.org/roles), so every dot is tried as a separator.
func (c claims) find(path string) any {
	if v := c[path]; v != nil {
		return v
	}
	for i := range len(path) {
		if inner, ok := c[path[:i]].(map[string]any); ok && path[i] == '.' {
			if v := claims(inner).find(path[i+1:]); v != nil {
				return v
			}
		}
	}
	return nil
}

// user reads who a person is. Many providers put the profile and the groups into the ID token, others
// only into the response of the userinfo endpoint.
func (p *Provider) user(ctx context.Context, found *oidc.Provider, source oauth2.TokenSource, proof *oidc.IDToken) (User, error) {
	var token, info claims
	if err := proof.Claims(&token); err != nil {
		return User{}, err
	}
	undecided := p.cfg.Rules.lacking(token)
	if (undecided != "" || token.text(p.cfg.UsernameClaim) == "") && found.UserInfoEndpoint() != "" {
		var err error
		switch info, err = userInfo(ctx, found, source, proof.Subject); {
		case err != nil && undecided != "": // a guess would refuse somebody, or leave a role, wrongly
			return User{}, fmt.Errorf("the ID token has no claim %s, and the userinfo endpoint failed: %w", undecided, err)
		case err != nil: // the person is known, and lacks only a name
			p.cfg.Logger.Warn("the provider's userinfo request failed", "issuer", p.cfg.Issuer, "err", err)
		}
	}
	text := func(name string) string { return cmp.Or(info.text(name), token.text(name)) }
	return User{
		Issuer: proof.Issuer, Subject: proof.Subject, Session: token.text("sid"), Name: text("name"),
		Username: cmp.Or(text(p.cfg.UsernameClaim), text("preferred_username"), text("nickname"), text("email"), text("name"), proof.Subject),
		Refusal:  p.cfg.Rules.refusal(token, info),
		Admin:    anyMatches(p.cfg.Rules.Admins, token, info),
	}, nil
}

func userInfo(ctx context.Context, found *oidc.Provider, source oauth2.TokenSource, subject string) (c claims, err error) {
	info, err := found.UserInfo(ctx, source)
	if err != nil {
		return nil, err
	}
	if info.Subject != subject { // OpenID Connect Core 1.0, section 5.3.2
		return nil, fmt.Errorf("it describes the subject %q, not %q", info.Subject, subject)
	}
	err = info.Claims(&c)
	return c, err
}
