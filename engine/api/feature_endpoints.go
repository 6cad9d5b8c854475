package api

import (
	"bytes"
	"errors"
	"io"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
	"github.com/klatch-chat/klatch/internal/features"
)

// mountEndpoints serves the endpoints of features, also with a slash at the end. They never redirect a POST,
// because most senders would then drop the body.
func (s *server) mountEndpoints() {
	for _, f := range features.All {
		for _, e := range f.Endpoints {
			name := e.Prefix + "{token}"
			serve := func(w http.ResponseWriter, r *http.Request) {
				infoOf(r).route = name
				if r.Method == http.MethodGet && e.Page != "" {
					up := strings.Repeat("../", strings.Count(r.URL.EscapedPath(), "/")-1) // a proxy may have removed a base path
					w.Header().Set("Location", up+"#"+e.Page+url.PathEscape(r.PathValue("token")))
					w.WriteHeader(http.StatusSeeOther)
				} else if r.Method != http.MethodPost {
					s.refuseMethod(w, r, http.MethodPost)
				} else if !s.refused(w, r) {
					s.serveEndpoint(w, r, &e)
				}
			}
			s.mux.HandleFunc(name, serve)
			s.mux.HandleFunc(name+"/{$}", serve)
		}
	}
}

func (s *server) serveEndpoint(w http.ResponseWriter, r *http.Request, e *feature.Endpoint) {
	if err := s.deliver(w, r, e); err != nil {
		s.fail(w, r, err)
		return
	}
	w.Header().Set("Content-Type", "text/plain; charset=utf-8")
	w.Header().Set("Cache-Control", "no-store")
	_, _ = io.WriteString(w, "ok") // Grafana and Alertmanager compare the whole body
}

const (
	// smallBody is the size above which the endpoints of a node hold only one body at a time.
	smallBody = 1 << 20
	// largeBodyTimeout is how long such a body waits for its turn. GitHub waits no longer, and does not repeat.
	largeBodyTimeout = 10 * time.Second
)

var errLargeBodies = &engine.Error{Code: engine.CodeUnavailable, Message: "the node is reading another large request; repeat this one", RetryAfter: largeBodyTimeout}

func (s *server) deliver(w http.ResponseWriter, r *http.Request, e *feature.Endpoint) error {
	object, err := s.admitToken(w.Header(), r, e)
	if err != nil {
		return err
	}
	if r.ContentLength > e.MaxBody {
		return bodyTooLarge(e.MaxBody)
	}
	whole := http.MaxBytesReader(w, r.Body, e.MaxBody)
	body, err := readAll(io.LimitReader(whole, smallBody+1))
	if err != nil {
		return err
	}
	if len(body) <= smallBody {
		return e.Serve(r.Context(), s.engine, object, feature.Delivery{Header: r.Header, Query: r.URL.Query(), Body: body})
	}
	select {
	case s.largeBody <- struct{}{}:
		defer func() { <-s.largeBody }()
	case <-time.After(largeBodyTimeout):
		return errLargeBodies
	}
	body, err = readAll(io.MultiReader(bytes.NewReader(body), whole))
	if err != nil {
		return err
	}
	return e.Serve(r.Context(), s.engine, object, feature.Delivery{Header: r.Header, Query: r.URL.Query(), Body: body})
}

// admitToken returns the object of a request's token. The node catches up first, because another
// node may just have created or revoked it.
func (s *server) admitToken(h http.Header, r *http.Request, e *feature.Endpoint) (engine.ID, error) {
	token := r.PathValue("token")
	object, err := e.Find(s.engine, token)
	if err == nil {
		if err = s.throttle(object); err == nil {
			s.engine.CatchUp(r.Context()) // without a majority, this node's state counts, as for every write
		}
		return object, err
	}
	if !errors.Is(err, engine.ErrNotFound) {
		return object, err
	}
	if err := s.limits().strangers.take(h, infoOf(r)); err != nil {
		return object, err
	}
	select {
	case s.strangers <- struct{}{}:
		defer func() { <-s.strangers }()
	default:
		return object, engine.ErrNotCaughtUp
	}
	current := s.engine.CatchUp(r.Context())
	if object, err = e.Find(s.engine, token); err == nil {
		err = s.throttle(object)
	} else if errors.Is(err, engine.ErrNotFound) && !current {
		err = engine.ErrNotCaughtUp // a sender would not repeat its request after 404
	}
	return object, err
}

// requestsPerWrite is how many requests an object may get for each write of a user's rate. Most events of a forge
// post nothing.
const requestsPerWrite = 50

// throttle limits the requests of an object, apart from its writes.
func (s *server) throttle(object engine.ID) error {
	writes := s.engine.Writes()
	rate := writes.Rate()
	rate.PerSecond *= requestsPerWrite
	rate.Burst *= requestsPerWrite
	return feature.Throttle(writes.TakeAt(engine.DerivedID("requests", object.String()), rate))
}

// withoutTokens hides the tokens of endpoints in a path, also in one that no endpoint matches.
func withoutTokens(path string) string {
	for _, f := range features.All {
		for _, e := range f.Endpoints {
			if e.Token.MatchString(path) {
				path = e.Token.ReplaceAllLiteralString(path, "(token)")
			}
		}
	}
	return path
}
