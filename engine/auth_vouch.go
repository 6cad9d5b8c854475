package engine

import (
	"crypto/ed25519"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"errors"
	"strings"
	"time"

	"github.com/klatch-chat/klatch/internal/lib/paseto"
)

// A program that embeds the engine knows its users by its own means. Vouch turns such a user into
// a short-lived token, which the engine treats like the token of another backend. So REST, WebSocket
// and Socket.IO need no second way to authenticate, and a request that is forwarded to another node
// keeps its user. The token is signed with the node's key, and no client ever sees it.
//
// Its form is vouchHeader, the node's origin, a dot, and base64 of the JSON and its signature.

const vouchHeader = "v1.vouched."

const (
	vouchLifetime = 2 * time.Minute  // covers the time between a handshake and its hello
	vouchReuse    = 10 * time.Second // signing and verifying cost more than most requests
)

type vouchClaims struct {
	User  ExternalUser
	Until time.Time
}

type vouchEntry struct {
	token string
	made  time.Time
}

// IsOwnToken reports whether a token has the form of those that klatch signs. It verifies nothing.
func IsOwnToken(token string) bool {
	return strings.HasPrefix(token, paseto.Header) || strings.HasPrefix(token, vouchHeader)
}

// Vouch returns a token that every node accepts as x for a short time, whatever Config.External is.
// The caller has authenticated the user, and must not give the token to a client. x counts as issued
// now: its display name and rooms replace those of older tokens.
func (e *Engine) Vouch(x ExternalUser) (string, error) {
	ended, err := RevokedUpTo(e.store, UserOfSubject(x.Username))
	if err != nil {
		return "", err
	}
	x.Issued, x.Expires = (ended + 1).Std(), x.Expires.Truncate(time.Second) // so that no revoked token is reused
	text, err := json.Marshal(x)
	if err != nil {
		return "", err
	}
	s := e.Signer()
	sum, now := sha256.Sum256(append(text, s.Origin.String()...)), e.now()
	if v, ok := e.vouched.Get(sum); ok && now.Sub(v.made).Abs() < vouchReuse {
		return v.token, nil
	}
	if now.After(x.Issued) {
		x.Issued = now
	}
	if text, err = json.Marshal(vouchClaims{x, now.Add(vouchLifetime)}); err != nil {
		return "", err
	}
	signed := append(text, ed25519.Sign(s.Key, paseto.PreAuth(vouchHeader, string(text)))...)
	token := vouchHeader + s.Origin.String() + "." + base64.RawURLEncoding.EncodeToString(signed)
	e.vouched.Put(sum, vouchEntry{token, now})
	return token, nil
}

// openVouched verifies a token of Vouch.
func (e *Engine) openVouched(token string) (ExternalUser, error) {
	node, encoded, _ := strings.Cut(strings.TrimPrefix(token, vouchHeader), ".")
	origin, err1 := ParseOrigin(node)
	signed, err2 := base64.RawURLEncoding.DecodeString(encoded)
	n := len(signed) - ed25519.SignatureSize
	if err1 != nil || err2 != nil || n < 0 {
		return ExternalUser{}, ErrToken
	}
	key, err := e.store.NodeKey(origin)
	if err != nil {
		return ExternalUser{}, err
	}
	var c vouchClaims
	if len(key) != ed25519.PublicKeySize || !ed25519.Verify(key, paseto.PreAuth(vouchHeader, string(signed[:n])), signed[n:]) || json.Unmarshal(signed[:n], &c) != nil {
		return ExternalUser{}, ErrToken
	}
	if now := e.now(); !now.Before(c.Until) || !c.User.Expires.IsZero() && !now.Before(c.User.Expires) {
		return ExternalUser{}, errors.New("the user's session has expired")
	}
	return c.User, nil
}

// verifierOf returns the function that verifies a token of another backend or of Vouch; nil if the
// token is neither.
func (e *Engine) verifierOf(token string, t *tuned) func(string) (ExternalUser, error) {
	switch {
	case strings.HasPrefix(token, paseto.Header):
		return nil
	case strings.HasPrefix(token, vouchHeader):
		return e.openVouched
	}
	return t.External
}
