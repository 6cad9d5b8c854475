package config

import (
	"errors"
	"fmt"
	"net/url"
)

// OIDC says where people sign in by OpenID Connect. Without an Issuer they do not.
type OIDC struct {
	Issuer, ClientID, ClientSecret string
	UsernameClaim                  string
	Name                           string // on the button
}

func (o *OIDC) finish() error {
	switch {
	case o.Issuer == "" && (o.ClientID != "" || o.ClientSecret != ""):
		return errors.New("--oidc-client-id and --oidc-client-secret require --oidc-issuer")
	case o.Issuer != "" && (o.ClientID == "" || o.ClientSecret == ""):
		return errors.New("--oidc-issuer needs --oidc-client-id and --oidc-client-secret, which the provider gives to a confidential web client")
	case o.Issuer == "" || o.Name != "":
		return nil
	}
	u, err := url.Parse(o.Issuer)
	if err != nil {
		return fmt.Errorf("--oidc-issuer: %w", err)
	}
	o.Name = u.Hostname()
	return nil
}
