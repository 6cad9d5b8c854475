package node

import (
	"net"
	"net/http"
	"testing"
	"time"

	"github.com/klatch-chat/klatch/internal/node/config"
)

// TestACMEEnds: a node does not wait for an authority that says nothing.
func TestACMEEnds(t *testing.T) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	a := openACME(config.Config{Data: t.TempDir(), ACMEDomains: []string{"one.example.test", "two.example.test"}, ACMEDirectory: "https://" + l.Addr().String()}, silent)
	a.start()
	conn, err := l.Accept() // it asks
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	begun := time.Now()
	if err := a.close(); err != nil {
		t.Error(err)
	}
	if took := time.Since(begun); took >= acmeEndTimeout {
		t.Errorf("waited for %v", took)
	}
}

// TestACMEPause: an authority that is closed or limits requests is asked for some seconds, not minutes.
func TestACMEPause(t *testing.T) {
	closed, limit := &http.Response{}, &http.Response{Header: http.Header{"Retry-After": {"3600"}}}
	var total time.Duration
	for n := 1; ; n++ {
		pause := acmePause(n, nil, closed)
		if pause <= 0 {
			break
		}
		total += pause
	}
	if total != 7*time.Second || acmePause(1, nil, limit) > 0 {
		t.Errorf("asks for %v, and pauses for %v at a limit", total, acmePause(1, nil, limit))
	}
}
