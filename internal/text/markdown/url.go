package markdown

import (
	"fmt"
	"net/netip"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"golang.org/x/net/idna"
)

// This file does for http, https and mailto what `new URL(address).href` does in a browser (url.spec.whatwg.org).
// Package net/url follows RFC 3986 instead. It rejects links that the client shows, such as one with a lone %,
// and accepts others, such as one with the port 99999.

// The printable ASCII characters that are percent-encoded in each part of a URL.
const (
	fragmentSet = "\"<>`"
	querySet    = "\"#<>"
	webQuerySet = querySet + "'"
	pathSet     = querySet + "?^`{}"
	userinfoSet = pathSet + "/:;=@[\\]|"
)

const (
	forbiddenInHost = "#/:<>?@[\\]^|"

	// maxUnicodeHost is the most characters of a host that needs Punycode, whose time is quadratic. The client
	// has no such limit, but DNS has no longer name.
	maxUnicodeHost = 255
)

var defaultPorts = map[string]string{"http": "80", "https": "443"}

// normalizeURL returns the canonical form of an absolute URL that has no spaces or control characters.
func normalizeURL(address string) (string, bool) {
	scheme, rest, ok := strings.Cut(address, ":")
	if !ok || prefixLen(scheme, isASCIILetter) < len(scheme) {
		return "", false
	}
	scheme = strings.ToLower(scheme)
	rest, fragment, hasFragment := strings.Cut(rest, "#")
	rest, query, hasQuery := strings.Cut(rest, "?")
	switch scheme {
	case "http", "https":
		rest, ok = normalizeWebURL(rest, defaultPorts[scheme])
		query = percentEncode(query, webQuerySet)
	case "mailto":
		rest, ok = normalizeMailURL(rest)
		query = percentEncode(query, querySet)
	default:
		return "", false
	}
	if !ok {
		return "", false
	}
	href := scheme + ":" + rest
	if hasQuery {
		href += "?" + query
	}
	if hasFragment {
		href += "#" + percentEncode(fragment, fragmentSet)
	}
	return href, true
}

// normalizeWebURL normalizes what stands between the scheme and the query of an http or https URL.
func normalizeWebURL(rest, defaultPort string) (string, bool) {
	rest = strings.TrimLeft(strings.ReplaceAll(rest, `\`, "/"), "/")
	authority, path, _ := strings.Cut(rest, "/")
	authority, ok := normalizeAuthority(authority, defaultPort, normalizeDomain)
	if !ok {
		return "", false
	}
	return "//" + authority + "/" + normalizePath(path), true
}

// normalizeMailURL normalizes what stands between the scheme and the query of a mailto URL. With slashes, which
// people add by mistake, it has a host and a path.
func normalizeMailURL(rest string) (string, bool) {
	path, ok := strings.CutPrefix(rest, "/")
	if !ok {
		return percentEncode(rest, ""), true
	}
	rest, ok = strings.CutPrefix(path, "/")
	if !ok {
		path = normalizePath(path)
		if strings.HasPrefix(path, "/") { // it would be read as a host
			return "/./" + path, true
		}
		return "/" + path, true
	}
	authority, path, hasPath := strings.Cut(rest, "/")
	if authority != "" {
		authority, ok = normalizeAuthority(authority, "", normalizeOpaqueHost)
		if !ok {
			return "", false
		}
	}
	if !hasPath {
		return "//" + authority, true
	}
	return "//" + authority + "/" + normalizePath(path), true
}

func normalizeAuthority(authority, defaultPort string, normalizeName func(string) (string, bool)) (string, bool) {
	userinfo := ""
	if at := strings.LastIndexByte(authority, '@'); at >= 0 {
		userinfo = normalizeUserinfo(authority[:at])
		authority = authority[at+1:]
	}
	host, port := authority, ""
	if colon := strings.LastIndexByte(authority, ':'); colon > strings.LastIndexByte(authority, ']') {
		host, port = authority[:colon], authority[colon+1:]
	}
	if strings.HasPrefix(host, "[") {
		normalizeName = normalizeIPv6
	}
	host, ok := normalizeName(host)
	if !ok || host == "" {
		return "", false
	}
	if port == "" {
		return userinfo + host, true
	}
	number, err := strconv.ParseUint(port, 10, 16)
	if err != nil {
		return "", false
	}
	port = strconv.FormatUint(number, 10)
	if port == defaultPort {
		return userinfo + host, true
	}
	return userinfo + host + ":" + port, true
}

// normalizeUserinfo returns a name and password with the @ after them, or "" if both are empty.
func normalizeUserinfo(userinfo string) string {
	name, password, _ := strings.Cut(userinfo, ":")
	userinfo = percentEncode(name, userinfoSet)
	if password != "" {
		userinfo += ":" + percentEncode(password, userinfoSet)
	}
	if userinfo == "" {
		return ""
	}
	return userinfo + "@"
}

func normalizeOpaqueHost(host string) (string, bool) {
	return percentEncode(host, ""), !strings.ContainsAny(host, forbiddenInHost)
}

// browserIDNA has the options of the URL Standard's "domain to ASCII".
var browserIDNA = idna.New(idna.MapForLookup(), idna.BidiRule(), idna.StrictDomainName(false), idna.CheckHyphens(false))

func normalizeDomain(host string) (string, bool) {
	host, ok := domainToASCII(host)
	if !ok || strings.ContainsAny(host, forbiddenInHost+"%") || strings.ContainsFunc(host, isSpaceOrControl) {
		return "", false
	}
	name := strings.TrimSuffix(host, ".")
	if isIPv4Number(name[strings.LastIndexByte(name, '.')+1:]) {
		return normalizeIPv4(name)
	}
	return host, true
}

func domainToASCII(host string) (string, bool) {
	host, err := url.PathUnescape(host) // it rejects a lone %, which no domain may have
	if err != nil || !utf8.ValidString(host) {
		return "", false
	}
	length := utf8.RuneCountInString(host)
	lower := strings.ToLower(host)
	if length == len(host) { // browsers accept an ASCII host even if its Punycode is not valid
		return lower, true
	}
	if length > maxUnicodeHost || slices.Contains(strings.Split(lower, "."), "xn--") { // package idna drops that label
		return "", false
	}
	host, err = browserIDNA.ToASCII(host)
	if err != nil {
		return "", false
	}
	return host, true
}

// isIPv4Number reports whether the last label of a host makes it an IPv4 address.
func isIPv4Number(label string) bool {
	if digits, ok := strings.CutPrefix(label, "0x"); ok {
		return prefixLen(digits, isHexDigit) == len(digits)
	}
	return label != "" && prefixLen(label, isDigit) == len(label)
}

// normalizeIPv4 accepts up to four numbers, also in octal or hexadecimal. The last one fills the remaining bytes.
func normalizeIPv4(host string) (string, bool) {
	var address [4]byte
	parts := strings.Split(host, ".")
	if len(parts) > len(address) {
		return "", false
	}
	for i, part := range parts {
		size := 1
		if i == len(parts)-1 {
			size = len(address) - i
		}
		base := 10
		if digits, ok := strings.CutPrefix(part, "0x"); ok {
			base = 16
			part = "0" + digits
		} else if strings.HasPrefix(part, "0") {
			base = 8
		}
		number, err := strconv.ParseUint(part, base, 8*size)
		if err != nil {
			return "", false
		}
		for n := range size {
			address[i+size-1-n] = byte(number >> (8 * n))
		}
	}
	return netip.AddrFrom4(address).String(), true
}

func normalizeIPv6(host string) (string, bool) {
	inner, ok := strings.CutSuffix(host[len("["):], "]")
	if !ok {
		return "", false
	}
	address, err := netip.ParseAddr(inner)
	if err != nil || !address.Is6() || address.Zone() != "" {
		return "", false
	}
	if address.Is4In6() { // String would write it with dots
		b := address.As4()
		return fmt.Sprintf("[::ffff:%x:%x]", int(b[0])<<8|int(b[1]), int(b[2])<<8|int(b[3])), true
	}
	return "[" + address.String() + "]", true
}

// normalizePath encodes a path without its first slash, and resolves its dot segments.
func normalizePath(path string) string {
	path = percentEncode(path, pathSet)
	if !strings.ContainsAny(path, ".%") {
		return path
	}
	typed := strings.Split(path, "/")
	var segments []string
	for i, segment := range typed {
		switch strings.ReplaceAll(strings.ToLower(segment), "%2e", ".") {
		case "..":
			segments = segments[:max(0, len(segments)-1)]
		case ".":
		default:
			segments = append(segments, segment)
			continue
		}
		if i == len(typed)-1 {
			segments = append(segments, "")
		}
	}
	return strings.Join(segments, "/")
}

// percentEncode encodes the characters of a set, and all that are not printable ASCII.
func percentEncode(s, set string) string {
	const hex = "0123456789ABCDEF"
	keeps := func(r rune) bool { return isAlphanumeric(r) || r > ' ' && r <= '~' && !strings.ContainsRune(set, r) }
	if prefixLen(s, keeps) == len(s) {
		return s
	}
	var out strings.Builder
	for _, c := range []byte(s) {
		if keeps(rune(c)) {
			out.WriteByte(c)
		} else {
			out.Write([]byte{'%', hex[c>>4], hex[c&15]})
		}
	}
	return out.String()
}
