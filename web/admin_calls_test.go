package web_test

import (
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"strings"
	"testing"

	"github.com/klatch-chat/klatch/internal/fakelivekit"
	"github.com/klatch-chat/klatch/internal/testenv"
	"github.com/klatch-chat/klatch/web/browsertest"
)

// findsProblems presses a button of the section for calls, and compares the problems in the list that it fills.
// It returns the list's text.
func (w *window) findsProblems(button, list, want string) string {
	w.T.Helper()
	findings := `document.querySelector("[data-testid=` + list + `] ul")`
	w.Until("have the node's findings", `document.querySelector("[data-testid=calls-check] ul")`)
	w.Eval(`void (window.earlierFindings = ` + findings + `)`)
	w.Click(button)
	w.Until("have new findings", `%s && %[1]s !== window.earlierFindings`, findings)
	text := browsertest.Value[string](w.Window, findings+".textContent")
	if got := browsertest.Value[string](w.Window, `[...`+findings+`.querySelectorAll("[data-problem]")].map((p) => p.dataset.problem).join(" ")`); got != want {
		w.T.Errorf("%s finds %q, not %q: %s", button, got, want, text)
	}
	return text
}

// TestCallsBehindWrongProxy has a proxy that forbids the microphone, and passes WebSockets only on the chat's path.
func TestCallsBehindWrongProxy(t *testing.T) {
	t.Parallel()
	testenv.Tool(t, axe)
	livekit := httptest.NewServer(&fakelivekit.Server{})
	t.Cleanup(livekit.Close)
	n := newNode(t)
	n.flags = []string{"--livekit-url", livekit.URL, "--livekit-secret", fakelivekit.Secret}
	n.start(t)
	to, err := url.Parse(n.url())
	check(t, err)
	proxy := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if w.Header().Set("Permissions-Policy", "microphone=(), camera=(self)"); r.URL.Path != "/api/v1/ws" {
			r.Header.Del("Upgrade")
		}
		httputil.NewSingleHostReverseProxy(to).ServeHTTP(w, r)
	}))
	t.Cleanup(proxy.Close)
	ada := openWindow(t, "ada", strings.Replace(n.setupLink(t), n.url(), proxy.URL, 1))
	ada.Register("ada", "Ada Lovelace", password)
	ada.Click("Administration")
	ada.section("Calls")
	ada.findsProblems("Check again", "calls-check", "no_address no_public_url")
	ada.Eval(`void Object.defineProperty(window, "isSecureContext", { value: false })`) // browsers trust loopback
	if text := ada.findsProblems("Start test call", "calls-test", "no_https policy no_websocket"); strings.Contains(text, "camera") {
		t.Errorf("the camera is allowed: %s", text)
	}
	ada.inspect("calls")
}
