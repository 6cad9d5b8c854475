package cli

import (
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/klatch-chat/klatch/internal/node/control"
)

// Problems change neither the output nor the result that probes rely on.
func TestHealth(t *testing.T) {
	const one = `{"problems":[{"name":"disk_low","host":"b:80","remedy":"Free some space.","detail":"\u001b[2J"}]}`
	for _, c := range []struct {
		list                 string // empty: the request fails
		ready, strict, fails bool
	}{
		{list: one, ready: true}, {list: one, ready: true, strict: true, fails: true}, {list: one, fails: true},
		{list: `{}`, ready: true, strict: true}, {ready: true}, {ready: true, strict: true, fails: true},
	} {
		data := t.TempDir()
		path, release, err := control.SocketPath(data)
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(release)
		socket, err := net.Listen("unix", path)
		if err != nil {
			t.Fatal(err)
		}
		node := &httptest.Server{Listener: socket, Config: &http.Server{Handler: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if r.URL.Path == "/health" && !c.ready || r.URL.Path == "/problems" && c.list == "" {
				w.WriteHeader(http.StatusNotFound)
			}
			fmt.Fprint(w, c.list)
		})}}
		node.Start()
		t.Cleanup(node.Close)
		var stdout, stderr strings.Builder
		err = newApp(&stdout, &stderr).Run([]string{"klatch", "health", "--data", data, fmt.Sprint("--strict=", c.strict)})
		text := stderr.String()
		listed := strings.Contains(text, "on b:80") && strings.Contains(text, "Free some space.") && !strings.Contains(text, "\x1b")
		if (err != nil) != c.fails || (stdout.String() == "ready\n") != c.ready || c.list == one && !listed || c.list != one && text != "" {
			t.Errorf("%+v: %v, %q, %q", c, err, &stdout, text)
		}
	}
}
