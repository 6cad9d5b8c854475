package jwks

import (
	"crypto"
	"crypto/ecdsa"
	"crypto/ed25519"
	"crypto/elliptic"
	"crypto/rsa"
	"encoding/json/jsontext"
	"encoding/json/v2"
	"errors"
	"fmt"
	"math"
	"slices"

	"github.com/go-jose/go-jose/v4"
)

// Algorithms are all that a key can verify here (RFC 7518, 3.1; RFC 8037, 3.1).
var Algorithms = []string{"RS256", "RS384", "RS512", "PS256", "PS384", "PS512", "ES256", "ES384", "EdDSA"}

// maxKeys limits the size of a set. Issuers have a handful.
const maxKeys = 100

// Smaller RSA keys are too weak (RFC 7518, 3.3), and larger ones too slow.
const (
	minRSA = 2048 // bits
	maxRSA = 8192
)

// go-jose refuses RSA keys above 4096 bits, and has one limit for the whole process.
func init() { jose.MaxRSAModulusBits = max(jose.MaxRSAModulusBits, maxRSA) }

// key is a public key with the algorithms that it may verify.
type key struct {
	id         string
	algorithms []string
	public     crypto.PublicKey
}

func (k *key) verifies(algorithm string) bool { return slices.Contains(k.algorithms, algorithm) }

var (
	errKey      = errors.New("unsupported key")
	errTooMany  = fmt.Errorf("more than %d keys", maxKeys)
	errEmptySet = errors.New("no key that verifies signatures")
)

// parseSet reads a JWK Set. It ignores keys that it cannot use, as RFC 7517, 5 requires,
// but returns an error if no others are left.
func parseSet(data []byte) (keys []key, err error) {
	var set struct {
		Keys []jsontext.Value `json:"keys"`
	}
	if err := json.Unmarshal(data, &set); err != nil {
		return nil, fmt.Errorf("read the JWK Set: %w", err)
	}
	if len(set.Keys) > maxKeys {
		return nil, errTooMany
	}
	for _, text := range set.Keys {
		if k, err := parseKey(text); err == nil {
			keys = append(keys, k)
		}
	}
	if len(keys) == 0 {
		return nil, errEmptySet
	}
	return keys, nil
}

// parseKey reads a public key for signatures (RFC 7517, 4).
func parseKey(text jsontext.Value) (key, error) {
	var members map[string]any
	if err := json.Unmarshal(text, &members); err != nil {
		return key{}, err
	}
	if members["d"] != nil { // a private key: anybody who can fetch the set could sign tokens
		return key{}, errKey
	}
	if members["key_ops"] != nil { // go-jose does not read it
		operations, _ := members["key_ops"].([]any)
		if !slices.Contains(operations, "verify") {
			return key{}, errKey
		}
	}
	// Certificates are not used here, and go-jose would refuse the key for a malformed one.
	for _, name := range []string{"x5c", "x5t", "x5t#S256", "x5u"} {
		delete(members, name)
	}
	text, err := json.Marshal(members)
	if err != nil {
		return key{}, err
	}
	var jwk jose.JSONWebKey
	if err := jwk.UnmarshalJSON(text); err != nil {
		return key{}, err
	}

	k := key{id: jwk.KeyID, algorithms: algorithmsOf(jwk.Key), public: jwk.Key}
	if len(k.algorithms) == 0 || jwk.Use != "" && jwk.Use != "sig" {
		return key{}, errKey
	}
	if jwk.Algorithm != "" {
		if !k.verifies(jwk.Algorithm) {
			return key{}, errKey
		}
		k.algorithms = []string{jwk.Algorithm}
	}
	return k, nil
}

// algorithmsOf returns the algorithms that a key can verify: none if it is weak, or of another type.
func algorithmsOf(public crypto.PublicKey) []string {
	switch k := public.(type) {
	case *rsa.PublicKey:
		sized := k.N.BitLen() >= minRSA && k.N.BitLen() <= maxRSA
		valid := k.N.Bit(0) == 1 && k.E >= 3 && k.E <= math.MaxInt32 && k.E%2 == 1
		if sized && valid {
			return Algorithms[:6]
		}
	case *ecdsa.PublicKey:
		switch k.Curve {
		case elliptic.P256():
			return []string{"ES256"}
		case elliptic.P384():
			return []string{"ES384"}
		}
	case ed25519.PublicKey:
		return []string{"EdDSA"}
	}
	return nil
}
