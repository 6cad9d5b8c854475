package oidc

import (
	"context"
	"errors"
	"fmt"

	"github.com/coreos/go-oidc/v3/oidc"
	"golang.org/x/oauth2"
)

// Refresh returns what the provider says about a person now (OpenID Connect Core 1.0, section 12). If the
// provider rejects the token, the error is an *oauth2.RetrieveError. If a later step fails, the result still
// has the RefreshToken, because the old one may be used up.
func (p *Provider) Refresh(ctx context.Context, subject, refreshToken string) (User, error) {
	ctx = oidc.ClientContext(ctx, p.client)
	found, err := p.discover(ctx)
	if err != nil {
		return User{}, err
	}
	// Left to itself, oauth2 repeats any failure with the secret in the body, which can hide the first error.
	var token *oauth2.Token
	client := p.registration(found, "")
	for _, client.Endpoint.AuthStyle = range []oauth2.AuthStyle{oauth2.AuthStyleInHeader, oauth2.AuthStyleInParams} {
		first := err
		token, err = client.TokenSource(ctx, &oauth2.Token{RefreshToken: refreshToken}).Token()
		if refusal, ok := errors.AsType[*oauth2.RetrieveError](err); !ok || refusal.ErrorCode == "invalid_grant" {
			break
		}
		if refusal, ok := errors.AsType[*oauth2.RetrieveError](first); ok && refusal.ErrorCode == "invalid_client" {
			err = first
		}
	}
	if err != nil {
		return User{}, err
	}
	u, err := p.refreshed(ctx, found, subject, token)
	u.RefreshToken = token.RefreshToken
	return u, err
}

func (p *Provider) refreshed(ctx context.Context, found *oidc.Provider, subject string, token *oauth2.Token) (User, error) {
	source := oauth2.StaticTokenSource(token)
	raw, _ := token.Extra("id_token").(string)
	if raw == "" { // which section 12.2 allows
		info, err := userInfo(ctx, found, source, subject)
		if name := p.cfg.Rules.lacking(info); err == nil && name != "" {
			err = errors.New("it has no claim " + name)
		}
		if err != nil {
			return User{}, fmt.Errorf("the refresh has no ID token, and the userinfo endpoint cannot replace it: %w", err)
		}
		return p.user(ctx, found, source, &oidc.IDToken{Issuer: p.cfg.Issuer, Subject: subject}, info)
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
	return p.user(ctx, found, source, proof, said)
}
