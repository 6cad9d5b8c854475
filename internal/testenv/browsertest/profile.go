package browsertest

import (
	"context"
	"strings"
	"testing"

	cdpbrowser "github.com/chromedp/cdproto/browser"
	"github.com/chromedp/chromedp"
)

// noPushService keeps a page from subscribing at the browser vendor's push service. A test replaces it again.
const noPushService = `if (window.PushManager) PushManager.prototype.subscribe = () => Promise.reject(new DOMException("no push service", "AbortError"))`

// OpenInProfile shows an address in a browser of its own, which reaches only 127.0.0.1. The windows of
// [Open] are incognito windows, in which Chromium installs no page and allows no notifications.
func OpenInProfile(t testing.TB, name, url string) *Window {
	t.Helper()
	loopback := chromedp.Flag("host-resolver-rules", "MAP * ~NOTFOUND, EXCLUDE 127.0.0.1")
	return Launch{ChromiumOptions: []chromedp.ExecAllocatorOption{loopback}}.OpenInProfile(t, name, url)
}

// OpenInProfile shows an address in a browser of its own.
func (l Launch) OpenInProfile(t testing.TB, name, url string) *Window {
	t.Helper()
	own := &browser{options: l.ChromiumOptions}
	ctx, err := own.started(l.program(Need(t)))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(own.close)
	return blank(t, ctx, name).load(url)
}

// SetPermission does what a person does in the browser's settings, for a window of [OpenInProfile].
func (w *Window) SetPermission(name string, setting cdpbrowser.PermissionSetting) {
	w.T.Helper()
	params := cdpbrowser.SetPermissionParams{Permission: &cdpbrowser.PermissionDescriptor{Name: name}, Setting: setting}
	if _, err := chromedp.CallBrowser(w.ctx, cdpbrowser.SetPermission, params); err != nil {
		w.T.Fatalf("%s: setting the permission %s: %v", w.Name, name, err)
	}
}

// Worker returns the running service worker of a window of [OpenInProfile], for [Window.Eval] and [Value].
func (w *Window) Worker() *Window {
	w.T.Helper()
	targets, err := chromedp.Targets(w.ctx)
	if err != nil {
		w.T.Fatal(err)
	}
	for _, target := range targets {
		if target.Type == "service_worker" && strings.HasPrefix(target.URL, "http") {
			ctx, detach := chromedp.NewContext(context.WithoutCancel(w.ctx), chromedp.WithTargetID(target.TargetID))
			w.T.Cleanup(detach)
			if err := chromedp.Do(ctx); err != nil {
				w.T.Fatalf("%s: attaching to the service worker: %v", w.Name, err)
			}
			return &Window{T: w.T, Name: w.Name + "'s service worker", ctx: ctx}
		}
	}
	w.T.Fatalf("%s: no service worker is running", w.Name)
	return nil
}
