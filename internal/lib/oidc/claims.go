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

// emailVerified reports whether the provider vouches for the address in email. Entra ID has xms_edov in
// place of email_verified.
func (c claims) emailVerified() bool {
	v := c["email_verified"]
	if v == nil {
		v = c["xms_edov"]
	}
	return v == true || v == "true" // some providers send a string
}

func (c claims) verifiedEmail() string {
	if !c.emailVerified() {
		return ""
	}
	return c.text("email")
}

// withholds reports whether the provider has a claim, but only says where to get it (OpenID Connect Core 1.0,
// section 5.6.2). Entra ID does that for more than 200 groups.
func (c claims) withholds(name string) bool {
	names, _ := c["_claim_names"].(map[string]any)
	return names[name] != nil || name == "groups" && c["hasgroups"] == true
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
func (p *Provider) user(ctx context.Context, found *oidc.Provider, source oauth2.TokenSource, proof *oidc.IDToken, token claims, checks []string) (User, error) {
	var info claims
	var unchecked string
	if party := token["azp"]; party != nil && party != p.cfg.ClientID { // OpenID Connect Core 1.0, section 3.1.3.7
		return User{}, fmt.Errorf("the ID token was issued to another client: its azp is %q", token.text("azp"))
	}
	undecided := p.cfg.Rules.lacking(token)
	inToken, known := p.cfg.Rules.check(checks, token, nil, Unknown)
	absent := Missing
	unvouched := token["email_verified"] == nil && token["xms_edov"] == nil // Okta has that only in userinfo
	if (undecided != "" || unvouched || !known || token.text(p.cfg.UsernameClaim) == "") && found.UserInfoEndpoint() != "" {
		var err error
		switch info, err = p.userInfo(ctx, found, source, proof.Subject); {
		case err != nil && undecided != "": // a guess would refuse somebody, or leave a role, wrongly
			err = fmt.Errorf("the ID token has no claim %s, and the userinfo endpoint failed: %w", undecided, err)
			return User{Claims: inToken}, marked{err, ErrUndecided}
		case err != nil: // the person is known, and lacks only a name, an address or groups
			absent = Unknown
			if unvouched {
				unchecked = token.text("email")
			}
			p.cfg.Logger.Warn("the provider's userinfo request failed", "issuer", p.cfg.Issuer, "err", err)
		}
	}
	results, _ := p.cfg.Rules.check(checks, token, info, absent)
	if name := withheld(p.cfg.Rules.Claims, token, info); name != "" { // a refusal would end the person's sessions and role
		err := fmt.Errorf("the provider has left the claim %s out of the ID token: let it send only the groups of this application, or use roles", name)
		return User{Claims: results}, marked{err, ErrUndecided}
	}
	unknown := withheld(p.cfg.Rules.Admins, token, info)
	if unknown != "" {
		p.cfg.Logger.Warn("the provider has left a claim out of the ID token, so the user's role stays as it is", "claim", unknown, "subject", proof.Subject)
	}
	text := func(name string) string { return cmp.Or(info.text(name), token.text(name)) }
	return User{
		Issuer: proof.Issuer, Subject: proof.Subject, Session: token.text("sid"), Name: text("name"),
		Username: cmp.Or(text(p.cfg.UsernameClaim), text("preferred_username"), text("nickname"), text("email"), text("name"), proof.Subject),
		Refusal:  p.cfg.Rules.refusal(token, info),
		Admin:    anyMatches(p.cfg.Rules.Admins, token, info),

		Claims:         results,
		RoleUnknown:    unknown != "",
		VerifiedEmail:  cmp.Or(token.verifiedEmail(), info.verifiedEmail()),
		UncheckedEmail: unchecked,
	}, nil
}

func (p *Provider) userInfo(ctx context.Context, found *oidc.Provider, source oauth2.TokenSource, subject string) (c claims, err error) {
	defer func() { p.observe("userinfo", c, err) }()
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

func (p *Provider) observe(source string, c claims, err error) {
	if p.cfg.Observe != nil {
		p.cfg.Observe(source, c, err)
	}
}
