package oidc

import (
	"cmp"
	"net/url"
	"strings"
	"testing"
)

// The tokens have the forms that Entra ID and Keycloak document.
func TestVendorClaims(t *testing.T) {
	domain := Rules{Domains: []string{"klatch.example"}}
	admins := Rules{Admins: []Claim{{"groups", "admins"}, {"roles", "admin"}}}
	staff := Rules{Claims: []Claim{{"groups", "staff"}}}
	const email = "a@klatch.example"
	overage := claims{"groups": "src1"}
	for name, tt := range map[string]struct {
		rules      Rules
		token      claims
		info, want string
	}{
		"xms_edov":                  {domain, claims{"email": email, "xms_edov": true}, "fails", "member"},
		"xms_edov is false":         {domain, claims{"email": email, "xms_edov": false}, "", "refused"},
		"email_verified decides":    {domain, claims{"email": email, "xms_edov": true, "email_verified": false}, "", "refused"},
		"xms_edov without email":    {domain, claims{"xms_edov": true}, `{"sub":"ada","email":"` + email + `"}`, "refused"},
		"overage":                   {admins, claims{"_claim_names": overage}, "", "unchanged"},
		"hasgroups":                 {admins, claims{"hasgroups": true}, "", "unchanged"},
		"overage and a role":        {admins, claims{"_claim_names": overage, "roles": []string{"admin"}}, "", "admin"},
		"overage and userinfo":      {admins, claims{"_claim_names": overage}, `{"sub":"ada","groups":["staff"]}`, "member"},
		"another claim is withheld": {admins, claims{"_claim_names": claims{"address": "src1"}}, "", "member"},
		"overage admits nobody":     {staff, claims{"_claim_names": overage}, "", "the provider has left the claim groups out"},
		"a group's path":            {admins, claims{"groups": []any{claims{}, "/admins"}}, "", "admin"},
		"subgroups":                 {admins, claims{"groups": []string{"/club/admins", "/admins/former"}}, "", "member"},
		"our azp":                   {Rules{}, claims{"aud": []string{"api", "klatch"}, "azp": "klatch"}, "", "member"},
		"a foreign azp":             {Rules{}, claims{"azp": "other"}, "", "the ID token was issued to another client"},
		"azp is a list":             {Rules{}, claims{"azp": []string{"klatch"}}, "", "the ID token was issued to another client"},
	} {
		f, p := newFaultyProvider(t, tt.rules, cmp.Or(tt.info, `{"sub":"ada"}`))
		sources := claims{"src1": claims{"endpoint": f.URL + "/groups"}}
		u, err := p.Finish(t.Context(), "", "state.n.verifier", url.Values{"state": {"state"}, "code": {sign(f.key, f.token(t, claims{"nonce": "n", "_claim_sources": sources}, tt.token))}})
		got := "member"
		switch {
		case err != nil:
			got = err.Error()
		case u.Refusal != "":
			got = "refused"
		case u.RoleUnknown:
			got = "unchanged"
		case u.Admin:
			got = "admin"
		}
		if !strings.HasPrefix(got, tt.want) {
			t.Errorf("%s: %s, want %s", name, got, tt.want)
		}
	}
}

func TestFreshPrompt(t *testing.T) {
	_, p := newFaultyProvider(t, Rules{}, "")
	for _, want := range []string{"prompt=login", "prompt=select_account"} {
		if address, _, err := p.StartAfresh(t.Context(), ""); err != nil || !strings.Contains(address, want) {
			t.Fatalf("%s lacks %s: %v", address, want, err)
		}
		p.cfg.Issuer = "https://accounts.google.com" // the endpoints are known by now, so nothing is requested
	}
}

// Okta's ID token has the address, and only its userinfo says that it is verified.
func TestAddressVerifiedInUserInfo(t *testing.T) {
	f, p := newFaultyProvider(t, Rules{}, `{"sub":"ada","email":"ada@example.org","email_verified":true}`)
	code := sign(f.key, f.token(t, claims{"nonce": "n", "preferred_username": "ada", "email": "ada@example.org"}))
	u, err := p.Finish(t.Context(), "", "state.n.verifier", url.Values{"state": {"state"}, "code": {code}})
	if err != nil || u.VerifiedEmail != "ada@example.org" {
		t.Errorf("%+v, %v", u, err)
	}
}

func TestAddressIsUncheckedIfUserInfoFails(t *testing.T) {
	f, p := newFaultyProvider(t, Rules{}, "")
	code := sign(f.key, f.token(t, claims{"nonce": "n", "preferred_username": "ada", "email": "ada@example.org"}))
	u, err := p.Finish(t.Context(), "", "state.n.verifier", url.Values{"state": {"state"}, "code": {code}})
	if err != nil || u.VerifiedEmail != "" || u.UncheckedEmail != "ada@example.org" {
		t.Errorf("%+v, %v", u, err)
	}
}
