package providers

import (
	"maps"
	"strings"

	"github.com/klatch-chat/klatch/internal/core"
	"github.com/klatch-chat/klatch/internal/features/groups"
	"github.com/klatch-chat/klatch/internal/lib/claimcheck"
	"github.com/klatch-chat/klatch/internal/lifecycle"
)

// Keycloak, Okta and dex omit an empty list, so a missing claim means that the person has no groups. But some
// providers send groups only at a sign-on, and a mistyped name is always missing. So that holds only for a
// kind of response that has carried the claim before, for anybody.
var carriedClaims = core.RecordType[bool]{Name: "provider.carried", Owner: lifecycle.Server, Key: lifecycle.Key{lifecycle.Other}}

// The kinds of responses.
const (
	atSignOn  = "sign-on"
	atRefresh = "refresh"
)

// WithClaims returns a person whose sign-in updates the groups that follow claims.
func WithClaims(p ProvidedUser, results claimcheck.Results) ProvidedUser {
	p.claims = &results
	return p
}

func (s *providedSignIn) followClaims(b *core.Batch, kind string) error {
	if s.claims == nil || len(*s.claims) == 0 {
		return nil
	}
	results, known := maps.Clone(*s.claims), map[string]bool{}
	for rule, result := range results {
		name, _, _ := strings.Cut(rule, "=")
		key := func() string { return core.DerivedID(kind+" at "+s.Issuer, name).String() }
		var err error
		carried, read := known[name] // thousands of groups may follow one claim
		if !read {
			carried, _, err = carriedClaims.Get(b.Tx, core.OfServer, key())
			known[name] = carried
		}
		switch {
		case carried && result == claimcheck.Missing:
			results[rule] = claimcheck.Lacks
		case err == nil && !carried && (result == claimcheck.Has || result == claimcheck.Lacks):
			known[name], err = true, carriedClaims.SetIn(b, core.OfServer, key(), true)
		}
		if err != nil {
			return err
		}
	}
	return groups.Follow(s.e, b, s.user, results, s.refused == nil)
}
