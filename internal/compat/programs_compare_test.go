package compat_test

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"strings"
	"testing"

	"github.com/klatch-chat/klatch/internal/testenv/browsertest"
	"github.com/klatch-chat/klatch/internal/testenv/released"
)

// wrongResults says why a line that a program prints with a release's library was wrong.
var wrongResults = map[string]map[string]string{
	"v0.5.0": {`a stream's second attempt: "conflict"`: "the first writer had given up, so half an answer stayed"},
}

// clientOptions restores the defaults of a release that conflict with those of an earlier one. docs/run/upgrade.md lists them.
var clientOptions = map[string]string{"v0.5.0": `{"archived": false, "others": "all"}`}

func compareResults(t *testing.T, r released.Release, before, now string) {
	t.Helper()
	want, got := strings.Split(before, "\n"), strings.Split(now, "\n")
	if t.Log(now); before == "" || len(got) != len(want) {
		t.Fatalf("with %s, the program prints:\n%s", r.Version, before)
	}
	for i := range want {
		if why := wrongResults[r.Version][want[i]]; why == "" && got[i] != want[i] {
			t.Errorf("%s\nwith %s:\n%s", got[i], r.Version, want[i])
		} else if why != "" && got[i] == want[i] {
			t.Errorf("%s\nis wrong: %s", got[i], why)
		}
	}
}

// startOrders returns a server on which bea has 1 unread message in bike, 2 in lamp, and 4 in sold, which is archived.
func startOrders(t *testing.T) (s server, bea, admin string) {
	s = startServer(t, "--app-mode", "on", "--auth-jwt-secret", secret)
	admin = run(t, ".", "klatch admin user add backend --bot --role admin >&2; klatch admin token add --quiet backend", "KLATCH_DATA="+s.data)
	rooms := []string{"key:bike", "key:lamp", "key:sold"}
	bea, sam := s.token("bea", rooms...), s.token("sam", rooms...)
	s.call(bea, "GET", "/me", nil, nil)
	for i, room := range rooms {
		for n := range 1 << i {
			s.post(sam, room, fmt.Sprint("Message ", n))
		}
		s.call(admin, "PATCH", "/admin/rooms/"+room, map[string]string{"title": "old " + strings.TrimPrefix(room, "key:")}, nil)
	}
	s.call(admin, "PATCH", "/admin/rooms/key:sold", map[string]bool{"archived": true}, nil)
	return s, bea, admin
}

// TestProgramsClientResults runs one program with a release's TypeScript client and with today's.
func TestProgramsClientResults(t *testing.T) {
	forReleases(t, released.Selected(t), "web/client", func(t *testing.T, r released.Release) {
		results := func(checkout, options string) string {
			app := newApp(t, checkout)
			s, bea, admin := startOrders(t)
			return run(t, app, `cp "$TODAY/internal/compat/testdata/programs/client.ts" .; `+compile+" client.ts; node client.js",
				"URL="+s.url, "TOKEN="+bea, "ADMIN_TOKEN="+admin, "OPTIONS="+options)
		}
		compareResults(t, r, results(r.Source(t), ""), results(today(t), clientOptions[r.Version]))
	})
}

// widgetPages are pages for the rooms of startOrders. Counts settle without an event that says so, so
// both widgets are checked against these figures.
var widgetPages = []struct {
	name, html    string
	except        string // the release that counts otherwise
	before, after string // each element's unread, around one more message in lamp
}{
	{name: "chat", except: "v0.5.0", before: "7", after: "8", html: `<klatch-chat hidden token-url="/token" room="key:bike"></klatch-chat>`},
	{name: "inbox", except: "v0.5.0", before: "7", after: "8", html: `<klatch-inbox token-url="/token"></klatch-inbox>`},
	{name: "second element", except: "v0.5.0", before: "7", after: "8", html: `<klatch-chat hidden token-url="/token" room="key:bike" count="own"></klatch-chat>
		<script>document.querySelector("klatch-chat").addEventListener("unreadchange", (e) => {
			e.target.replaceWith(Object.assign(document.createElement("klatch-inbox"), { tokenUrl: "/token" })) }, { once: true })</script>`},
	// v0.5.0 ignores count, and always counts like this.
	{name: "own rooms", except: "v0.4.0", before: "1,3", after: "1,4", html: `<klatch-chat hidden token-url="/token" room="key:bike" count="own"></klatch-chat>
		<klatch-inbox count="own"></klatch-inbox>`},
	{name: "launcher and queue", except: "v0.4.0", before: "1,2,3", after: "1,3,4", html: `<klatch-chat launcher token-url="/token" room="key:bike"></klatch-chat>
		<klatch-chat hidden layout="bubbles" room="key:lamp"></klatch-chat><klatch-inbox filter="open"></klatch-inbox>`},
}

// TestProgramsWidgetResults opens the same pages with a release's widget and with today's.
func TestProgramsWidgetResults(t *testing.T) {
	browsertest.Need(t)
	forReleases(t, released.Selected(t), "web/dist/widget.js", func(t *testing.T, r released.Release) {
		for _, page := range widgetPages {
			if page.except == r.Version {
				continue
			}
			t.Run(page.name, func(t *testing.T) {
				s, bea, _ := startOrders(t)
				windows := []*browsertest.Window{
					browsertest.Open(t, r.Version, hostWidget(s, r.Source(t), bea, page.html)),
					browsertest.Open(t, "today", hostWidget(s, today(t), bea, page.html)),
				}
				count := func(want string) {
					for _, w := range windows {
						w.Until("count and report "+want, `["unread", "reported"].every((name) =>
							[...document.querySelectorAll("klatch-chat, klatch-inbox")].map((e) => e[name]).join() === %q)`, want)
					}
				}
				count(page.before)
				s.post(s.token("sam", "key:lamp"), "key:lamp", "One more")
				count(page.after)
			})
		}
	})
}

// hostWidget serves a page, the widget of a checkout and the server's API, and returns their address.
func hostWidget(s server, checkout, token, html string) string {
	target, err := url.Parse(s.url)
	check(s.t, err)
	mux := http.NewServeMux()
	mux.Handle("/", http.FileServer(http.Dir(checkout+"/web/dist")))
	mux.Handle("/api/", httputil.NewSingleHostReverseProxy(target))
	mux.HandleFunc("/token", func(w http.ResponseWriter, _ *http.Request) { _, _ = io.WriteString(w, token) })
	mux.HandleFunc("/{$}", func(w http.ResponseWriter, _ *http.Request) {
		_, _ = io.WriteString(w, `<!doctype html><script type="module" src="/widget.js"></script>
			<script>addEventListener("unreadchange", (e) => (e.target.reported = e.detail.unread), true)</script>`+html)
	})
	site := httptest.NewServer(mux)
	s.t.Cleanup(site.Close)
	return site.URL
}
