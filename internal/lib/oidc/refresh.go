package oidc

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"time"

	"github.com/coreos/go-oidc/v3/oidc"
	"golang.org/x/oauth2"
)

// Refresh returns what the provider says about a person now (OpenID Connect Core 1.0, section 12). If the
// provider rejects the token, the error is an *oauth2.RetrieveError. If a later step fails, the result still
// has the RefreshToken, because the old one may be used up.
func (p *Provider) Refresh(ctx context.Context, subject, refreshToken string, checks ...string) (User, error) {
	ctx = oidc.ClientContext(ctx, p.client)
	found, err := p.discover(ctx)
	if err != nil {
		return User{}, err
	}
	token, err := p.redeem(ctx, found, refreshToken)
	if mayBeLost(err) {
		return User{}, marked{err, ErrLost}
	}
	if err != nil {
		return User{}, err
	}
	u, err := p.refreshed(ctx, found, subject, token, checks)
	u.RefreshToken = token.RefreshToken
	return u, err
}

// refreshTimeout is longer than timeout: nobody waits, and giving up may lose the next token.
const refreshTimeout = 30 * time.Second

// redeem exchanges a refresh token. Left to itself, oauth2 repeats any failure with the secret in the body. That
// hides the first error, and sends a token again that may be used up.
func (p *Provider) redeem(ctx context.Context, found *oidc.Provider, refreshToken string) (*oauth2.Token, error) {
	ctx = oidc.ClientContext(ctx, &http.Client{Timeout: refreshTimeout, Transport: p.client.Transport})
	request := func(style oauth2.AuthStyle) (*oauth2.Token, error) {
		client := p.registration(found, "")
		client.Endpoint.AuthStyle = style
		return client.TokenSource(ctx, &oauth2.Token{RefreshToken: refreshToken}).Token()
	}
	token, err := request(oauth2.AuthStyleInHeader)
	first, refused := errors.AsType[*oauth2.RetrieveError](err)
	if !refused || first.ErrorCode == "invalid_grant" || first.Response.StatusCode >= http.StatusInternalServerError {
		return token, err
	}
	token, err = request(oauth2.AuthStyleInParams)
	second, refused := errors.AsType[*oauth2.RetrieveError](err)
	if refused && second.ErrorCode != "invalid_grant" && !mayBeLost(err) && first.ErrorCode == "invalid_client" {
		return nil, first
	}
	return token, err
}

// mayBeLost reports whether the provider may have replaced a refresh token although the request has failed.
func mayBeLost(err error) bool {
	if refusal, ok := errors.AsType[*oauth2.RetrieveError](err); ok { // without a code, it may be from a proxy
		return refusal.ErrorCode == "" && refusal.Response.StatusCode >= http.StatusInternalServerError
	}
	if op, ok := errors.AsType[*net.OpError](err); ok && (op.Op == "dial" || op.Op == "proxyconnect") {
		return false
	}
	return err != nil
}

func (p *Provider) refreshed(ctx context.Context, found *oidc.Provider, subject string, token *oauth2.Token, checks []string) (User, error) {
	source := oauth2.StaticTokenSource(token)
	raw, _ := token.Extra("id_token").(string)
	if raw == "" { // which section 12.2 allows
		return p.userWithoutToken(ctx, found, source, subject, checks)
	}
	proof, err := found.Verifier(&oidc.Config{ClientID: p.cfg.ClientID, Now: p.cfg.Now}).Verify(ctx, raw)
	if err != nil {
		return User{}, p.explainToken(err)
	}
	if proof.Subject != subject {
		return User{}, fmt.Errorf("the refreshed ID token describes the subject %q, not %q", proof.Subject, subject)
	}
	var said claims
	if err := proof.Claims(&said); err != nil {
		return User{}, err
	}
	p.observe("ID token", said, nil)
	return p.user(ctx, found, source, proof, said, checks)
}

// userWithoutToken reads a person from the userinfo endpoint alone.
func (p *Provider) userWithoutToken(ctx context.Context, found *oidc.Provider, source oauth2.TokenSource, subject string, checks []string) (User, error) {
	const failure = "the refresh has no ID token, and the userinfo endpoint cannot replace it"
	info, err := p.userInfo(ctx, found, source, subject)
	if err != nil {
		return User{}, fmt.Errorf("%s: %w", failure, err)
	}
	if name := p.cfg.Rules.lacking(info); name != "" {
		results, _ := p.cfg.Rules.check(checks, nil, info, Missing)
		return User{Claims: results}, marked{fmt.Errorf("%s: it has no claim %s", failure, name), ErrUndecided}
	}
	return p.user(ctx, found, source, &oidc.IDToken{Issuer: p.cfg.Issuer, Subject: subject}, info, checks)
}
