package browsertest

import (
	"bufio"
	"context"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/lxzan/gws"

	"github.com/klatch-chat/klatch/internal/testenv"
)

// Firefox is a window of that browser, driven by WebDriver BiDi
// (w3.org/TR/webdriver-bidi). Its methods end the test where the page does not
// do what they ask for.
type Firefox struct {
	T       testing.TB
	socket  *gws.Conn
	context string // the tab

	mu      sync.Mutex
	last    int
	waiting map[int]chan reply // by the ID of the command; nil once the connection has ended
	heard   complaints
}

type reply struct {
	Type    string // success or error
	ID      int
	Result  json.RawMessage
	Error   string
	Message string

	Method string // of events
	Params struct {
		Level, Text string
	}
}

// OpenFirefox starts Firefox and shows an address.
func OpenFirefox(t testing.TB, url string) *Firefox {
	t.Helper()
	return Launch{}.OpenFirefox(t, url)
}

// OpenFirefox starts Firefox and shows an address.
func (l Launch) OpenFirefox(t testing.TB, url string) *Firefox {
	t.Helper()
	path := l.program(testenv.Tool(t, "firefox-esr", "firefox"))
	f := &Firefox{T: t, waiting: map[int]chan reply{}}
	f.connect(start(t, path, l.FirefoxPreferences))
	var tab struct{ Context string }
	f.command("session.new", map[string]any{"capabilities": map[string]any{}}, nil)
	f.command("session.subscribe", map[string]any{"events": []string{"log.entryAdded"}}, nil)
	f.command("browsingContext.create", map[string]any{"type": "tab"}, &tab) // in the first tab, the address bar keeps the focus
	f.context = tab.Context
	if l.FirefoxScript != "" {
		f.command("script.addPreloadScript", map[string]any{"functionDeclaration": "() => {" + tellViolations + ";\n" + l.FirefoxScript + "}"}, nil)
	}
	f.Navigate(url)
	return f
}

const fakeMicrophone = `user_pref("media.navigator.streams.fake", true); user_pref("media.navigator.permission.disabled", true);`

// start runs Firefox with a profile of its own, and returns where it listens.
func start(t testing.TB, path, preferences string) (address string) {
	t.Helper()
	profile := t.TempDir()
	if err := os.WriteFile(filepath.Join(profile, "user.js"), []byte(fakeMicrophone+preferences), 0o600); err != nil {
		t.Fatal(err)
	}
	cmd := exec.Command(path, "--headless", "--no-remote", "--remote-debugging-port", "0", "--profile", profile)
	cmd.Env = append(cmd.Environ(), "HOME="+t.TempDir(), "MOZ_CRASHREPORTER_DISABLE=1")
	out, err := cmd.StderrPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	read := make(chan struct{})
	t.Cleanup(func() {
		_ = cmd.Process.Kill()
		<-read
		_ = cmd.Wait() // says only that it was killed
	})
	found := make(chan string, 1)
	go func() {
		defer close(read)
		for lines := bufio.NewScanner(out); lines.Scan(); {
			if _, address, ok := strings.Cut(lines.Text(), "WebDriver BiDi listening on "); ok {
				found <- address
			}
		}
	}()
	select {
	case address = <-found:
		return address
	case <-read:
		t.Fatal("Firefox ended before it listened")
	case <-time.After(Patience):
		t.Fatal("Firefox does not listen")
	}
	return ""
}

func (f *Firefox) connect(address string) {
	f.T.Helper()
	socket, _, err := gws.NewClient(&listener{f: f}, &gws.ClientOption{Addr: address + "/session"})
	if err != nil {
		f.T.Fatalf("connect to Firefox: %v", err)
	}
	f.socket = socket
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		socket.ReadLoop()
	}()
	f.T.Cleanup(func() {
		_ = socket.NetConn().Close()
		<-ended
		f.heard.tell(f.T, "firefox")
	})
}

type listener struct {
	gws.BuiltinEventHandler
	f *Firefox
}

func (l *listener) OnMessage(_ *gws.Conn, m *gws.Message) {
	defer m.Close()
	var r reply
	if err := json.Unmarshal(m.Bytes(), &r); err != nil {
		return // an event of another shape
	}
	if r.Method == "log.entryAdded" && r.Params.Level == "error" {
		l.f.heard.add(r.Params.Text)
	}
	l.f.mu.Lock()
	defer l.f.mu.Unlock()
	if answer := l.f.waiting[r.ID]; answer != nil {
		delete(l.f.waiting, r.ID)
		answer <- r
	}
}

func (f *Firefox) command(method string, params, result any) {
	f.T.Helper()
	if err := f.try(method, params, result); err != nil {
		f.T.Fatalf("firefox: %s: %v", method, err)
	}
}

func (f *Firefox) try(method string, params, result any) error {
	answer := make(chan reply, 1)
	f.mu.Lock()
	f.last++
	id := f.last
	f.waiting[id] = answer
	f.mu.Unlock()
	b, err := json.Marshal(map[string]any{"id": id, "method": method, "params": params})
	if err != nil {
		return err
	}
	if err := f.socket.WriteMessage(gws.OpcodeText, b); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(context.Background(), Patience)
	defer cancel()
	select {
	case r := <-answer:
		if r.Type != "success" {
			return fmt.Errorf("%s: %s", r.Error, r.Message)
		}
		if result == nil {
			return nil
		}
		return json.Unmarshal(r.Result, result)
	case <-ctx.Done():
		return ctx.Err()
	}
}

// Navigate shows an address, or the same one again.
func (f *Firefox) Navigate(url string) {
	f.T.Helper()
	f.command("browsingContext.navigate", map[string]any{"context": f.context, "url": url, "wait": "complete"}, nil)
}

// Reload loads the page again.
func (f *Firefox) Reload() {
	f.T.Helper()
	f.command("browsingContext.reload", map[string]any{"context": f.context, "wait": "complete"}, nil)
}

// Eval returns a script's value, or what its promise comes to, as text.
func (f *Firefox) Eval(script string) string {
	f.T.Helper()
	var got struct {
		Type             string
		Result           struct{ Value any }
		ExceptionDetails struct{ Text string }
	}
	f.command("script.evaluate", map[string]any{"expression": script, "target": map[string]any{"context": f.context}, "awaitPromise": true}, &got)
	if got.Type == "exception" {
		f.T.Fatalf("firefox: %s\n%s", got.ExceptionDetails.Text, script)
	}
	return fmt.Sprint(got.Result.Value)
}

// Until waits for a script to be true.
func (f *Firefox) Until(what, script string, args ...any) {
	f.T.Helper()
	script = fmt.Sprintf(script, args...)
	wait := fmt.Sprintf(`(async () => {
		for (const end = Date.now() + %d; Date.now() < end; await new Promise((later) => setTimeout(later, 20))) {
			try { if (%s) return true } catch { /* not drawn yet */ }
		}
		return document.body.innerText;
	})()`, (Patience - 5*time.Second).Milliseconds(), script)
	if got := f.Eval(wait); got != "true" {
		f.T.Fatalf("firefox: never: %s\nthe page: %s", what, got)
	}
}

// Click presses what has a role's label or text.
func (f *Firefox) Click(label string) {
	f.T.Helper()
	f.ClickOn(labelled(label))
}

// ClickOn presses the element that a script finds, as soon as there is one.
func (f *Firefox) ClickOn(element string) {
	f.T.Helper()
	f.Until("find "+element, "(%s).click() ?? true", element)
}

// Fill writes into a field of a form.
func (f *Firefox) Fill(name, value string) {
	f.T.Helper()
	f.Until("have the field "+name, `document.querySelector('input[name=%q]').focus() ?? true`, name)
	f.Keys(value)
}

// The keys of WebDriver that are no letters (section 17.4.2).
const (
	FirefoxEnter  = "\ue007"
	FirefoxShift  = "\ue008"
	FirefoxAlt    = "\ue00a"
	FirefoxEscape = "\ue00c"
	FirefoxDown   = "\ue015"
	FirefoxUp     = "\ue013"
)

// Keys presses keys, one after the other, where the focus is.
func (f *Firefox) Keys(keys string) {
	f.T.Helper()
	var actions []map[string]string
	for _, k := range keys {
		actions = append(actions, map[string]string{"type": "keyDown", "value": string(k)}, map[string]string{"type": "keyUp", "value": string(k)})
	}
	f.perform(actions)
}

// NewLine presses Shift+Enter.
func (f *Firefox) NewLine() {
	f.T.Helper()
	f.Chord(FirefoxShift, FirefoxEnter)
}

// Chord presses a key while a modifier is held.
func (f *Firefox) Chord(modifier, key string) {
	f.T.Helper()
	var actions []map[string]string
	for _, a := range [][2]string{{"keyDown", modifier}, {"keyDown", key}, {"keyUp", key}, {"keyUp", modifier}} {
		actions = append(actions, map[string]string{"type": a[0], "value": a[1]})
	}
	f.perform(actions)
}

func (f *Firefox) perform(actions []map[string]string) {
	f.T.Helper()
	keyboard := map[string]any{"type": "key", "id": "keyboard", "actions": actions}
	f.command("input.performActions", map[string]any{"context": f.context, "actions": []any{keyboard}}, nil)
}
