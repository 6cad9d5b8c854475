package oidc

import (
	"net/url"
	"testing"

	"github.com/klatch-chat/klatch/internal/lib/claimcheck"
)

func TestClaimsOfGroups(t *testing.T) {
	const plain = `{"sub":"ada"}`
	for name, tt := range map[string]struct {
		token claims
		info  string
		want  claimcheck.Result
	}{
		"listed":           {claims{"groups": []string{"sales", "eng"}}, "", claimcheck.Has},
		"not listed":       {claims{"groups": []string{"sales"}}, "", claimcheck.Lacks},
		"empty":            {claims{"groups": []string{}}, "", claimcheck.Lacks},
		"missing":          {nil, plain, claimcheck.Missing},
		"userinfo fails":   {nil, "", claimcheck.Unknown},
		"only in userinfo": {nil, `{"sub":"ada","groups":["eng"]}`, claimcheck.Has},
		"overage":          {claims{"hasgroups": true}, plain, claimcheck.Unknown},
		"truncated":        {claims{"hasgroups": true, "groups": []string{"sales"}}, plain, claimcheck.Unknown},
	} {
		f, p := newFaultyProvider(t, Rules{}, tt.info)
		got := claimcheck.Results{"groups=eng": claimcheck.Unknown}
		code := sign(f.key, f.token(t, claims{"nonce": "n", "preferred_username": "ada"}, tt.token))
		_, err := p.Finish(claimcheck.With(t.Context(), got), "", "state.n.verifier", url.Values{"state": {"state"}, "code": {code}})
		if err != nil || got["groups=eng"] != tt.want {
			t.Errorf("%s: %v, %v, want %v", name, got, err, tt.want)
		}
	}
}
