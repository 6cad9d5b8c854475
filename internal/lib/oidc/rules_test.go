package oidc

import (
	"encoding/json"
	"math/rand/v2"
	"strings"
	"testing"
)

func parseClaims(t *testing.T, text string) (c claims) {
	t.Helper()
	if err := json.Unmarshal([]byte(text), &c); err != nil {
		t.Fatal(err)
	}
	return c
}

func TestDomains(t *testing.T) {
	rules := Rules{Domains: []string{"klatch.example"}}
	for _, tt := range []struct{ token, info, refusal string }{
		{`{"email":"a@klatch.example","email_verified":true}`, `{}`, ""},
		{`{"email":"a@KLATCH.example","email_verified":"true"}`, `{}`, ""},
		{`{}`, `{"email":"a@klatch.example","email_verified":true}`, ""},
		{`{"email":"a@klatch.example"}`, `{}`, "email_verified"},
		{`{"email":"a@klatch.example","email_verified":false}`, `{}`, "email_verified"},
		{`{"email":"a@klatch.example","email_verified":"false"}`, `{}`, "email_verified"},
		{`{"email":"a@klatch.example","email_verified":[true]}`, `{}`, "email_verified"},
		{`{"email":"a@klatch.example"}`, `{"email_verified":true}`, "email_verified"},
		{`{"email":"a@other.example","email_verified":true}`, `{"email":"a@klatch.example"}`, "email_verified"},
		{`{"email":"a@sub.klatch.example","email_verified":true}`, `{}`, "is not listed"},
		{`{"email":"a@notklatch.example","email_verified":true}`, `{}`, "is not listed"},
		{`{"email":"a@klatch.example@other.example","email_verified":true}`, `{}`, "is not listed"},
		{`{"email":"a@\u212alatch.example","email_verified":true}`, `{}`, "is not listed"},
		{`{"email":"klatch.example","email_verified":true}`, `{}`, "no e-mail address"},
		{`{"email":["a@klatch.example"],"email_verified":true}`, `{}`, "no e-mail address"},
	} {
		got := rules.refusal(parseClaims(t, tt.token), parseClaims(t, tt.info))
		if (got == "") != (tt.refusal == "") || !strings.Contains(got, tt.refusal) {
			t.Errorf("%s and %s: %q, want %q", tt.token, tt.info, got, tt.refusal)
		}
	}
}

func TestClaims(t *testing.T) {
	said := parseClaims(t, `{"groups":["staff","/a/b"],"hd":"klatch.example","paid":true,"tenant":12345678901234567890,
		"realm_access":{"roles":["chat"]},"resource_access":{"chat.example":{"roles":["admin"]}},
		"https://klatch.example/roles":["editor"],"urn:roles":{"owner":{"1":"org"},"guest":false}}`)
	for text, want := range map[string]bool{
		"groups=staff": true, "groups=/a/b": true, "groups=Staff": false, "groups=staf": false, "group=staff": false,
		"hd=klatch.example": true, "hd=klatch": false, "paid=true": true, "paid=false": false,
		"tenant=12345678901234567890": true, "tenant=12345678901234567891": false,
		"realm_access.roles=chat": true, "realm_access=roles": false, "roles=chat": false, "realm_accessXroles=chat": false,
		"resource_access.chat.example.roles=admin": true, "https://klatch.example/roles=editor": true,
		"urn:roles=owner": true, "urn:roles=guest": false,
	} {
		name, value, _ := strings.Cut(text, "=")
		rules := Rules{Claims: []Claim{{"absent", "x"}, {name, value}}}
		if inToken, inInfo := rules.refusal(said, nil), rules.refusal(nil, said); (inToken == "") != want || inToken != inInfo {
			t.Errorf("%s: %q and %q", text, inToken, inInfo)
		}
	}
	both := Rules{Domains: []string{"klatch.example"}, Claims: []Claim{{"groups", "chat"}, {"roles", "chat"}}}
	if got := both.refusal(said, nil); !strings.HasPrefix(got, "--oidc-allowed-domains") {
		t.Errorf("without an address: %q", got)
	}
	const want = `--oidc-allowed-claims: the claim groups lacks "chat"; the provider sends no claim roles`
	if got := both.refusal(said, claims{"email": "a@klatch.example", "email_verified": true}); got != want {
		t.Errorf("without the group: %q", got)
	}
}

// TestFindAnyNesting: however a path is cut into nested names, it finds the value.
func TestFindAnyNesting(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	for range 500 {
		var value any = "found"
		var names []string
		for range 1 + random.IntN(4) {
			name := []string{"a", "b", "a.b", "https://x.example/a", "é"}[random.IntN(5)]
			names, value = append([]string{name}, names...), map[string]any{name: value, "other": "wrong"}
		}
		if got := claims(value.(map[string]any)).find(strings.Join(names, ".")); got != "found" {
			t.Fatalf("%q in %v: %v", names, value, got)
		}
	}
}

// FuzzRules: no claims admit a person unless they contain what the rule asks for.
func FuzzRules(f *testing.F) {
	f.Add(`{"a":{"b":["staff"]},"email":"a@klatch.example","email_verified":true}`, "a.b")
	f.Fuzz(func(t *testing.T, text, path string) {
		var c claims
		if json.Unmarshal([]byte(text), &c) != nil {
			return
		}
		plain, err := json.Marshal(c)
		if err != nil {
			t.Fatal(err)
		}
		for want, rules := range map[string]Rules{`"staff"`: {Claims: []Claim{{path, "staff"}}}, `@klatch.example"`: {Domains: []string{"klatch.example"}}} {
			if rules.refusal(c, nil) == "" && !strings.Contains(lowerASCII(string(plain)), want) {
				t.Errorf("%+v admits %s", rules, plain)
			}
		}
	})
}
