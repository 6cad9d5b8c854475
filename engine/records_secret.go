package engine

import (
	"crypto/aes"
	"crypto/cipher"
	"encoding/base64"
	"errors"
	"slices"
	"strings"
)

// Versions that do not know records export their events byte for byte, also without --secrets. So
// the value of a secret record is encrypted, with a key that every version replicates and backs up,
// and that none exports without --secrets. Only one field is like that: a password hash. The key
// is therefore the password in a UserUpdated event, for an ID that no user has.
//
// Each run of a node has a key of its own, and stores it before its first secret record. Both
// events have one origin, so no node has the record without the key. After an import without
// secrets the key is missing, and the record counts as removed.
//
// This protects exports. It does not protect a data directory or a backup, which hold the keys.
//
// Rejected: a key from the configuration. A single node has none, and a backup would no longer be
// enough to restore everything.

// recordKeyPrefix precedes the key in base64. No password matches such a hash.
const recordKeyPrefix = "$record-key$"

func isRecordKey(ev *Event) bool {
	p, ok := ev.Payload.(*UserUpdated)
	return ok && p.Password != nil && strings.HasPrefix(*p.Password, recordKeyPrefix)
}

// recordKey is a key for AES-256-GCM.
type recordKey [32]byte

func recordCipher(key []byte) (cipher.AEAD, error) {
	block, err := aes.NewCipher(key)
	if err != nil {
		return nil, err
	}
	return cipher.NewGCMWithRandomNonce(block)
}

// seal replaces Value with Sealed: the ID of the key, then the ciphertext. Only the type is
// authenticated with it, because a restored room has new IDs.
func (u *Update) seal(p *RecordSet) error {
	key := u.engine.recordKey[:]
	id := DerivedID("record key of "+u.origin.String(), string(key))
	stored, err := u.RecordKey(id)
	if err != nil {
		return err
	}
	if stored == "" && !slices.ContainsFunc(u.events, func(e *Event) bool { return e.User == id }) {
		password := recordKeyPrefix + base64.RawStdEncoding.EncodeToString(key)
		u.events = append(u.events, &Event{Kind: KindUserUpdated, User: id, Payload: &UserUpdated{Password: &password}})
	}
	aead, err := recordCipher(key)
	if err != nil {
		return err
	}
	p.Value, p.Sealed = "", aead.Seal(id[:], nil, []byte(p.Value), []byte(p.Type))
	return nil
}

// unseal returns the value of a secret record, or ErrNotFound if the store lacks its key.
func unseal(records Reader, p *RecordSet) ([]byte, error) {
	if len(p.Sealed) < len(ID{}) {
		return nil, errors.New("the encrypted value is too short")
	}
	stored, err := records.RecordKey(ID(p.Sealed))
	text, found := strings.CutPrefix(stored, recordKeyPrefix)
	if err != nil || !found {
		return nil, FirstError(err, ErrNotFound)
	}
	key, err := base64.RawStdEncoding.DecodeString(text)
	if err != nil {
		return nil, err
	}
	aead, err := recordCipher(key)
	if err != nil {
		return nil, err
	}
	return aead.Open(nil, nil, p.Sealed[len(ID{}):], []byte(p.Type))
}
