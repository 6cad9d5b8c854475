// Package browsertest drives the page in a real browser. Only tests import it.
//
// A test binary has one browser for [Open] and one for [OpenLight]: the first call starts it,
// and TestMain ends both with [Close]. Each window has a browser context of its own, which is to the
// server another person's browser: cookies, caches, the keep and the service
// worker are its own, and go with the window at the end of its test. So tests
// may run side by side. A browser for each test was the alternative: it took a
// second or two a test, and bought nothing that a context does not.
//
// A window finds things as people do, by name and label, and waits on
// conditions in the page, never for a time. It notes what the page complains
// of, an exception, an error on the console or a refusal of the policy, and the
// test fails of it.
package browsertest

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"testing"
	"time"

	"github.com/chromedp/chromedp"

	"github.com/klatch-chat/klatch/internal/testenv"
)

// Patience is how long a condition may take to come true on a busy machine.
const Patience = 60 * time.Second

// shared is the browser of [Open].
var shared browser

type browser struct {
	options      []chromedp.ExecAllocatorOption // beside those of every browser
	uncompressed bool                           // see refuseCompression
	running      sync.WaitGroup

	mu  sync.Mutex
	ctx context.Context // nil until it has been started
	end func()
	err error // why it could not be started, which is not tried again
}

// Close ends the browsers that were started, and waits for them.
func Close() {
	shared.close()
	light.close()
}

func (b *browser) started(path string) (context.Context, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.ctx == nil && b.err == nil {
		b.err = b.start(path)
	}
	return b.ctx, b.err
}

func (b *browser) start(path string) error {
	options := append(chromedp.DefaultExecAllocatorOptions[:],
		chromedp.ExecPath(path),
		chromedp.NoSandbox, // CI runs as root
		chromedp.DisableGPU,
		chromedp.Flag("disable-quic", true),
		chromedp.Flag("disable-component-update", true),
		chromedp.IgnoreCertErrors,                               // of the proxies that tests start on loopback
		chromedp.Flag("use-fake-device-for-media-stream", true), // a microphone that beeps
		chromedp.Flag("use-fake-ui-for-media-stream", true),
		chromedp.Flag("lang", "en-GB"),
		// Parts of the toolbar are web pages, which each window would load although nobody sees them.
		chromedp.Flag("disable-features", "Translate,WebUIOmniboxPopup,WebUIOmniboxAimPopup,WebUIOmniboxFullPopup,InitialWebUI,WebUIReloadButton,SpareRendererForSitePerProcess"),
	)
	alloc, endAlloc := chromedp.NewExecAllocator(context.Background(), append(options, b.options...)...)
	ctx, endBrowser := chromedp.NewContext(alloc)
	end := func() { endBrowser(); endAlloc(); b.running.Wait() }
	err := chromedp.Do(ctx)
	if err == nil && b.uncompressed {
		err = b.refuseCompression(ctx)
	}
	if err != nil {
		end()
		return fmt.Errorf("start the browser: %w", err)
	}
	b.ctx, b.end = ctx, end
	return nil
}

func (b *browser) close() {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.end != nil {
		b.end()
	}
	b.ctx, b.end, b.err = nil, nil, errors.New("the browser was closed")
}

// Need returns the path of Chromium, or ends the test as [testenv.Tool] does. [Open] calls it;
// a test calls it earlier to avoid starting servers in vain.
func Need(t testing.TB) (path string) {
	t.Helper()
	return testenv.Tool(t, "chromium", "chromium-browser", "headless_shell", "headless-shell", "google-chrome", "google-chrome-stable")
}
