package core

import (
	"crypto/ed25519"
	"crypto/sha256"
	"encoding/base64"
	"encoding/binary"
	"encoding/json"
	"errors"
	"strings"
	"time"
)

// Tokens are PASETO v4.public (https://github.com/paseto-standard/paseto-spec): JSON claims
// signed with Ed25519, without a choice of algorithms that could go wrong. The footer names
// the origin that signed the token. Every node can verify it, because each origin publishes
// its key in a NodeKey event.
const tokenHeader = "v4.public."

const maxTokenLen = 2048 // characters

// TokenUse prevents one kind of token from being accepted as another.
type TokenUse string

const (
	UseSession  TokenUse = "session"
	UseInvite   TokenUse = "invite"
	useRecovery TokenUse = "recovery"
	UsePassword TokenUse = "password" // sets a new password, once
	UseFile     TokenUse = "file"     // reads one file
)

// Claims are the content of a token.
type Claims struct {
	ID      ID        `json:"jti"` // stamped when issued, so that it can be compared with events
	Use     TokenUse  `json:"use"`
	User    ID        `json:"sub,omitzero"`
	Admin   bool      `json:"admin,omitempty"` // an invite that makes an administrator
	Setup   bool      `json:"setup,omitempty"` // only for the first administrator
	Uses    int       `json:"uses,omitempty"`  // how many people may use an invite; 0: one
	By      ID        `json:"by,omitzero"`     // the administrator who made a link for a new password; zero: the operator
	File    string    `json:"file,omitempty"`  // the hash of the name of the file that it reads
	Rate    float64   `json:"rate,omitempty"`  // see BotToken
	Expires time.Time `json:"exp"`
	At      uint64    `json:"at,omitzero"` // the issuer's own seq at that time: nodes that are behind wait for it

	issuer Origin
}

// ErrToken means that a token is invalid. Clients get HideTokenError of it.
var ErrToken = errors.New("malformed token")

// preAuth returns the pre-authentication encoding of PASETO for the signed pieces.
func preAuth(pieces ...string) []byte {
	b := binary.LittleEndian.AppendUint64(nil, uint64(len(pieces)))
	for _, p := range pieces {
		b = binary.LittleEndian.AppendUint64(b, uint64(len(p)))
		b = append(b, p...)
	}
	return b
}

func signPaseto(key ed25519.PrivateKey, message, footer string) string {
	sig := ed25519.Sign(key, preAuth(tokenHeader, message, footer, ""))
	enc := base64.RawURLEncoding
	s := tokenHeader + enc.EncodeToString(append([]byte(message), sig...))
	if footer != "" {
		s += "." + enc.EncodeToString([]byte(footer))
	}
	return s
}

// splitPaseto splits a token without verifying anything.
func splitPaseto(token string) (message, footer string, sig []byte, err error) {
	rest, ok := strings.CutPrefix(token, tokenHeader)
	if !ok || len(token) > maxTokenLen {
		return "", "", nil, ErrToken
	}
	body, foot, _ := strings.Cut(rest, ".")
	enc := base64.RawURLEncoding.Strict()
	b, err1 := enc.DecodeString(body)
	f, err2 := enc.DecodeString(foot)
	n := len(b) - ed25519.SignatureSize
	if err1 != nil || err2 != nil || n < 0 {
		return "", "", nil, ErrToken
	}
	return string(b[:n]), string(f), b[n:], nil
}

func verifyPaseto(key ed25519.PublicKey, message, footer string, sig []byte) bool {
	return ed25519.Verify(key, preAuth(tokenHeader, message, footer, ""), sig)
}

// SignToken signs a token with this node's key.
func (e *Engine) SignToken(c Claims) string {
	m, err := json.Marshal(c)
	if err != nil {
		panic(err) // a struct of plain fields
	}
	return signPaseto(e.key, string(m), e.store.Origin().String())
}

// openToken verifies the signature, use and expiry of any node's token, but not whether it
// was revoked. If this node lacks the key it returns ErrNotFound, and claims with the
// issuer.
func (e *Engine) openToken(token string, use TokenUse) (c Claims, err error) {
	if len(token) > maxTokenLen {
		return c, ErrToken
	}
	sum := sha256.Sum256([]byte(token))
	v, ok := e.verdicts.get(sum)
	if !ok || !e.store.Fresh(v.key) {
		if v, err = e.verify(token); err != nil {
			return v.claims, err
		}
		if v.claims.Use != UseFile { // they are many, and would push sessions out
			e.verdicts.put(sum, v)
		}
	}
	if v.claims.Use != use || !e.now().Before(v.claims.Expires) {
		return Claims{}, ErrToken
	}
	return v.claims, nil
}

// verify checks the signature of a token.
func (e *Engine) verify(token string) (v verdict, err error) {
	message, footer, sig, err := splitPaseto(token)
	if err != nil {
		return v, err
	}
	origin, err := ParseOrigin(footer)
	if err != nil {
		return v, ErrToken
	}
	v.claims.issuer = origin
	v.key = e.store.Mark(AboutKeyOf(origin))
	pub, err := e.store.NodeKey(origin)
	if err != nil {
		return v, err
	}
	if len(pub) != ed25519.PublicKeySize || !verifyPaseto(pub, message, footer, sig) {
		return v, ErrToken
	}
	if err := json.Unmarshal([]byte(message), &v.claims); err != nil {
		return verdict{}, ErrToken
	}
	return v, nil
}

// TokenID returns the ID for a new token.
func (e *Engine) TokenID() ID { return MakeID(e.clock.Next(), e.store.Origin()) }
