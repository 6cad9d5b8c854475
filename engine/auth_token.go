package engine

import (
	"crypto/ed25519"
	"crypto/sha256"
	"encoding/json"
	"strings"
	"time"

	"github.com/klatch-chat/klatch/internal/lib/paseto"
	"github.com/klatch-chat/klatch/internal/lib/recent"
)

// Tokens are JSON claims in PASETO. The footer names the origin that signed the token. Every node can
// verify it, because each origin publishes its key in a NodeKey event.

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
	By      ID        `json:"by,omitzero"`     // who made a link for a new password, or an invite of their own; zero: the operator
	File    string    `json:"file,omitempty"`  // the hash of the name of the file that it reads
	Rate    float64   `json:"rate,omitempty"`  // see BotToken
	Expires time.Time `json:"exp"`
	At      uint64    `json:"at,omitzero"` // the issuer's own seq at that time: nodes that are behind wait for it

	// Scope limits a session or file token. The next two travel in its place, so that releases that would
	// ignore them refuse the token as a limited one.
	Scope      *TokenScope `json:"scope,omitempty"`
	GuestRooms []ID        `json:"-"` // an invite that makes guests of these rooms
	SecondStep bool        `json:"-"` // a password link whose user has or needs a second factor

	// Public marks an invite that a stranger may hold, so its accounts are newcomers. It is never signed:
	// package invites sets it for a code, which it looks up.
	Public bool `json:"-"`

	Issued int64 `json:"issued,omitempty"` // of a file token without ID: the Time that RevokedUpTo is compared with

	// Family names the tokens that descend from one authorization code of OAuth, and Serial counts its refresh tokens.
	Family ID  `json:"family,omitzero"`
	Serial int `json:"serial,omitempty"`

	// Link and Password are the ID of a password link and the hash that it will set, in the ticket for its second step.
	Link     ID     `json:"link,omitzero"`
	Password string `json:"password,omitempty"`

	issuer Origin
}

// verdict is a cached token whose signature has been verified: that costs more than the rest of most
// requests. Use, expiry and revocation are checked each time.
type verdict struct {
	claims Claims
	key    Mark // of the issuer's key; the verdict is invalid when that changes
}

// tokenCache has hashes of tokens as its keys.
type tokenCache[V any] = recent.Map[[sha256.Size]byte, V]

// newTokenCache returns a cache of at most 32,768 entries, of about 200 bytes each.
func newTokenCache[V any]() *tokenCache[V] { return recent.New[[sha256.Size]byte, V](1 << 14) }

// ErrToken means that a token is invalid. Clients get HideTokenError of it.
var ErrToken = paseto.ErrMalformed

// SignToken signs a token with this node's key.
func (e *Engine) SignToken(c Claims) string {
	if len(c.GuestRooms) > 0 || c.SecondStep {
		c.Scope = &TokenScope{Rooms: c.GuestRooms, ReadOnly: c.SecondStep}
	}
	if c.Scope.Limited() {
		c.Use = limitedUse + c.Use
	}
	m, err := json.Marshal(c)
	if err != nil {
		panic(err) // a struct of plain fields
	}
	s := e.Signer()
	return paseto.Sign(s.Key, string(m), s.Origin.String())
}

// openToken verifies the signature, use and expiry of any node's token, but not whether it
// was revoked. If this node lacks the key it returns ErrNotFound, and claims with the
// issuer.
func (e *Engine) openToken(token string, use TokenUse) (c Claims, err error) {
	if len(token) > paseto.MaxLen {
		return c, ErrToken
	}
	sum := sha256.Sum256([]byte(token))
	v, ok := e.verdicts.Get(sum)
	if !ok || !e.store.Fresh(v.key) {
		if v, err = e.verify(token); err != nil {
			return v.claims, err
		}
		if v.claims.Use != UseFile { // they are many, and would push sessions out
			e.verdicts.Put(sum, v)
		}
	}
	if v.claims.Use != use || !e.now().Before(v.claims.Expires) {
		return Claims{}, ErrToken
	}
	return v.claims, nil
}

// verify checks the signature of a token.
func (e *Engine) verify(token string) (v verdict, err error) {
	message, footer, sig, err := paseto.Split(token)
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
	if len(pub) != ed25519.PublicKeySize || !paseto.Verify(pub, message, footer, sig) {
		return v, ErrToken
	}
	if err := json.Unmarshal([]byte(message), &v.claims); err != nil {
		return verdict{}, ErrToken
	}
	v.claims.Use = TokenUse(strings.TrimPrefix(string(v.claims.Use), limitedUse))
	if c := &v.claims; c.Scope != nil && (c.Use == UseInvite || c.Use == UsePassword) {
		c.GuestRooms, c.SecondStep, c.Scope = c.Scope.Rooms, c.Scope.ReadOnly, nil
	}
	return v, nil
}

// TokenID returns the ID for a new token.
func (e *Engine) TokenID() ID { return MakeID(e.clock.Next(), e.store.Origin()) }
