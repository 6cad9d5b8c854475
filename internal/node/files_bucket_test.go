package node

import (
	"bytes"
	"errors"
	"flag"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/iotest"
	"time"

	"github.com/johannesboyne/gofakes3"
	"github.com/johannesboyne/gofakes3/backend/s3mem"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/engine/client"
	"github.com/klatch-chat/klatch/internal/node/config"
	"github.com/klatch-chat/klatch/storage"
	"github.com/klatch-chat/klatch/storage/files"
)

var realBucket = flag.String("bucket", "", "`URL` of an empty bucket to use in place of one in this process")

func succeed(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func emptyBucket(t *testing.T) string {
	t.Helper()
	if *realBucket != "" {
		return *realBucket
	}
	t.Setenv("AWS_ACCESS_KEY_ID", "key")
	t.Setenv("AWS_SECRET_ACCESS_KEY", "secret")
	memory := s3mem.New()
	succeed(t, memory.CreateBucket("chat"))
	server := httptest.NewServer(gofakes3.New(memory).Server())
	t.Cleanup(server.Close)
	return server.URL + "/chat"
}

// bucketUser is the files of a node without messages, with a clock that the test advances.
type bucketUser struct {
	*files.Store
	t     *testing.T
	ahead atomic.Int64
	stop  func()
}

func useBucket(t *testing.T, data, bucket string) *bucketUser {
	t.Helper()
	u := &bucketUser{t: t}
	defer func(clock func() time.Time) { config.Clock = clock }(config.Clock)
	config.Clock = func() time.Time { return time.Now().Add(time.Duration(u.ahead.Load())) }
	store, err := storage.Open(data, storage.Options{Memory: 8 << 20})
	succeed(t, err)
	n := &node{log: slog.New(slog.DiscardHandler)}
	u.Store, err = n.openFiles(t.Context(), config.Config{Data: data, FilesBucket: bucket}, store)
	succeed(t, err)
	u.stop = sync.OnceFunc(func() { succeed(t, errors.Join(u.Close(), store.Close())) })
	t.Cleanup(u.stop)
	succeed(t, u.Sweep())
	return u
}

func (u *bucketUser) upload(content string) engine.FileHash {
	file, err := u.Save(engine.ID{1}, engine.NewUpload{Size: int64(len(content))}, strings.NewReader(content))
	succeed(u.t, err)
	return file.Hash
}

func (u *bucketUser) sweepForDays() {
	succeed(u.t, u.Sweep())
	u.ahead.Add(int64(48 * time.Hour))
	succeed(u.t, u.Sweep())
}

// TestBucketOfClone copies a data directory. The copy removes neither later files of the original nor
// those that both know. A mere restart is not taken for a copy.
func TestBucketOfClone(t *testing.T) {
	bucket, data, copied := emptyBucket(t), t.TempDir(), filepath.Join(t.TempDir(), "copy")
	original := useBucket(t, data, bucket)
	unused := original.upload("never posted")
	original.stop()
	original = useBucket(t, data, bucket)
	if original.sweepForDays(); original.Has(unused) {
		t.Error("a restarted node removes nothing")
	}
	original.ahead.Store(0)
	both := original.upload("known to both")
	original.stop()

	succeed(t, os.CopyFS(copied, os.DirFS(data)))
	original = useBucket(t, data, bucket)
	later := original.upload("known to the original")
	useBucket(t, copied, bucket).sweepForDays()
	if !original.Has(both) || !original.Has(later) {
		t.Errorf("still there: the file from before the copy: %v; the later one: %v", original.Has(both), original.Has(later))
	}
}

// TestBucketFailsDownload breaks the bucket's responses in a proxy. The user gets a 503 or a broken
// connection, and never a complete response with other bytes.
func TestBucketFailsDownload(t *testing.T) {
	bucket, err := url.Parse(emptyBucket(t))
	succeed(t, err)
	var fault atomic.Pointer[func(*http.Response)]
	proxy := httputil.NewSingleHostReverseProxy(&url.URL{Scheme: bucket.Scheme, Host: bucket.Host})
	proxy.ErrorLog = slog.NewLogLogger(slog.DiscardHandler, slog.LevelError)
	proxy.ModifyResponse = func(r *http.Response) error {
		if f := fault.Load(); f != nil && r.Request.Method == http.MethodGet && r.Request.URL.RawQuery == "" { // not listings
			_ = r.Body.Close()
			(*f)(r)
		}
		return nil
	}
	front := httptest.NewServer(proxy)
	defer front.Close()

	n, stop := startNode(t, t.TempDir(), values{"files-bucket": front.URL + bucket.Path})
	defer func() { succeed(t, stop()) }()
	account, _ := register(t, n, "ada", n.setup)
	ada := client.REST{URL: n.public.URL(), Token: account.Token, HTTP: &http.Client{Transport: &http.Transport{DisableKeepAlives: true}}}
	content := bytes.Repeat([]byte("a long text "), 50_000)
	file, err := ada.Upload(t.Context(), "a.txt", bytes.NewReader(content))
	succeed(t, err)
	var m client.Message
	succeed(t, ada.Do(t.Context(), http.MethodPost, "/rooms", map[string]string{"name": "tea"}, nil))
	succeed(t, ada.Do(t.Context(), http.MethodPost, "/rooms/tea/messages", map[string]any{"body": "", "attachments": []client.File{file}}, &m))
	download := func(f func(*http.Response)) ([]byte, error) {
		if fault.Store(nil); f != nil {
			fault.Store(&f)
		}
		body, err := ada.Download(t.Context(), m.Attachments[0].URL)
		if err != nil {
			return nil, err
		}
		got, err := io.ReadAll(body)
		return got, errors.Join(err, body.Close())
	}
	refuse := func(r *http.Response, status int) {
		r.StatusCode, r.Header, r.Body = status, http.Header{}, http.NoBody
	}

	for _, status := range []int{http.StatusServiceUnavailable, http.StatusForbidden} {
		if got, err := download(func(r *http.Response) { refuse(r, status) }); !errors.Is(err, &client.Error{Code: "unavailable"}) {
			t.Errorf("the bucket returns %d: %d bytes, %v", status, len(got), err)
		}
	}
	for name, f := range map[string]func(*http.Response){
		"other bytes": func(r *http.Response) { r.Body = io.NopCloser(bytes.NewReader(bytes.ToUpper(content))) },
		"half": func(r *http.Response) {
			r.Body = io.NopCloser(io.MultiReader(bytes.NewReader(content[:len(content)/2]), iotest.ErrReader(io.ErrClosedPipe)))
			if r.StatusCode == http.StatusPartialContent {
				refuse(r, http.StatusForbidden)
			}
		},
	} {
		if got, err := download(f); err == nil {
			t.Errorf("the bucket sends %s: %d bytes without an error", name, len(got))
		}
	}
	if got, err := download(nil); err != nil || !bytes.Equal(got, content) {
		t.Errorf("afterwards: %d bytes, %v", len(got), err)
	}
}
