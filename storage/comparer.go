package storage

import (
	"bytes"

	"github.com/cockroachdb/pebble/v2"
)

// comparer orders keys by prefix, then suffix. The last byte of a key is the length of its suffix,
// including that byte, as in CockroachDB's keys. It stays correct when leading bytes are removed,
// which Pebble requires. Only message keys have a suffix. Their prefix is the room, so bloom filters
// tell whether a room has messages; for all other kinds they tell whether the whole key exists.
var comparer = &pebble.Comparer{
	Name:                 "klatch.v1",
	Split:                split,
	Compare:              compare,
	Equal:                bytes.Equal,
	ComparePointSuffixes: bytes.Compare,
	CompareRangeSuffixes: bytes.Compare,
	FormatKey:            pebble.DefaultComparer.FormatKey,
	AbbreviatedKey: func(k []byte) uint64 {
		return pebble.DefaultComparer.AbbreviatedKey(k[:split(k)])
	},
	// A shortened key would not end with the length of its suffix, so index blocks hold whole keys.
	Separator:          func(dst, a, _ []byte) []byte { return append(dst, a...) },
	Successor:          func(dst, a []byte) []byte { return append(dst, a...) },
	ImmediateSuccessor: func(dst, a []byte) []byte { return append(append(dst, a...), noSuffix) },
}

func split(k []byte) int {
	if n := len(k); n > suffixSize && k[n-1] == suffixSize {
		return n - suffixSize
	}
	return len(k)
}

func compare(a, b []byte) int {
	an, bn := split(a), split(b)
	if an == bn {
		return bytes.Compare(a, b)
	}
	if c := bytes.Compare(a[:an], b[:bn]); c != 0 {
		return c
	}
	return bytes.Compare(a[an:], b[bn:])
}
