package oidc

import (
	"net/url"
	"testing"
)

func TestClaimsOfGroups(t *testing.T) {
	const plain = `{"sub":"ada"}`
	for name, tt := range map[string]struct {
		token claims
		info  string
		want  Result
	}{
		"listed":           {claims{"groups": []string{"sales", "eng"}}, "", Has},
		"not listed":       {claims{"groups": []string{"sales"}}, "", Lacks},
		"empty":            {claims{"groups": []string{}}, "", Lacks},
		"missing":          {nil, plain, Missing},
		"userinfo fails":   {nil, "", Unknown},
		"only in userinfo": {nil, `{"sub":"ada","groups":["eng"]}`, Has},
		"overage":          {claims{"hasgroups": true}, plain, Unknown},
		"truncated":        {claims{"hasgroups": true, "groups": []string{"sales"}}, plain, Unknown},
	} {
		f, p := newFaultyProvider(t, Rules{}, tt.info)
		code := sign(f.key, f.token(t, claims{"nonce": "n", "preferred_username": "ada"}, tt.token))
		u, err := p.Finish(t.Context(), "", "state.n.verifier", url.Values{"state": {"state"}, "code": {code}}, "groups=eng")
		got, checked := u.Claims["groups=eng"]
		if err != nil || !checked || got != tt.want {
			t.Errorf("%s: %v, %v, want %v", name, got, err, tt.want)
		}
	}
}
