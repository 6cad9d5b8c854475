package providers

import (
	"errors"
	"slices"
	"strings"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/accounts"
	"github.com/klatch-chat/klatch/internal/features/groups"
	"github.com/klatch-chat/klatch/internal/lib/oidc"
	"github.com/klatch-chat/klatch/internal/lifecycle"
)

// Keycloak, Okta and dex omit an empty list, so a missing claim means that the person lacks every value. But some
// providers send groups only at a sign-on, and a mistyped name is always missing. So that holds only for a
// kind of response that has carried the claim before, for anybody. Otherwise the claim says nothing.
var carriedClaims = engine.RecordType[bool]{Name: "provider.carried", Owner: lifecycle.Server, Key: lifecycle.Key{lifecycle.Other}}

// The kinds of responses.
const (
	atSignOn  = "sign-on"
	atRefresh = "refresh"
)

// Result is the result of a check.
type Result string

// The results.
const (
	Confirmed Result = "confirmed"
	Refused   Result = "refused"
	Unknown   Result = "unknown"
)

// cause is why a person would lose something, as the audit log has it.
type cause string

const (
	causeRules       cause = "rules"       // their claims no longer admit them
	causeRevoked     cause = "revoked"     // the provider has rejected their refresh token
	causeUnconfirmed cause = "unconfirmed" // their refresh fails in another way, or their claims cannot be read
	causeNoToken     cause = "no_token"    // there is no refresh token, or the next one may have been in a lost response
	causeRights      cause = "rights"      // they keep access, and lose a group or the role of administrator
)

// Rules names the claims that decide about a person, as keys of oidc.Results.
type Rules struct {
	Admission [][]string // a person needs one of each list
	Admins    []string
}

// verdict is what one response says about a person. In it, oidc.Missing means that it says nothing.
type verdict struct {
	admission, admin oidc.Result
	claims           oidc.Results
	news             []string // keys of carriedClaims to set
}

// history reports whether a key of carriedClaims is set.
type history func(key string) (bool, error)

func historyIn(from engine.Reader) history {
	return func(key string) (bool, error) {
		carried, _, err := carriedClaims.Get(from, engine.OfServer, key)
		return carried, err
	}
}

func claimName(rule string) string {
	name, _, _ := strings.Cut(rule, "=")
	return name
}

func carriedKey(kind, issuer, name string) string {
	return engine.DerivedID(kind+" at "+issuer, name).String()
}

// judge reads the claims of a response. No other code interprets a missing one.
func judge(p ProvidedUser, kind string, past history) (verdict, error) {
	v := verdict{claims: oidc.Results{}}
	if err := v.resolve(p, kind, past); err != nil {
		return verdict{}, err
	}
	var all []oidc.Result
	for _, list := range p.Rules.Admission {
		result, err := v.anyOf(list, p.Issuer, past)
		if err != nil {
			return verdict{}, err
		}
		all = append(all, result)
	}
	v.admission = firstAmong(all, oidc.Lacks, oidc.Unknown, oidc.Missing, oidc.Has)
	admin, err := v.anyOf(p.Rules.Admins, p.Issuer, past)
	if err != nil {
		return verdict{}, err
	}
	v.admin = admin
	return v, nil
}

// resolve sets v.claims and v.news.
func (v *verdict) resolve(p ProvidedUser, kind string, past history) error {
	carried := map[string]bool{} // thousands of groups may follow one claim
	for rule, result := range p.Claims {
		name := claimName(rule)
		if _, read := carried[name]; !read {
			before, err := past(carriedKey(kind, p.Issuer, name))
			if err != nil {
				return err
			}
			carried[name] = before
		}
		switch {
		case carried[name] && result == oidc.Missing:
			result = oidc.Lacks
		case !carried[name] && (result == oidc.Has || result == oidc.Lacks):
			carried[name] = true
			v.news = append(v.news, carriedKey(kind, p.Issuer, name))
		}
		v.claims[rule] = result
	}
	return nil
}

// anyOf combines alternatives. A claim that comes only at a sign-on may be the one that the person has, so it
// keeps the others from refusing. A claim that has never come does not.
func (v *verdict) anyOf(rules []string, issuer string, past history) (oidc.Result, error) {
	var results []oidc.Result
	for _, rule := range rules {
		if v.claims[rule] == oidc.Missing {
			comes, err := past(carriedKey(atSignOn, issuer, claimName(rule)))
			if err != nil {
				return oidc.Unknown, err
			}
			if !comes {
				continue
			}
		}
		results = append(results, v.claims[rule])
	}
	return firstAmong(results, oidc.Has, oidc.Unknown, oidc.Missing, oidc.Lacks, oidc.Missing), nil
}

// firstAmong returns the first of order that is among results, or else the last of order.
func firstAmong(results []oidc.Result, order ...oidc.Result) oidc.Result {
	for _, r := range order {
		if slices.Contains(results, r) {
			return r
		}
	}
	return order[len(order)-1]
}

// remember stores which claims have come for the first time.
func (v *verdict) remember(b *engine.Batch) error {
	for _, key := range v.news {
		if err := carriedClaims.SetIn(b, engine.OfServer, key, true); err != nil {
			return err
		}
	}
	return nil
}

// access returns the result of a refresh for a person's access. failed is the provider's error.
func (v *verdict) access(failed error) (Result, cause) {
	switch {
	case errors.Is(failed, ErrLost):
		return Unknown, causeNoToken
	case errors.Is(failed, ErrRevoked):
		return Refused, causeRevoked
	case failed != nil, v.admission == oidc.Unknown:
		return Unknown, causeUnconfirmed
	case v.admission == oidc.Lacks:
		return Refused, causeRules
	}
	return Confirmed, ""
}

// rights returns the result for the role and the groups that a person has from the provider. Groups stay while
// their claim cannot be read: a sign-on would not restore a person's roles in their rooms.
func (v *verdict) rights(e *engine.Engine, from engine.Reader, user engine.ID) (Result, error) {
	granted, _, err := accounts.ProviderAdmin.GetOf(from, user, "")
	if err != nil {
		return Unknown, err
	}
	leaves, err := groups.WouldLeave(e, from, user, v.claims)
	switch {
	case err != nil:
		return Unknown, err
	case leaves, granted && v.admin == oidc.Lacks:
		return Refused, nil
	case granted && v.admin == oidc.Unknown:
		return Unknown, nil
	}
	return Confirmed, nil
}

// TrialPrefix begins the state of a sign-on that a command makes for Preview. A node does not finish it.
const TrialPrefix = "trial-"

// Conclusion is what a node would conclude from a refresh. oidc.Missing means that the response says nothing.
type Conclusion struct {
	Result           Result
	Admission, Admin oidc.Result
}

// Preview judges a refresh as a node would that has seen only one sign-on before. failed is the refresh's error.
func Preview(signOn, refresh ProvidedUser, failed error) (Conclusion, error) {
	first, err := judge(signOn, atSignOn, func(string) (bool, error) { return false, nil })
	if err != nil {
		return Conclusion{}, err
	}
	refresh.Issuer = signOn.Issuer
	v, err := judge(refresh, atRefresh, func(key string) (bool, error) { return slices.Contains(first.news, key), nil })
	if err != nil {
		return Conclusion{}, err
	}
	result, _ := v.access(failed)
	return Conclusion{result, v.admission, v.admin}, nil
}
