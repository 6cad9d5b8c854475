package continuous

import (
	"errors"
	"testing"

	"filippo.io/age"
)

func TestBothKindsOfKey(t *testing.T) {
	hybrid, hybridErr := age.GenerateHybridIdentity()
	//lint:ignore SA1019 age-keygen made these before version 1.4, and backups have them
	classic, classicErr := age.GenerateX25519Identity()
	if err := errors.Join(hybridErr, classicErr); err != nil {
		t.Fatal(err)
	}
	var repositories []*Repository
	for _, text := range []string{hybrid.String(), classic.String()} {
		key, err := ParseKey("# created: today\r\n" + text + "\r\n")
		if err != nil || key.Text != text {
			t.Fatalf("a key of %d characters: %v", len(text), err)
		}
		repositories = append(repositories, &Repository{key: key})
	}
	for i, r := range repositories {
		object, err := r.seal("name", []byte("content"))
		if err != nil {
			t.Fatal(err)
		}
		if content, err := r.unseal("name", object); err != nil || string(content) != "content" {
			t.Errorf("key %d: %q, %v", i, content, err)
		}
		if _, err := repositories[1-i].unseal("name", object); !errors.Is(err, errWrongKey) {
			t.Errorf("the other kind of key: %v", err)
		}
	}
}
