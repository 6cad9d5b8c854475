package compat_test

import (
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/chromedp/chromedp"

	"github.com/klatch-chat/klatch/engine/client"
	"github.com/klatch-chat/klatch/internal/testenv"
	"github.com/klatch-chat/klatch/internal/testenv/browsertest"
	"github.com/klatch-chat/klatch/internal/testenv/released"
)

// examples has a user for each directory of docs/examples. The releases' own tests of them take minutes.
var examples = map[string]func(t *testing.T, r released.Release, dir string){
	"bot":           useBot,
	"desk":          useDesk,
	"jwt-app":       useJWTApp,
	"shop":          useShop,
	"socketio-chat": useSocketIOChat,
}

// TestProgramsExamples runs a release's examples against today's server and widget. Those that use the
// TypeScript client run with the release's, and with today's.
func TestProgramsExamples(t *testing.T) {
	testenv.Tool(t, "npm")
	forReleases(t, released.Selected(t), "docs/examples", func(t *testing.T, r released.Release) {
		source := r.Source(t) + "/docs/examples/"
		entries, err := os.ReadDir(source)
		check(t, err)
		for _, entry := range entries {
			name := entry.Name()
			if name == "embed" { // TestProgramsGoTests runs it
				continue
			}
			t.Run(name, func(t *testing.T) {
				t.Parallel()
				if examples[name] == nil {
					t.Fatal("nothing runs this example: add it to examples")
				}
				dir := t.TempDir()
				check(t, os.CopyFS(dir, os.DirFS(source+name)))
				if exists(dir + "/package-lock.json") {
					run(t, dir, "npm ci --prefer-offline --ignore-scripts --no-audit --no-fund")
				}
				examples[name](t, r, dir)
			})
		}
	})
}

func useBot(t *testing.T, _ released.Release, dir string) {
	s := startServer(t, "--auth-jwt-secret", secret)
	ada := s.token("ada", "tea")
	bot := start(t, shell(t, dir, "node --experimental-websocket bot.mjs", "URL=ws"+strings.TrimPrefix(s.url, "http")+"/api/v1/ws", "TOKEN="+s.token("robot", "tea")))
	bot.await("reply", func() bool {
		s.post(ada, "tea", "ping") // it does not say when it has connected
		return slices.Contains(s.bodies(ada, "tea"), "pong")
	})
}

func useJWTApp(t *testing.T, _ released.Release, dir string) {
	app := start(t, shell(t, dir, "node app.mjs 0"))
	app.prints("\n")
	url := strings.TrimSpace(app.String())
	flags := excerpt(t, dir+"/README.md", `(?m)^klatch serve ([^&\n]*)`)
	s := startServer(t, strings.Fields(strings.ReplaceAll(flags, "http://127.0.0.1:4000", url))...)
	login := func(user string) string {
		response, err := http.Post(url+"/login", "application/json", strings.NewReader(fmt.Sprintf(`{"username": %q, "password": "correct horse %[1]s"}`, user)))
		check(t, err)
		defer response.Body.Close()
		var session struct{ Token string }
		check(t, json.NewDecoder(response.Body).Decode(&session))
		return session.Token
	}
	var me client.User
	s.call(login("ada"), "GET", "/me", nil, &me)
	s.post(login("bob"), "lobby", "hello")
	if got := s.bodies(login("ada"), "lobby"); me.Username != "ada" || me.DisplayName != "Ada L." || !slices.Equal(got, []string{"hello"}) {
		t.Errorf("ada is %+v, and reads %q", me, got)
	}
}

func useSocketIOChat(t *testing.T, _ released.Release, dir string) {
	s := startServer(t, "--auth-jwt-secret", secret)
	bob := s.token("bob", "tea")
	s.post(bob, "tea", "earlier")
	cmd := shell(t, dir, `TOKEN=$(node token.mjs ada tea) node chat.mjs "$URL" tea`, "URL="+s.url, "KLATCH_AUTH_JWT_SECRET="+secret)
	keyboard, err := cmd.StdinPipe()
	check(t, err)
	ada := start(t, cmd)
	ada.prints("* in tea as ada\nbob: earlier\n")
	s.post(bob, "tea", "hello")
	_, err = io.WriteString(keyboard, "hello, bob\n")
	check(t, err)
	ada.prints("bob: earlier\nbob: hello\nada: hello, bob\n")
}

func useShop(t *testing.T, r released.Release, dir string) {
	browsertest.Need(t)
	withBothClients(t, r, func(t *testing.T, checkout string) {
		installClient(t, checkout, dir)
		if checkout == today(t) {
			run(t, dir, "node_modules/.bin/tsc")
		}
		run(t, dir, "npm run build")
		script := excerpt(t, dir+"/README.md", "(?s)```sh\n(export KLATCH_AUTH_JWT_SECRET.*?)```")
		url := startSite(t, dir, strings.ReplaceAll(script, "127.0.0.1:3000", "127.0.0.1:$PORT"), "/?user=sam")
		page := "/"
		if exists(dir + "/react") { // the first page then has the widget
			page = "/react/"
		}
		bea := browsertest.Open(t, "bea", url+page+"?user=bea")
		write := func(room, text string) {
			bea.ClickOn(element(".entry b", room))
			shows(bea, "h2", room)
			bea.Fill("text", text)
			bea.Click("Send")
			shows(bea, "[data-status=sent]", text)
		}
		write("Help", "When does it ship?")
		write("Blue bike", "Is it blue?")
		shows(bea, ".system", "Order 7 is paid")
		sam := browsertest.Open(t, "sam", url+"/?user=sam")
		sam.ClickOn(element(".entry", "Is it blue?"))
		shows(bea, ".mine", "Seen")
		bea.ClickOn(element(".entry b", "Help"))
		shows(bea, "[data-stream=finished]", "you get your money back.")
	})
}

func useDesk(t *testing.T, r released.Release, dir string) {
	browsertest.Need(t)
	withBothClients(t, r, func(t *testing.T, checkout string) {
		installClient(t, checkout, dir)
		url := startSite(t, dir, "./start.sh", "/agent/tom")
		w := browsertest.Open(t, "visitor, then agent", url)
		badge := ""
		if !exists(dir + "/visitor.ts") { // the bot then greets before the chat is opened
			badge = "1"
		}
		w.ClickOn(element(".launcher", badge))
		w.ClickOn(element("[data-testid=bot-button]", "Where is my order?"))
		shows(w, "[data-stream=finished]", "when yours leaves.")
		w.Until("lose the first buttons", "!%s", element("[data-testid=bot-button]", "Where is"))
		w.ClickOn(element("[data-testid=bot-button]", "Talk to a person"))
		shows(w, ".row.system", "A person will be with you")
		w.Run(chromedp.Navigate(url + "/agent/maya"))
		w.ClickOn(element(".entry", "Visitor"))
		shows(w, ".row", "when yours leaves.")
	})
}

// startSite runs a script that starts klatch and a backend. It returns the backend's address once that has printed a path.
func startSite(t *testing.T, dir, script, path string) (url string) {
	port, addr := freePort(t), "127.0.0.1:"+freePort(t)
	url = "http://127.0.0.1:" + port
	temp, err := os.MkdirTemp("", "site") // t.TempDir is too long for the path of a socket
	check(t, err)
	t.Cleanup(func() { _ = os.RemoveAll(temp) })
	start(t, shell(t, dir, script, "PORT="+port, "KLATCH_ADDR="+addr, "KLATCH_URL=http://"+addr, "KLATCH_OPS_ADDR=off",
		"KLATCH_MEMORY=32MiB", "KLATCH_DATA="+temp+"/data", "TMPDIR="+temp)).prints(url + path)
	return url
}

var portsTried atomic.Int32

// freePort returns a port below those that the kernel assigns, and below those of cli/e2e.
func freePort(t *testing.T) string {
	for range 100 {
		port := fmt.Sprint(11000 + (os.Getpid()*50+int(portsTried.Add(1)))%9000)
		if l, err := net.Listen("tcp", "127.0.0.1:"+port); err == nil {
			check(t, l.Close())
			return port
		}
	}
	t.Fatal("no port is free")
	return ""
}

// excerpt returns the first group of a pattern in a file.
func excerpt(t *testing.T, file, pattern string) string {
	t.Helper()
	text, err := os.ReadFile(file)
	check(t, err)
	match := regexp.MustCompile(pattern).FindSubmatch(text)
	if match == nil {
		t.Fatalf("%s lacks %s", file, pattern)
	}
	return string(match[1])
}

// element returns a script that finds an element with a text: in the widget, if the page has one.
func element(selector, text string) string {
	return fmt.Sprintf(`[...(document.querySelector("klatch-inbox, klatch-chat")?.shadowRoot ?? document).querySelectorAll(%q)].find((e) => e.textContent.includes(%q))`, selector, text)
}

func shows(w *browsertest.Window, selector, text string) {
	w.T.Helper()
	w.Until("show "+text, "%s", element(selector, text))
}
