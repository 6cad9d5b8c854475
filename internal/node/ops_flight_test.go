package node

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/prometheus/client_golang/prometheus"
)

func TestFlightRecorder(t *testing.T) {
	flight := &flightRecorder{}
	defer flight.stop()
	ops := opsHandler(prometheus.NewRegistry(), flight)
	for _, step := range []struct {
		method string
		status int
		prefix string
	}{
		{http.MethodGet, http.StatusConflict, "nothing is being recorded: send PUT"},
		{http.MethodPut, http.StatusNoContent, ""},
		{http.MethodPut, http.StatusNoContent, ""},
		{http.MethodGet, http.StatusOK, "go 1."},
		{http.MethodDelete, http.StatusNoContent, ""},
		{http.MethodDelete, http.StatusNoContent, ""},
		{http.MethodGet, http.StatusConflict, "nothing"},
	} {
		w := httptest.NewRecorder()
		ops.ServeHTTP(w, httptest.NewRequest(step.method, flightPath, nil))
		if w.Code != step.status || !strings.HasPrefix(w.Body.String(), step.prefix) {
			t.Fatalf("%s returned %d %.60q, want %d %q", step.method, w.Code, w.Body, step.status, step.prefix)
		}
	}
}
