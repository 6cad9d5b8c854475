package outbound

import (
	"errors"
	"io"
	"net/http"
	"net/url"
	"strings"
	"testing"
	"time"
)

func TestGetChecksEachRedirect(t *testing.T) {
	c, n := newClient(t, func(w http.ResponseWriter, r *http.Request) {
		switch to := r.URL.Query().Get("to"); {
		case r.URL.Path == "/loop":
			http.Redirect(w, r, "/loop", http.StatusFound)
		case to != "" && r.Header.Get("Authorization") == "secret":
			http.Redirect(w, r, to, http.StatusFound)
		default:
			_, _ = io.WriteString(w, r.Host+r.Header.Get("Authorization"))
		}
	})
	get := func(address string) (string, error) {
		d, err := c.Get(t.Context(), address, func(u *url.URL) http.Header {
			if u.Host != "first.example" {
				return nil
			}
			return http.Header{"Authorization": {"secret"}}
		}, time.Minute)
		if err != nil {
			return "", err
		}
		body, err := io.ReadAll(d)
		return string(body), errors.Join(err, d.Close())
	}
	if _, err := get("http://first.example/?to=http://10.0.0.1/"); !errors.Is(err, ErrBlocked) {
		t.Errorf("a redirect to a private address: %v", err)
	}
	n.expect(t, publicV4+":80")
	if body, err := get("http://first.example/?to=http://second.example/"); err != nil || body != "second.example" {
		t.Errorf("after a redirect: %q, %v", body, err)
	}
	if _, err := get("http://first.example/loop"); err == nil || !strings.Contains(err.Error(), "too many") {
		t.Errorf("a loop: %v", err)
	}
}
