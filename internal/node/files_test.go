package node

import (
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/johannesboyne/gofakes3"
	"github.com/johannesboyne/gofakes3/backend/s3mem"

	"github.com/klatch-chat/klatch/internal/node/config"
	"github.com/klatch-chat/klatch/storage/files/bucket"
)

// TestSettled: a node removes nothing from a bucket while one that it does not know uses it, such as
// a restored copy of the chat.
func TestSettled(t *testing.T) {
	t.Setenv("AWS_ACCESS_KEY_ID", "key")
	t.Setenv("AWS_SECRET_ACCESS_KEY", "secret")
	memory := s3mem.New()
	if err := memory.CreateBucket("chat"); err != nil {
		t.Fatal(err)
	}
	server := httptest.NewServer(gofakes3.New(memory).Server())
	defer server.Close()
	b, err := bucket.New(server.URL + "/chat")
	if err != nil {
		t.Fatal(err)
	}
	n := node{users: &bucketUsers{bucket: b, self: "0007"}}
	if err := n.settled(t.Context()); err != nil {
		t.Errorf("alone: %v", err)
	}
	if err := b.Announce(t.Context(), "0009"); err != nil {
		t.Fatal(err)
	}
	if err := n.settled(t.Context()); err == nil || !strings.Contains(err.Error(), "node 0009") {
		t.Errorf("beside another node: %v", err)
	}
}

// TestSlowBucket: a start that waits for the bucket's server says so before it answers.
func TestSlowBucket(t *testing.T) {
	t.Setenv("AWS_ACCESS_KEY_ID", "key")
	t.Setenv("AWS_SECRET_ACCESS_KEY", "secret")
	read, write := io.Pipe()
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		line := make([]byte, 1000)
		n, _ := read.Read(line) // until the node has logged something
		if !strings.Contains(string(line[:n]), "waiting for the S3 bucket") {
			t.Errorf("logged %q", line[:n])
		}
		w.WriteHeader(http.StatusForbidden)
	}))
	defer server.Close()
	_, err := openBucket(t.Context(), config.Config{FilesBucket: server.URL + "/chat"}, "0007", slog.New(slog.NewTextHandler(write, nil)))
	if err == nil || !strings.Contains(err.Error(), "allow these credentials") {
		t.Errorf("refused by the server: %v", err)
	}
}
