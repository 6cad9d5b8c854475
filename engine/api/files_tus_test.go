package api

import (
	"bytes"
	"io"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/klatch-chat/klatch/engine"
)

func (c caller) tus(method, path string, body io.Reader, fields ...string) *response {
	c.t.Helper()
	r := httptest.NewRequest(method, path, body)
	r.Header.Set("Authorization", "Bearer "+c.token)
	r.Header.Set("Tus-Resumable", "1.0.0")
	for i := 0; i < len(fields); i += 2 {
		r.Header.Set(fields[i], fields[i+1])
	}
	return c.send(r, nil)
}

// begin starts an upload, and returns its path.
func (c caller) begin(size string) string {
	c.t.Helper()
	a := c.tus("POST", basePath+"/uploads", nil, "Upload-Length", size, "Upload-Metadata", "filename YS50eHQ=,filetype dGV4dC9wbGFpbg==").want(201)
	base, err := url.Parse(basePath + "/uploads")
	must(c.t, err)
	to, err := base.Parse(a.Header.Get("Location"))
	must(c.t, err)
	return to.Path
}

// cut is a connection that breaks after some bytes.
type cut struct{ io.Reader }

func (c cut) Read(b []byte) (int, error) {
	n, err := c.Reader.Read(b)
	if err == io.EOF {
		err = io.ErrUnexpectedEOF
	}
	return n, err
}

// TestUploadResumes: after a lost connection the client sends only what is missing.
func TestUploadResumes(t *testing.T) {
	t.Parallel()
	n := newFileNode(t)
	ann, eve := n.user(t, "ann"), n.user(t, "eve")
	ann.room("lobby", false)
	path := ann.begin("10")
	patch := []string{"Content-Type", tusBody, "Upload-Offset"}
	ann.tus("PATCH", path, cut{bytes.NewReader([]byte("0123"))}, append(patch, "0")...).refused(422, engine.CodeInvalidField)
	if at := ann.tus("HEAD", path, nil).want(200).Header; at.Get("Upload-Offset") != "4" || at.Get("Upload-Length") != "10" || at.Get("Tus-Resumable") != "1.0.0" {
		t.Errorf("after a lost connection: %v", at)
	}
	eve.tus("HEAD", path, nil).want(404)
	ann.tus("PATCH", path, bytes.NewReader([]byte("x")), append(patch, "0")...).refused(409, engine.CodeConflict)
	id, err := engine.ParseID(path[len(path)-26:])
	must(t, err)
	ann.postFile("lobby", uploadedFile{ID: id}, "").refused(422, engine.CodeInvalidField)
	if at := ann.tus("PATCH", path, bytes.NewReader([]byte("456789")), append(patch, "4")...).want(204).Header.Get("Upload-Offset"); at != "10" {
		t.Errorf("at %s", at)
	}
	var m engine.Message
	ann.postFile("lobby", uploadedFile{ID: id}, "").want(201).into(&m)
	if a := ann.raw("GET", "/"+m.Files[0].URL, nil).want(200); string(a.body) != "0123456789" || m.Files[0].Name != "a.txt" {
		t.Errorf("%s: %s", m.Files[0].Name, a)
	}
	ann.tus("DELETE", path, nil).want(204)
	ann.tus("HEAD", path, nil).want(404)
	ann.raw("GET", "/"+m.Files[0].URL, nil).want(200)

	path = ann.begin("5")
	n.clock.add(25 * time.Hour)
	ann.tus("HEAD", path, nil).want(404)
}

// TestUploadRefused: a file is refused before it is sent, and what is not tus too.
func TestUploadRefused(t *testing.T) {
	t.Parallel()
	ann := newFileNode(t).user(t, "ann")
	ann.tus("POST", basePath+"/uploads", nil, "Upload-Length", "1048577").refused(413, engine.CodeTooLarge)
	ann.tus("POST", basePath+"/uploads", nil).refused(422, engine.CodeInvalidField)
	path := ann.begin("5")
	ann.tus("PATCH", path, bytes.NewReader([]byte("x")), "Upload-Offset", "0").refused(415, engine.CodeInvalidJSON)
	ann.tus("PATCH", path, bytes.NewReader([]byte("x")), "Content-Type", tusBody).refused(422, engine.CodeInvalidField)
	ann.tus("PATCH", path, bytes.NewReader([]byte("123456")), "Content-Type", tusBody, "Upload-Offset", "0").refused(413, engine.CodeTooLarge)
}

// stalledBody calls waits when its reader wants more than the bytes that were sent.
type stalledBody struct {
	io.ReadCloser
	unread int
	waits  func()
}

func (b *stalledBody) Read(p []byte) (int, error) {
	if b.unread == 0 {
		b.waits()
	}
	n, err := b.ReadCloser.Read(p)
	b.unread -= n
	return n, err
}

// TestUploadReturns: a client that returns ends the connection that it has lost.
func TestUploadReturns(t *testing.T) {
	t.Parallel()
	n := newFileNode(t)
	ann := n.user(t, "ann")
	path := ann.begin("10")
	stalled := make(chan struct{})
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		r = r.Clone(r.Context())
		r.Body = &stalledBody{r.Body, len("0123"), sync.OnceFunc(func() { close(stalled) })}
		n.handler.ServeHTTP(w, r)
	}))
	defer server.Close()
	body, sender := io.Pipe()
	defer sender.Close()
	lost, err := http.NewRequest("PATCH", server.URL+path, body)
	must(t, err)
	for name, value := range map[string]string{"Authorization": "Bearer " + ann.token, "Content-Type": tusBody, "Upload-Offset": "0"} {
		lost.Header.Set(name, value)
	}
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		if a, err := http.DefaultClient.Do(lost); err == nil {
			a.Body.Close()
		}
	}()
	_, err = sender.Write([]byte("0123"))
	must(t, err)
	<-stalled // otherwise the lost request could be the later one, and end the other
	if offset := ann.tus("HEAD", path, nil).want(200).Header.Get("Upload-Offset"); offset != "4" {
		t.Fatalf("the upload is at %s", offset)
	}
	ann.tus("PATCH", path, bytes.NewReader([]byte("456789")), "Content-Type", tusBody, "Upload-Offset", "4").want(204)
	sender.Close()
	<-ended
}

// A client that can send only POST discovers the server, uploads, asks for the offset and cancels.
func TestTusWithoutOtherMethods(t *testing.T) {
	t.Parallel()
	n := newFileNode(t)
	ann := n.user(t, "ann")
	send := func(method, path, override, body string) *httptest.ResponseRecorder {
		r, w := httptest.NewRequest(method, path, strings.NewReader(body)), httptest.NewRecorder()
		if method != "OPTIONS" {
			r.Header.Set("Authorization", "Bearer "+ann.token)
		}
		r.Header.Set("X-HTTP-Method-Override", override)
		r.Header.Set("Content-Type", tusBody)
		r.Header.Set("Upload-Offset", "0")
		n.handler.ServeHTTP(w, r)
		return w
	}
	if w := send("OPTIONS", basePath+"/uploads", "", ""); w.Code != 204 || w.Header().Get("Tus-Version") != "1.0.0" || !strings.Contains(w.Header().Get("Tus-Extension"), "creation") {
		t.Errorf("OPTIONS: %d %v", w.Code, w.Header())
	}
	path := ann.begin("4")
	if w := send("POST", path, "PATCH", "ab"); w.Code != 204 {
		t.Errorf("PATCH: %d %s", w.Code, w.Body)
	}
	if w := send("GET", path, "DELETE", ""); w.Code != 405 {
		t.Errorf("a GET became a DELETE: %d", w.Code)
	}
	if h := send("POST", path, "HEAD", "").Header(); h.Get("Upload-Offset") != "2" || h.Get("Upload-Metadata") != "filename YS50eHQ=,filetype dGV4dC9wbGFpbg==" {
		t.Errorf("HEAD: %v", h)
	}
	if w := send("POST", path, "DELETE", ""); w.Code != 204 {
		t.Errorf("DELETE: %d %s", w.Code, w.Body)
	}
	ann.tus("HEAD", path, nil).want(404)
}
