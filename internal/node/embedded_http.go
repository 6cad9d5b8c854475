package node

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"sync"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/node/listen"
)

// An embedded node gets its requests from a server that it neither configures nor stops. This file
// adapts them, and explains the mistakes that would otherwise look like a broken chat.

// ServeHTTP implements http.Handler.
func (e *Embedded) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	n := e.node
	ctx, leave := n.requests.enter(w, r)
	if leave == nil {
		writeProblem(w, http.StatusServiceUnavailable, engine.CodeUnavailable, "the chat has been closed")
		return
	}
	defer leave()
	r = r.WithContext(ctx)
	if !strings.HasPrefix(r.URL.Path, "/") && !restoreSlash(w, r) {
		return
	}
	if mount := mountPoint(r.URL.Path, n.basePath); mount != "" {
		writeProblem(w, http.StatusNotFound, engine.CodeNotFound, fmt.Sprintf("no route matches this path. If klatch is mounted at %s, set its BasePath to that: it is %q", mount, n.basePath))
		return
	}
	switch upgrade := strings.EqualFold(r.Header.Get("Upgrade"), "websocket"); {
	case upgrade && r.ProtoMajor == 1:
		if wrapper := hidesHijacker(w); wrapper != nil {
			e.warnHijack.Do(func() { n.log.Error("a middleware prevents WebSockets", "type", fmt.Sprintf("%T", wrapper)) })
			writeProblem(w, http.StatusInternalServerError, engine.CodeInternal, "a middleware prevents WebSockets: its http.ResponseWriter needs an Unwrap or Hijack method")
			return
		}
	case isSocketIO(r.URL.Path): // a poll may outlast the server's WriteTimeout
		_ = http.NewResponseController(w).SetWriteDeadline(time.Now().Add(listen.WriteTimeout))
	}
	n.handler.ServeHTTP(w, r)
}

// isSocketIO reports whether a path ends with that of Socket.IO, whose last slash is optional.
func isSocketIO(path string) bool {
	return strings.HasSuffix(path, longPolls) || strings.HasSuffix(path+"/", longPolls)
}

// restoreSlash gives a path the leading slash that http.StripPrefix has removed. If the client asked
// for the prefix without its slash, it redirects and returns false: the page's links are relative.
func restoreSlash(w http.ResponseWriter, r *http.Request) bool {
	sent, err := url.ParseRequestURI(r.RequestURI)
	if err == nil && r.URL.Path == "" && !strings.HasSuffix(sent.Path, "/") {
		to := url.URL{Path: sent.Path + "/", RawQuery: sent.RawQuery}
		http.Redirect(w, r, to.String(), http.StatusTemporaryRedirect)
		return false
	}
	u := *r.URL
	if u.Path = "/" + u.Path; u.RawPath != "" {
		u.RawPath = "/" + u.RawPath
	}
	r.URL = &u
	return true
}

// mountPoint returns the prefix of a path that looks like the page or an endpoint below another
// path than base; "" for all other paths.
func mountPoint(path, base string) string {
	if base != "" && strings.HasPrefix(path, base+"/") || strings.HasPrefix(path, "/.well-known/") {
		return ""
	}
	if strings.HasSuffix(path+"/", longPolls) {
		path += "/"
	}
	for _, own := range []string{"/api/v1/", longPolls, "/hooks/"} {
		if before, _, found := strings.Cut(path, own); found {
			return before
		}
	}
	if before, found := strings.CutSuffix(path, "/"); found {
		return before
	}
	return ""
}

// hidesHijacker returns the wrapper at which http.ResponseController fails to find Hijack, or nil.
func hidesHijacker(w http.ResponseWriter) http.ResponseWriter {
	for {
		switch wrapper := w.(type) {
		case http.Hijacker:
			return nil
		case interface{ Unwrap() http.ResponseWriter }:
			w = wrapper.Unwrap()
		default:
			return w
		}
	}
}

// writeProblem responds with an error in the API's format (RFC 9457).
func writeProblem(w http.ResponseWriter, status int, code engine.Code, detail string) {
	w.Header().Set("Content-Type", "application/problem+json")
	w.Header().Set("X-Content-Type-Options", "nosniff")
	w.Header().Set("Cache-Control", "no-store")
	w.WriteHeader(status)
	_ = json.NewEncoder(w).Encode(map[string]any{"type": "about:blank", "title": http.StatusText(status), "status": status, "code": code, "detail": detail})
}

// requestGate does for an embedded node what http.Server.Shutdown does for a listener: it keeps
// requests away from parts that are closed.
type requestGate struct {
	aborted context.Context // ends when close stops waiting
	abort   context.CancelFunc

	mu      sync.Mutex
	running int
	closed  bool
	idle    chan struct{} // closed when the gate is closed and no request runs
}

func newRequestGate() *requestGate {
	g := &requestGate{idle: make(chan struct{})}
	g.aborted, g.abort = context.WithCancel(context.Background())
	return g
}

// enter admits a request, and returns its context. leave is nil if the gate is closed.
func (g *requestGate) enter(w http.ResponseWriter, r *http.Request) (ctx context.Context, leave func()) {
	g.mu.Lock()
	if g.closed {
		g.mu.Unlock()
		return nil, nil
	}
	g.running++
	g.mu.Unlock()
	ctx, cancel := context.WithCancel(r.Context())
	interrupted := make(chan struct{})
	stop := context.AfterFunc(g.aborted, func() {
		defer close(interrupted)
		cancel()
		control, past := http.NewResponseController(w), time.Unix(1, 0)
		_ = control.SetReadDeadline(past)
		_ = control.SetWriteDeadline(past)
	})
	return ctx, func() {
		if !stop() {
			<-interrupted // w is invalid once the handler has returned
		}
		cancel()
		g.mu.Lock()
		defer g.mu.Unlock()
		if g.running--; g.running == 0 && g.closed {
			close(g.idle)
		}
	}
}

// abortTimeout limits the wait for aborted requests. Only one that hangs in the host's code needs it.
const abortTimeout = 2 * time.Second

// close refuses new requests and waits for the running ones until ctx ends. Then it aborts them.
func (g *requestGate) close(ctx context.Context) {
	g.mu.Lock()
	if g.closed = true; g.running == 0 {
		close(g.idle)
	}
	g.mu.Unlock()
	select {
	case <-g.idle:
	case <-ctx.Done():
	}
	g.abort()
	select {
	case <-g.idle:
	case <-time.After(abortTimeout):
	}
}
