package push

import (
	"errors"
	"net/url"
	"strings"
	"sync"
	"time"

	"github.com/golang-jwt/jwt/v5"

	"github.com/klatch-chat/klatch/engine"
)

const (
	tokenLifetime = 12 * time.Hour // RFC 8292 allows 24
	tokenRenewal  = 6 * time.Hour  // Apple refuses senders that renew more than once an hour
	maxTokens     = 1000
)

// tokens keeps a VAPID token for each key and push service. The library would sign one for each request.
type tokens struct {
	mu  sync.Mutex
	all map[[2]string]token
}

type token struct {
	header string
	signed time.Time
}

// authorization returns the value of the header Authorization.
func (t *tokens) authorization(store engine.Store, publicKey string, endpoint *url.URL, contact string) (string, error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	audience := endpoint.Scheme + "://" + strings.ToLower(endpoint.Host)
	if endpoint.Scheme == "https" {
		audience = strings.TrimSuffix(audience, ":443")
	}
	name, now := [2]string{publicKey, audience}, time.Now().Round(0) // by the wall clock, as the service checks it
	if had, found := t.all[name]; found && now.Sub(had.signed).Abs() < tokenRenewal {
		return had.header, nil
	}
	key, found, err := keys.Get(store, server, publicKey)
	if err == nil && !found {
		err = errors.New("the subscription's key has not arrived from the node that made it")
	}
	if err != nil {
		return "", err
	}
	claims := jwt.MapClaims{"aud": audience, "exp": now.Add(tokenLifetime).Unix(), "sub": contact}
	signed, err := jwt.NewWithClaims(jwt.SigningMethodES256, claims).SignedString(key.Pair.PrivateKey())
	if err != nil {
		return "", err
	}
	if t.all == nil || len(t.all) >= maxTokens {
		t.all = map[[2]string]token{}
	}
	t.all[name] = token{"vapid t=" + signed + ", k=" + publicKey, now}
	return t.all[name].header, nil
}
