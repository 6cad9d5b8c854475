package continuous

import (
	"errors"
	"strings"

	"filippo.io/age"
)

// errKey does not wrap the parser's error, which may quote the key.
var errKey = errors.New("the key must be one secret key of age, which begins with AGE-SECRET-KEY-1 or AGE-SECRET-KEY-PQ-1: " +
	"give the content of the file that age-keygen writes, not its name")

// Key is a secret key of age: a post-quantum one, or X25519. Which of them age-keygen makes depends on its version.
type Key struct {
	Text      string // without comments
	identity  age.Identity
	recipient age.Recipient
}

// ParseKey returns the key in a text, which may be a whole file of age-keygen.
func ParseKey(text string) (*Key, error) {
	identities, err := age.ParseIdentities(strings.NewReader(strings.TrimSpace(text)))
	if err != nil || len(identities) != 1 {
		return nil, errKey
	}
	switch identity := identities[0].(type) {
	case *age.HybridIdentity:
		return &Key{identity.String(), identity, identity.Recipient()}, nil
	case *age.X25519Identity:
		return &Key{identity.String(), identity, identity.Recipient()}, nil
	}
	return nil, errKey
}
