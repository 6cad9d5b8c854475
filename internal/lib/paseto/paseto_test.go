package paseto

import (
	"crypto/ed25519"
	"encoding/hex"
	"testing"
)

// Vector 4-S-1 of the PASETO test vectors.
func TestPasetoVector(t *testing.T) {
	t.Parallel()
	seed, _ := hex.DecodeString("b4cbfb43df4ce210727d953e4a713307fa19bb7d9f85041438d9e11b942a3774")
	key := ed25519.NewKeyFromSeed(seed)
	const message = `{"data":"this is a signed message","exp":"2022-01-01T00:00:00+00:00"}`
	const want = "v4.public.eyJkYXRhIjoidGhpcyBpcyBhIHNpZ25lZCBtZXNzYWdlIiwiZXhwIjoiMjAyMi0wMS0wMVQwMDowMDowMCswMDowMCJ9" +
		"bg_XBBzds8lTZShVlwwKSgeKpLT3yukTw6JUz3W4h_ExsQV-P0V54zemZDcAxFaSeef1QlXEFtkqxT1ciiQEDA"
	if got := Sign(key, message, ""); got != want {
		t.Errorf("token is %s", got)
	}
	m, footer, sig, err := Split(want)
	if err != nil || m != message || footer != "" || !Verify(key.Public().(ed25519.PublicKey), m, footer, sig) {
		t.Errorf("the vector does not verify: %q %q %v", m, footer, err)
	}
}

// I9: no bit of a token may change.
func TestPasetoTampering(t *testing.T) {
	t.Parallel()
	key := ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize))
	pub := key.Public().(ed25519.PublicKey)
	token := []byte(Sign(key, `{"a":1}`, "kid"))
	for i := len(Header); i < len(token); i++ {
		for _, c := range []byte("AB.z") {
			if token[i] == c {
				continue
			}
			old := token[i]
			token[i] = c
			if m, f, sig, err := Split(string(token)); err == nil && Verify(pub, m, f, sig) {
				t.Errorf("verifies with %q at %d", c, i)
			}
			token[i] = old
		}
	}
}

func FuzzSplitPaseto(f *testing.F) {
	key := ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize))
	f.Add(Sign(key, "{}", "x"))
	f.Add(Header)
	f.Fuzz(func(t *testing.T, token string) {
		m, foot, sig, err := Split(token)
		if err == nil && Verify(key.Public().(ed25519.PublicKey), m, foot, sig) && Sign(key, m, foot) != token && foot != "" {
			t.Errorf("%q verifies but is not how it would be signed", token)
		}
	})
}
