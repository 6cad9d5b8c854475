package node

import (
	"context"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
)

// A program that calls Run without importing net/http/pprof has profiles too.
func TestProfilesWithoutThePackage(t *testing.T) {
	ended, cancel := context.WithCancel(t.Context())
	cancel()
	const gzip = "\x1f\x8b"
	for path, prefix := range map[string]string{"": "profile\n", "heap?gc=1": gzip, "goroutine?debug=1": "goroutine profile", "profile": gzip, "trace": "go 1."} {
		w := httptest.NewRecorder()
		serveRuntimeProfile(w, httptest.NewRequestWithContext(ended, "GET", profilePath+path, nil))
		if w.Code != http.StatusOK || !strings.HasPrefix(w.Body.String(), prefix) {
			t.Errorf("%s returns %d: %.40q", path, w.Code, w.Body)
		}
	}
	get(t, http.HandlerFunc(serveRuntimeProfile), profilePath+"nothing", http.StatusNotFound)
}
