package oidc

import (
	"errors"
	"strings"
)

// Result says what the provider has sent for a claim that the caller checks.
type Result uint8

// The results.
const (
	Unknown Result = iota // the claim is truncated, or a request has failed
	Has                   // it is the value, or lists it
	Lacks
	Missing // no response has the claim
)

// Results has a Result for each check. A check is "NAME=VALUE", or Domain.
type Results map[string]Result

// Domain is the check for a verified address in one of Rules.Domains.
const Domain = "verified email="

// Errors of Finish and Refresh match these, and keep their own text.
var (
	// ErrUndecided says that the person is known and User.Claims is set, but a claim that the rules need is not there.
	ErrUndecided = errors.New("a claim could not be read")
	// ErrLost says that a request for tokens may have reached the provider, and its response has not arrived.
	ErrLost = errors.New("the response was lost")
)

// marked is an error that also matches a kind.
type marked struct{ err, kind error }

func (m marked) Error() string   { return m.err.Error() }
func (m marked) Unwrap() []error { return []error{m.err, m.kind} }

// check returns the results of some checks, and reports whether all are known. absent is the
// result for a claim that neither source has.
func (r *Rules) check(checks []string, token, info claims, absent Result) (results Results, known bool) {
	results = Results{}
	known = true
	for _, text := range checks {
		name, value, _ := strings.Cut(text, "=")
		switch rule := []Claim{{name, value}}; {
		case text == Domain:
			results[text] = r.checkDomain(token, info, absent)
			known = known && results[text] != absent
		case anyMatches(rule, token, info):
			results[text] = Has
		case info.withholds(name), withheld(rule, token, info) != "":
			results[text], known = Unknown, false
		case token.find(name) == nil && info.find(name) == nil:
			results[text], known = absent, false
		default:
			results[text] = Lacks
		}
	}
	return results, known
}

func (r *Rules) checkDomain(token, info claims, absent Result) Result {
	domains := Rules{Domains: r.Domains}
	switch {
	case domains.refusal(token, info) == "":
		return Has
	case domains.lacking(token) != "" && domains.lacking(info) != "":
		return absent
	}
	return Lacks
}
