package linkpreview

import (
	"bytes"
	"compress/gzip"
	"context"
	"errors"
	"fmt"
	"image"
	"image/png"
	"io"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
	"github.com/klatch-chat/klatch/internal/lib/outbound"
	"github.com/klatch-chat/klatch/internal/lib/ratelimit"
	"github.com/klatch-chat/klatch/internal/testenv"
	"github.com/klatch-chat/klatch/internal/testenv/enginetest"
	"github.com/klatch-chat/klatch/storage/files/picture"
)

const openGraph = `<title>Plain</title><meta property="og:title" content="Tea &amp; <b>cake</b>"><meta name=description content=plain>
<meta content=" Hot
 water " property="og:description"/><meta property=og:site_name content=Kettle><meta property=og:image content=cup.png>`

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// loopbackOnly resolves no name.
func loopbackOnly() Config {
	return Config{
		Config: outbound.Config{
			Allow:   []netip.Prefix{netip.MustParsePrefix("127.0.0.1/32")},
			Resolve: func(context.Context, string, string) ([]netip.Addr, error) { return nil, errors.ErrUnsupported },
		},
		Scale: func(ctx context.Context, b []byte, side int) ([]byte, error) {
			s, err := picture.Scale(ctx, bytes.NewReader(b), int64(len(b)), side)
			return s.Data, err
		},
		timeout: time.Hour,
	}
}

type site struct {
	url      string
	requests atomic.Int32
	release  chan struct{} // /slow responds when it is closed
}

func openSite(t *testing.T) *site {
	s := &site{release: make(chan struct{})}
	pages := map[string][2]string{
		"/tea/og":     {"text/html", openGraph},
		"/no-image":   {"text/html", openGraph},
		"/title":      {"text/html", "<TITLE> Only\n a title</TITLE>"},
		"/untitled":   {"text/html", "<script>'<title>x</title>'</script><svg><title>icon</title></svg>"},
		"/latin1":     {"text/html; charset=ISO-8859-1", "<title>Caf\xe9</title>"},
		"/shift-jis":  {"text/html", "<meta charset=shift_jis><title>\x93\xfa\x96\x7b</title>"},
		"/undeclared": {"text/html", strings.Repeat(" ", 2000) + "<title>Чай</title>"},
		"/zip":        {"application/zip", "<title>Zip</title>"},

		"/late-charset": {"text/html", strings.Repeat(" ", 2000) + "<title>\xd7\xe0\xe9</title><meta charset=windows-1251>"},
		"/late-type":    {"text/html", strings.Repeat(" ", 2000) + "<meta http-equiv=Content-Type content='text/html; charset=sjis'><title>\x93\xfa\x96\x7b</title>"},
		"/stray-byte":   {"text/html", "<title>Café</title><p>\xa9</p>"},
		"/old-bytes":    {"text/html", "<title>Caf\xe9</title>"},
		"/meta-latin1":  {"text/html", "<meta charset=iso-8859-1><title>Caf\xe9</title>"},
		"/mislabelled":  {"text/html; charset=utf-8", "<title>Tea</title><meta name=description content='Caf\xe9'>"},
		"/twice":        {"text/html", "<title>Tom &amp;amp; Jo&amp;#39;s ?a&amp;copy=1</title>"},
		"/twitter":      {"text/html", "<title>Card</title><meta name=twitter:image:src content=/tea/cup.png>"},
		"/refresh":      {"text/html", `<title>Wait</title><meta http-equiv=Refresh content="0; URL='tea/og'">`},
		"/refresh-late": {"text/html", `<title>News</title><meta http-equiv=refresh content="300;url=/title">`},
		"/refresh-self": {"text/html", `<title>Live</title><meta http-equiv=refresh content="5;url=/refresh-self">`},
		"/refresh-app":  {"text/html", `<title>App</title><meta http-equiv=refresh content="0;url=app:open">`},
		"/ping":         {"text/html", `<title>Wait</title><meta http-equiv=refresh content="0;url=/pong">`},
		"/pong":         {"text/html", `<title>Wait</title><meta http-equiv=refresh content="0;url=/ping">`},
	}
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		s.requests.Add(1)
		switch r.URL.Path {
		case "/moved":
			http.Redirect(w, r, "/tea/og", http.StatusFound)
		case "/loop":
			http.Redirect(w, r, "/loop", http.StatusFound)
		case "/tea/cup.png":
			m := image.NewGray(image.Rect(0, 0, 600, 315))
			for i := range m.Pix {
				m.Pix[i] = byte(i * 7)
			}
			_ = png.Encode(w, m)
		case "/endless":
			for _, err := io.WriteString(w, "<title>Endless</title>"); err == nil; {
				_, err = io.WriteString(w, strings.Repeat("more ", 1000))
			}
		case "/gzip":
			w.Header().Set("Content-Type", "text/html")
			w.Header().Set("Content-Encoding", "gzip")
			packed := gzip.NewWriter(w)
			fmt.Fprint(packed, "<title>Packed</title>", strings.Repeat(" ", maxPage), "<meta name=description content='past the limit'>")
			_ = packed.Close()
		case "/slow":
			select {
			case <-s.release:
				fmt.Fprint(w, "<title>Slow</title>")
			case <-r.Context().Done():
			}
		default:
			page, found := pages[r.URL.Path]
			if !found {
				w.WriteHeader(http.StatusNotFound)
				page[1] = "<title>Not found</title>"
			}
			w.Header().Set("Content-Type", page[0])
			fmt.Fprint(w, page[1])
		}
	}))
	t.Cleanup(server.Close)
	s.url = server.URL
	return s
}

func describe(t *testing.T, c Config, link string) (stored, []byte, error) {
	f := &fetcher{config: c, client: outbound.New(c.Config)}
	defer f.client.Close()
	return f.describe(t.Context(), link)
}

func TestPages(t *testing.T) {
	s := openSite(t)
	const full = "Tea & <b>cake</b>|Hot water|Kettle"
	for path, want := range map[string]string{
		"/tea/og": full + "|jpeg 320x168", "/moved": full + "|jpeg 320x168", "/no-image": full, "/tea/cup.png": "cup.png|||jpeg 320x168",
		"/title": "Only a title", "/latin1": "Café", "/shift-jis": "日本", "/undeclared": "Чай", "/endless": "Endless",
		"/untitled": "", "/zip": "", "/loop": "", "/missing": "",
		"/late-charset": "", "/late-type": "", "/stray-byte": "Café", "/old-bytes": "", "/meta-latin1": "Café", "/mislabelled": "Tea",
		"/twice":   "Tom & Jo's ?a&copy=1",
		"/twitter": "Card|||jpeg 320x168", "/gzip": "Packed",
		"/refresh": full + "|jpeg 320x168", "/refresh-late": "News", "/refresh-self": "Live", "/refresh-app": "App", "/ping": "",
	} {
		p, thumbnail, err := describe(t, loopbackOnly(), s.url+path)
		got := p.Title + "|" + p.Description + "|" + p.Site
		if c, format, err := image.DecodeConfig(bytes.NewReader(thumbnail)); err == nil {
			got += fmt.Sprintf("|%s %dx%d", format, c.Width, c.Height)
		}
		if strings.TrimRight(got, "|") != want {
			t.Errorf("%s: %q, %v; want %q", path, got, err, want)
		}
	}
}

func TestSilentSiteTimesOut(t *testing.T) {
	c := loopbackOnly()
	c.timeout = 50 * time.Millisecond
	if _, _, err := describe(t, c, openSite(t).url+"/slow"); !errors.Is(err, context.DeadlineExceeded) {
		t.Error(err)
	}
}

func TestLoopbackNeedsPermission(t *testing.T) {
	s, c := openSite(t), loopbackOnly()
	c.Allow = nil
	if _, _, err := describe(t, c, s.url+"/title"); !errors.Is(err, outbound.ErrBlocked) || s.requests.Load() > 0 {
		t.Errorf("%v after %d requests", err, s.requests.Load())
	}
}

// chat is a room of ann's on a node that fetches.
type chat struct {
	*enginetest.Node
	t    testing.TB
	ann  *engine.Identity
	room engine.ID
	stop func() error
}

func openChat(t testing.TB, config engine.Config, on bool) *chat {
	c := &chat{Node: enginetest.Open(t, config), t: t}
	c.ann = c.AddAdmin("ann")
	c.room = c.AddRoom("tea", c.ann)
	c.start()
	c.turn(on)
	return c
}

func (c *chat) start() {
	var err error
	if c.stop, err = startService(c.Engine, loopbackOnly()); err != nil {
		c.t.Fatal(err)
	}
	c.OnStop(c.stop)
}

func (c *chat) turn(on bool) {
	_, err := set(c.t.Context(), &feature.Call{Engine: c.Engine}, LinkPreviewSwitch{&on})
	must(c.t, err)
}

func (c *chat) post(body string) *feature.Call {
	return &feature.Call{Engine: c.Engine, Who: c.ann, Room: c.room, Message: c.AddPost(c.ann, c.room, body).ID}
}

func (c *chat) edit(m *feature.Call, body string) {
	_, _, err := c.Edit(c.t.Context(), c.ann, c.room, m.Message, body)
	must(c.t, err)
}

func (c *chat) preview(m *feature.Call) LinkPreview {
	r, err := get(c.t.Context(), m, feature.None{})
	if must(c.t, engine.IgnoreNotFound(err)); r.Preview == nil {
		return LinkPreview{}
	}
	return *r.Preview
}

func (c *chat) await(what string, done func() bool) {
	c.t.Helper()
	testenv.Await(c.t, time.Minute, what, done)
}

func (c *chat) awaitConsumer() {
	c.await("the consumer", func() bool {
		all := c.Stats().Consumers
		return len(all) == 1 && all[0].Owner && all[0].Lag == 0
	})
}

func TestPreviewEndsWithItsLink(t *testing.T) {
	link := openSite(t).url + "/tea/og"
	for name, end := range map[string]func(*chat, *feature.Call) error{
		"edit":           func(c *chat, m *feature.Call) error { c.edit(m, "no link"); return nil },
		"edit while off": func(c *chat, m *feature.Call) error { c.turn(false); c.edit(m, "no link"); return nil },
		"removal": func(c *chat, m *feature.Call) error {
			_, err := remove(t.Context(), m, feature.None{})
			c.edit(m, "still "+link)
			return err
		},
		"deletion": func(c *chat, m *feature.Call) error {
			_, err := c.Delete(t.Context(), c.ann, c.room, m.Message)
			return err
		},
		"expiry": func(c *chat, _ *feature.Call) error {
			_, err := c.EnableExpiry(t.Context())
			must(c.t, err)
			_, _, err = c.Expire(t.Context(), c.room, engine.Time(time.Now().Add(time.Hour).UnixMilli()))
			return err
		},
	} {
		t.Run(name, func(t *testing.T) {
			c := openChat(t, engine.Config{}, true)
			m := c.post(link)
			c.await("the preview", func() bool { return len(c.preview(m).Image) > engine.MaxRecordValue })
			late := c.preview(m)
			if r, err := Of(c.Engine, c.room, m.Message); err != nil || *r.Preview != late {
				t.Errorf("the details of its page have %+v, %v", r, err)
			}
			if must(t, end(c, m)); c.preview(m).Title != "" {
				t.Error("the preview is still shown")
			}
			c.awaitConsumer()
			after, err := Of(c.Engine, c.room, m.Message)
			must(t, err)
			if after.Preview != nil {
				t.Error("the details of its page keep the preview")
			}
			_, err = c.Update(t.Context(), func(u *engine.Update) error { return save(u, m.OfMessage(), stored{LinkPreview: late}, []byte("late")) })
			must(t, err)
			_, err = c.Storage.Erase(t.Context(), c.post("later").Message, nil)
			must(t, err)
			for entry, err := range c.Storage.Events(c.Writer(), 0, c.Position().Seq(c.Writer())) {
				must(t, err)
				ev, err := entry.Load()
				must(t, err)
				if p, ok := ev.Payload.(*engine.RecordSet); ok && p.Value != "" && (p.Type == previews.Name || p.Type == chunks.Name) {
					t.Errorf("after an erasure the log has %s %.40s", p.Type, p.Value)
				}
			}
		})
	}
}

func TestSlowSiteDelaysNothingAndSurvivesAStop(t *testing.T) {
	slow, quick := openSite(t), openSite(t)
	c := openChat(t, engine.Config{}, true)
	first, second := c.post(slow.url+"/slow"), c.post(quick.url+"/title")
	c.await("the later preview", func() bool { return c.preview(second).Title == "Only a title" })
	c.edit(second, quick.url+"/latin1")
	c.await("the preview of an edit", func() bool { return c.preview(second).Title == "Café" })
	must(t, c.stop())
	close(slow.release)
	c.start()
	c.await("the interrupted preview", func() bool { return c.preview(first).Title == "Slow" })
	if n := quick.requests.Load(); n != 2 {
		t.Errorf("%d requests for two links", n)
	}
}

func TestOff(t *testing.T) {
	s := openSite(t)
	c := openChat(t, engine.Config{}, false)
	if c.post(s.url + "/title"); len(c.Stats().Consumers) > 0 {
		t.Error("a consumer runs although previews were never on")
	}
	c.turn(true)
	c.turn(false)
	for _, c := range []*chat{c, openChat(t, engine.Config{AppMode: true}, true)} {
		if r, err := get(t.Context(), c.post(s.url+"/title"), feature.None{}); err != nil || !r.Off {
			t.Errorf("%+v, %v", r, err)
		}
		c.awaitConsumer()
	}
	c.turn(true)
	m := c.post(s.url + "/title")
	if c.await("a preview", func() bool { return c.preview(m).Title != "" }); s.requests.Load() != 1 {
		t.Errorf("%d requests, want only the last", s.requests.Load())
	}
}

func TestLimits(t *testing.T) {
	for _, c := range []struct {
		authors, hosts, want int
		finish               bool
	}{{1, 200, maxShare, false}, {200, 1, maxShare, false}, {200, 200, maxJobs, false}, {1, 1, authorRate.Burst, true}} {
		f, admitted := &fetcher{authors: ratelimit.NewLimiter[engine.ID](authorRate, time.Now), jobs: map[job]*engine.Event{}}, 0
		for i := range 200 {
			if f.admit(job{link: fmt.Sprint(i), host: fmt.Sprint(i % c.hosts)}, &engine.Event{User: engine.ID{byte(i % c.authors)}}) {
				admitted++
			}
			if c.finish {
				clear(f.jobs)
			}
		}
		if admitted != c.want {
			t.Errorf("%+v: %d were admitted", c, admitted)
		}
	}
}

// BenchmarkOrdinaryPost measures the consumer's work for a post without a link, from a backlog.
func BenchmarkOrdinaryPost(b *testing.B) {
	c := openChat(b, engine.Config{}, true)
	must(b, c.stop())
	for i := range b.N {
		_, _, err := c.Post(b.Context(), c.ann, engine.NewMessage{Room: c.room, Body: "a message of about the usual length", Nonce: fmt.Sprint(i)})
		must(b, err)
	}
	b.ResetTimer()
	c.start()
	c.awaitConsumer()
}
