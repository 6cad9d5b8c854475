package oidc

import (
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// Rules say whom to admit, and who is an administrator. A person must meet both Domains and Claims,
// each by any one entry. An empty list admits everybody.
type Rules struct {
	Domains []string // of verified e-mail addresses, in lower case
	Claims  []Claim
	Admins  []Claim
}

// Claim is a value that a claim must be or contain. Dots in Name lead into nested objects.
type Claim struct{ Name, Value string }

// String returns NAME=VALUE.
func (c Claim) String() string { return c.Name + "=" + c.Value }

// refusal returns which rule a person fails, and why; "" if the rules admit them.
func (r *Rules) refusal(token, info claims) string {
	if len(r.Domains) > 0 && r.domainRefusal(token) != "" {
		source := info // email_verified counts only for the address beside it
		if info.text("email") == "" {
			source = token
		}
		if why := r.domainRefusal(source); why != "" {
			return "--oidc-allowed-domains: " + why
		}
	}
	if len(r.Claims) == 0 || anyMatches(r.Claims, token, info) {
		return ""
	}
	var reasons []string
	for _, c := range r.Claims {
		if token.find(c.Name) == nil && info.find(c.Name) == nil {
			reasons = append(reasons, "the provider sends no claim "+c.Name)
		} else {
			reasons = append(reasons, fmt.Sprintf("the claim %s lacks %q", c.Name, c.Value))
		}
	}
	return "--oidc-allowed-claims: " + strings.Join(slices.Compact(reasons), "; ")
}

func (r *Rules) domainRefusal(c claims) string {
	email := c.text("email")
	at := strings.LastIndexByte(email, '@')
	if at < 1 {
		return "the provider sends no e-mail address"
	}
	if domain := lowerASCII(email[at+1:]); !slices.Contains(r.Domains, domain) {
		return fmt.Sprintf("the e-mail domain %q is not listed", domain)
	}
	if !c.emailVerified() {
		return "the provider does not say that the e-mail address is verified (email_verified); Entra ID needs the optional claim xms_edov"
	}
	return ""
}

// lowerASCII leaves other letters alone: Unicode folds the Kelvin sign to k.
func lowerASCII(s string) string {
	return strings.Map(func(r rune) rune {
		if 'A' <= r && r <= 'Z' {
			return r + 'a' - 'A'
		}
		return r
	}, s)
}

// lacking returns a claim that the ID token lacks and that could change the outcome; "" if the token
// alone decides.
func (r *Rules) lacking(token claims) string {
	for _, name := range []string{"email", "email_verified"} {
		if len(r.Domains) > 0 && token[name] == nil && (name == "email" || token["xms_edov"] == nil) {
			return name
		}
	}
	for _, list := range [][]Claim{r.Claims, r.Admins} {
		for _, c := range list {
			if token.find(c.Name) == nil && !anyMatches(list, token) {
				return c.Name
			}
		}
	}
	return ""
}

// withheld returns a claim that the provider withholds and that could make a list match, or "".
func withheld(list []Claim, token, info claims) string {
	for _, c := range list {
		if (token.withholds(c.Name) || info.withholds(c.Name)) && info.find(c.Name) == nil && !anyMatches(list, token, info) {
			return c.Name
		}
	}
	return ""
}

func anyMatches(list []Claim, sources ...claims) bool {
	for _, c := range list {
		for _, source := range sources {
			if contains(source.find(c.Name), c.Value) {
				return true
			}
		}
	}
	return false
}

// contains reports whether a claim is a value, or lists it.
func contains(claim any, value string) bool {
	switch v := claim.(type) {
	case string:
		return v == value
	case json.Number:
		return v.String() == value
	case bool:
		return strconv.FormatBool(v) == value
	case []any:
		// Keycloak lists groups by their paths. A subgroup with the same name is another group.
		return slices.ContainsFunc(v, func(item any) bool { return contains(item, value) || item == "/"+value })
	case map[string]any: // ZITADEL lists roles as {"role": {"organization": "domain"}}
		_, ok := v[value].(map[string]any)
		return ok
	}
	return false
}
