package node

import (
	"io"
	"net/http"
	"os"
	"strings"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promhttp"

	"github.com/klatch-chat/klatch/internal/node/config"
)

// opsHandler serves metrics and profiles. It has an address of its own, because profiles
// reveal data of users.
func opsHandler(metrics prometheus.Gatherer, flight *flightRecorder) http.Handler {
	mux := http.NewServeMux()
	mux.Handle("GET /metrics", promhttp.HandlerFor(metrics, promhttp.HandlerOpts{}))
	mux.HandleFunc(profilePath, serveProfile)
	mux.HandleFunc("/debug/pprof/cmdline", showCommandLine)
	flight.mount(mux)
	return mux
}

// showCommandLine is pprof.Cmdline without secrets.
func showCommandLine(w http.ResponseWriter, _ *http.Request) {
	w.Header().Set("X-Content-Type-Options", "nosniff")
	w.Header().Set("Content-Type", "text/plain; charset=utf-8")
	_, _ = io.WriteString(w, strings.Join(config.MaskSecrets(os.Args), "\x00")) // the client may have gone
}
