package browsertest

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"testing"
)

// TestLight checks the savings that no other test would miss: the service worker waits until it
// is wanted, and neither it nor the page accepts compression.
func TestLight(t *testing.T) {
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch r.URL.Path {
		case "/":
			fmt.Fprint(w, `<!doctype html><script>navigator.serviceWorker.register("sw.js")</script>`)
		case "/sw.js":
			w.Header().Set("Content-Type", "text/javascript")
			fmt.Fprint(w, `oninstall = (e) => e.waitUntil(caches.open("files").then((c) => c.add("coding.js")))`)
		default:
			fmt.Fprint(w, r.Header.Get("Accept-Encoding"))
		}
	}))
	t.Cleanup(s.Close)
	w := OpenLight(t, "ada", s.URL).Tab("tab", s.URL)
	if got := Value[string](w, `fetch("coding.css").then((r) => r.text())`); got != "identity" {
		t.Errorf("the page accepts %q", got)
	}
	if Value[bool](w, `navigator.serviceWorker.getRegistration().then(Boolean)`) {
		t.Error("the service worker was registered before it was wanted")
	}
	if got := Value[string](w, `navigator.serviceWorker.ready.then(() => caches.match("coding.js")).then((r) => r.text())`); got != "identity" {
		t.Errorf("the service worker accepts %q", got)
	}
}
