package node

import (
	"fmt"
	"io"
	"net/http"
	"runtime"
	"runtime/pprof"
	"runtime/trace"
	"strconv"
	"strings"
	"time"

	"github.com/klatch-chat/klatch/internal/lib/retry"
)

const profilePath = "/debug/pprof/"

// serveProfile uses the handlers of net/http/pprof if the program has them, as package cli does.
// This package must not import it: that would publish the profiles on http.DefaultServeMux of
// every program that embeds klatch.
func serveProfile(w http.ResponseWriter, r *http.Request) {
	get := &http.Request{Method: http.MethodGet, URL: r.URL} // it registers only GET, but symbol accepts POST
	if h, pattern := http.DefaultServeMux.Handler(get); strings.Contains(pattern, profilePath) {
		h.ServeHTTP(w, r)
		return
	}
	serveRuntimeProfile(w, r)
}

// serveRuntimeProfile serves what go tool pprof and go tool trace request, except delta profiles.
func serveRuntimeProfile(w http.ResponseWriter, r *http.Request) {
	number := func(name string) int {
		n, _ := strconv.Atoi(r.FormValue(name)) // anything else means the default
		return n
	}
	record := func(start func(io.Writer) error, stop func(), seconds int) {
		if err := start(w); err != nil {
			http.Error(w, err.Error(), http.StatusInternalServerError)
			return
		}
		defer stop()
		if n := number("seconds"); n > 0 {
			seconds = n
		}
		retry.Sleep(r.Context(), time.Duration(seconds)*time.Second)
	}
	w.Header().Set("X-Content-Type-Options", "nosniff")
	switch name := strings.TrimPrefix(r.URL.Path, profilePath); {
	case name == "":
		fmt.Fprint(w, "profile\ntrace\n")
		for _, p := range pprof.Profiles() {
			fmt.Fprintln(w, p.Name())
		}
	case name == "profile":
		record(pprof.StartCPUProfile, pprof.StopCPUProfile, 30)
	case name == "trace":
		record(trace.Start, trace.Stop, 1)
	case pprof.Lookup(name) == nil || number("seconds") > 0:
		http.Error(w, `no such profile. For symbol and delta profiles, add import _ "net/http/pprof" to the program`, http.StatusNotFound)
	default:
		if number("gc") > 0 {
			runtime.GC()
		}
		_ = pprof.Lookup(name).WriteTo(w, number("debug")) // the client may have gone
	}
}
