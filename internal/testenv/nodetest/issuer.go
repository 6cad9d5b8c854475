package nodetest

import (
	"crypto"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/rsa"
	"encoding/base64"
	"encoding/json"
	"math/big"
	"net/http"
	"net/http/httptest"
	"sync"
	"testing"
	"time"

	"github.com/golang-jwt/jwt/v5"
)

// Issuer is another backend's identity provider. It signs tokens and publishes its keys.
type Issuer struct {
	*httptest.Server
	t testing.TB

	mu    sync.Mutex
	Keys  map[string]crypto.Signer
	isOff bool
}

// NewIssuer starts an issuer without keys. It stops at the end of the test.
func NewIssuer(t testing.TB) *Issuer {
	i := &Issuer{t: t, Keys: map[string]crypto.Signer{}}
	i.Server = httptest.NewServer(i)
	t.Cleanup(i.Close)
	return i
}

// Make creates and publishes a key.
func (i *Issuer) Make(id string) crypto.Signer {
	i.t.Helper()
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		i.t.Fatal(err)
	}
	i.Add(id, key)
	return key
}

// Add publishes a key.
func (i *Issuer) Add(id string, key crypto.Signer) {
	i.mu.Lock()
	defer i.mu.Unlock()
	i.Keys[id] = key
}

// Turn makes the issuer refuse to answer, or answer again.
func (i *Issuer) Turn(off bool) {
	i.mu.Lock()
	defer i.mu.Unlock()
	i.isOff = off
}

// ServeHTTP implements http.Handler.
func (i *Issuer) ServeHTTP(w http.ResponseWriter, _ *http.Request) {
	i.mu.Lock()
	defer i.mu.Unlock()
	if i.isOff {
		w.WriteHeader(http.StatusServiceUnavailable)
		return
	}
	keys := []map[string]string{}
	for id, key := range i.Keys {
		keys = append(keys, publicKey(id, key.Public()))
	}
	_ = json.NewEncoder(w).Encode(map[string]any{"keys": keys})
}

func publicKey(id string, key crypto.PublicKey) map[string]string {
	b64 := base64.RawURLEncoding.EncodeToString
	if k, ok := key.(*rsa.PublicKey); ok {
		return map[string]string{"kty": "RSA", "kid": id, "n": b64(k.N.Bytes()), "e": b64(big.NewInt(int64(k.E)).Bytes())}
	}
	point, err := key.(*ecdsa.PublicKey).Bytes()
	if err != nil {
		panic(err)
	}
	return map[string]string{"kty": "EC", "kid": id, "crv": "P-256", "x": b64(point[1:33]), "y": b64(point[33:])}
}

// Signed returns a token. header changes fields of its header; nil removes one.
func Signed(t testing.TB, method jwt.SigningMethod, key any, header map[string]any, claims jwt.MapClaims) string {
	t.Helper()
	token := jwt.NewWithClaims(method, claims)
	for name, value := range header {
		if token.Header[name] = value; value == nil {
			delete(token.Header, name)
		}
	}
	text, err := token.SignedString(key)
	if err != nil {
		t.Fatal(err)
	}
	return text
}

// Token returns a token for a user that is valid for an hour.
func (i *Issuer) Token(id, user string) string {
	i.t.Helper()
	i.mu.Lock()
	key := i.Keys[id]
	i.mu.Unlock()
	return Signed(i.t, jwt.SigningMethodES256, key, map[string]any{"kid": id},
		jwt.MapClaims{"sub": user, "iss": i.URL, "aud": "chat", "exp": time.Now().Add(time.Hour).Unix()})
}
