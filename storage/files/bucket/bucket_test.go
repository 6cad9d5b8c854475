package bucket

import (
	"bytes"
	"context"
	"crypto/sha256"
	"errors"
	"flag"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/johannesboyne/gofakes3"
	"github.com/johannesboyne/gofakes3/backend/s3mem"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/storage/files"
)

func noError(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// real is an empty bucket of another server: weed server -ip 127.0.0.1 -s3, and for credentials the
// environment.
var real = flag.String("bucket", "", "`URL` of a bucket to use in place of one in this process")

// serve starts an S3 server in this process, with the bucket "chat".
func serve(t *testing.T) (server *httptest.Server, url string) {
	t.Helper()
	t.Setenv("AWS_ACCESS_KEY_ID", "key")
	t.Setenv("AWS_SECRET_ACCESS_KEY", "secret")
	t.Setenv("AWS_EC2_METADATA_DISABLED", "true")
	memory := s3mem.New()
	noError(t, memory.CreateBucket("chat"))
	server = httptest.NewServer(gofakes3.New(memory).Server())
	t.Cleanup(server.Close)
	return server, server.URL + "/chat/files"
}

// emptyBucket returns the URL of the real bucket if there is one.
func emptyBucket(t *testing.T) string {
	t.Helper()
	if *real != "" {
		return *real
	}
	_, url := serve(t)
	return url
}

func open(t *testing.T, url string) *Bucket {
	t.Helper()
	b, err := New(url)
	noError(t, err)
	return b
}

// place stores a content, and returns its name.
func place(t *testing.T, b files.Backend, content string) engine.FileHash {
	t.Helper()
	path := filepath.Join(t.TempDir(), "f")
	noError(t, os.WriteFile(path, []byte(content), 0o600))
	h := engine.FileHash(sha256.Sum256([]byte(content)))
	noError(t, b.Place(t.Context(), h, path))
	if _, err := os.Stat(path); !errors.Is(err, os.ErrNotExist) {
		t.Errorf("the file is still there: %v", err)
	}
	return h
}

// TestBackend does with a bucket and with a directory what a node does, and expects the same.
func TestBackend(t *testing.T) {
	url := emptyBucket(t)
	bucket := open(t, url)
	noError(t, bucket.Check(t.Context()))
	for name, b := range map[string]files.Backend{"bucket": bucket, "directory": files.Directory(t.TempDir())} {
		t.Run(name, func(t *testing.T) {
			if _, err := b.Open(t.Context(), engine.FileHash{1}); !errors.Is(err, engine.ErrNotFound) {
				t.Errorf("opened what is not there: %v", err)
			}
			begun := time.Now().Add(-2 * time.Second) // S3 counts in seconds
			sea, empty := place(t, b, "the whole sea"), place(t, b, "")
			place(t, b, "the whole sea")
			f, err := b.Open(t.Context(), sea)
			noError(t, err)
			_, err = f.Seek(-3, io.SeekEnd)
			noError(t, err)
			end, err := io.ReadAll(f)
			noError(t, err)
			_, err = f.Seek(4, io.SeekStart)
			noError(t, err)
			rest, err := io.ReadAll(f)
			noError(t, errors.Join(err, f.Close()))
			if string(end) != "sea" || string(rest) != "whole sea" {
				t.Errorf("read %q and %q", end, rest)
			}
			sizes := map[engine.FileHash]int64{}
			noError(t, b.Walk(t.Context(), func(h engine.FileHash, i files.Info) error { sizes[h] += i.Size; return nil }))
			if len(sizes) != 2 || sizes[sea] != 13 || sizes[empty] != 0 {
				t.Errorf("listed %v", sizes)
			}
			if gone, err := b.Remove(t.Context(), sea, begun); gone || err != nil {
				t.Errorf("removed what was placed since: %v, %v", gone, err)
			}
			if gone, err := b.Remove(t.Context(), sea, time.Now().Add(time.Hour)); !gone || err != nil {
				t.Errorf("it stays: %v", err)
			}
			if _, err := b.Stat(t.Context(), sea); !errors.Is(err, engine.ErrNotFound) {
				t.Errorf("it is still there: %v", err)
			}
		})
	}
}

// TestMove: a node that gets a bucket gives it the files on its disk, and shows them meanwhile.
func TestMove(t *testing.T) {
	url := emptyBucket(t)
	b, dir := open(t, url), t.TempDir()
	h := place(t, files.Directory(dir), "from before")
	both := files.Shared(b, dir)
	if _, err := both.Stat(t.Context(), h); err != nil {
		t.Errorf("not shown: %v", err)
	}
	s, err := files.Open(dir, files.Options{Shared: b, Settled: func(context.Context) error { return nil }})
	noError(t, err)
	defer s.Close()
	for {
		if _, err := os.Stat(files.Directory(dir).Where(h)); errors.Is(err, os.ErrNotExist) {
			break
		}
		time.Sleep(time.Millisecond)
	}
	f, err := s.Open(t.Context(), h)
	noError(t, err)
	defer f.Close()
	if got, err := io.ReadAll(f); string(got) != "from before" || err != nil {
		t.Errorf("%q, %v", got, err)
	}
}

// TestReadContinues: a lost connection and a newer copy of the same content cost a reader nothing.
func TestReadContinues(t *testing.T) {
	server, url := serve(t)
	b := open(t, url)
	want := bytes.Repeat([]byte("0123456789abcdef"), 1<<16)
	h := place(t, b, string(want))
	f, err := b.Open(t.Context(), h)
	noError(t, err)
	defer f.Close()
	got := make([]byte, 100)
	_, err = io.ReadFull(f, got)
	noError(t, err)
	place(t, b, string(want)) // removes the object that is being read
	server.CloseClientConnections()
	rest, err := io.ReadAll(f)
	if err != nil || !bytes.Equal(append(got, rest...), want) {
		t.Errorf("%d bytes, %v", len(got)+len(rest), err)
	}
}

// TestRemedies: each mistake in the settings has an error that says what to do.
func TestRemedies(t *testing.T) {
	server, url := serve(t)
	refusal := func(status int, code string) string {
		s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			w.WriteHeader(status)
			_, _ = io.WriteString(w, "<Error><Code>"+code+"</Code></Error>")
		}))
		t.Cleanup(s.Close)
		return s.URL + "/chat"
	}
	secure := httptest.NewUnstartedServer(http.NotFoundHandler())
	secure.Config.ErrorLog = log.New(io.Discard, "", 0) // it reports the client that does not trust it
	secure.StartTLS()
	t.Cleanup(secure.Close)
	for _, c := range []struct{ url, want string }{
		{server.URL + "/other", "create the bucket other"},
		{refusal(http.StatusForbidden, "SignatureDoesNotMatch"), "correct AWS_ACCESS_KEY_ID"},
		{refusal(http.StatusForbidden, "AccessDenied"), "allow these credentials"},
		{refusal(http.StatusForbidden, "RequestTimeTooSkewed"), "set the clock"},
		{refusal(http.StatusBadRequest, "AuthorizationHeaderMalformed"), "set AWS_REGION"},
		{refusal(http.StatusNotImplemented, ""), "is not an S3 server"},
		{secure.URL + "/chat", "set AWS_CA_BUNDLE"},
	} {
		if err := open(t, c.url).Check(t.Context()); err == nil || !strings.Contains(err.Error(), c.want) || errors.Is(err, files.ErrUnreachable) {
			t.Errorf("%s: %v, want %q", c.url, err, c.want)
		}
	}
	server.Close()
	if err := open(t, url).Check(t.Context()); !errors.Is(err, files.ErrUnreachable) {
		t.Errorf("a server that does not run: %v", err)
	}
	late, cancel := context.WithTimeout(t.Context(), 0)
	defer cancel()
	if err := open(t, url).Check(late); !errors.Is(err, files.ErrUnreachable) || !strings.Contains(err.Error(), "does not respond: check its address") {
		t.Errorf("a server that does not answer: %v", err)
	}
	for _, bad := range []string{"", "chat", "https://s3.example.org", "ftp://s3.example.org/chat", "https://ann:pw@s3.example.org/chat", "https://s3.example.org/chat?x=1"} {
		if _, err := New(bad); err == nil || strings.Contains(err.Error(), "pw") {
			t.Errorf("%q: %v", bad, err)
		}
	}
	t.Setenv("AWS_ACCESS_KEY_ID", "")
	t.Setenv("AWS_SHARED_CREDENTIALS_FILE", filepath.Join(t.TempDir(), "none"))
	if _, err := New(url); err == nil || !strings.Contains(err.Error(), "AWS_ACCESS_KEY_ID") {
		t.Errorf("without credentials: %v", err)
	}
}

// TestNodes: those who use a bucket find each other in it.
func TestNodes(t *testing.T) {
	url := emptyBucket(t)
	b := open(t, url)
	noError(t, errors.Join(b.Announce(t.Context(), "0007"), b.Announce(t.Context(), "0009"), b.Announce(t.Context(), "0007")))
	nodes, err := b.Nodes(t.Context(), time.Now().Add(-time.Minute))
	if err != nil || strings.Join(nodes, " ") != "0007 0009" {
		t.Errorf("%v, %v", nodes, err)
	}
	noError(t, b.Walk(t.Context(), func(engine.FileHash, files.Info) error { t.Error("a node is no file"); return nil }))
}
