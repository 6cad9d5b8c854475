package e2e_test

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"testing"

	"github.com/chromedp/cdproto/input"

	"github.com/klatch-chat/klatch/internal/testenv"
	"github.com/klatch-chat/klatch/internal/testenv/browsertest"
)

var tabBack = browsertest.Command(input.DispatchKeyEvent, input.DispatchKeyEventParams{Type: "rawKeyDown", Key: "Tab", Code: "Tab", WindowsVirtualKeyCode: 9, Modifiers: 8}) // with Shift

// startReactHost serves testdata/react-host at /react/, and makes the test parallel.
func startReactHost(t *testing.T) *widgetHost {
	browsertest.Need(t)
	testenv.Tool(t, "npm")
	bundler, err := filepath.Abs("../node_modules/.bin/rolldown") // Vite's
	check(t, err)
	testenv.Tool(t, bundler)
	t.Parallel()
	dir := t.TempDir()
	check(t, os.CopyFS(dir, os.DirFS("testdata/react-host")))
	runIn(t, dir, "npm", "ci", "--ignore-scripts", "--prefer-offline")
	runIn(t, dir, bundler, "app.tsx", "--platform", "browser", "--file", "app.js")

	h := startWidgetHost(t, "")
	html := fmt.Appendf(nil, `<!doctype html><html lang="en"><main></main><script type="module" src="%s/widget.js"></script><script type="module" src="app.js"></script>`, h.klatch)
	check(t, os.WriteFile(filepath.Join(dir, "index.html"), html, 0o600))
	h.mux.Handle("/react/", http.StripPrefix("/react", http.FileServer(http.Dir(dir))))
	return h
}

func TestWidgetInVaulDrawer(t *testing.T) {
	h := startReactHost(t)
	h.post("bike", "Hello")
	a := widget{openWindow(t, "bea", h.url+"/react/"), "a"}
	a.Eval(`showDrawer()`)
	a.Click("Help")
	a.hasRead("Hello")
	a.draft("By mouse")
	a.Until("come to rest", `drawer.getAnimations().length === 0 && %s`, a.find("[aria-label='More options']"))
	a.mouseOn(a.find(".send:enabled"), "mousePressed", "mouseReleased")
	a.Until("send it", `%s.textContent === "By mouse"`, a.find(".sent.own .body"))

	a.mouseOn(a.find(".body"), "mousePressed")
	a.mouseOn(a.find("textarea"), "mouseMoved")
	a.Until("leave the drawer in place", `!drawer.classList.contains("vaul-dragging")`)
	a.mouseOn(a.find("textarea"), "mouseReleased")

	a.mouseAt(5, 5, "mousePressed", "mouseReleased")
	a.Until("close at the first click outside", `!document.querySelector("[role=dialog]")`)
}

func TestWidgetInRadixDialog(t *testing.T) {
	h := startReactHost(t)
	h.fillWithOwn(25)
	a := widget{openWindow(t, "bea", h.url+"/react/"), "a"}
	a.Eval(`show("bea")`)
	a.worksInDialog()

	a.Focus("leave")
	a.Run(tabBack)
	a.hasFocusOn(".send")
	a.Run(tab)
	a.Until("wrap around", `document.activeElement === leave`)

	a.Eval(`show("sam")`)
	a.Until("follow the props", `/Question/.test(%s.textContent) && %s.placeholder === "Write as sam"`, a.find(".row:not(.own) .body"), a.find("textarea"))
	a.hasDraft("")
	a.Focus(a.find("textarea"))
	a.Run(escape)
	a.Until("leave an unused Escape to the host", `!document.querySelector("[role=dialog]")`)
}

func TestWidgetInNativeDialog(t *testing.T) {
	t.Parallel()
	h := startWidgetHost(t, `<dialog id="host"><button id="leave">Close</button>`+bikeChat+`</dialog>`)
	h.fillWithOwn(70) // more than a page
	a := widget{openWindow(t, "bea", h.url), "a"}
	a.Eval(`host.style.width = "500px"; host.showModal()`)
	a.worksInDialog()
	a.Run(escape)
	a.Until("leave an unused Escape to the host", `!host.open`)
}

// fillWithOwn posts messages as bea, which moves no read marker, and then a reply.
func (h *widgetHost) fillWithOwn(n int) {
	h.t.Helper()
	for i := range n {
		h.call("bea", "POST", "/rooms/key:bike/messages", map[string]string{"body": fmt.Sprint("Question ", i)}, nil)
	}
	h.post("bike", "The reply")
}

// worksInDialog uses the wheel, Tab and Escape in a dialog that begins with the button "leave". It ends in the composer, with a draft.
func (w widget) worksInDialog() {
	w.T.Helper()
	w.hasRead("The reply") // so it has opened there
	w.Until("mark the reply as new", `%s.textContent === "The reply"`, w.find(".fresh + .message .body"))

	at := browsertest.Value[[]float64](w.Window, `((r) => [r.x + r.width / 2, r.y + r.height / 2])(`+w.find(".log")+`.getBoundingClientRect())`)
	w.Run(browsertest.Command(input.SynthesizeScrollGesture, input.SynthesizeScrollGestureParams{X: at[0], Y: at[1], YDistance: 250, GestureSourceType: input.GestureSourceTypeMouse}))
	w.Until("scroll", "%s", w.find(".jump"))

	w.Focus("leave")
	w.Run(tab)
	w.hasFocusOn(".log")
	w.Run(tabBack)
	w.Until("leave backwards", `document.activeElement === leave`)
	w.Focus(w.find("[aria-label='Attach files']"))
	w.Run(tab)
	w.hasFocusOn("textarea")

	closes := func(selector string) {
		w.T.Helper()
		w.Until("open "+selector, "%s", w.find(selector))
		w.Run(escape)
		w.Until("close only "+selector, `!%s && leave.checkVisibility()`, w.find(selector))
	}
	w.press("Choose an emoji")
	closes("dialog[open]")
	w.Focus(w.find("textarea"))
	w.Run(browsertest.Press("ArrowUp", 38))
	closes(".editor")
	w.draft("@")
	w.Until("suggest people, without usernames or @room", `((text) => /Sam/.test(text) && !/@|room/.test(text))(%s.textContent)`, w.find(".choices-list"))
	closes(".choices-list li")
}
