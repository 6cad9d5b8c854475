package config

import (
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"testing"
)

func TestOIDCRules(t *testing.T) {
	file := writeConfig(t, `
oidc-issuer: https://id.example.org
oidc-client-id: klatch
oidc-client-secret: secret
oidc-allowed-domains: [Example.org, example.com]
oidc-allowed-claims:
  - groups=cn=chat\,dc=example
  - realm_access.roles=chat
oidc-admin-claims: groups=Chat Admins
oidc-invite-only: true
oidc-scopes: groups roles
`)
	c, err := load(nil, values{"KLATCH_CONFIG": file})
	want := OIDCRules{
		Domains: []string{"example.org", "example.com"}, Claims: []OIDCClaim{{"groups", "cn=chat,dc=example"}, {"realm_access.roles", "chat"}},
		Admins: []OIDCClaim{{"groups", "Chat Admins"}}, InviteOnly: true, Scopes: []string{"groups", "roles"},
	}
	if err != nil || !reflect.DeepEqual(c.OIDCRules, want) {
		t.Errorf("%+v, %v", c.OIDCRules, err)
	}
}

// checkSplit: two items survive being escaped and joined.
func checkSplit(t *testing.T, a, b string) {
	items := []string{strings.TrimSpace(a), strings.TrimSpace(b)}
	if strings.HasSuffix(items[0], `\`) { // it would escape the separator
		return
	}
	text := strings.ReplaceAll(items[0], ",", `\,`) + "," + strings.ReplaceAll(items[1], ",", `\,`)
	if got := splitEscaped(text); !slices.Equal(got, items) {
		t.Errorf("%q is %q, want %q", text, got, items)
	}
}

func TestSplitEscaped(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	item := func() (s string) {
		for range random.IntN(6) {
			s += []string{"a", ",", `\`, "=", " ", "é"}[random.IntN(6)]
		}
		return s
	}
	for range 2000 {
		checkSplit(t, item(), item())
	}
}

func FuzzSplitEscaped(f *testing.F) {
	f.Add("groups=cn=a,dc=b", `x\y`)
	f.Fuzz(checkSplit)
}
