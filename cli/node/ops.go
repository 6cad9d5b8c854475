package node

import (
	"io"
	"net/http"
	"os"
	"strings"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promhttp"

	"github.com/klatch-chat/klatch/cli/config"
)

// opsHandler serves metrics and profiles. It has an address of its own, because profiles
// reveal data of users.
func opsHandler(metrics prometheus.Gatherer) http.Handler {
	mux := http.NewServeMux()
	mux.Handle("GET /metrics", promhttp.HandlerFor(metrics, promhttp.HandlerOpts{}))
	mux.HandleFunc("/debug/pprof/", serveProfile)
	mux.HandleFunc("/debug/pprof/cmdline", showCommandLine)
	return mux
}

// serveProfile uses the handlers of net/http/pprof if the program has them, as package cli does.
// This package must not import it: that would publish the profiles on http.DefaultServeMux of
// every program that embeds klatch.
func serveProfile(w http.ResponseWriter, r *http.Request) {
	get := &http.Request{Method: http.MethodGet, URL: r.URL} // it registers only GET, but symbol accepts POST
	if h, pattern := http.DefaultServeMux.Handler(get); strings.Contains(pattern, "/debug/pprof/") {
		h.ServeHTTP(w, r)
		return
	}
	http.Error(w, `this program has no profiles: add import _ "net/http/pprof"`, http.StatusNotFound)
}

// showCommandLine is pprof.Cmdline without secrets.
func showCommandLine(w http.ResponseWriter, _ *http.Request) {
	w.Header().Set("X-Content-Type-Options", "nosniff")
	w.Header().Set("Content-Type", "text/plain; charset=utf-8")
	_, _ = io.WriteString(w, strings.Join(config.MaskSecrets(os.Args), "\x00")) // the client may have gone
}
