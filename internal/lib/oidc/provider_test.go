package oidc

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"log/slog"
	"maps"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/coreos/go-oidc/v3/oidc/oidctest"
)

// faultyProvider signs whatever a test wants, which a real provider would not. The code that it
// exchanges is the ID token itself.
type faultyProvider struct {
	*httptest.Server
	key        *ecdsa.PrivateKey
	userInfo   string // empty: it fails
	keyFetches atomic.Int32
}

func newKey(t *testing.T) *ecdsa.PrivateKey {
	t.Helper()
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	return key
}

func newFaultyProvider(t *testing.T, rules Rules, userInfo string) (*faultyProvider, *Provider) {
	f := &faultyProvider{key: newKey(t), userInfo: userInfo}
	keys := &oidctest.Server{PublicKeys: []oidctest.PublicKey{{PublicKey: f.key.Public(), KeyID: "1", Algorithm: "ES256"}}}
	f.Server = httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		switch {
		case r.URL.Path == "/keys":
			f.keyFetches.Add(1)
			keys.ServeHTTP(w, r)
		case r.URL.Path == "/token":
			fmt.Fprintf(w, `{"access_token":"x","id_token":%q}`, r.FormValue("code"))
		case r.URL.Path == "/userinfo" && f.userInfo == "":
			w.WriteHeader(http.StatusBadGateway)
		case r.URL.Path == "/userinfo":
			fmt.Fprint(w, f.userInfo)
		default:
			fmt.Fprintf(w, `{"issuer":"%s","jwks_uri":"%[1]s/keys","token_endpoint":"%[1]s/token","userinfo_endpoint":"%[1]s/userinfo",
				"id_token_signing_alg_values_supported":["ES256","none"]}`, "http://"+r.Host)
		}
	}))
	t.Cleanup(f.Close)
	return f, New(Config{Issuer: f.URL, ClientID: "klatch", ClientSecret: "secret", UsernameClaim: "preferred_username", Now: time.Now, Logger: slog.New(slog.DiscardHandler), Rules: rules})
}

// token returns the claims of a valid token, changed by others. nil removes a claim.
func (f *faultyProvider) token(t *testing.T, changes ...claims) string {
	t.Helper()
	c := claims{"iss": f.URL, "aud": "klatch", "sub": "ada", "iat": time.Now().Unix(), "exp": time.Now().Add(time.Hour).Unix()}
	for _, change := range changes {
		maps.Copy(c, change)
	}
	maps.DeleteFunc(c, func(_ string, v any) bool { return v == nil })
	text, err := json.Marshal(c)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

func sign(key *ecdsa.PrivateKey, claims string) string {
	return oidctest.SignIDToken(key, "1", "ES256", claims)
}

var logoutClaims = claims{"jti": "1", "sid": "s", "events": claims{logoutEvent: claims{}}}

func TestVerifyLogout(t *testing.T) {
	f, p := newFaultyProvider(t, Rules{}, "")
	for name, tt := range map[string]struct {
		change claims
		valid  bool
	}{
		"sid and sub":        {nil, true},
		"sid":                {claims{"sub": nil}, true},
		"sub":                {claims{"sid": nil}, true},
		"several audiences":  {claims{"aud": []string{"other", "klatch"}}, true},
		"neither":            {claims{"sub": nil, "sid": nil}, false},
		"another issuer":     {claims{"iss": "https://other.example"}, false},
		"another audience":   {claims{"aud": "other"}, false},
		"expired":            {claims{"exp": time.Now().Add(-time.Minute).Unix()}, false},
		"no exp":             {claims{"exp": nil}, false},
		"no iat":             {claims{"iat": nil}, false},
		"from the future":    {claims{"iat": time.Now().Add(30 * time.Minute).Unix()}, false},
		"no jti":             {claims{"jti": nil}, false},
		"a nonce":            {claims{"nonce": "n"}, false},
		"an ID token":        {claims{"events": nil}, false},
		"another event":      {claims{"events": claims{"other": claims{}}}, false},
		"event is no object": {claims{"events": claims{logoutEvent: true}}, false},
	} {
		l, err := p.VerifyLogout(t.Context(), sign(f.key, f.token(t, logoutClaims, tt.change)))
		if (err == nil) != tt.valid || name == "sid and sub" && (l.Subject != "ada" || l.Session != "s" || l.ID != "1" || l.Issuer != f.URL) {
			t.Errorf("%s: %+v, %v", name, l, err)
		}
	}
	encode := base64.RawURLEncoding.EncodeToString
	for _, token := range []string{"", "a.b.c", encode([]byte(`{"alg":"none"}`)) + "." + encode([]byte(f.token(t, logoutClaims))) + "."} {
		if _, err := p.VerifyLogout(t.Context(), token); err == nil {
			t.Errorf("%q is valid", token)
		}
	}
}

// TestWrongSignaturesArePaced: senders of forged logout tokens cannot flood the provider with requests for keys.
func TestWrongSignaturesArePaced(t *testing.T) {
	f, p := newFaultyProvider(t, Rules{}, "")
	forged, began := sign(newKey(t), f.token(t, logoutClaims)), time.Now()
	var senders sync.WaitGroup
	for range 4 {
		senders.Go(func() {
			for range 2 {
				if _, err := p.VerifyLogout(t.Context(), forged); err == nil {
					t.Error("a wrong signature is valid")
				}
			}
		})
	}
	senders.Wait()
	if fetches, most := f.keyFetches.Load(), 1+int32(time.Since(began)/keysEvery); fetches > most {
		t.Errorf("%d requests for keys, want at most %d", fetches, most)
	}
}

// TestVerifiedEmail: the verdict counts only for the address beside it.
func TestVerifiedEmail(t *testing.T) {
	for info, want := range map[string]string{
		`{"sub":"ada","email_verified":true}`:                          "",
		`{"sub":"ada","email":"b@example.org","email_verified":false}`: "",
		`{"sub":"ada","email":"b@example.org","email_verified":true}`:  "b@example.org",
	} {
		f, p := newFaultyProvider(t, Rules{}, info)
		u, err := p.Finish(t.Context(), "", "state.n.verifier", url.Values{"state": {"state"}, "code": {sign(f.key, f.token(t, claims{"nonce": "n", "email": "a@example.org"}))}})
		if err != nil || u.VerifiedEmail != want {
			t.Errorf("%s: %+v, %v", info, u, err)
		}
	}
}

// TestUserInfo: if the rules depend on the userinfo endpoint, its failure is neither a refusal nor a lost role.
func TestUserInfo(t *testing.T) {
	rules := Rules{Claims: []Claim{{"groups", "chat"}}, Admins: []Claim{{"groups", "admins"}}}
	for name, tt := range map[string]struct {
		token     claims
		info, err string
		admin     bool
	}{
		"only there":      {info: `{"sub":"ada","groups":["chat","admins"]}`, admin: true},
		"down, unneeded":  {token: claims{"groups": []string{"chat"}}},
		"down, needed":    {err: "the ID token has no claim groups, and the userinfo endpoint failed"},
		"another subject": {info: `{"sub":"bob","groups":["chat","admins"]}`, err: `describes the subject "bob"`},
	} {
		f, p := newFaultyProvider(t, rules, tt.info)
		u, err := p.Finish(t.Context(), "", "state.n.verifier", url.Values{"state": {"state"}, "code": {sign(f.key, f.token(t, claims{"nonce": "n"}, tt.token))}})
		if (err == nil) != (tt.err == "") || err != nil && !strings.Contains(err.Error(), tt.err) || u.Admin != tt.admin || u.Refusal != "" {
			t.Errorf("%s: %+v, %v", name, u, err)
		}
	}
}
