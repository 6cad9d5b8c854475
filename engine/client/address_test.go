package client

import (
	"errors"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"testing"
)

// Dial finds the WebSocket from every way to write the node's address, and again when it reconnects.
func TestDialFindsSocket(t *testing.T) {
	s := newScript(t)
	mux := http.NewServeMux()
	mux.Handle("/chat/api/v1/ws", s.http.Config.Handler)
	mux.Handle("/live", s.http.Config.Handler) // as a proxy may map it
	mux.HandleFunc("/chat/{$}", func(http.ResponseWriter, *http.Request) {})
	mux.Handle("/old/api/v1/ws", http.RedirectHandler("/chat/api/v1/ws", http.StatusMovedPermanently))
	mux.Handle("/loop/", http.RedirectHandler("/loop/api/v1/ws", http.StatusFound))
	mux.Handle("/away/", http.RedirectHandler("https://example.invalid/api/v1/ws", http.StatusFound))
	mux.HandleFunc("/full", func(w http.ResponseWriter, _ *http.Request) {
		http.Error(w, `{"code":"unavailable","detail":"no room"}`, http.StatusServiceUnavailable)
	})
	front := httptest.NewServer(mux)
	defer front.Close()
	for _, base := range []string{front.URL, "ws" + strings.TrimPrefix(front.URL, "http")} {
		for _, path := range []string{"/chat", "/chat/", "/chat/api/v1", "/chat/api/v1/", "/chat/api/v1/ws", "/live", "/old"} {
			t.Log(base + path)
			c, p := s.open(func(c *Config) { c.URL = base + path })
			_ = p.conn.NetConn().Close()
			s.next().greet()
			_ = c.Close()
		}
	}
	for path, want := range map[string]string{"/loop": "302", "/away": "redirected to https://example.invalid", "/full": "503: unavailable: no room", "/none": "404"} {
		if _, err := Dial(testContext(t), Config{URL: front.URL + path}); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want %s", path, err, want)
		}
	}
}

func TestRedirectKeepsTokenSafe(t *testing.T) {
	for _, c := range []struct{ from, location, want string }{
		{"ws://a.example/x?markers=direct", "https://a.example/y", "wss://a.example/y?markers=direct"},
		{"wss://a.example/x", "/y", "wss://a.example/y"},
		{"wss://a.example/x", "http://a.example/y", ""},
		{"ws://a.example/x", "http://b.example/y", ""},
		{"ws://a.example/x", "", ""},
	} {
		from, _ := url.Parse(c.from)
		got := ""
		if to := redirectOf(from, &handshakeError{status: http.StatusFound, location: c.location}); to != nil {
			got = to.String()
		}
		if got != c.want {
			t.Errorf("%s to %s: %q, want %q", c.from, c.location, got, c.want)
		}
	}
}

// REST takes the same addresses as Dial, and reports a redirect that would drop a write.
func TestRESTAddresses(t *testing.T) {
	mux := http.NewServeMux()
	mux.HandleFunc("/chat/api/v1/rooms", func(w http.ResponseWriter, r *http.Request) { _, _ = w.Write([]byte(`{"name":"` + r.Method + `"}`)) })
	mux.Handle("/moved/", http.RedirectHandler("/chat/api/v1/rooms", http.StatusMovedPermanently))
	mux.Handle("/kept/", http.RedirectHandler("/chat/api/v1/rooms", http.StatusPermanentRedirect))
	front := httptest.NewServer(mux)
	defer front.Close()
	create := func(url string) (Room, error) {
		return REST{URL: url, HTTP: front.Client()}.CreateRoom(testContext(t), NewRoom{})
	}
	for _, base := range []string{front.URL, "ws" + strings.TrimPrefix(front.URL, "http")} {
		for _, path := range []string{"/chat", "/chat/", "/chat/#room", "/chat/api/v1", "/chat/api/v1/ws?markers=direct", "/kept"} {
			if room, err := create(base + path); err != nil || room.Name != http.MethodPost {
				t.Errorf("%s%s: %q, %v", base, path, room.Name, err)
			}
		}
	}
	var status *StatusError
	if _, err := create(front.URL + "/moved"); !errors.As(err, &status) || status.Location != "/chat/api/v1/rooms" {
		t.Errorf("a POST that is redirected with 301: %v", err)
	}
}
