// Package oidc signs people in at an OpenID Provider: OpenID Connect Core 1.0, authorization code
// with PKCE (RFC 7636).
//
// Nothing is stored between the two steps of a sign-in: the browser keeps what the second one
// needs. So the nodes of a cluster may share the steps.
package oidc

import (
	"context"
	"crypto/rand"
	"crypto/subtle"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/coreos/go-oidc/v3/oidc"
	"golang.org/x/oauth2"
)

// Config configures a Provider. All fields are required, except Scopes, Rules, Offline and Observe.
type Config struct {
	Issuer, ClientID, ClientSecret string

	UsernameClaim string // the claim that new usernames are made from
	Now           func() time.Time
	Logger        *slog.Logger

	ConfigureTransport func(*http.Transport) // optional; may set a proxy, for example

	// Scopes are requested besides openid, profile, email and, if the provider lists it, offline_access. One
	// that begins with a minus sign leaves that scope out.
	Scopes []string
	Rules  Rules

	Offline bool // request a refresh token that outlasts the session at the provider

	// Observe receives the claims that a sign-in or refresh reads from a source, or the error in their place.
	Observe func(source string, claims map[string]any, err error)
}

// Provider is an OpenID Provider with which this server is registered. Its methods may be called
// from any goroutine.
type Provider struct {
	cfg    Config
	client *http.Client
	paced  pacedTransport // for the keys of logout tokens

	mu       sync.Mutex
	found    *oidc.Provider        // nil until the provider has answered once
	logouts  *oidc.IDTokenVerifier // nil until the first logout
	callback string                // was logged
}

const google = "https://accounts.google.com"

// timeout limits each request to the provider.
const timeout = 10 * time.Second

// New returns a provider. It is asked for its endpoints when somebody signs in, so it may be down
// until then.
func New(c Config) *Provider {
	transport := &http.Transport{
		Proxy: http.ProxyFromEnvironment, TLSHandshakeTimeout: timeout, IdleConnTimeout: time.Minute, MaxIdleConnsPerHost: 4, ForceAttemptHTTP2: true,
	}
	if c.ConfigureTransport != nil {
		c.ConfigureTransport(transport)
	}
	return &Provider{cfg: c, client: &http.Client{Timeout: timeout, Transport: transport}, paced: pacedTransport{next: transport}}
}

// Close closes idle connections.
func (p *Provider) Close() error {
	p.client.CloseIdleConnections()
	return nil
}

// Start returns the provider's address to which the browser goes, and the secret that Finish needs.
// The provider sends the browser back to callback.
func (p *Provider) Start(ctx context.Context, callback string) (address, secret string, err error) {
	return p.start(ctx, callback, "")
}

// StartAfresh is Start, but the provider asks who the person is even if it has a session in this
// browser (OpenID Connect Core 1.0, section 3.1.2.1).
func (p *Provider) StartAfresh(ctx context.Context, callback string) (address, secret string, err error) {
	return p.start(ctx, callback, freshPrompt(p.cfg.Issuer))
}

func freshPrompt(issuer string) string {
	if issuer == google { // it documents only none, consent and select_account
		return "select_account"
	}
	return "login"
}

func (p *Provider) start(ctx context.Context, callback, prompt string) (address, secret string, err error) {
	found, err := p.discover(oidc.ClientContext(ctx, p.client))
	if err != nil {
		return "", "", err
	}
	p.report(callback)
	state, nonce, verifier := rand.Text(), rand.Text(), oauth2.GenerateVerifier()
	client := p.registration(found, callback)
	address = client.AuthCodeURL(state, append(p.options(prompt, client.Scopes), oidc.Nonce(nonce), oauth2.S256ChallengeOption(verifier))...)
	return address, state + "." + nonce + "." + verifier, nil
}

// options returns the parameters that say what the provider asks the person.
func (p *Provider) options(prompt string, scopes []string) (options []oauth2.AuthCodeOption) {
	// Offline access needs consent (OpenID Connect Core 1.0, section 11). Entra ID does without, and would refuse
	// people who may not consent for themselves.
	offline := p.cfg.Offline && (slices.Contains(scopes, oidc.ScopeOfflineAccess) || p.cfg.Issuer == google)
	if offline && !strings.HasPrefix(p.cfg.Issuer, "https://login.microsoftonline.") {
		prompt = strings.TrimSpace(prompt + " consent")
	}
	if p.cfg.Offline && p.cfg.Issuer == google { // it has no scope for that
		options = append(options, oauth2.AccessTypeOffline)
	}
	if prompt != "" {
		options = append(options, oauth2.SetAuthURLParam("prompt", prompt))
	}
	return options
}

// User is what the provider says about a person. Issuer and Subject together name them
// permanently; the rest may change.
type User struct {
	Issuer, Subject, Username, Name string

	Session string // the sid of the ID token, if it has one
	Refusal string // which of the Rules the person fails, and why; empty: they are admitted
	Admin   bool   // one of Rules.Admins matches

	Claims Results // of the checks that the caller has passed

	RoleUnknown   bool   // the provider withholds a claim of Rules.Admins, so Admin may be wrongly false
	VerifiedEmail string // an address that the provider vouches for, if any
	RefreshToken  string // for Refresh; only with Config.Offline

	// UncheckedEmail is the ID token's address if only the userinfo endpoint could vouch for it, and that failed.
	UncheckedEmail string
}

// Finish checks the query with which the browser has come back, and returns who they are, with the
// Results of some checks. Errors name the remedy.
func (p *Provider) Finish(ctx context.Context, callback, secret string, query url.Values, checks ...string) (User, error) {
	ctx = oidc.ClientContext(ctx, p.client)
	parts := strings.Split(secret, ".")
	if len(parts) != 3 || subtle.ConstantTimeCompare([]byte(parts[0]), []byte(query.Get("state"))) != 1 {
		return User{}, errors.New("the browser did not begin this sign-in, or more than ten minutes ago: sign in again")
	}
	if code := query.Get("error"); code != "" {
		return User{}, fmt.Errorf("the provider returned an error: %s %q", code, query.Get("error_description"))
	}
	found, err := p.discover(ctx)
	if err != nil {
		return User{}, err
	}
	client := p.registration(found, callback)
	token, err := client.Exchange(ctx, query.Get("code"), oauth2.VerifierOption(parts[2]))
	if err != nil {
		return User{}, p.explainExchange(err, callback)
	}
	raw, _ := token.Extra("id_token").(string)
	proof, err := found.Verifier(&oidc.Config{ClientID: p.cfg.ClientID, Now: p.cfg.Now}).Verify(ctx, raw)
	if err != nil {
		return User{}, p.explainToken(err)
	}
	if subtle.ConstantTimeCompare([]byte(proof.Nonce), []byte(parts[1])) != 1 {
		return User{}, errors.New("the ID token belongs to another sign-in: its nonce differs")
	}
	var said claims
	if err := proof.Claims(&said); err != nil {
		return User{}, err
	}
	p.observe("ID token", said, nil)
	u, err := p.user(ctx, found, oauth2.StaticTokenSource(token), proof, said, checks)
	if p.cfg.Offline {
		u.RefreshToken = token.RefreshToken
	}
	return u, err
}

// registration returns what the provider knows about this server.
func (p *Provider) registration(found *oidc.Provider, callback string) *oauth2.Config {
	return &oauth2.Config{
		ClientID: p.cfg.ClientID, ClientSecret: p.cfg.ClientSecret, Endpoint: found.Endpoint(), RedirectURL: callback,
		Scopes: p.scopes(found),
	}
}

// scopes returns the scopes to request. Some providers fail a sign-in that names one which they do not know. But
// they need not list all that they know (OpenID Connect Discovery 1.0, section 3), and admission may depend on
// profile and email. So only offline_access follows the list.
func (p *Provider) scopes(found *oidc.Provider) []string {
	var metadata struct {
		Scopes []string `json:"scopes_supported"`
	}
	hasList := found.Claims(&metadata) == nil && len(metadata.Scopes) > 0
	wanted := []string{"profile", "email"}
	if p.cfg.Offline && p.cfg.Issuer != google && (!hasList || slices.Contains(metadata.Scopes, oidc.ScopeOfflineAccess)) {
		wanted = append(wanted, oidc.ScopeOfflineAccess)
	}
	scopes := []string{oidc.ScopeOpenID}
	for _, scope := range slices.Concat(wanted, p.cfg.Scopes) {
		omitted := strings.HasPrefix(scope, "-") || slices.Contains(p.cfg.Scopes, "-"+scope)
		if !omitted && !slices.Contains(scopes, scope) {
			scopes = append(scopes, scope)
		}
	}
	return scopes
}

// discover asks the provider for its endpoints, until it has answered once.
func (p *Provider) discover(ctx context.Context) (*oidc.Provider, error) {
	p.mu.Lock()
	found := p.found
	p.mu.Unlock()
	if found != nil {
		return found, nil
	}
	// The provider keeps the context for later requests, of which only the client counts.
	found, err := oidc.NewProvider(context.WithoutCancel(ctx), p.cfg.Issuer)
	if err != nil {
		return nil, p.explainDiscovery(err)
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.found = found
	return found, nil
}

// report logs the address to which people come back: if the provider does not know it, it shows an
// error of its own, and this server hears nothing.
func (p *Provider) report(callback string) {
	p.mu.Lock()
	logged := p.callback == callback
	p.callback = callback
	p.mu.Unlock()
	if !logged {
		p.cfg.Logger.Info("OpenID Connect is on: register this redirect URI at the provider", "issuer", p.cfg.Issuer, "redirect", callback)
	}
}
