package cli_test

import (
	"context"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/klatch-chat/klatch/bench"
	"github.com/klatch-chat/klatch/internal/testenv"
)

// server is a server in a process of its own.
type server struct {
	t      *testing.T
	config bench.ServerConfig
	server *bench.Server
}

// newServer returns a server that has not started.
func newServer(t *testing.T) *server {
	t.Helper()
	return &server{t: t, config: bench.ServerConfig{
		Binary: testenv.Klatch(t), Data: filepath.Join(t.TempDir(), "data"), Secret: []byte(strings.Repeat("s", 32)), Stderr: os.Stderr, Args: []string{"--log-level", "error"},
	}}
}

func (b *server) start() {
	b.t.Helper()
	var err error
	if b.server, err = bench.StartServer(context.Background(), b.config); err != nil {
		b.t.Fatal(err)
	}
	b.t.Cleanup(func() { _ = b.server.Kill() })
}

var await = testenv.Poller(time.Minute)
