package weborigin

import (
	"math/rand/v2"
	"net/url"
	"strings"
	"testing"
)

func TestParsePattern(t *testing.T) {
	for text, want := range map[string]string{
		"https://app.example.org": "https://app.example.org", "HTTPS://App.Example.org:443/": "https://app.example.org",
		"http://localhost:80": "http://localhost", "https://localhost:80": "https://localhost:80",
		"https://*.example.org:8443": "https://*.example.org:8443", "https://*.bücher.example": "https://*.xn--bcher-kva.example",
		"http://[0:0::1]:3000": "http://[::1]:3000", "capacitor://localhost": "capacitor://localhost",
		"http://*.localhost:3000": "http://*.localhost:3000", "https://*.ada.github.io": "https://*.ada.github.io",
	} {
		if got, err := ParsePattern(text); got != want || err != nil {
			t.Errorf("%s: %q, %v, want %s", text, got, err, want)
		}
	}
	for want, texts := range map[string][]string{
		"is not an origin": {"", "*", "null", "*.example.org", "https://example.org/app", "https://a@example.org", "https://:80", "https://example.org:70000"},
		"is too wide":      {"https://*", "http://*:3000", "https://*.org", "https://*.co.uk", "https://*.github.io", "https://*.ck"},
		"can never match": {"https://*example.org", "https://app-*.example.org", "https://a.*.example.org", "https://*.*.example.org", "https://example.*",
			"http://localhost:*", "http://*.0.0.1", "https://*.", "https://*.org.", "https://.example.org", "wss://example.org"},
	} {
		for _, text := range texts {
			if got, err := ParsePattern(text); err == nil || !strings.Contains(err.Error(), want) {
				t.Errorf("%q: %q, %v, want %q", text, got, err, want)
			}
		}
	}
}

func TestMatch(t *testing.T) {
	for origin, want := range map[string]bool{
		"https://app.example.org": true, "https://a.b.example.org": true,
		"https://example.org": false, "https://.example.org": false, "https://evilexample.org": false, "https://app.example.org.evil.example": false,
		"http://app.example.org": false, "https://app.example.org:8443": false, "https://evil.example/.example.org": false,
		"https://*.example.org": false, "null": false, "": false,
	} {
		if got := Match("https://*.example.org", origin); got != want {
			t.Errorf("%q: %v", origin, got)
		}
	}
}

// checkPattern checks that the normal form is stable, and compares Match with net/url.
func checkPattern(t *testing.T, text, origin string) (matched bool) {
	t.Helper()
	pattern, err := ParsePattern(text)
	if err != nil {
		return false
	}
	if again, err := ParsePattern(pattern); again != pattern {
		t.Fatalf("%q becomes %q, and then %q, %v", text, pattern, again, err)
	}
	if !Match(pattern, origin) {
		return false
	}
	p, _ := url.Parse(pattern) // ParsePattern has parsed it
	o, err := url.Parse(origin)
	domain, wild := strings.CutPrefix(p.Hostname(), "*")
	if err != nil || o.Scheme != p.Scheme || o.Port() != p.Port() || !strings.HasSuffix(o.Hostname(), domain) || wild == (o.Hostname() == domain) {
		t.Fatalf("%q matches %q", pattern, origin)
	}
	return true
}

func TestRandomPatterns(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	parts := []string{"", "", "", "", "*.", "*.", "a.", "a", ".", "@", "/", ":8", ":443", "ü"}
	text := func() string {
		part := func() string { return parts[random.IntN(len(parts))] }
		return "https://" + part() + part() + "example.org" + part()
	}
	matches := 0
	for range 20_000 {
		if checkPattern(t, text(), text()) {
			matches++
		}
	}
	if matches < 20 {
		t.Errorf("only %d pairs matched", matches)
	}
}

func FuzzPattern(f *testing.F) {
	f.Add("https://*.example.org:8443", "https://a.example.org:8443")
	f.Add("http://[::1]", "http://[::1]")
	f.Fuzz(func(t *testing.T, text, origin string) { checkPattern(t, text, origin) })
}
