package core

import (
	"crypto/sha256"
	"sync"
)

// verdicts caches tokens whose signature has been verified, because that costs more than
// the rest of most requests. Use, expiry and revocation are checked each time. The cache
// stores hashes of tokens. It keeps two generations of tokenCacheSize entries, and drops the
// older one when the newer one is full.
type verdicts[V any] struct {
	mu        sync.RWMutex
	cur, prev map[tokenSum]V
}

// tokenSum is the hash of a token.
type tokenSum = [sha256.Size]byte

// tokenCacheSize bounds one generation, at about 200 bytes an entry.
const tokenCacheSize = 1 << 14

// verdict is the entry of a node's token. It becomes invalid when the issuer's key changes.
type verdict struct {
	claims Claims
	key    Mark // of the issuer's key
}

func newVerdicts[V any]() *verdicts[V] { return &verdicts[V]{cur: map[tokenSum]V{}} }

func (v *verdicts[V]) get(sum tokenSum) (V, bool) {
	v.mu.RLock()
	found, ok := v.cur[sum]
	old := false
	if !ok {
		found, old = v.prev[sum]
	}
	v.mu.RUnlock()
	if old {
		v.put(sum, found)
	}
	return found, ok || old
}

func (v *verdicts[V]) put(sum tokenSum, new V) {
	v.mu.Lock()
	defer v.mu.Unlock()
	if len(v.cur) >= tokenCacheSize {
		v.cur, v.prev = map[tokenSum]V{}, v.cur
	}
	v.cur[sum] = new
}
