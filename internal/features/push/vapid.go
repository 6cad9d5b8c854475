package push

import (
	"crypto"
	"crypto/ecdsa"
	"crypto/sha256"
	"encoding/asn1"
	"errors"
	"math/big"
	"net/url"
	"strings"
	"sync"
	"time"

	"github.com/golang-jwt/jwt/v5"

	"github.com/klatch-chat/klatch/engine"
)

// Apple refuses senders that renew their token more than once an hour, and the library signs one for each
// request. Here a token depends only on the key, the service and the period: every node makes the same
// one, also after a restart.
const (
	tokenPeriod = 6 * time.Hour // a token lasts for two; RFC 8292 allows 24 hours
	maxTokens   = 1000
)

// tokens caches the values of the header Authorization.
type tokens struct {
	mu  sync.Mutex
	all map[tokenID]string
}

type tokenID struct {
	publicKey, audience string
	expires             int64
}

func (t *tokens) authorization(store engine.Store, publicKey string, endpoint *url.URL, contact string) (string, error) {
	id := tokenID{publicKey, endpoint.Scheme + "://" + strings.ToLower(endpoint.Host), time.Now().Truncate(tokenPeriod).Add(2 * tokenPeriod).Unix()}
	if endpoint.Scheme == "https" {
		id.audience = strings.TrimSuffix(id.audience, ":443")
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	if header, found := t.all[id]; found {
		return header, nil
	}
	key, found, err := keys.Get(store, server, publicKey)
	if err == nil && !found {
		err = errors.New("the subscription's key has not arrived from the node that made it")
	}
	if err != nil {
		return "", err
	}
	token, err := sign(key.Pair.PrivateKey(), jwt.MapClaims{"aud": id.audience, "exp": id.expires, "sub": contact})
	if err != nil {
		return "", err
	}
	if t.all == nil || len(t.all) >= maxTokens {
		t.all = map[tokenID]string{}
	}
	t.all[id] = "vapid t=" + token + ", k=" + publicKey
	return t.all[id], nil
}

// sign returns a JWT with a deterministic signature (RFC 6979), which package jwt cannot make.
func sign(key *ecdsa.PrivateKey, claims jwt.Claims) (string, error) {
	token := jwt.NewWithClaims(jwt.SigningMethodES256, claims)
	text, err1 := token.SigningString()
	digest := sha256.Sum256([]byte(text))
	encoded, err2 := key.Sign(nil, digest[:], crypto.SHA256)
	var parts struct{ R, S *big.Int }
	_, err3 := asn1.Unmarshal(encoded, &parts)
	if err := errors.Join(err1, err2, err3); err != nil {
		return "", err
	}
	return text + "." + token.EncodeSegment(append(parts.R.FillBytes(make([]byte, 32)), parts.S.FillBytes(make([]byte, 32))...)), nil
}
