package browsertest

import (
	"context"
	"fmt"
	"os/exec"
	"testing"

	"github.com/chromedp/cdproto/cdp"
	"github.com/chromedp/cdproto/css"
	"github.com/chromedp/cdproto/fetch"
	"github.com/chromedp/chromedp"
)

// light is the browser of [OpenLight]. Its flags save processes, and the messages between them.
var light = browser{uncompressed: true, options: []chromedp.ExecAllocatorOption{
	chromedp.Flag("in-process-gpu", true),
	chromedp.Flag("disable-software-rasterizer", true),
	chromedp.Flag("enable-features", "NetworkServiceInProcess2"),
}}

// OpenLight is [Open] at a fraction of the CPU, with three differences:
//
//   - It uses chromium-headless-shell if that is installed, which has no notifications and no push.
//   - A service worker installs only after a script has read navigator.serviceWorker.ready.
//   - Scripts and styles arrive uncompressed, which saves each new node seconds of Brotli.
//
// The actions run before the window loads the address, for example to set a cookie.
func OpenLight(t testing.TB, name, url string, before ...chromedp.Action[chromedp.Void]) *Window {
	t.Helper()
	path := Need(t)
	if shell, err := exec.LookPath(headlessShell); err == nil {
		path = shell
	}
	ctx, err := light.started(path)
	if err != nil {
		t.Fatal(err)
	}
	w := blank(t, ctx, name, chromedp.WithNewBrowserContext())
	w.script = workerOnDemand + notAsked
	w.Run(Command(css.Disable, cdp.Empty{})) // chromedp has every style sheet reported
	w.Run(before...)
	return w.load(url)
}

const headlessShell = "chromium-headless-shell"

// notAsked lets a page offer notifications, as it does in Chromium. The headless shell reports them as denied.
const notAsked = `if (window.Notification) Object.defineProperty(Notification, "permission", { value: "default", configurable: true });`

// workerOnDemand delays the first registration of a service worker until a script waits for it.
const workerOnDemand = `if (window.ServiceWorkerContainer) {
	const container = ServiceWorkerContainer.prototype, { register } = container;
	const ready = Object.getOwnPropertyDescriptor(container, "ready").get;
	let want;
	const wanted = new Promise((resolve) => (want = resolve));
	Object.defineProperty(container, "ready", { get() { want(); return ready.call(this) } });
	container.register = async function (...args) {
		if (!(await this.getRegistration())) await Promise.race([wanted, ready.call(this)]); // another tab may want it
		return register.apply(this, args);
	};
}`

// refuseCompression makes the browser request scripts and styles without a content coding, until ctx
// ends. A window's extra headers would not apply to its service worker, which requests the most.
func (b *browser) refuseCompression(ctx context.Context) error {
	paused := chromedp.BrowserEvents(ctx, fetch.RequestPaused)
	b.running.Go(func() {
		for e, err := range paused {
			if err != nil {
				return
			}
			headers := []*fetch.HeaderEntry{{Name: "Accept-Encoding", Value: "identity"}}
			for name, value := range e.Request.Headers {
				headers = append(headers, &fetch.HeaderEntry{Name: name, Value: fmt.Sprint(value)})
			}
			b.running.Go(func() {
				// This fails if the page has dropped the request.
				_, _ = chromedp.CallBrowser(ctx, fetch.ContinueRequest, fetch.ContinueRequestParams{RequestID: e.RequestID, Headers: headers})
			})
		}
	})
	_, err := chromedp.CallBrowser(ctx, fetch.Enable, fetch.EnableParams{Patterns: []*fetch.RequestPattern{{URLPattern: "*.js"}, {URLPattern: "*.css"}}})
	return err
}
