package oidc

import (
	"strings"

	"github.com/klatch-chat/klatch/internal/lib/claimcheck"
)

// check sets the results for the claims that a node asks about, and reports whether all are known. absent is the
// result for a claim that neither source has.
func (r *Rules) check(results claimcheck.Results, token, info claims, absent claimcheck.Result) (known bool) {
	known = true
	for text := range results {
		name, value, _ := strings.Cut(text, "=")
		switch rule := []Claim{{name, value}}; {
		case text == claimcheck.Domain:
			results[text] = r.checkDomain(token, info, absent)
			known = known && results[text] != absent
		case anyMatches(rule, token, info):
			results[text] = claimcheck.Has
		case info.withholds(name), withheld(rule, token, info) != "":
			results[text], known = claimcheck.Unknown, false
		case token.find(name) == nil && info.find(name) == nil:
			results[text], known = absent, false
		default:
			results[text] = claimcheck.Lacks
		}
	}
	return known
}

func (r *Rules) checkDomain(token, info claims, absent claimcheck.Result) claimcheck.Result {
	domains := Rules{Domains: r.Domains}
	switch {
	case domains.refusal(token, info) == "":
		return claimcheck.Has
	case domains.lacking(token) != "" && domains.lacking(info) != "":
		return absent
	}
	return claimcheck.Lacks
}
