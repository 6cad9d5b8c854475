package outbound

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"go.uber.org/goleak"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// fakeNetwork is the resolver and dialer of these tests. No address in this file is ever contacted:
// each dial is recorded, and leads to the test's own server.
type fakeNetwork struct {
	server *httptest.Server

	mu      sync.Mutex
	answers []string // one for each lookup, as addresses between spaces; the last one repeats
	down    string   // an address that refuses connections
	dialled []string
}

func newClient(t *testing.T, handle http.HandlerFunc, allow ...string) (*Client, *fakeNetwork) {
	n := &fakeNetwork{server: httptest.NewServer(handle), answers: []string{publicV4}}
	config := Config{Resolve: n.resolve, Dial: n.dial, UserAgent: "test"}
	for _, text := range allow {
		config.Allow = append(config.Allow, netip.MustParsePrefix(text))
	}
	c := New(config)
	t.Cleanup(n.server.Close)
	t.Cleanup(c.Close)
	return c, n
}

const publicV4 = "93.184.215.14"

func (n *fakeNetwork) resolve(context.Context, string, string) (ips []netip.Addr, _ error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	for text := range strings.FieldsSeq(n.answers[0]) {
		ips = append(ips, netip.MustParseAddr(text))
	}
	if len(n.answers) > 1 {
		n.answers = n.answers[1:]
	}
	return ips, nil
}

func (n *fakeNetwork) dial(_ context.Context, _, address string) (net.Conn, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.dialled = append(n.dialled, address); address == n.down {
		return nil, errors.New("connection refused")
	}
	return net.Dial("tcp", n.server.Listener.Addr().String())
}

func (n *fakeNetwork) expect(t *testing.T, want ...string) {
	t.Helper()
	n.mu.Lock()
	defer n.mu.Unlock()
	if !slices.Equal(n.dialled, want) {
		t.Errorf("dialled %q, want %q", n.dialled, want)
	}
	n.dialled = nil
}

func post(c *Client, url string) (Response, error) {
	return c.Post(context.Background(), Request{URL: url, Timeout: time.Minute, Limit: 10})
}

func hangUp(w http.ResponseWriter, _ *http.Request) { w.Header().Set("Connection", "close") }

func TestGuardRefuses(t *testing.T) {
	c, n := newClient(t, hangUp)
	for _, ip := range strings.Fields(`127.0.0.1 127.9.9.9 ::1  10.1.2.3 172.16.0.1 192.168.1.1 fd00::1 fec0::1
		169.254.1.1 fe80::1 fe80::1%eth0  100.64.0.1 100.127.255.254  0.0.0.0 0.1.2.3 ::  224.0.0.1 ff02::1 255.255.255.255
		::ffff:127.0.0.1 ::ffff:10.0.0.1 ::10.0.0.1 ::ffff:0:a00:1  64:ff9b::7f00:1 64:ff9b::a9fe:101 64:ff9b:1::a00:1
		2002:7f00:1:: 2002:a00:1::1 2001::a00:1  192.0.0.1 198.18.0.1 168.63.129.16`) {
		n.answers = []string{ip}
		literal := "http://" + net.JoinHostPort(strings.ReplaceAll(ip, "%", "%25"), "80")
		for _, url := range []string{literal, "https://hook.test/"} {
			_, err := post(c, url)
			for _, err := range []error{err, c.Check(t.Context(), url)} {
				if !errors.Is(err, ErrBlocked) || !strings.Contains(err.Error(), "--outbound-allow") {
					t.Errorf("%s as %s: %v", ip, url, err)
				}
			}
		}
	}
	n.expect(t)
}

func TestGuardPermits(t *testing.T) {
	c, n := newClient(t, hangUp, "10.1.0.0/16", "fe80::/10")
	n.down = "10.1.0.9:80"
	for answer, want := range map[string][]string{
		publicV4:                       {publicV4 + ":80"},
		"2606:2800::1":                 {"[2606:2800::1]:80"},
		"::ffff:" + publicV4:           {publicV4 + ":80"},
		"64:ff9b::5db8:d70e":           {"[64:ff9b::5db8:d70e]:80"},
		"::ffff:10.1.2.3":              {"10.1.2.3:80"},
		"fe80::1%eth0":                 {"[fe80::1%eth0]:80"},
		"127.0.0.1 " + publicV4:        {publicV4 + ":80"},
		"10.1.0.9 10.2.0.1 10.1.0.8":   {"10.1.0.9:80", "10.1.0.8:80"},
		"10.2.0.1 64:ff9b::a01:203 ::": nil, // behind a gateway, 10.1.2.3 is another machine
	} {
		n.answers = []string{answer}
		if _, err := post(c, "http://hook.test"); (err == nil) != (want != nil) {
			t.Errorf("%s: %v", answer, err)
		}
		n.expect(t, want...)
	}
}

func TestGuardStopsRebinding(t *testing.T) {
	c, n := newClient(t, hangUp)
	n.answers = []string{publicV4, publicV4, "127.0.0.1"}
	if err := c.Check(t.Context(), "http://hook.test"); err != nil {
		t.Fatal(err)
	}
	if _, err := post(c, "http://hook.test"); err != nil {
		t.Fatal(err)
	}
	if _, err := post(c, "http://hook.test"); !errors.Is(err, ErrBlocked) {
		t.Errorf("after the name has changed: %v", err)
	}
	n.expect(t, publicV4+":80")
}

func TestNoRedirectAndNoProxy(t *testing.T) {
	t.Setenv("HTTP_PROXY", "http://proxy.test:3128")
	c, n := newClient(t, func(w http.ResponseWriter, r *http.Request) {
		if user, password, _ := r.BasicAuth(); r.RequestURI != "/a" || r.Host != "hook.test" || user+":"+password != "ann:pw" {
			t.Errorf("request for %s at %s by %s", r.RequestURI, r.Host, user)
		}
		http.Redirect(w, r, "http://other.test:81/", http.StatusTemporaryRedirect)
	})
	if r, err := post(c, "http://ann:pw@hook.test/a"); err != nil || r.Status != http.StatusTemporaryRedirect {
		t.Errorf("%+v, %v", r, err)
	}
	n.expect(t, publicV4+":80")
}

func TestBounds(t *testing.T) {
	c, n := newClient(t, func(w http.ResponseWriter, r *http.Request) {
		switch r.URL.Path {
		case "/endless":
			w.Header().Set("Retry-After", "7")
			for err := error(nil); err == nil; {
				_, err = io.WriteString(w, "0123456789")
			}
		case "/header":
			w.Header().Set("Padding", strings.Repeat("x", 2*maxHeader))
		case "/stalled-body":
			w.(http.Flusher).Flush()
			fallthrough
		default:
			<-r.Context().Done()
		}
	})
	if r, err := post(c, "http://hook.test/endless"); err != nil || string(r.Body) != "0123456789" || !r.Truncated || r.RetryAfter != 7*time.Second {
		t.Errorf("an endless body: %+v, %v", r, err)
	}
	if _, err := post(c, "http://hook.test/header"); err == nil {
		t.Error("a huge header is accepted")
	}
	for _, path := range []string{"/stalled", "/stalled-body"} {
		_, err := c.Post(t.Context(), Request{URL: "http://hook.test" + path, Timeout: 20 * time.Millisecond})
		if fmt.Sprint(err) != "no response within 20ms" {
			t.Errorf("%s: %v", path, err)
		}
	}
	n.mu.Lock()
	n.down = publicV4 + ":81"
	n.mu.Unlock()
	if _, err := post(c, "http://ann:secret@hook.test:81/secret?secret"); err == nil || strings.Contains(err.Error(), "secret") {
		t.Errorf("a failed connection: %v", err)
	}
}

func TestCheck(t *testing.T) {
	c, n := newClient(t, hangUp)
	for _, url := range []string{"", "hook.test", "ftp://hook.test", "http://", "http://:80", "http://hook.test:0", "http://hook.test:65536", "http://a b", "http://hook.test/" + strings.Repeat("a", maxURL)} {
		if _, err := post(c, url); err == nil || c.Check(t.Context(), url) == nil {
			t.Errorf("%.40q is accepted", url)
		}
	}
	if _, err := post(c, "https://hook.invalid"); err == nil || c.Check(t.Context(), "https://hook.invalid") != nil {
		t.Errorf("a name without an address: %v", err)
	}
	n.expect(t)
}

func TestRetryAfter(t *testing.T) {
	now := time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
	for text, want := range map[string]time.Duration{
		"": 0, "soon": 0, "-1": 0, "1.5": 0, "99999999999999999999999": time.Hour,
		"Wed, 31 Dec 2025 00:00:00 GMT": 0, "Fri, 01 Jan 2027 00:00:00 GMT": time.Hour,
	} {
		if got := retryAfter(text, now); got != want {
			t.Errorf("%q: %s, want %s", text, got, want)
		}
	}
	random := rand.New(rand.NewPCG(1, 2))
	for range 100 {
		seconds := random.IntN(7200)
		d := time.Duration(seconds) * time.Second
		for _, text := range []string{fmt.Sprint(seconds), now.Add(d).Format(http.TimeFormat)} {
			if got := retryAfter(text, now); got != min(d, time.Hour) {
				t.Errorf("%q: %s", text, got)
			}
		}
	}
}

func FuzzRetryAfter(f *testing.F) {
	f.Add("120")
	f.Add("Fri, 01 Jan 2027 00:00:00 GMT")
	f.Fuzz(func(t *testing.T, text string) {
		if d := retryAfter(text, time.Unix(1e9, 0)); d < 0 || d > maxRetryAfter {
			t.Errorf("%q: %s", text, d)
		}
	})
}
