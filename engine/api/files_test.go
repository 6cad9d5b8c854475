package api

import (
	"bytes"
	"io"
	"mime/multipart"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/testenv/nodetest"
	"github.com/klatch-chat/klatch/storage/files"
)

// newFileNode is a server that takes files of at most 1 MiB.
func newFileNode(t *testing.T, changes ...func(*Config)) *node {
	t.Helper()
	return newNode(t, func(ec *engine.Config, ac *Config) {
		store, err := files.Open(t.TempDir(), files.Options{MaxUpload: 1 << 20, Origin: 7, Now: ec.Now})
		must(t, err)
		t.Cleanup(func() { must(t, store.Close()) })
		ec.Uploads, ac.Files = store, store
		for _, change := range changes {
			change(ac)
		}
	})
}

// upload sends a form with one file.
func (c caller) upload(name, kind string, content []byte) *response {
	c.t.Helper()
	var b bytes.Buffer
	form := multipart.NewWriter(&b)
	part, err := form.CreatePart(map[string][]string{"Content-Disposition": {`form-data; name="file"; filename="` + name + `"`}, "Content-Type": {kind}})
	must(c.t, err)
	_, err = part.Write(content)
	must(c.t, err)
	must(c.t, form.Close())
	r := httptest.NewRequest("POST", basePath+"/files", &b)
	r.Header.Set("Content-Type", form.FormDataContentType())
	r.Header.Set("Authorization", "Bearer "+c.token)
	return c.send(r, nil)
}

func (c caller) uploaded(name, kind string, content []byte) uploadedFile {
	c.t.Helper()
	var done uploadedFiles
	c.upload(name, kind, content).want(201).into(&done)
	return done.Files[0]
}

func (c caller) postFile(room string, file uploadedFile, description string) *response {
	c.t.Helper()
	return c.do("POST", "/rooms/"+room+"/messages", map[string]any{"body": "", "attachments": []any{map[string]any{"id": file.ID, "description": description}}})
}

// TestFiles: a file goes from a form into a message, and to everybody who may read that.
func TestFiles(t *testing.T) {
	t.Parallel()
	n := newFileNode(t)
	ann, bob, eve := n.user(t, "ann"), n.user(t, "bob"), n.user(t, "eve")
	ann.room("secret", true)
	ann.do("PUT", "/rooms/secret/members/bob", map[string]any{"role": "member"}).want(204)
	content := bytes.Repeat([]byte("0123456789"), 1000)
	file := ann.uploaded(`C:\Users\Ann\Übersicht (final).pdf`, "application/pdf", content)
	if file.Name != "Übersicht (final).pdf" || file.Size != 10_000 || file.Type != "application/pdf" {
		t.Errorf("uploaded as %+v", file)
	}
	eve.room("hers", false)
	eve.postFile("hers", file, "").refused(422, engine.CodeInvalidField)

	var m engine.Message
	ann.postFile("secret", file, "the plan").want(201).into(&m)
	if len(m.Files) != 1 || m.Files[0].Description != "the plan" || m.Files[0].URL == "" {
		t.Fatalf("posted %+v", m)
	}
	var shown engine.Message
	bob.do("GET", "/rooms/secret/messages/"+m.ID.String(), nil).want(200).into(&shown)
	url := "/" + shown.Files[0].URL
	a := bob.raw("GET", url, nil).want(200)
	if !bytes.Equal(a.body, content) {
		t.Errorf("%d bytes came back", len(a.body))
	}
	for name, want := range map[string]string{
		"Content-Type": "application/pdf", "X-Content-Type-Options": "nosniff",
		"Content-Disposition": `attachment; filename="_bersicht (final).pdf"; filename*=UTF-8''%C3%9Cbersicht%20%28final%29.pdf`,
	} {
		if got := a.Header.Get(name); got != want {
			t.Errorf("%s: %s", name, got)
		}
	}
	if got := a.Header.Get("Content-Security-Policy"); !strings.Contains(got, "sandbox") {
		t.Errorf("Content-Security-Policy: %s", got)
	}
	part := bob.with("Range", "bytes=10-14").unchecked(bob.with("Range", "bytes=10-14").request("GET", url))
	if part.StatusCode != 206 || string(part.body) != "01234" {
		t.Errorf("a range: %s", part)
	}
	if same := bob.with("If-None-Match", a.Header.Get("ETag")).raw("GET", url, nil); same.StatusCode != 304 {
		t.Errorf("with its ETag: %s", same)
	}
	eve.raw("GET", url, nil).refused(404, engine.CodeNotFound)
	n.anonymous(t).raw("GET", url, nil).refused(401, engine.CodeUnauthorized)

	ann.do("DELETE", "/rooms/secret/messages/"+m.ID.String(), nil).want(204)
	bob.raw("GET", url, nil).refused(404, engine.CodeNotFound)
}

// TestFilesInPlace: only pictures, sounds and videos are shown, whatever the client says.
func TestFilesInPlace(t *testing.T) {
	t.Parallel()
	n := newFileNode(t)
	ann := n.user(t, "ann")
	ann.room("lobby", false)
	png := nodetest.Picture(t, 10, 10)
	for _, c := range []struct {
		name, kind, content string
		show                bool
	}{
		{"a.png", "image/png", string(png), true},
		{"a.svg", "image/svg+xml", `<svg xmlns="http://www.w3.org/2000/svg"><script>alert(1)</script></svg>`, false},
		{"a.png", "image/png", "<!DOCTYPE html><script>alert(1)</script>", false},
		{"a.html", "text/html", "<p>", false},
		{"a.mp3", "audio/mpeg", "\xff\xfb\x90\x64", true},
		{"empty", "", "", false},
	} {
		var m engine.Message
		ann.postFile("lobby", ann.uploaded(c.name, c.kind, []byte(c.content)), "").want(201).into(&m)
		a := ann.raw("GET", "/"+m.Files[0].URL, nil).want(200)
		if show := strings.HasPrefix(a.Header.Get("Content-Disposition"), "inline"); show != c.show || string(a.body) != c.content {
			t.Errorf("%s as %s: %s, %s", c.name, c.kind, a.Header.Get("Content-Disposition"), a.Header.Get("Content-Type"))
		}
	}
}

// TestFileTooLarge: it is refused before a byte of it is read.
func TestFileTooLarge(t *testing.T) {
	t.Parallel()
	ann := newFileNode(t).user(t, "ann")
	r := ann.request("POST", basePath+"/files")
	r.Header.Set("Content-Type", "multipart/form-data; boundary=x")
	r.Body, r.ContentLength = io.NopCloser(unread{t}), 2<<20
	ann.send(r, nil).refused(413, engine.CodeTooLarge)
	ann.upload("exact", "", make([]byte, 1<<20)).want(201)
	ann.upload("more", "", make([]byte, 1<<20+1)).refused(413, engine.CodeTooLarge)
}

type unread struct{ t *testing.T }

func (u unread) Read([]byte) (int, error) {
	u.t.Error("read")
	return 0, io.EOF
}

// An administrator opens the files of a reported message in a direct room: only those, and only while the
// report is open.
func TestReportedFiles(t *testing.T) {
	t.Parallel()
	n := newFileNode(t)
	root, ann, bob, eve := n.admin(t), n.user(t, "ann"), n.user(t, "bob"), n.user(t, "eve")
	var direct engine.RoomView
	ann.do("POST", "/rooms/direct", map[string]any{"users": []string{"bob"}}).into(&direct)
	room := direct.ID.String()
	var reported, other engine.Message
	ann.postFile(room, ann.uploaded("a.txt", "text/plain", []byte("abuse")), "").want(201).into(&reported)
	ann.postFile(room, ann.uploaded("b.txt", "text/plain", []byte("private")), "").want(201).into(&other)
	get := func(who caller, m engine.Message, status int) {
		t.Helper()
		who.do("GET", strings.TrimPrefix(m.Files[0].URL, "api/v1"), nil).want(status)
	}
	message := "/rooms/" + room + "/messages/" + reported.ID.String()
	get(root, reported, 404)
	for _, end := range []func(){
		func() { root.do("DELETE", message+"/report", nil).want(204) },
		func() { ann.do("DELETE", message, nil).want(204) },
	} {
		bob.do("POST", message+"/report", map[string]any{}).want(204)
		get(root, reported, 200)
		get(root, other, 404)
		get(eve, reported, 404)
		root.do("GET", "/messages/"+reported.ID.String()+"/files/1/a.txt", nil).want(404)
		end()
		get(root, reported, 404)
	}
}
