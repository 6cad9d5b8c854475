package e2e_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"syscall"
	"testing"

	"github.com/klatch-chat/klatch/cli"
	"github.com/klatch-chat/klatch/internal/testenv/nodetest"
	"github.com/klatch-chat/klatch/storage/backup"
)

// run runs a command line in this process.
func run(t *testing.T, args ...string) (stdout, stderr string, code int) {
	t.Helper()
	var out, errs bytes.Buffer
	code = cli.Main(append([]string{"klatch"}, args...), &out, &errs)
	return out.String(), errs.String(), code
}

// hall is a room on a node with somebody who posts there.
type hall struct{ url, token, room string }

func openHall(t *testing.T, url string) hall {
	t.Helper()
	var in struct{ Token string }
	if status := nodetest.Call(t, "POST", url+"/api/v1/register", "", map[string]string{"username": "ann", "password": "correct horse"}, &in); status != 201 {
		t.Fatal(status)
	}
	h := hall{url: url, token: in.Token}
	var room struct{ ID string }
	if status := nodetest.Call(t, "POST", url+"/api/v1/rooms", h.token, map[string]string{"name": "hall"}, &room); status != 201 {
		t.Fatal(status)
	}
	h.room = room.ID
	return h
}

func (h hall) post(t *testing.T, body string) {
	t.Helper()
	if status := nodetest.Call(t, "POST", h.url+"/api/v1/rooms/"+h.room+"/messages", h.token, map[string]string{"body": body}, nil); status != 201 {
		t.Fatal(status)
	}
}

func (h hall) bodies(t *testing.T) (bodies []string) {
	t.Helper()
	var page struct{ Items []struct{ Body string } }
	if status := nodetest.Call(t, "GET", h.url+"/api/v1/rooms/"+h.room+"/messages", h.token, nil, &page); status != 200 {
		t.Fatal(status)
	}
	for _, m := range page.Items {
		bodies = append(bodies, m.Body)
	}
	return bodies
}

// TestBackupAndRestore (I1): over the socket of a node that serves; what was
// acknowledged before comes back, the token still opens it, and it goes on.
func TestBackupAndRestore(t *testing.T) {
	data, out, fresh := t.TempDir(), filepath.Join(t.TempDir(), "out"), filepath.Join(t.TempDir(), "data")
	n, _ := startNode(t, data, values{"rate-limit": "off"})
	h := openHall(t, n.public.url())
	for i := range 50 {
		h.post(t, fmt.Sprint(i))
	}
	if stdout, stderr, code := run(t, "admin", "backup", out, "--data", data); code != 0 {
		t.Fatal(stdout, stderr)
	}
	h.post(t, "after")
	if _, stderr, code := run(t, "admin", "restore", out, "--data", fresh); code != 0 {
		t.Fatal(stderr)
	}
	m, _ := startNode(t, fresh, nil)
	h.url = m.public.url()
	h.post(t, "again")
	got := h.bodies(t)
	if got[len(got)-1] != "again" || got[len(got)-2] != "49" {
		t.Errorf("I1: the restored node has %v", got)
	}
}

// Ctrl-C ends a backup that is under way, and nothing of it is left.
func TestBackupInterrupted(t *testing.T) {
	data := t.TempDir()
	h := nodetest.NewHeld(t, filepath.Join(t.TempDir(), "store"))
	l, err := net.Listen("unix", filepath.Join(data, "control.sock"))
	if err != nil {
		t.Fatal(err)
	}
	node := &http.Server{Handler: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		_, _ = backup.Make(r.Context(), h.Source(), backup.NewTar(w), nil)
	})}
	ended := make(chan error, 1)
	go func() { ended <- node.Serve(l) }()
	defer func() {
		h.Release()
		_ = node.Shutdown(context.Background()) // the handler must end before the store closes
		<-ended
	}()
	out := filepath.Join(t.TempDir(), "out")
	said := make(chan string, 1)
	go func() {
		_, stderr, code := run(t, "admin", "backup", out, "--data", data)
		said <- fmt.Sprint(code, " ", stderr)
	}()
	<-h.At
	if err := syscall.Kill(os.Getpid(), syscall.SIGINT); err != nil {
		t.Fatal(err)
	}
	if got := <-said; got != "1 klatch: interrupted: context canceled\n" {
		t.Errorf("it ends with %s", got)
	}
	if _, err := os.Stat(out); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("what is left: %v", err)
	}
}
