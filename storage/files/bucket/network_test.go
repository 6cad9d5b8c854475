package bucket

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"math/rand/v2"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/klatch-chat/klatch/internal/lib/retry"
	"github.com/klatch-chat/klatch/internal/testenv/pipenet"
	"github.com/klatch-chat/klatch/internal/testenv/s3test"
	"github.com/klatch-chat/klatch/storage/files"
)

const megabit = 125_000 // bytes a second

// network connects a client to an S3 server in memory, whatever host its URL names.
type network struct {
	*Bucket
	dir     *Folder
	s3      http.Handler
	front   atomic.Value    // the http.HandlerFunc that receives requests
	long    context.Context // of retry.Long
	reports atomic.Int32
}

func (n *network) intercept(h http.HandlerFunc) { n.front.Store(h) }

func simulate(t *testing.T, test func(*testing.T, *network)) {
	simulateAt(t, "http://s3.test/chat", test)
}

func simulateAt(t *testing.T, url string, test func(*testing.T, *network)) {
	s3test.Setenv(t)
	synctest.Test(t, func(t *testing.T) {
		n, l := &network{Bucket: open(t, url), s3: s3test.Handler()}, pipenet.Listen()
		n.transport.Proxy, n.transport.DialContext, n.transport.DialTLSContext = nil, l.DialContext, l.DialContext
		n.dir, n.long = n.Folder("dir"), retry.Long(t.Context(), func(error) { n.reports.Add(1) })
		n.intercept(n.s3.ServeHTTP)
		server := &http.Server{Handler: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { n.front.Load().(http.HandlerFunc)(w, r) })}
		go server.Serve(l)
		test(t, n)
		noError(t, server.Shutdown(t.Context()))
	})
}

func refuse(w http.ResponseWriter, r *http.Request, status int, code string) {
	_, _ = io.Copy(io.Discard, r.Body)
	w.WriteHeader(status)
	fmt.Fprintf(w, "<Error><Code>%s</Code><Message>%[1]s</Message></Error>", code)
}

func hang(_ http.ResponseWriter, r *http.Request) {
	_, _ = io.Copy(io.Discard, r.Body)
	<-r.Context().Done()
}

// header sends the header of the true response, and returns its body.
func (n *network) header(w http.ResponseWriter, r *http.Request) []byte {
	whole := httptest.NewRecorder()
	n.s3.ServeHTTP(whole, r)
	maps.Copy(w.Header(), whole.Header())
	w.WriteHeader(whole.Code)
	return whole.Body.Bytes()
}

// stallAfter sends at most limit bytes of the true response.
func (n *network) stallAfter(limit int, w http.ResponseWriter, r *http.Request) {
	body := n.header(w, r)
	_, _ = w.Write(body[:min(limit, len(body))])
	if len(body) > limit {
		w.(http.Flusher).Flush()
		hang(w, r)
	}
}

func (n *network) expect(t *testing.T, name string, want []byte) {
	t.Helper()
	if got, err := n.dir.Get(n.long, name); err != nil || !bytes.Equal(got, want) {
		t.Errorf("%s: read %d bytes that are not its %d: %v", name, len(got), len(want), err)
	}
}

func randomBytes(size int) []byte {
	b := make([]byte, size)
	_, _ = rand.NewChaCha8([32]byte{byte(size)}).Read(b)
	return b
}

func (n *network) operations(t *testing.T) map[string]func(context.Context) error {
	h := place(t, n, "photo")
	noError(t, n.dir.Put(t.Context(), "a", []byte("text")))
	return map[string]func(context.Context) error{
		"put":    func(ctx context.Context) error { return n.dir.Put(ctx, "b", []byte("text")) },
		"get":    func(ctx context.Context) error { _, err := n.dir.Get(ctx, "a"); return err },
		"list":   func(ctx context.Context) error { _, err := n.dir.List(ctx, ""); return err },
		"remove": func(ctx context.Context) error { return n.dir.Remove(ctx, "b") },
		"check":  n.Check,
		"open": func(ctx context.Context) error {
			f, err := n.Open(ctx, h)
			if err != nil {
				return err
			}
			return f.Close()
		},
	}
}

func TestOutages(t *testing.T) {
	slowDown := func(w http.ResponseWriter, r *http.Request) { refuse(w, r, 503, "SlowDown") }
	denied := func(w http.ResponseWriter, r *http.Request) { refuse(w, r, 403, "AccessDenied") }
	reset := func(http.ResponseWriter, *http.Request) { panic(http.ErrAbortHandler) }
	for name, c := range map[string]struct {
		fault          http.HandlerFunc
		lasts, within  time.Duration
		long, reported bool
		err            string
	}{
		"a moment":              {fault: slowDown, lasts: 300 * time.Millisecond, within: time.Second},
		"minutes of SlowDown":   {fault: slowDown, lasts: 4 * time.Minute, within: 5 * time.Minute, long: true, reported: true},
		"minutes of resets":     {fault: reset, lasts: 4 * time.Minute, within: 5 * time.Minute, long: true, reported: true},
		"minutes of silence":    {fault: hang, lasts: 4 * time.Minute, within: 6 * time.Minute, long: true, reported: true},
		"an hour":               {fault: slowDown, lasts: time.Hour, within: 6 * time.Minute, long: true, reported: true, err: "SlowDown"},
		"a person and SlowDown": {fault: slowDown, lasts: time.Hour, within: 3 * time.Second, err: "SlowDown"},
		"a person and silence":  {fault: hang, lasts: time.Hour, within: 16 * time.Second, err: "does not respond"},
		"a refusal":             {fault: denied, lasts: time.Hour, long: true, err: "allow these credentials"},
	} {
		t.Run(name, func(t *testing.T) {
			simulate(t, func(t *testing.T, n *network) {
				ctx := t.Context()
				if c.long {
					ctx = n.long
				}
				for name, operation := range n.operations(t) {
					var failed atomic.Int32
					start := time.Now()
					n.intercept(func(w http.ResponseWriter, r *http.Request) {
						if time.Since(start) >= c.lasts {
							n.s3.ServeHTTP(w, r)
							return
						}
						failed.Add(1)
						c.fault(w, r)
					})
					if err := operation(ctx); (err == nil) != (c.err == "") || !strings.Contains(fmt.Sprint(err), c.err) {
						t.Errorf("%s: %v, want %q", name, err, c.err)
					}
					if took, reports := time.Since(start), n.reports.Swap(0); took > c.within || (reports > 0) != c.reported || failed.Load() > 70 {
						t.Errorf("%s took %v, with %d reports of %d failures", name, took, reports, failed.Load())
					}
				}
			})
		})
	}
}

func TestMistypedAddressFailsPromptly(t *testing.T) {
	simulate(t, func(t *testing.T, n *network) {
		n.transport.DialContext = func(context.Context, string, string) (net.Conn, error) { return nil, errors.New("no such host") }
		start := time.Now()
		if _, err := n.dir.List(n.long, ""); !errors.Is(err, files.ErrUnreachable) || !strings.Contains(err.Error(), "no such host") || time.Since(start) > 3*time.Second {
			t.Errorf("after %v: %v", time.Since(start), err)
		}
	})
}

func TestCancelDuringBackoffKeepsTheCause(t *testing.T) {
	simulate(t, func(t *testing.T, n *network) {
		n.intercept(func(w http.ResponseWriter, r *http.Request) { refuse(w, r, 503, "SlowDown") })
		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()
		if err := n.dir.Put(retry.Long(ctx, func(error) { cancel() }), "a", nil); !errors.Is(err, context.Canceled) || !strings.Contains(err.Error(), "SlowDown") {
			t.Error(err)
		}
	})
}

// throttled delivers 1 Mbit/s.
type throttled struct{ io.Reader }

func (r throttled) Read(p []byte) (int, error) {
	n, err := r.Reader.Read(p[:min(len(p), 16<<10)])
	time.Sleep(time.Duration(n) * time.Second / megabit)
	return n, err
}

// 9 MiB cross a link of 1 Mbit/s once in each direction, although buffers hide 33 s of the upload. If
// they hide all of it, a second attempt waits longer.
func TestSlowLink(t *testing.T) {
	for buffer, within := range map[int64]time.Duration{0: 152 * time.Second, 4 << 20: 152 * time.Second, 64 << 20: 200 * time.Second} {
		simulate(t, func(t *testing.T, n *network) {
			n.intercept(func(w http.ResponseWriter, r *http.Request) {
				seen, _ := io.ReadAll(throttled{io.LimitReader(r.Body, r.ContentLength-buffer)})
				hidden, _ := io.ReadAll(r.Body)
				time.Sleep(time.Duration(len(hidden)) * time.Second / megabit)
				r.Body = io.NopCloser(bytes.NewReader(append(seen, hidden...)))
				_, _ = io.Copy(w, throttled{bytes.NewReader(n.header(w, r))})
			})
			content, start := randomBytes(9<<20), time.Now()
			noError(t, n.dir.Put(n.long, "a", content))
			n.expect(t, "a", content)
			if took := time.Since(start); took > within {
				t.Errorf("with buffers of %d bytes it took %v", buffer, took)
			}
		})
	}
}

// Each response stalls, and the whole takes longer than any backoff.
func TestDownloadContinues(t *testing.T) {
	simulate(t, func(t *testing.T, n *network) {
		content := randomBytes(50_000)
		noError(t, n.dir.Put(n.long, "a", content))
		h := place(t, n, string(content))
		n.intercept(func(w http.ResponseWriter, r *http.Request) { n.stallAfter(1000, w, r) })
		n.expect(t, "a", content)
		f, err := n.Open(t.Context(), h)
		noError(t, err)
		defer f.Close()
		if got, err := io.ReadAll(f); err != nil || !bytes.Equal(got, content) {
			t.Errorf("%d bytes, %v", len(got), err)
		}
	})
}

func TestDownloadNeverMixesVersions(t *testing.T) {
	for _, size := range []int{10, 5000, 5001} { // 5000 is the same content
		for _, ranges := range []bool{true, false} {
			simulate(t, func(t *testing.T, n *network) {
				noError(t, n.dir.Put(n.long, "a", randomBytes(5000)))
				n.intercept(func(w http.ResponseWriter, r *http.Request) { n.stallAfter(1000, w, r) })
				done := make(chan struct{})
				go func() { defer close(done); n.expect(t, "a", randomBytes(size)) }()
				synctest.Wait()
				n.intercept(func(w http.ResponseWriter, r *http.Request) {
					if !ranges {
						r.Header.Del("Range")
					}
					n.s3.ServeHTTP(w, r)
				})
				noError(t, n.dir.Put(n.long, "a", randomBytes(size)))
				<-done
			})
		}
	}
}

func TestSlowConsumerIsNoStall(t *testing.T) {
	simulate(t, func(t *testing.T, n *network) {
		f, err := n.Open(t.Context(), place(t, n, string(randomBytes(100_000))))
		noError(t, err)
		defer f.Close()
		n.intercept(hang)
		for range 10 {
			time.Sleep(time.Minute)
			_, err := io.CopyN(io.Discard, f, 10_000)
			noError(t, err)
		}
	})
}

func TestListingStallsMidway(t *testing.T) {
	simulate(t, func(t *testing.T, n *network) {
		for i := range 25 {
			noError(t, n.dir.Put(n.long, fmt.Sprint(i), nil))
		}
		var pages atomic.Int32
		stall := func(from, to int32) {
			pages.Store(0)
			n.intercept(func(w http.ResponseWriter, r *http.Request) {
				// Like SeaweedFS, the server repeats the key in start-after.
				r.URL.RawQuery = strings.Replace(r.URL.RawQuery, "dir%2F17", "dir%2F16", 1) + "&max-keys=10"
				if page := pages.Add(1); from <= page && page <= to {
					n.stallAfter(800, w, r)
				} else {
					n.s3.ServeHTTP(w, r)
				}
			})
		}
		stall(2, 4)
		if names, err := n.announced(n.long, "dir/", time.Time{}); err != nil || len(names) != 25 || pages.Load() != 3+3 {
			t.Errorf("%d names by %d requests, %v", len(names), pages.Load(), err)
		}
		stall(2, 1000)
		start := time.Now()
		if _, err := n.dir.List(t.Context(), ""); !errors.Is(err, errStalled) || time.Since(start) > 2*stallTimeout {
			t.Errorf("after %v: %v", time.Since(start), err)
		}
	})
}

// One response is lost: that to the start, to a part, or to the completion.
func TestUploadContinues(t *testing.T) {
	content := randomBytes(partSize + 1000)
	for lost, repeated := range []int{0, partSize, 1000, 0} {
		simulate(t, func(t *testing.T, n *network) {
			var requests, sent atomic.Int64
			n.intercept(func(w http.ResponseWriter, r *http.Request) {
				if r.Method == http.MethodPut {
					sent.Add(r.ContentLength)
				}
				if int(requests.Add(1)) == lost+1 {
					n.s3.ServeHTTP(httptest.NewRecorder(), r)
					panic(http.ErrAbortHandler)
				}
				n.s3.ServeHTTP(w, r)
			})
			noError(t, n.dir.Put(t.Context(), "a", content))
			n.expect(t, "a", content)
			if got := int(sent.Load()) - len(content); got != repeated {
				t.Errorf("without response %d it repeated %d bytes, want %d", lost, got, repeated)
			}
		})
	}
}

// An older object of the same name must not pass for the result of a failed upload.
func TestFailedUploadLeavesNoParts(t *testing.T) {
	simulate(t, func(t *testing.T, n *network) {
		noError(t, n.dir.Put(n.long, "a", make([]byte, partSize+1)))
		n.intercept(func(w http.ResponseWriter, r *http.Request) {
			if r.Method == http.MethodPost && r.URL.Query().Has("uploadId") {
				refuse(w, r, 404, "NoSuchUpload")
			} else {
				n.s3.ServeHTTP(w, r)
			}
		})
		if n.dir.Put(n.long, "a", randomBytes(partSize+1)) == nil {
			t.Error("the upload succeeded")
		}
		if left, err := n.client.ListMultipartUploads(t.Context(), n.name, "", "", "", "", 10); err != nil || len(left.Uploads) > 0 {
			t.Errorf("left %v, %v", left.Uploads, err)
		}
	})
}
