// Package weborigin normalizes and matches the origins of web pages (RFC 6454).
package weborigin

import (
	"errors"
	"fmt"
	"net/netip"
	"net/url"
	"regexp"
	"strconv"
	"strings"

	"golang.org/x/net/idna"
	"golang.org/x/net/publicsuffix"
)

var defaultPorts = map[string]uint64{"http": 80, "https": 443}

// Of returns the origin of a URL as browsers write it in the Origin header: in lower case and
// ASCII, and without the default port.
func Of(u *url.URL) (string, error) {
	host, err := idna.ToASCII(strings.ToLower(u.Hostname()))
	if err != nil || host == "" || u.Scheme == "" {
		return "", errors.New("it needs a scheme and a valid host")
	}
	if strings.Contains(host, ":") {
		addr, err := netip.ParseAddr(host)
		if err != nil || addr.Zone() != "" {
			return "", errors.New("its host is not valid")
		}
		host = "[" + addr.String() + "]"
	}
	if u.Port() != "" {
		port, err := strconv.ParseUint(u.Port(), 10, 16)
		if err != nil || port == 0 {
			return "", errors.New("its port is not between 1 and 65535")
		}
		if port != defaultPorts[u.Scheme] {
			host += ":" + strconv.FormatUint(port, 10)
		}
	}
	return u.Scheme + "://" + host, nil
}

var (
	labels     = regexp.MustCompile(`^[a-z0-9_-]+(\.[a-z0-9_-]+)*$`)
	plainHost  = regexp.MustCompile(`^[a-z0-9_.:-]+$`)
	endsNumber = regexp.MustCompile(`(^|\.)[0-9]+$`) // browsers read such a host as an IPv4 address
)

// ParsePattern returns the normal form of an origin, or of a pattern such as
// https://*.example.org. It refuses what no page can match, and wildcards that cover the sites
// of unrelated owners.
func ParsePattern(text string) (string, error) {
	lower := strings.ToLower(strings.TrimSuffix(text, "/"))
	if strings.HasSuffix(lower, ":*") {
		return "", fmt.Errorf("%q can never match: a port cannot be *, so list each port", text)
	}
	u, err := url.Parse(lower)
	if err != nil || u.Host == "" || u.Scheme+"://"+u.Host != lower {
		return "", fmt.Errorf("%q is not an origin: write https://app.example.org or https://*.example.org, without a path", text)
	}
	pattern, err := Of(u)
	if err == nil {
		u, err = url.Parse(pattern)
	}
	if err != nil {
		return "", fmt.Errorf("%q is not an origin: %w", text, err)
	}
	domain, wild := strings.CutPrefix(u.Hostname(), "*.")
	switch {
	case u.Scheme == "ws" || u.Scheme == "wss":
		return "", fmt.Errorf("%q can never match: write the origin of the page, with http or https", text)
	case domain == "*" && !wild || wild && isPublicSuffix(domain):
		return "", fmt.Errorf("%q is too wide: it covers sites that anybody can register; write a domain of yours, such as https://*.example.org", text)
	case strings.Contains(domain, "*"):
		return "", fmt.Errorf("%q can never match: * stands only for the whole first label, as in https://*.example.org", text)
	case wild && (!labels.MatchString(domain) || endsNumber.MatchString(domain)):
		return "", fmt.Errorf("%q can never match: a domain name must follow *, as in https://*.example.org", text)
	case !plainHost.MatchString(domain) || strings.HasPrefix(domain, "."):
		return "", fmt.Errorf("%q can never match: its host is not valid; write https://app.example.org or https://*.example.org", text)
	}
	return pattern, nil
}

// isPublicSuffix reports whether the Public Suffix List has a domain, such as org, co.uk or
// github.io. Top-level names that nobody can register, such as localhost, are not in it.
func isPublicSuffix(domain string) bool {
	suffix, icann := publicsuffix.PublicSuffix("x." + domain)
	return len(suffix) >= len(domain) && (icann || strings.Contains(suffix, "."))
}

// Match reports whether the value of an Origin header matches a pattern in normal form. A
// wildcard stands for one label or more; scheme and port must be equal.
func Match(pattern, origin string) bool {
	scheme, domain, wild := strings.Cut(pattern, "://*.")
	if !wild {
		return origin == pattern
	}
	host, sameScheme := strings.CutPrefix(origin, scheme+"://")
	sub, sameDomain := strings.CutSuffix(host, "."+domain)
	return sameScheme && sameDomain && labels.MatchString(sub)
}
