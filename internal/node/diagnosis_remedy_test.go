package node

import (
	"bytes"
	"fmt"
	"io"
	"mime/multipart"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/urfave/cli/v2"

	"github.com/klatch-chat/klatch/cli/admin"
	"github.com/klatch-chat/klatch/internal/lib/terminal"
)

// A test of a remedy causes a problem (begins), sees its consequence, quotes the words that it follows (advises),
// does what they say, and sees the problem (ends) and its consequence end.

// advises expects that a problem is listed now, and that its remedy or its detail has these words. So the test
// fails when the advice changes.
func (x *examined) advises(name, words string) {
	x.t.Helper()
	p, found := x.listed(name)
	if !found {
		x.t.Fatalf("%s is not listed", name)
	}
	if !strings.Contains(p.Remedy, words) && !strings.Contains(p.Detail, words) {
		x.t.Fatalf("%s does not advise %q: %s (%s)", name, words, p.Remedy, p.Detail)
	}
}

// ends waits until the node no longer finds a problem, and expects that it leaves the list and stays away for a minute.
func (x *examined) ends(name string) {
	x.t.Helper()
	await(x.t, "the end of "+name, func() bool {
		x.step()
		return x.finds(name) == ""
	})
	for range 17 * time.Minute / lookEvery { // after relapses, a problem stays listed for that long
		if !x.diagnosis.monitor.Own().Has(name) {
			break
		}
		x.step()
	}
	x.lacks(name)
}

// finds returns the detail of a problem whose cause is there now, whether or not it is listed yet.
func (x *examined) finds(name string) string {
	x.t.Helper()
	for _, kind := range x.diagnosis.kinds() {
		if kind.Name == name {
			return kind.Find(x.diagnosis.engine, x.now)
		}
	}
	x.t.Fatalf("no problem is named %s", name)
	return ""
}

// pass lets time go by, and runs the diagnosis meanwhile.
func (x *examined) pass(d time.Duration) {
	for range d / lookEvery {
		x.step()
	}
}

// reconfigure does what SIGHUP does after the settings have changed.
func (x *examined) reconfigure(flags values) {
	x.t.Helper()
	next := nodeConfig(x.t, x.diagnosis.config.Data, flags)
	succeed(x.t, x.reload.apply(x.reload.config.Reloaded(next)))
}

// runAdmin runs klatch admin, and returns all that it prints, with its error.
func runAdmin(t *testing.T, args ...string) (output string, failed bool) {
	var out logText
	app := &cli.App{
		Name: "klatch", Reader: strings.NewReader(""), Writer: &out, ErrWriter: &out,
		Commands: []*cli.Command{admin.Command()}, ExitErrHandler: func(*cli.Context, error) {},
	}
	err := app.RunContext(t.Context(), terminal.FlagsFirst(app, append([]string{"klatch", "admin"}, args...)))
	if err != nil {
		fmt.Fprintln(&out, err)
	}
	return out.String(), err != nil
}

// command runs klatch admin on the node, and expects that it succeeds.
func (x *examined) command(args ...string) string {
	x.t.Helper()
	output, failed := runAdmin(x.t, append(args, "--data", x.diagnosis.config.Data)...)
	if failed {
		x.t.Fatalf("klatch admin %s: %s", strings.Join(args, " "), output)
	}
	return output
}

// wantText expects that a text has some words.
func (x *examined) wantText(what, text, words string) {
	x.t.Helper()
	if !strings.Contains(text, words) {
		x.t.Fatalf("%s lacks %q:\n%s", what, words, text)
	}
}

func (x *examined) postStatus(text string) int {
	x.t.Helper()
	status, _ := x.call("POST", "/rooms/tea/messages", object{"body": text})
	return status
}

// wantPosts expects the status of a post.
func (x *examined) wantPosts(want int) {
	x.t.Helper()
	if status, text := x.call("POST", "/rooms/tea/messages", object{"body": "hello"}); status != want {
		x.t.Fatalf("a post returns %d, want %d: %s", status, want, text)
	}
}

// sendFile uploads a file, without a connection.
func (x *examined) sendFile(content string) (status int, id string) {
	var form bytes.Buffer
	fields := multipart.NewWriter(&form)
	file, _ := fields.CreateFormFile("file", "file.txt") // writes to memory do not fail
	_, _ = io.WriteString(file, content)
	_ = fields.Close()
	r, w := httptest.NewRequest("POST", "/api/v1/files", &form), httptest.NewRecorder()
	r.Header = http.Header{"Content-Type": {fields.FormDataContentType()}, "Authorization": {"Bearer " + x.token}}
	x.handler.ServeHTTP(w, r)
	for _, file := range parseObject(w.Body.Bytes()).list("files") {
		id = file.text("id")
	}
	return w.Code, id
}

// logText collects what several goroutines write.
type logText struct {
	mu   sync.Mutex
	text strings.Builder
}

func (l *logText) Write(p []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.text.Write(p)
}

func (l *logText) String() string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.text.String()
}
