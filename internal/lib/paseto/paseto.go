// Package paseto signs and verifies tokens in PASETO v4.public (https://github.com/paseto-standard/paseto-spec):
// Ed25519, without a choice of algorithms that could go wrong.
package paseto

import (
	"crypto/ed25519"
	"encoding/base64"
	"encoding/binary"
	"errors"
	"strings"
)

// Header begins every token.
const Header = "v4.public."

// MaxLen is the most characters of a token.
const MaxLen = 2048

// ErrMalformed means that a token is invalid.
var ErrMalformed = errors.New("malformed token")

// PreAuth returns the pre-authentication encoding of PASETO for the signed pieces.
func PreAuth(pieces ...string) []byte {
	b := binary.LittleEndian.AppendUint64(nil, uint64(len(pieces)))
	for _, p := range pieces {
		b = binary.LittleEndian.AppendUint64(b, uint64(len(p)))
		b = append(b, p...)
	}
	return b
}

// Sign returns a token.
func Sign(key ed25519.PrivateKey, message, footer string) string {
	sig := ed25519.Sign(key, PreAuth(Header, message, footer, ""))
	enc := base64.RawURLEncoding
	s := Header + enc.EncodeToString(append([]byte(message), sig...))
	if footer != "" {
		s += "." + enc.EncodeToString([]byte(footer))
	}
	return s
}

// Split splits a token without verifying anything.
func Split(token string) (message, footer string, sig []byte, err error) {
	rest, ok := strings.CutPrefix(token, Header)
	if !ok || len(token) > MaxLen {
		return "", "", nil, ErrMalformed
	}
	body, foot, _ := strings.Cut(rest, ".")
	enc := base64.RawURLEncoding.Strict()
	b, err1 := enc.DecodeString(body)
	f, err2 := enc.DecodeString(foot)
	n := len(b) - ed25519.SignatureSize
	if err1 != nil || err2 != nil || n < 0 {
		return "", "", nil, ErrMalformed
	}
	return string(b[:n]), string(f), b[n:], nil
}

// Verify checks the parts that Split has returned.
func Verify(key ed25519.PublicKey, message, footer string, sig []byte) bool {
	return ed25519.Verify(key, PreAuth(Header, message, footer, ""), sig)
}
