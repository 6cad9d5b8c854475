package engine

import (
	"context"
	"crypto/ed25519"
	"errors"
	"fmt"
	"io"
)

const nodeKeyName = "node-key"

// Signer is a key for tokens, and the origin whose NodeKey event has its public half.
type Signer struct {
	Origin Origin
	Key    ed25519.PrivateKey
}

// Signer returns the key that signs this node's tokens.
func (e *Engine) Signer() Signer { return *e.signer.Load() }

// SignAs replaces the key until the engine closes. Several nodes may have the same one.
func (e *Engine) SignAs(s Signer) { e.signer.Store(&s) }

// loadKey reads the node's signing key, or makes one, and publishes it unless the peers will.
func (e *Engine) loadKey() error {
	seed, err := e.store.Local(nodeKeyName)
	if errors.Is(err, ErrNotFound) {
		if err := e.noteImported(); err != nil {
			return err
		}
		seed = make([]byte, ed25519.SeedSize)
		if _, err := io.ReadFull(e.cfg.Rand, seed); err != nil {
			return err
		}
		err = e.store.SetLocal(nodeKeyName, seed)
	}
	if err != nil {
		return err
	}
	if len(seed) != ed25519.SeedSize {
		return fmt.Errorf("the stored key has %d bytes", len(seed))
	}
	e.SignAs(Signer{e.store.Origin(), ed25519.NewKeyFromSeed(seed)})
	if p, ok := e.cfg.Peers.(interface{ DefersKey() bool }); ok && p.DefersKey() {
		return nil
	}
	return e.PublishKey(context.Background())
}

// PublishKey publishes the key under the node's writer, unless the log has it.
func (e *Engine) PublishKey(ctx context.Context) error {
	s := e.Signer()
	if _, err := e.store.NodeKey(s.Origin); !errors.Is(err, ErrNotFound) {
		return err
	}
	e.SignAs(Signer{e.Writer(), s.Key})
	_, err := e.await(ctx, write{size: WriteOverhead, internal: true, prepare: func(b *Batch) error {
		return b.Append(&Event{Kind: KindNodeKey, Payload: &NodeKey{Public: s.Key.Public().(ed25519.PublicKey)}})
	}})
	return err
}
