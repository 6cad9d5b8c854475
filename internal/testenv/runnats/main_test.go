package main

import (
	"bufio"
	"bytes"
	"context"
	"io"
	"net"
	"net/http"
	"os"
	"strings"
	"testing"

	"github.com/klatch-chat/klatch/engine/client"
	"github.com/klatch-chat/klatch/internal/testenv"
	"github.com/klatch-chat/klatch/internal/testenv/child"
)

func TestMain(m *testing.M) {
	defer testenv.Cleanup()
	m.Run()
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func freeLayout(t *testing.T, klatch, dir string) *layout {
	addrs, err := child.FreeAddrs(14)
	must(t, err)
	return newLayout(klatch, dir, func(int) (addr string) {
		addr, addrs = addrs[0], addrs[1:]
		return addr
	})
}

// start returns what a run prints, and a function that interrupts it and waits.
func start(t *testing.T, l *layout) (printed string, stop func()) {
	ctx, cancel := context.WithCancel(t.Context())
	r, w := io.Pipe()
	go func() { w.CloseWithError(l.run(ctx, w)) }()
	stop = func() { cancel(); _, _ = io.Copy(io.Discard, r) }
	t.Cleanup(stop)
	for lines := bufio.NewReader(r); !strings.Contains(printed, "Ctrl-C"); {
		line, err := lines.ReadString('\n')
		must(t, err)
		printed += line
	}
	return printed, stop
}

// TestRun uses the setup link, and finds a file again after a restart without the nodes' data.
func TestRun(t *testing.T) {
	testenv.Long(t, "starts five servers twice")
	l := freeLayout(t, testenv.Klatch(t), t.TempDir())
	printed, stop := start(t, l)
	_, invite, _ := strings.Cut(printed, "#invite=")
	invite, _, _ = strings.Cut(invite, " ")
	ada := client.REST{URL: "http://" + l.nodes[0].addr}
	var account struct{ Token string }
	must(t, ada.Do(t.Context(), http.MethodPost, "/register", map[string]string{"username": "ada", "password": "correct horse", "invite": invite}, &account))
	ada.Token = account.Token
	file, err := ada.Upload(t.Context(), "a.txt", strings.NewReader("kept"))
	must(t, err)
	var m client.Message
	must(t, ada.Do(t.Context(), http.MethodPost, "/rooms", map[string]string{"name": "tea"}, nil))
	must(t, ada.Do(t.Context(), http.MethodPost, "/rooms/tea/messages", map[string]any{"body": "", "attachments": []client.File{file}}, &m))

	if err := freeLayout(t, l.klatch, l.dir).run(t.Context(), io.Discard); err == nil || !strings.Contains(err.Error(), "another run uses") {
		t.Errorf("a second run in the same directory: %v", err)
	}
	stop()
	must(t, l.checkPorts())

	for i := range l.nodes {
		must(t, os.RemoveAll(l.nodeFile(i, "data")))
	}
	if printed, _ := start(t, l); strings.Contains(printed, "#invite=") {
		t.Errorf("a setup link although there is an administrator:\n%s", printed)
	}
	ada.URL = "http://" + l.nodes[1].addr
	body, err := ada.Download(t.Context(), m.Attachments[0].URL)
	must(t, err)
	defer body.Close()
	if got, err := io.ReadAll(body); err != nil || !bytes.Equal(got, []byte("kept")) {
		t.Errorf("the file is %q: %v", got, err)
	}
}

func TestPortInUse(t *testing.T) {
	l := freeLayout(t, "klatch", t.TempDir())
	taken, err := net.Listen("tcp", l.brokers[2].Route)
	must(t, err)
	defer taken.Close()
	if err := l.run(t.Context(), io.Discard); err == nil || !strings.Contains(err.Error(), l.brokers[2].Route+" is in use") {
		t.Errorf("the error does not name the port: %v", err)
	}
}
