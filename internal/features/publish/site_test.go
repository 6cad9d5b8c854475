package publish_test

import (
	"html"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/publish"
	"github.com/klatch-chat/klatch/internal/testenv/enginetest"
)

const siteURL = "https://chat.example.org"

// site reads the published pages of a node through a cache, so that a missing mark shows as a stale page.
type site struct {
	t     *testing.T
	e     *engine.Engine
	cache map[string]*publish.Response
}

func newSite(t *testing.T, e *engine.Engine) *site {
	return &site{t: t, e: e, cache: map[string]*publish.Response{}}
}

func (s *site) get(address string) *publish.Response {
	s.t.Helper()
	if r := s.cache[address]; r != nil && r.Holds(s.e) {
		return r
	}
	u, err := url.Parse(address)
	if err != nil {
		s.t.Fatal(err)
	}
	r, err := publish.Respond(s.e, publish.Request{Path: u.Path, From: u.Query().Get("from"), Language: "en", Site: siteURL})
	if err != nil {
		s.t.Fatalf("%s: %v", address, err)
	}
	if r.Status == http.StatusOK && r.File == nil {
		s.cache[address] = r
	}
	s.e.Store().Parts().Wait()
	return r
}

var reference = regexp.MustCompile(`(?:href="|src="|<loc>)([^"<]+)`)

// resolve returns a reference as a path and query. It returns "" for the web client and other hosts.
func (s *site) resolve(page, ref string) string {
	s.t.Helper()
	base, err := url.Parse(siteURL + page)
	if err != nil {
		s.t.Fatal(err)
	}
	to, err := base.Parse(html.UnescapeString(ref))
	if err != nil {
		s.t.Fatal(err)
	}
	if to.Host != base.Host || to.Path == "/" {
		return ""
	}
	return to.RequestURI()
}

// crawl returns the text of all that the sitemap leads to, by address. Every link must work.
func (s *site) crawl() map[string]string {
	s.t.Helper()
	pages := map[string]string{}
	if s.get("/sitemap.xml").Status == http.StatusNotFound {
		return pages
	}
	for todo := []string{"/sitemap.xml"}; len(todo) > 0; todo = todo[1:] {
		address := todo[0]
		if _, seen := pages[address]; seen || address == "" {
			continue
		}
		r := s.get(address)
		if r.Status == http.StatusNotFound {
			s.t.Errorf("a link leads to %s, which is not found", address)
		}
		pages[address] = string(r.Body)
		if r.Location != "" {
			todo = append(todo, s.resolve(address, r.Location))
		}
		for _, match := range reference.FindAllStringSubmatch(pages[address], -1) {
			todo = append(todo, s.resolve(address, match[1]))
		}
	}
	return pages
}

var marker = regexp.MustCompile(`zz[a-z0-9]+`)

// wantMarkers checks which words with the prefix zz a crawler finds.
func (s *site) wantMarkers(when string, want ...string) {
	s.t.Helper()
	var found []string
	for _, text := range s.crawl() {
		found = append(found, marker.FindAllString(text, -1)...)
	}
	slices.Sort(found)
	found = slices.Compact(found)
	slices.Sort(want)
	if !slices.Equal(found, want) {
		s.t.Errorf("%s: the web has %v, want %v", when, found, want)
	}
}

func (s *site) wantText(address, text string, want bool) {
	s.t.Helper()
	if body := string(s.get(address).Body); strings.Contains(body, text) != want {
		_, content, _ := strings.Cut(body, "</style>")
		s.t.Errorf("%s should have %q: %v, and is %.3000s", address, text, want, content)
	}
}

func (s *site) wantStatus(address string, want int) {
	s.t.Helper()
	if got := s.get(address).Status; got != want {
		s.t.Errorf("%s: %d, want %d", address, got, want)
	}
}

// pageOf follows the permalink of a message.
func (s *site) pageOf(m engine.Message) string {
	s.t.Helper()
	address := permalink(m)
	s.wantStatus(address, http.StatusFound)
	return s.resolve(address, s.get(address).Location)
}

func roomURL(room engine.ID) string { return "/public/" + room.String() + "/" }

func permalink(m engine.Message) string { return roomURL(m.Room) + "messages/" + m.ID.String() }

// foreignLog writes messages with chosen times, as another node or an import does.
type foreignLog struct {
	node    *enginetest.Node
	origin  engine.Origin
	seq     uint64
	pending []*engine.Event
}

func (l *foreignLog) post(room, user engine.ID, stamp engine.Stamp, p *engine.Posted) engine.ID {
	data, err := l.node.Store().EncodePayload(p)
	l.node.Must(err)
	l.seq++
	ev := &engine.Event{Origin: l.origin, Seq: l.seq, Stamp: stamp, Kind: engine.KindPosted, Room: room, User: user, Payload: p, Data: data}
	l.pending = append(l.pending, ev)
	return ev.ID()
}

func (l *foreignLog) flush(t *testing.T) {
	l.node.Succeeds(l.node.Apply(t.Context(), l.pending))
	l.pending = nil
}
