package e2e_test

import (
	"io"
	"maps"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/klatch-chat/klatch/engine/client"
	"github.com/klatch-chat/klatch/internal/testenv/fakelivekit"
)

// withFakeLiveKit returns some flags, and those that turn calls on.
func withFakeLiveKit(t *testing.T, flags values) values {
	livekit := httptest.NewServer(&fakelivekit.Server{})
	t.Cleanup(livekit.Close)
	all := values{"livekit-url": livekit.URL, "livekit-secret": fakelivekit.Secret}
	maps.Copy(all, flags)
	return all
}

// withOffer makes a request as long as that of a browser, whose URL has its session description.
type withOffer struct{ http.RoundTripper }

func (w withOffer) RoundTrip(r *http.Request) (*http.Response, error) {
	r = r.Clone(r.Context())
	r.URL.RawQuery += strings.Repeat("A", 6000)
	return w.RoundTripper.RoundTrip(r)
}

// wantCall checks that a proxy passes the WebSocket of a call, in both directions.
func wantCall(t *testing.T, h *http.Client, url, token string) {
	t.Helper()
	var room struct{ ID string }
	mustSucceed(t, client.REST{URL: url, Token: token, HTTP: h}.Do(t.Context(), http.MethodPost, "/rooms", values{"name": "call"}, &room))
	conn, err := fakelivekit.Join(t.Context(), withOffer{h.Transport}, url, token, room.ID)
	mustSucceed(t, err)
	defer conn.Close()
	_, err = io.WriteString(conn, "ping")
	mustSucceed(t, err)
	if echo, err := io.ReadAll(io.LimitReader(conn, 4)); string(echo) != "ping" {
		t.Errorf("LiveKit's echo is %q, %v", echo, err)
	}
}
