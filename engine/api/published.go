package api

import (
	"cmp"
	"net/http"
	"strings"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/engine/internal/inflight"
	htmldocument "github.com/klatch-chat/klatch/internal/features/document"
	"github.com/klatch-chat/klatch/internal/features/publish"
)

// This file serves the pages of published rooms (package publish). They ignore tokens and cookies.

// publishedFields make browsers revalidate, and keep proxies from storing what may be deleted.
var publishedFields = fields{cacheControl: []string{"private, no-cache"}, vary: []string{"Accept-Encoding, Accept-Language"}}

// webReader stands for all anonymous readers. Together they get one user's share of CPU and memory.
var webReader = engine.DerivedID("reader", "the web")

// publishedPage is a response in the cache.
type publishedPage struct {
	*publish.Response
	digest string // of the body
}

// publishes reports whether a request is for package publish.
func (s *server) publishes(r *http.Request) bool {
	return publish.Serves(s.engine, r.URL.Path) && !isUnclean(r)
}

func (s *server) servePublished(w http.ResponseWriter, hr *http.Request) {
	r := &request{Request: hr, requestInfo: infoOf(hr)}
	r.requestInfo.route = "/public"
	if r.Method != http.MethodGet && r.Method != http.MethodHead {
		s.refuseMethod(w, hr, "GET, HEAD")
		return
	}
	if s.refused(w, hr) {
		return
	}
	if err := s.sendPublished(w, r); err != nil {
		s.fail(w, hr, err)
	}
}

func (s *server) sendPublished(w http.ResponseWriter, r *request) error {
	if err := s.admitWebReader(w, r); err != nil {
		return err
	}
	var from source
	queue := engine.ReadQueueOf(s.engine, false)
	page, hold, err := inflight.Read(r.Context(), s.budget, queue, webReader, func(bool) (page *publishedPage, size int, err error) {
		page, from, err = s.readPublished(r)
		if err != nil {
			return nil, 0, err
		}
		return page, len(page.Body), nil
	})
	if err != nil {
		return err
	}
	if hold != nil {
		defer hold.Release()
		hold.Sending(abortOf(w))
	}

	h := w.Header()
	if page.Policy != "" {
		secure(h, pageSecurity)
		h["Content-Security-Policy"] = []string{page.Policy}
	}
	switch {
	case page.File != nil:
		return s.sendPublishedFile(w, r, page.File)
	case page.Location != "":
		h.Set("Location", page.Location)
		w.WriteHeader(page.Status)
	case page.Status != http.StatusOK:
		writeJSON(w, r.Request, page.Status, []string{page.ContentType}, page.Body)
	default:
		s.cache.count(from)
		if from == miss {
			s.awaitCaches()
		}
		s.sendRead(w, r.Request, &publishedFields, reply{json: page.Body, digest: page.digest, kind: []string{page.ContentType}, source: from})
	}
	return nil
}

// admitWebReader applies the rate limit, and waits for the writes of other nodes. An anonymous reader sends no
// position, and a node without a majority cannot know that a room is still published.
func (s *server) admitWebReader(w http.ResponseWriter, r *request) error {
	if err := s.limits().strangers.take(w.Header(), r.requestInfo); err != nil {
		return err
	}
	select {
	case s.strangers <- struct{}{}:
		defer func() { <-s.strangers }()
	default:
		return engine.ErrNotCaughtUp
	}
	if !s.engine.CatchUp(r.Context()) {
		return engine.ErrNotCaughtUp
	}
	return nil
}

// readPublished returns the response to a request, from the cache if nothing in it has changed.
func (s *server) readPublished(r *request) (*publishedPage, source, error) {
	request := publish.Request{
		Path: r.URL.Path, Language: htmldocument.ChooseLanguage(r.Header.Get("Accept-Language")),
		Site: s.siteOf(r), Canonical: s.public != nil,
	}
	if r.URL.RawQuery != "" {
		request.From = r.URL.Query().Get("from")
	}
	// Site may come from the client, so it is in the key.
	key := strings.Join([]string{"published", request.Language, request.Site, request.From, request.Path}, "\x00")
	from := miss
	if s.Memory == 0 || refusesCache(r.Request) {
		from = bypass
	} else if e := s.cache.get(key); e != nil && e.page.Holds(s.engine) && !s.engine.AppMode() {
		return e.page, hit, nil
	}

	response, err := publish.Respond(s.engine, request)
	if err != nil {
		return nil, "", err
	}
	page := &publishedPage{Response: response}
	if response.Status != http.StatusOK || response.File != nil {
		return page, from, nil
	}
	page.digest = s.validators.Of(response.Body)
	if from == miss {
		s.cache.set(&cacheEntry{key: key, body: response.Body, marks: response.Marks, page: page})
	}
	return page, from, nil
}

// siteOf returns the server's URL: the public one if the operator has set it, whatever the request says.
func (s *server) siteOf(r *request) string {
	if s.public == nil {
		return r.PageURL().String()
	}
	site := *s.public
	site.Path = cmp.Or(site.Path, s.BasePath)
	return site.String()
}

func (s *server) sendPublishedFile(w http.ResponseWriter, r *request, f *publish.File) error {
	r.requestInfo.route = "/public/{room}/files/{id}/{place}" // metrics tell downloads from reads
	if s.Files == nil {
		return engine.ErrNotFound
	}
	header := http.Header{"Cache-Control": publishedFields.cacheControl}
	if f.Type == "" { // as in serveAvatar
		return s.serveContent(w, r, engine.StoredFile{Hash: f.Hash, Size: unknownSize}, header)
	}
	header.Set("Content-Type", f.Type)
	header.Set("Content-Disposition", disposition(inPlace[f.Type], f.Name))
	return s.serveContent(w, r, f.StoredFile, header)
}
