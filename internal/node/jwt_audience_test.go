package node

import (
	"strings"
	"testing"
	"time"

	"github.com/golang-jwt/jwt/v5"

	"github.com/klatch-chat/klatch/internal/testenv/nodetest"
)

func TestKeySetNeedsIssuerAndAudience(t *testing.T) {
	const keys = "https://id.example.org/jwks.json"
	for _, flags := range []values{
		{"auth-jwks": keys},
		{"auth-jwks": keys, "auth-issuer": "https://id.example.org"},
		{"auth-jwks": keys, "auth-audience": "chat"},
	} {
		_, err := load(flags, nil)
		if err == nil || !strings.Contains(err.Error(), "requires --auth-issuer and --auth-audience") {
			t.Errorf("%v: %v", flags, err)
		}
	}
}

func TestSharedSecretRefusesUnknownAudience(t *testing.T) {
	t.Parallel()
	s := openAppSite(t, nil)
	tokenFor := func(audience any) string { return s.tokenWith(jwt.MapClaims{"sub": "ann", "aud": audience}) }
	s.do(tokenFor("password-reset"), "GET", "/me", nil, 401)
	s.do(tokenFor([]string{"", "chat"}), "GET", "/me", nil, 401)
	s.do(s.buyer, "GET", "/me", nil, 200)
	for _, none := range []any{nil, "", []string{}} {
		s.do(tokenFor(none), "GET", "/me", nil, 200)
	}

	s.start(values{"auth-audience": "chat"})
	s.do(tokenFor("chat"), "GET", "/me", nil, 200)
	s.do(tokenFor("password-reset"), "GET", "/me", nil, 401)
	s.do(s.buyer, "GET", "/me", nil, 401)
}

func TestUnknownAudienceNamesTheSetting(t *testing.T) {
	verify := verifyJWT(jwtRules{secret: []byte(staleSecret)}, time.Now)
	_, err := verify(nodetest.Signed(t, jwt.SigningMethodHS256, []byte(staleSecret), nil, jwt.MapClaims{"sub": "ann", "aud": "shop"}))
	if err == nil || !strings.Contains(err.Error(), `"shop"`) || !strings.Contains(err.Error(), "set --auth-audience") {
		t.Errorf("the refusal is %v", err)
	}
}
