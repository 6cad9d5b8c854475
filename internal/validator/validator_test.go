package validator_test

import (
	"bytes"
	"encoding/base64"
	"testing"

	"github.com/klatch-chat/klatch/cluster"
	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/testenv/enginetest"
	"github.com/klatch-chat/klatch/internal/validator"
)

var page = bytes.Repeat([]byte("a page of text. "), 1000)

func hasherOf(t testing.TB, e *engine.Engine) *validator.Hasher {
	t.Helper()
	h, err := validator.New(e)
	if err != nil {
		t.Fatal(err)
	}
	return h
}

// member returns the Hasher of a new node in a cluster.
func member(t *testing.T, key cluster.Key) *validator.Hasher {
	t.Helper()
	e := enginetest.Open(t, engine.Config{}).Engine
	h := hasherOf(t, e)
	if err := validator.Share(e, key); err != nil {
		t.Fatal(err)
	}
	return h
}

func clusterKey(t *testing.T, fill byte) cluster.Key {
	t.Helper()
	key, err := cluster.ParseKey(base64.StdEncoding.EncodeToString(bytes.Repeat([]byte{fill}, cluster.KeySize)))
	if err != nil {
		t.Fatal(err)
	}
	return key
}

func TestASingleNodeKeepsItsOwnKey(t *testing.T) {
	first := enginetest.Open(t, engine.Config{}).Engine
	second := enginetest.Open(t, engine.Config{}).Engine
	tag := hasherOf(t, first).Of(page)
	if tag == hasherOf(t, second).Of(page) || tag == validator.Unkeyed(page) {
		t.Error("the validator can be computed without the node's key")
	}
	if tag == hasherOf(t, first).Of(page[1:]) {
		t.Error("two bodies have one validator")
	}
	second.SignAs(first.Signer()) // a restart loads the same signing key
	if tag != hasherOf(t, second).Of(page) {
		t.Error("the validator depends on more than the signing key")
	}
}

func TestAClusterSharesItsKey(t *testing.T) {
	tag := member(t, clusterKey(t, 1)).Of(page)
	if tag != member(t, clusterKey(t, 1)).Of(page) {
		t.Error("two members disagree")
	}
	if tag == member(t, clusterKey(t, 2)).Of(page) || tag == validator.Unkeyed(page) {
		t.Error("the validator can be computed without the cluster key")
	}
}

// The zero Key derives keys that everybody knows, with which an author could craft a collision.
func TestAClusterWithoutAKeyUsesSHA256(t *testing.T) {
	if member(t, cluster.Key{}).Of(page) != validator.Unkeyed(page) {
		t.Error("the validator is keyed")
	}
}

func BenchmarkValidator(b *testing.B) {
	keyed := hasherOf(b, enginetest.Open(b, engine.Config{}).Engine)
	for name, hash := range map[string]func([]byte) string{"keyed": keyed.Of, "sha256": validator.Unkeyed} {
		for size, body := range map[string][]byte{"256B": page[:256], "16KB": page} {
			b.Run(name+"/"+size, func(b *testing.B) {
				for b.Loop() {
					hash(body)
				}
			})
		}
	}
}
