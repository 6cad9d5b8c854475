// Package validator computes the validators of responses: HTTP's ETag, and the etag of the frame get.
//
// A validator is a hash of the body, so it holds on every node and after a restart. An author must not be
// able to write two texts with the same one, or readers would keep the first after an edit. HighwayHash
// is a pseudorandom function, so it ensures that while its key is secret. It is several times as fast as
// SHA-256, even on a CPU with instructions for that.
//
// A single node derives the key from its signing key, and a cluster from the cluster key. A cluster on
// loopback may have no secret at all. It then uses SHA-256, which needs none.
package validator

import (
	"crypto/hkdf"
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"sync/atomic"

	"github.com/minio/highwayhash"

	"github.com/klatch-chat/klatch/engine"
)

// purpose separates the key from all others that are derived from the same secret.
const purpose = "klatch validators v1"

// key is nil in a cluster without a secret.
type key []byte

// Hasher computes the validators of one engine's responses.
type Hasher struct {
	own     key
	cluster *atomic.Pointer[key] // holds nil on a single node
}

// New returns the Hasher of an engine.
func New(e *engine.Engine) (*Hasher, error) {
	own, err := hkdf.Key(sha256.New, e.Signer().Key.Seed(), nil, purpose, highwayhash.Size)
	if err != nil {
		return nil, fmt.Errorf("derive the key for validators: %w", err)
	}
	return &Hasher{own: own, cluster: engine.Slot[key](e)}, nil
}

// Secret is a cluster key.
type Secret interface {
	IsZero() bool
	Derive(purpose string) ([]byte, error) // returns 32 bytes
}

// Share makes an engine's validators equal to those of the other nodes with the same secret.
func Share(e *engine.Engine, secret Secret) error {
	if secret.IsZero() {
		engine.Slot[key](e).Store(new(key))
		return nil
	}
	shared, err := secret.Derive(purpose)
	if err != nil {
		return fmt.Errorf("derive the key for validators: %w", err)
	}
	engine.Slot[key](e).Store(new(key(shared)))
	return nil
}

// Of returns the validator of a body, without quotes.
func (h *Hasher) Of(body []byte) string {
	k := h.cluster.Load()
	if k == nil {
		k = &h.own
	}
	if *k == nil {
		return Unkeyed(body)
	}
	sum := highwayhash.Sum(body, *k)
	return text(sum)
}

// Unkeyed returns a validator from SHA-256. It suits content that is hashed only once.
func Unkeyed(body []byte) string { return text(sha256.Sum256(body)) }

// text returns the first 144 bits of a hash, which are 24 characters without padding.
func text(sum [32]byte) string { return base64.RawURLEncoding.EncodeToString(sum[:18]) }
