// Package jwks holds the public keys of an issuer of JWTs, which the issuer publishes as a
// JWK Set (RFC 7517) at an https URL.
//
// A Source fetches the set when it opens, and again when its Cache-Control says so: after
// at least a minute and at most an hour, or ten minutes without such a header. It also
// fetches when a token names a key that is not in the set, because issuers rotate keys.
// Anybody can make up such names. Therefore only one fetch runs at a time, and one in ten
// seconds; each is limited to five seconds and 256 KiB; and at most 256 callers wait for
// it, while others get ErrNoAnswer at once.
//
// A fetched set replaces the old one, so that withdrawn keys are no longer accepted. A
// failed fetch changes nothing: while the issuer is down, or sends no JWK Set with a usable
// key, the last good set stays valid. A node can start while its issuer is down.
//
// The key determines which algorithms it may verify, not the token: RS256 to PS512 for an
// RSA key, ES256 for a P-256 key, ES384 for a P-384 key, EdDSA for an Ed25519 key (RFC
// 7518, RFC 8037), and only one of them if the key has an alg. Symmetric and private
// keys are ignored.
//
// We do not use github.com/MicahParks/keyfunc: its fetches have no limit in bytes, ignore
// Cache-Control, and cannot be waited for when they end.
package jwks
