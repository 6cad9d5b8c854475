package node

import (
	"context"
	"crypto/tls"
	"net/http"
	"path/filepath"
	"testing"
	"time"

	"github.com/klatch-chat/klatch/internal/node/config"
	"github.com/klatch-chat/klatch/internal/node/listen"
)

// waitTimeout ends a wait: a test that needs it has failed.
const waitTimeout = 30 * time.Second

func testListener(t *testing.T, h http.Handler, conf *tls.Config) *listen.Listener {
	t.Helper()
	l, err := listen.Open("--addr", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	l.Start(listen.NewServer(h, conf, silent))
	t.Cleanup(func() { l.Stop(context.Background()) })
	return l
}

func testTLS(t *testing.T) *tls.Config {
	t.Helper()
	dir := t.TempDir()
	config := config.Config{TLSCert: filepath.Join(dir, "cert.pem"), TLSKey: filepath.Join(dir, "key.pem")}
	writePair(t, config, 1)
	pair, err := tls.LoadX509KeyPair(config.TLSCert, config.TLSKey)
	if err != nil {
		t.Fatal(err)
	}
	return &tls.Config{Certificates: []tls.Certificate{pair}}
}
