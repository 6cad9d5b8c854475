// Package previewtest gives tests a message with a link preview, from a site on loopback.
package previewtest

import (
	"context"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"testing"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
	"github.com/klatch-chat/klatch/internal/features/linkpreview"
	"github.com/klatch-chat/klatch/internal/lib/outbound"
	"github.com/klatch-chat/klatch/internal/testenv"
)

// PostGIF posts a link to a GIF, and waits for its preview if previews are on. The node fetches until the test ends.
func PostGIF(t testing.TB, e *engine.Engine, author *engine.Identity, room engine.ID) engine.ID {
	t.Helper()
	must := func(err error) {
		if err != nil {
			t.Fatal(err)
		}
	}
	site := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { _, _ = w.Write(testenv.GIF(4, 4, 2)) }))
	t.Cleanup(site.Close)
	stop, err := linkpreview.Feature.Start(e, feature.Settings{linkpreview.Config{
		Config: outbound.Config{Allow: []netip.Prefix{netip.MustParsePrefix("127.0.0.1/32")}},
		Scale:  func(_ context.Context, image []byte, _ int) ([]byte, error) { return image, nil },
	}})
	must(err)
	t.Cleanup(func() { must(stop()) })
	m, _, err := e.Post(t.Context(), author, engine.NewMessage{Room: room, Body: site.URL + "/cat.gif"})
	must(err)
	for timeout, tick := time.After(time.Minute), time.Tick(time.Millisecond); ; {
		r, err := linkpreview.Of(e, room, m.ID)
		if must(err); r.Off || r.Preview != nil {
			return m.ID
		}
		select {
		case <-tick:
		case <-timeout:
			t.Fatal("timed out waiting for a preview")
		}
	}
}
