package node

import (
	"crypto/tls"
	"io"
	"net/http"
	"sync/atomic"
	"time"

	"github.com/klatch-chat/klatch/internal/node/listen"
)

const (
	// longStartAfter is how long connections wait for a store that builds indexes. A short restart refuses nobody.
	longStartAfter = time.Second
	// startExtension is the time that the service manager allows after each report. A start that hangs still times out.
	startExtension = 5 * time.Minute
)

// longStart shows probes and the service manager that a node is alive while its store builds indexes.
type longStart struct {
	batches atomic.Uint64 // that the store has reported, also after a snapshot

	// Owned by the goroutine that opens the node.
	reported time.Time // or when the store began to open; zero once it is open
	tls      *tls.Config
	stop     func() // of the interim server; nil: none
}

// storeProgress is storage.Options.Progress.
func (n *node) storeProgress(step string) {
	s := &n.longStart
	if s.batches.Add(1); s.reported.IsZero() || time.Since(s.reported) < longStartAfter {
		return
	}
	s.reported = time.Now()
	n.manager.starting(n, "building indexes: "+step)
	if s.stop == nil && !n.embedded() {
		s.stop = n.public.Interim(listen.NewServer(http.HandlerFunc(n.serveStarting), s.tls.Clone(), n.log))
	}
}

// end is called when the store is open, or has failed to.
func (s *longStart) end() {
	if s.reported = (time.Time{}); s.stop != nil {
		s.stop()
	}
}

// serveStarting responds like the API of a node that is not ready.
func (n *node) serveStarting(w http.ResponseWriter, r *http.Request) {
	w.Header().Set("Cache-Control", "no-store")
	if r.URL.Path == "/healthz" || r.URL.Path == n.basePath+"/healthz" {
		w.Header().Set("Content-Type", "application/json")
		_, _ = io.WriteString(w, `{"status":"alive"}`+"\n") // the client may have gone
		return
	}
	w.Header().Set("Content-Type", "application/problem+json")
	w.Header().Set("Retry-After", "5")
	w.WriteHeader(http.StatusServiceUnavailable)
	_, _ = io.WriteString(w, `{"type":"about:blank","title":"Service Unavailable","status":503,"code":"unavailable",`+
		`"detail":"this node is building its indexes: try again, or use another node"}`+"\n")
}
