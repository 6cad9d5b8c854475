package api

import (
	archivezip "archive/zip"
	"bytes"
	"image/color"
	"io"
	"io/fs"
	"maps"
	"net/http"
	"net/http/httptest"
	"path"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features"
)

// unpack returns the files of an archive by name, after it has checked the names and the pages' links.
func unpack(t *testing.T, body []byte) map[string]string {
	t.Helper()
	archive, err := archivezip.NewReader(bytes.NewReader(body), int64(len(body)))
	must(t, err)
	all := map[string]string{}
	for _, f := range archive.File {
		if _, twice := all[f.Name]; twice || !fs.ValidPath(strings.TrimSuffix(f.Name, "/")) || strings.ContainsAny(f.Name, `\:<>"?*`) {
			t.Errorf("the archive has %q", f.Name)
		}
		r, err := f.Open()
		must(t, err)
		content, err := io.ReadAll(r)
		must(t, err)
		all[f.Name] = string(content)
	}
	for name, content := range all {
		for _, link := range regexp.MustCompile(`href="([^"#]+)`).FindAllStringSubmatch(content, -1) {
			if _, found := all[path.Join(path.Dir(name), link[1])]; !found {
				t.Errorf("%s links to %s", name, link[1])
			}
		}
	}
	return all
}

func wantInArchive(t *testing.T, body []byte, present, absent []string) {
	t.Helper()
	text := strings.Join(slices.Collect(maps.Values(unpack(t, body))), "\n")
	for _, word := range present {
		if !strings.Contains(text, word) {
			t.Errorf("the archive lacks %q", word)
		}
	}
	for _, word := range absent {
		if strings.Contains(text, word) {
			t.Errorf("the archive has %q", word)
		}
	}
}

func TestExportContent(t *testing.T) {
	t.Parallel()
	n := newFileNode(t)
	admin, ann, bob := n.admin(t), n.user(t, "ann"), n.user(t, "bob")
	const markup = "<script>x</script>"
	ann.do("PATCH", "/me", map[string]any{"display_name": markup}).want(200)
	ann.put("/me/avatar", drawing(t, 10, color.Black)).want(200)
	hall, den := ann.room("hall", false).ID.String(), ann.room("den", true).ID.String()
	bob.do("POST", "/rooms/hall/join", nil).want(200)
	root := bob.post(hall, "of-bob")
	ann.post(hall, "in-public "+markup)
	ann.post(den, "in-private")
	ann.do("POST", "/rooms/hall/messages", map[string]any{"body": "in-thread", "reply_to": root.ID, "thread_only": true}).want(201)
	ann.do("PUT", "/rooms/hall/messages/"+root.ID.String()+"/reactions/🎉", nil).want(204)
	bob.do("PUT", "/rooms/hall/messages/"+root.ID.String()+"/reactions/🙈", nil).want(204)
	ann.do("DELETE", "/rooms/hall/messages/"+ann.post(hall, "was-deleted").ID.String(), nil).want(204)
	for _, content := range []string{"first-file", "second-file"} {
		ann.postFile(hall, ann.uploaded("a <b>: #1?..txt", "text/plain", []byte(content)), markup).want(201)
	}
	ann.postFile(den, ann.uploaded("plan", "text/plain", []byte("private-file")), "").want(201)
	bob.postFile(hall, bob.uploaded("plan", "text/plain", []byte("bobs-file")), "").want(201)

	left := bob.room("club", true).ID.String()
	bob.do("PUT", "/rooms/"+left+"/members/ann", map[string]any{"role": "member"}).want(204)
	ann.post(left, "before-leaving")
	ann.do("POST", "/rooms/"+left+"/leave", nil).want(204)
	bob.do("PATCH", "/rooms/"+left, map[string]any{"name": "renamed"}).want(200)

	var direct engine.RoomView
	ann.do("POST", "/rooms/direct", map[string]any{"users": []string{"bob"}}).want(200).into(&direct)
	ann.post(direct.ID.String(), "in-direct")
	bob.post(direct.ID.String(), "of-bob")
	ann.do("PUT", "/me/blocks/admin", nil).want(204)
	for _, op := range features.Operations() {
		if op.ID == "subscribePush" {
			ann.do("POST", "/push/key", nil).want(200)
			ann.do(op.Method, op.Path, op.Example).want(op.Status())
		}
	}
	ann.do("PATCH", "/rooms/hall/preferences", map[string]any{"muted": true}).want(200)

	public := []string{"in-public", "in-thread", "🎉", "first-file", "second-file", "#hall", `"avatar.`}
	private := []string{"in-private", "private-file", "in-direct", "before-leaving", "push.invalid", "muted", "blocked"}
	never := []string{"of-bob", "bobs-file", "🙈", "was-deleted", "renamed", "argon2", "push.invalid/device", "BGsX0fLh", ann.token}

	own := ann.do("GET", "/me/export", nil).want(200).body
	wantInArchive(t, own, slices.Concat(public, private, []string{"Direct messages with @bob"}), never)
	for name, content := range unpack(t, own) {
		if strings.HasSuffix(name, ".html") && strings.Contains(content, "<script") {
			t.Errorf("%s has a user's markup", name)
		}
	}
	wantInArchive(t, admin.do("GET", "/admin/users/ann/export", nil).want(200).body, append(public, "An administrator made"), slices.Concat(private, never))

	w := httptest.NewRecorder()
	n.handler.Operator().ServeHTTP(w, httptest.NewRequest("GET", basePath+"/admin/users/ann/export", nil))
	wantInArchive(t, w.Body.Bytes(), slices.Concat(public, private), never)

	var log auditPage
	admin.do("GET", "/admin/audit", nil).want(200).into(&log)
	if e := log.Items[1]; e.Action != "export_user" || e.By != admin.user || e.User != ann.user {
		t.Errorf("the audit log has %+v", log.Items)
	}
}

// stalledClient reads nothing until resume is closed.
type stalledClient struct {
	http.ResponseWriter
	stalled func()
	resume  chan struct{}
}

func (c stalledClient) Write(b []byte) (int, error) {
	c.stalled()
	<-c.resume
	return c.ResponseWriter.Write(b)
}

func TestExportLimits(t *testing.T) {
	t.Parallel()
	n := newNode(t, nil)
	ann, bob := n.user(t, "ann"), n.user(t, "bob")
	stalled, resume := make(chan struct{}), make(chan struct{})
	var first sync.WaitGroup
	first.Go(func() {
		n.handler.ServeHTTP(stalledClient{httptest.NewRecorder(), sync.OnceFunc(func() { close(stalled) }), resume}, ann.request("GET", basePath+"/me/export"))
	})
	<-stalled
	ann.do("GET", "/me/export", nil).refused(409, engine.CodeConflict)
	bob.do("GET", "/me/export", nil).want(200)
	close(resume)
	first.Wait()
	for range exportRate.Burst - 1 {
		ann.do("GET", "/me/export", nil).want(200)
	}
	ann.do("GET", "/me/export", nil).refused(429, engine.CodeRateLimited)
	n.clock.add(time.Hour + time.Second)
	ann.do("GET", "/me/export", nil).want(200)
}

// internal/features/transcript tests the content.
func TestTranscriptIsAuditedFirst(t *testing.T) {
	t.Parallel()
	n := newFileNode(t)
	admin, ann := n.admin(t), n.user(t, "ann")
	hall, den := ann.room("hall", false).ID.String(), ann.room("den", true).ID.String()
	ann.postFile(hall, ann.uploaded("plan", "text/plain", []byte("public-file")), "").want(201)
	ann.post(den, "in-private")
	const path = "/admin/transcript/export?user=ann&since=2020-01-01T00:00:00Z"
	newest := func() engine.AuditEntry {
		entries, _, err := n.engine.AuditEntries(engine.ID{}, 1)
		must(t, err)
		return append(entries, engine.AuditEntry{})[0]
	}

	before := newest()
	ann.do("GET", path, nil).refused(403, engine.CodeForbidden)
	admin.do("GET", path+"&everything=true", nil).refused(403, engine.CodeForbidden)
	admin.do("GET", path+"&room=den", nil).refused(404, engine.CodeNotFound)
	admin.do("HEAD", path, nil).want(200)
	if e := newest(); e.ID != before.ID {
		t.Errorf("nothing was exported, and the audit log has %+v", e)
	}

	var atFirstByte engine.AuditEntry
	resume := make(chan struct{})
	close(resume)
	w := httptest.NewRecorder()
	n.handler.ServeHTTP(stalledClient{w, sync.OnceFunc(func() { atFirstByte = newest() }), resume}, admin.request("GET", basePath+path))
	wantInArchive(t, w.Body.Bytes(), []string{"public-file", "An administrator made"}, []string{"in-private", den})
	if e := atFirstByte; e.Action != "export_transcript" || e.By != admin.user || e.User != ann.user || e.Details["since"] != "2020-01-01T00:00:00Z" {
		t.Errorf("at the first byte, the audit log has %+v", e)
	}

	w = httptest.NewRecorder()
	n.handler.Operator().ServeHTTP(w, httptest.NewRequest("GET", basePath+path+"&everything=true", nil))
	wantInArchive(t, w.Body.Bytes(), []string{"public-file", "in-private"}, []string{"An administrator made"})
	if e := newest(); !e.By.IsZero() || e.Details["everything"] != "true" {
		t.Errorf("the audit log has %+v", e)
	}
}
