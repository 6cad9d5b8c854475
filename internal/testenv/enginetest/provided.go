package enginetest

import (
	"maps"

	"github.com/klatch-chat/klatch/internal/features/providers"
	"github.com/klatch-chat/klatch/internal/lib/oidc"
)

func withClaim(p providers.ProvidedUser, claim string, result oidc.Result) providers.ProvidedUser {
	claims := oidc.Results{}
	maps.Copy(claims, p.Claims)
	claims[claim] = result
	p.Claims = claims
	return p
}

// WithRefusal returns a person who fails a rule of admission, unless reason is empty.
func WithRefusal(p providers.ProvidedUser, reason string) providers.ProvidedUser {
	if reason == "" {
		return p
	}
	p.Refusal = reason
	p.Rules.Admission = [][]string{{"staff=true"}}
	return withClaim(p, "staff=true", oidc.Lacks)
}

// WithAdminClaim returns a person with a result for the claim that makes administrators.
func WithAdminClaim(p providers.ProvidedUser, result oidc.Result) providers.ProvidedUser {
	p.Rules.Admins = []string{"role=admin"}
	return withClaim(p, "role=admin", result)
}
