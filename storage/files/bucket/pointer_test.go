package bucket

import (
	"errors"
	"io"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/minio/minio-go/v7"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/testenv/s3test"
)

// TestRequestsOfDownload counts what a download costs, on the node that stored the file and on others.
func TestRequestsOfDownload(t *testing.T) {
	s3test.Setenv(t)
	var mu sync.Mutex
	var requests []string
	s3 := s3test.Handler()
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		kind := r.Method
		if r.URL.Query().Has("prefix") {
			kind = "LIST"
		}
		mu.Lock()
		requests = append(requests, kind)
		mu.Unlock()
		s3.ServeHTTP(w, r)
	}))
	defer server.Close()
	node := func() *Bucket { return open(t, server.URL+"/chat/files") }
	download := func(what string, b *Bucket, h engine.FileHash, content, want string) {
		t.Helper()
		mu.Lock()
		requests = nil
		mu.Unlock()
		f, err := b.Open(t.Context(), h)
		noError(t, err)
		for _, whence := range []int{io.SeekEnd, io.SeekStart} { // as http.ServeContent does
			_, err = f.Seek(0, whence)
			noError(t, err)
		}
		got, err := io.ReadAll(f)
		noError(t, errors.Join(err, f.Close()))
		mu.Lock()
		defer mu.Unlock()
		if made := strings.Join(requests, " "); made != want || string(got) != content {
			t.Errorf("%s: %d bytes by %s, want %s", what, len(got), made, want)
		}
	}

	first, second, video := node(), node(), strings.Repeat("v", smallContent+1)
	h := place(t, first, "photo")
	download("where it was stored", first, h, "photo", "GET")
	download("on another node", second, h, "photo", "GET GET")
	download("there again", second, h, "photo", "GET")
	download("a large file", first, place(t, first, video), video, "HEAD GET")
	place(t, first, "photo")
	download("after it was replaced", second, h, "photo", "GET GET GET")

	noError(t, first.client.Client.RemoveObject(t.Context(), first.name, first.pointerKey(h), minio.RemoveObjectOptions{}))
	download("stored by an earlier version", node(), h, "photo", "GET LIST PUT GET")
	download("that again, on any node", node(), h, "photo", "GET GET")
	first.writePointer(t.Context(), h, pointer{"0123", 5})
	download("with a wrong pointer", node(), h, "photo", "GET GET LIST PUT GET")
	download("after its repair", node(), h, "photo", "GET GET")

	_, err := first.Remove(t.Context(), h, time.Now().Add(time.Hour))
	noError(t, err)
	if _, err := second.Open(t.Context(), h); !errors.Is(err, engine.ErrNotFound) {
		t.Errorf("a cached pointer to a removed content: %v", err)
	}
	if left, err := first.Folder("latest").List(t.Context(), ""); err != nil || len(left) != 1 {
		t.Errorf("pointers %v, %v; want that of the large file", left, err)
	}
}

// A node places a content while another one is about to delete what it has listed. The new copy stays.
func TestPlaceDuringRemoval(t *testing.T) {
	s3test.Setenv(t)
	s3 := s3test.Handler()
	direct := httptest.NewServer(s3)
	defer direct.Close()
	placer := open(t, direct.URL+"/chat")
	h := place(t, placer, "photo")
	again := sync.OnceFunc(func() { place(t, placer, "photo") })
	slow := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method == http.MethodDelete {
			again()
		}
		s3.ServeHTTP(w, r)
	}))
	defer slow.Close()
	_, err := open(t, slow.URL+"/chat").Remove(t.Context(), h, time.Now().Add(time.Hour))
	noError(t, err)
	f, err := open(t, direct.URL+"/chat").Open(t.Context(), h)
	noError(t, err)
	defer f.Close()
	if got, err := io.ReadAll(f); string(got) != "photo" || err != nil {
		t.Errorf("%q, %v", got, err)
	}
}

func FuzzPointer(f *testing.F) {
	random := rand.New(rand.NewPCG(1, 2))
	for range 20 {
		f.Add(pointer{"0123abc", random.Int64()}.encode())
	}
	for _, bad := range []string{"", " 1", "a/../b 1", "a -1", "a 99999999999999999999"} {
		f.Add([]byte(bad))
	}
	f.Fuzz(func(t *testing.T, b []byte) {
		p, ok := parsePointer(b)
		if again, _ := parsePointer(p.encode()); ok && (again != p || p.size < 0 || p.name == "" || strings.ContainsAny(p.name, "/.")) {
			t.Errorf("%q is accepted as %+v", b, p)
		}
	})
}
