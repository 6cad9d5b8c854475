package api

import (
	"bytes"
	"cmp"
	"io"
	"net/http"
	"net/http/httptest"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/klatch-chat/klatch/internal/lib/ratelimit"
)

// TestTusSpecification checks the rules of tus 1.0 for a server, over real connections. Each case gets
// an upload of 5 bytes, of which 2 have arrived.
func TestTusSpecification(t *testing.T) {
	t.Parallel()
	n := newFileNode(t)
	server := httptest.NewServer(n.handler)
	defer server.Close()
	client := server.Client()
	client.Timeout = time.Minute
	const create, unknown, present = "/uploads", "/uploads/01ARZ3NDEKTSV4RRFFQ69G5FAV", "*"
	type fields = map[string]string
	at := func(offset string) fields { return fields{"Content-Type": tusBody, "Upload-Offset": offset} }
	with := func(length string) fields { return fields{"Content-Type": tusBody, "Upload-Length": length} }
	for i, c := range []struct {
		name, method, path string // no path: the upload's
		send               fields
		body               string
		status             int
		want               fields
		offset             string // of the upload afterwards; empty: 2
	}{
		{name: "HEAD", method: "HEAD", status: 200, want: fields{"Upload-Offset": "2", "Upload-Length": "5", "Cache-Control": "no-store", "Upload-Metadata": present, "Upload-Defer-Length": ""}},
		{name: "HEAD of nothing", method: "HEAD", path: unknown, status: 404, want: fields{"Upload-Offset": "", "Cache-Control": "no-store"}},
		{name: "without a token", method: "HEAD", send: fields{"Authorization": ""}, status: 401},
		{name: "another method", method: "PUT", status: 405},
		{name: "another version", method: "PATCH", send: fields{"Tus-Resumable": "0.2.2", "Content-Type": tusBody, "Upload-Offset": "2"}, body: "c", status: 412, want: fields{"Tus-Version": "1.0.0"}},
		{name: "OPTIONS ignores the version", method: "OPTIONS", path: create, send: fields{"Tus-Resumable": "0.2.2", "Authorization": ""}, status: 204,
			want: fields{"Tus-Version": "1.0.0", "Tus-Max-Size": "1048576", "Tus-Extension": "creation,creation-with-upload,expiration,termination"}},

		{name: "PATCH", method: "PATCH", send: at("2"), body: "c", status: 204, want: fields{"Upload-Offset": "3", "Upload-Expires": present}, offset: "3"},
		{name: "PATCH to the end", method: "PATCH", send: at("2"), body: "cde", status: 204, want: fields{"Upload-Offset": "5"}, offset: "5"},
		{name: "empty PATCH", method: "PATCH", send: at("2"), status: 204, want: fields{"Upload-Offset": "2"}},
		{name: "PATCH past the end", method: "PATCH", send: at("2"), body: "cdef", status: 413},
		{name: "wrong offset", method: "PATCH", send: at("1"), body: "c", status: 409, want: fields{"Upload-Expires": present}},
		{name: "negative offset", method: "PATCH", send: at("-1"), body: "c", status: 422},
		{name: "wrong type", method: "PATCH", send: fields{"Content-Type": "text/plain", "Upload-Offset": "2"}, body: "c", status: 415},
		{name: "type in capitals", method: "PATCH", send: fields{"Content-Type": "Application/Offset+Octet-Stream; x=y", "Upload-Offset": "2"}, body: "c", status: 204, offset: "3"},
		{name: "PATCH of nothing", method: "PATCH", path: unknown, send: at("0"), body: "a", status: 404},

		{name: "PUT as PATCH", method: "PUT", send: fields{"X-HTTP-Method-Override": "PATCH", "Content-Type": tusBody, "Upload-Offset": "2"}, body: "c", status: 204, offset: "3"},
		{name: "GET as HEAD", method: "GET", send: fields{"X-HTTP-Method-Override": "HEAD"}, status: 200, want: fields{"Upload-Offset": "2"}},
		{name: "POST as HEAD of nothing", method: "POST", path: unknown, send: fields{"X-HTTP-Method-Override": "HEAD"}, status: 404},
		{name: "GET is never DELETE", method: "GET", send: fields{"X-HTTP-Method-Override": "DELETE"}, status: 405},

		{name: "creation", method: "POST", path: create, send: fields{"Upload-Length": "5", "Upload-Metadata": "is_secret"}, status: 201, want: fields{"Location": present, "Upload-Expires": present}},
		{name: "empty file", method: "POST", path: create, send: fields{"Upload-Length": "0"}, status: 201, want: fields{"Upload-Offset": "0"}},
		{name: "length beyond 64 bits", method: "POST", path: create, send: fields{"Upload-Length": "99999999999999999999"}, status: 413},
		{name: "negative length", method: "POST", path: create, send: fields{"Upload-Length": "-1"}, status: 422},
		{name: "deferred length is not announced", method: "POST", path: create, send: fields{"Upload-Defer-Length": "1"}, status: 422},
		{name: "invalid deferred length", method: "POST", path: create, send: fields{"Upload-Defer-Length": "2"}, status: 400},
		{name: "creation with a chunk", method: "POST", path: create, send: with("5"), body: "abc", status: 201, want: fields{"Upload-Offset": "3"}},
		{name: "creation with too much", method: "POST", path: create, send: with("2"), body: "abc", status: 413, want: fields{"Location": ""}},

		{name: "termination", method: "DELETE", status: 204, offset: "gone"},
		{name: "termination of nothing", method: "DELETE", path: unknown, status: 404},
	} {
		ann := n.user(t, "ann"+strconv.Itoa(i))
		upload := ann.begin("5")
		ann.tus("PATCH", upload, strings.NewReader("ab"), "Content-Type", tusBody, "Upload-Offset", "0").want(204)
		path := upload
		if c.path != "" {
			path = basePath + c.path
		}
		r, err := http.NewRequest(c.method, server.URL+path, strings.NewReader(c.body))
		must(t, err)
		r.Header.Set("Authorization", "Bearer "+ann.token)
		r.Header.Set("Tus-Resumable", "1.0.0")
		for name, value := range c.send {
			r.Header.Set(name, value)
		}
		got, err := client.Do(r)
		must(t, err)
		if _, err := io.Copy(io.Discard, got.Body); err != nil || got.StatusCode != c.status || got.Header.Get("Tus-Resumable") != "1.0.0" {
			t.Errorf("%s: %s, %v, %v", c.name, got.Status, got.Header, err)
		}
		must(t, got.Body.Close())
		for name, want := range c.want {
			if value := got.Header.Get(name); value != want && (want != present || value == "") {
				t.Errorf("%s: %s is %q, want %q", c.name, name, value, want)
			}
		}
		switch after := ann.tus("HEAD", upload, nil); {
		case c.offset == "gone":
			after.want(404)
		case after.Header.Get("Upload-Offset") != cmp.Or(c.offset, "2"):
			t.Errorf("%s: afterwards the offset is %s", c.name, after.Header.Get("Upload-Offset"))
		}
	}
}

// A creation whose body breaks off reports the bytes that were stored.
func TestTusCreationBreaksOff(t *testing.T) {
	t.Parallel()
	ann := newFileNode(t).user(t, "ann")
	a := ann.tus("POST", basePath+"/uploads", cut{bytes.NewReader([]byte("abc"))}, "Upload-Length", "5", "Content-Type", tusBody).want(201)
	if got := a.Header.Get("Upload-Offset"); got != "3" {
		t.Errorf("Upload-Offset is %s", got)
	}
}

// The chunks of a file do not use up the user's writes: tus clients give up at a 429.
func TestTusChunksCountAsReads(t *testing.T) {
	t.Parallel()
	ann := newFileNode(t, func(c *Config) { c.ReadRate = ratelimit.Rate{PerSecond: 10, Burst: 10} }).user(t, "ann")
	a := ann.tus("PATCH", ann.begin("5"), strings.NewReader("a"), "Content-Type", tusBody, "Upload-Offset", "0").want(204)
	if policy := a.Header.Get("RateLimit-Policy"); !strings.HasPrefix(policy, `"reads"`) {
		t.Errorf("RateLimit-Policy is %s", policy)
	}
}
