package calls_test

import (
	"cmp"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"strings"
	"testing"
	"time"

	"github.com/klatch-chat/klatch/internal/feature"
	"github.com/klatch-chat/klatch/internal/features/calls"
	"github.com/klatch-chat/klatch/internal/testenv/enginetest"
	"github.com/klatch-chat/klatch/internal/testenv/fakelivekit"
)

func candidateLine(protocol string, at netip.AddrPort) string {
	return fmt.Sprintf("a=candidate:1 1 %s 2130706431 %s %d typ host\r\n", protocol, at.Addr(), at.Port())
}

func TestCheck(t *testing.T) {
	const api, whip, private = "/twirp/livekit.RoomService/ListRooms", "/whip/v1", "warning:private_address"
	media := httptest.NewServer(http.NotFoundHandler())
	t.Cleanup(media.Close)
	nowhere := netip.MustParseAddrPort("127.0.0.1:0") // nothing can listen on this port
	open, closed := candidateLine("tcp", netip.MustParseAddrPort(media.Listener.Addr().String())), candidateLine("tcp", nowhere)
	for name, c := range map[string]struct {
		config     calls.Config
		ahead      time.Duration
		path, body string // replace a response
		status     int
		want       string
	}{
		"all well":       {want: private},
		"unreachable":    {config: calls.Config{URL: "http://" + nowhere.String()}, want: "failed:unreachable"},
		"not found":      {config: calls.Config{URL: media.URL}, want: "failed:not_livekit"},
		"a web page":     {path: api, status: 200, body: "<html>", want: "failed:not_livekit"},
		"another API":    {path: api, status: 200, body: "{}", want: "failed:not_livekit"},
		"a password":     {path: api, status: 401, body: "Authorization Required", want: "failed:not_livekit"},
		"wrong secret":   {config: calls.Config{Secret: "not " + fakelivekit.Secret}, want: "failed:wrong_secret"},
		"another key":    {path: api, status: 401, body: "invalid API key: klatch", want: "failed:wrong_secret"},
		"clock ahead":    {ahead: time.Hour, path: api, status: 401, body: "invalid token: expired", want: "failed:clock"},
		"clock behind":   {ahead: -time.Hour, want: "warning:clock " + private},
		"too old":        {path: "/rtc/v1/validate", status: 404, body: "404 page not found", want: "failed:too_old"},
		"no auto_create": {path: "/rtc/v1/validate", status: 404, body: "requested room does not exist", want: "failed:refused"},
		"no WHIP":        {path: whip, status: 404, body: open, want: "warning:no_address"},
		"only UDP":       {path: whip, status: 201, body: candidateLine("udp", nowhere), want: private + " failed:no_tcp"},
		"TCP closed":     {path: whip, status: 201, body: closed, want: private + " failed:tcp_closed"},
		"IPv4 closed":    {path: whip, status: 201, body: closed + open, want: private + " failed:tcp_closed"},
		"IPv6 closed":    {path: whip, status: 201, body: open + strings.Replace(closed, "127.0.0.1", "::1", 1), want: private + " warning:tcp_closed"},
		"plain HTTP":     {config: calls.Config{PublicURL: "http://chat.example.org"}, want: private + " failed:no_https"},
		"localhost":      {config: calls.Config{PublicURL: "http://localhost:8080"}, want: private},
	} {
		t.Run(name, func(t *testing.T) {
			x, fake := enginetest.NewTeam(t, calls.Feature), &fakelivekit.Server{}
			server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				switch w.Header().Set("Date", time.Now().Add(c.ahead).UTC().Format(http.TimeFormat)); r.URL.Path {
				case c.path:
					http.Error(w, c.body, c.status)
				case whip:
					http.Error(w, open, http.StatusCreated)
				default:
					fake.ServeHTTP(w, r)
				}
			}))
			defer server.Close()
			stop, err := calls.Feature.Start(x.Engine, feature.Settings{calls.Config{
				URL: cmp.Or(c.config.URL, server.URL), Secret: cmp.Or(c.config.Secret, fakelivekit.Secret), PublicURL: cmp.Or(c.config.PublicURL, "https://chat.example.org"),
			}})
			if err != nil {
				t.Fatal(err)
			}
			defer stop()
			var out calls.CallCheck
			text := x.Do(enginetest.As(x.Root), "adminCheckCalls", "")
			if json.Unmarshal([]byte(text), &out) != nil || strings.Contains(text, "eyJ") || strings.Contains(text, fakelivekit.Secret) {
				t.Fatalf("the output is broken, or has a token or the secret: %s", text)
			}
			var got []string
			for _, f := range out.Findings {
				if f.Remedy != "" {
					got = append(got, f.Status+":"+f.Problem)
				}
			}
			if strings.Join(got, " ") != c.want || (out.Err() != nil) != strings.Contains(c.want, "failed") {
				t.Errorf("want %s, got %v with %s", c.want, out.Err(), text)
			}
		})
	}
}
