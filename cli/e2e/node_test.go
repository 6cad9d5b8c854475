package e2e_test

import (
	"context"
	"io"
	"net/http"
	"testing"

	"github.com/klatch-chat/klatch/internal/node"
	"github.com/klatch-chat/klatch/internal/node/config"
	"github.com/klatch-chat/klatch/internal/testenv/nodetest"
	"github.com/klatch-chat/klatch/internal/testenv/serve"
)

// testNode is a node that runs in this process, as its first lines tell of it.
type testNode struct {
	public, ops address
	setup       string // the invite of the first administrator
}

// address is a URL.
type address string

func (a address) url() string { return string(a) }

type values map[string]string

// startNode runs a node on free ports until stop or the end of the test.
func startNode(t *testing.T, data string, flags values) (n *testNode, stop func() error) {
	t.Helper()
	return startNodeWithLog(t, data, flags, io.Discard)
}

func startNodeWithLog(t *testing.T, data string, flags values, log io.Writer) (n *testNode, stop func() error) {
	t.Helper()
	given := values{"addr": "127.0.0.1:0", "ops-addr": "127.0.0.1:0", "data": data, "memory": "8MiB", "log-level": "error"}
	for name, text := range flags {
		given[name] = text
	}
	read := func() (config.Config, config.Texts, error) {
		return config.LoadSettings(func(name string) (string, bool) {
			text, ok := given[name]
			return text, ok
		}, func(string) (string, bool) { return "", false })
	}
	ctx, cancel := context.WithCancel(context.Background())
	greeting, done := make(chan string, 1), make(chan error, 1)
	go func() {
		done <- node.Run(ctx, read, writerFunc(func(p []byte) (int, error) {
			greeting <- string(p) // in one write
			return len(p), nil
		}), log)
	}()
	stopped := false
	stop = func() error {
		stopped = true
		cancel()
		return <-done
	}
	t.Cleanup(func() {
		if !stopped {
			if err := stop(); err != nil {
				t.Error(err)
			}
		}
	})
	select {
	case text := <-greeting:
		g := serve.ParseGreeting(text)
		return &testNode{address(g.Public), address(g.Ops), g.Invite}, stop
	case err := <-done:
		stopped = true
		cancel()
		t.Fatal(err)
		return nil, nil
	}
}

func register(t *testing.T, n *testNode, name, invite string) (a nodetest.Account, status int) {
	t.Helper()
	status = nodetest.Call(t, http.MethodPost, n.public.url()+"/api/v1/register", "",
		map[string]string{"username": name, "password": "correct horse " + name, "invite": invite}, &a)
	return a, status
}

type writerFunc func([]byte) (int, error)

func (f writerFunc) Write(p []byte) (int, error) { return f(p) }
