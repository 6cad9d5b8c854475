package jetstream

import (
	"context"
	"crypto/aes"
	"crypto/cipher"
	"crypto/ed25519"
	"encoding/binary"
	"errors"
	"fmt"

	"github.com/klatch-chat/klatch/cluster"
	"github.com/klatch-chat/klatch/engine"
)

const (
	// originsDir has the releases (origin.go), in a folder for each cluster key.
	originsDir = "origins/"
	// signerName is the local value with the key that signs the node's tokens.
	signerName = "jetstream-signer"
)

// ensureSigner makes the engine sign with a key that the log has, and saves it. So a node that crashes
// again and again publishes no further ones.
func (n *Node) ensureSigner(ctx context.Context) error {
	e := n.engine
	saved, _ := n.store.Local(signerName) // a new key will do too
	if signer, err := parseSigner(saved); err == nil && n.state().claimed == 0 {
		e.SignAs(signer)
	}
	if err := e.PublishKey(ctx); err != nil {
		return err
	}
	return n.store.SetLocal(signerName, encodeSigner(e.Signer()))
}

func encodeSigner(s engine.Signer) []byte {
	return binary.BigEndian.AppendUint64(s.Key.Seed(), uint64(s.Origin))
}

func parseSigner(b []byte) (engine.Signer, error) {
	if len(b) != ed25519.SeedSize+8 {
		return engine.Signer{}, errors.New("malformed signing key")
	}
	return engine.Signer{Key: ed25519.NewKeyFromSeed(b[:ed25519.SeedSize]), Origin: engine.Origin(binary.BigEndian.Uint64(b[ed25519.SeedSize:]))}, nil
}

// seal encrypts signing keys with the cluster key: a reader of the bucket must not be able to forge tokens.
type seal struct {
	dir  string
	aead cipher.AEAD
}

// newSeal returns nil if there is no cluster key. Origins are not reused then.
func newSeal(key cluster.Key) (*seal, error) {
	if key.IsZero() {
		return nil, nil
	}
	secret, err := key.Derive("klatch origins v1")
	if err != nil {
		return nil, err
	}
	block, err := aes.NewCipher(secret)
	if err != nil {
		return nil, err
	}
	aead, err := cipher.NewGCMWithRandomNonce(block)
	return &seal{originsDir + digest(secret)[:8] + "/", aead}, err
}

func (s *seal) close(r release, signer engine.Signer) []byte {
	return s.aead.Seal(nil, nil, encodeSigner(signer), []byte(r.String()))
}

func (s *seal) open(r release, sealed []byte) (engine.Signer, error) {
	b, err := s.aead.Open(nil, nil, sealed, []byte(r.String()))
	if err != nil {
		return engine.Signer{}, fmt.Errorf("the object %s%s is damaged: %w", s.dir, r, err)
	}
	return parseSigner(b)
}
