package web_test

import (
	"archive/zip"
	"bytes"
	"io/fs"
	"os/exec"
	"slices"
	"testing"

	"github.com/chromedp/chromedp"

	"github.com/klatch-chat/klatch/internal/testenv"
	"github.com/klatch-chat/klatch/web"
	"github.com/klatch-chat/klatch/web/browsertest"
)

// releasedPage returns the built page of a released commit.
func releasedPage(t *testing.T, commit string) map[string][]byte {
	t.Helper()
	archive, err := exec.Command(testenv.Tool(t, "git"), "-C", "..", "archive", "--format=zip", commit+":web/dist").Output()
	if err != nil {
		t.Skipf("this checkout lacks the released commit %s: %v", commit, err) // make check-api requires it
	}
	dist, err := zip.NewReader(bytes.NewReader(archive), int64(len(archive)))
	check(t, err)
	files := map[string][]byte{}
	for _, f := range dist.File {
		files[f.Name], err = fs.ReadFile(dist, f.Name)
		check(t, err)
	}
	return files
}

// TestReleasedStorage lets each released page store a thread, a draft and unsent posts, and then loads this page.
func TestReleasedStorage(t *testing.T) {
	t.Parallel()
	for _, commit := range []string{"cbf9f0a", "91a9be7", "7221f90", "b0c9ff5f"} {
		t.Run(commit, func(t *testing.T) {
			n := startNode(t)
			ada := n.register(t, "ada", "Ada Lovelace")
			room := openCafe(ada)
			root := say(ada, room, "cached")
			f := startFront(t, n)
			f.serve(releasedPage(t, commit))
			w := openWindow(t, "ada", f.server.URL)
			w.Until("see the sign-in form", `document.querySelector("input[name=password]")`)
			w.Eval(`fetch("/api/v1/login", { method: "POST", headers: { "Content-Type": "application/json" },
				body: JSON.stringify({ username: "ada", password: "` + password + `" }) }).then(() => null)`)
			w.goTo(room)
			w.Run(chromedp.Reload())
			w.Sees("cached")
			ada.call("POST", "/rooms/"+room+"/messages", map[string]string{"body": "a reply", "reply_to": root}, nil) // its summary is not in the cache
			w.settled("a reply")

			f.unavailable.Store(true)
			n.kill()
			w.Until("be offline", `!(`+connected+`)`)
			want, count := []string{"cached", "a reply"}, "1 reply"
			if commit != "cbf9f0a" { // which has no threads
				w.ClickOn(`document.querySelector("[data-testid=replies]")`)
				w.Run(chromedp.SendKeys(chromedp.CSS(threadComposer), "unsent aside"), browsertest.Enter)
				w.Click(map[string]string{"91a9be7": "Close the thread", "7221f90": "Close thread", "b0c9ff5f": "Close thread"}[commit])
				want, count = append(want, "unsent aside"), "2 replies"
			}
			w.Say("unsent one")
			w.Say("unsent two")
			w.Type("a draft")
			w.Until("have stored it", `(window.stored ?? void indexedDB.databases().then(([{ name }]) => {
				const opening = indexedDB.open(name);
				opening.onsuccess = () => {
					const drafts = opening.result.transaction("drafts").objectStore("drafts").getAll();
					drafts.onsuccess = () => { if (drafts.result[0]?.text === "a draft") window.stored = true };
					opening.result.close();
				};
			}))`)

			f.serve(nil)
			n.start(t)
			w.Eval(`navigator.serviceWorker.getRegistration().then((r) => r.unregister())`) // else it serves the old page once more
			w.Run(chromedp.Reload())
			w.Until("be the new page", `document.querySelector("script[src]").src.endsWith(%q)`, firstScript(t))
			f.unavailable.Store(false)
			w.Eval(`window.dispatchEvent(new Event("online"))`)
			w.Until("send the outbox", "%s === 1", browsertest.Count("unsent two", "sent"))
			w.Until("show the draft", roomComposer+`.value === "a draft"`)
			w.Until("count the replies, and keep the aside out of the room", `%s === %q && !%s`, replyCount, count, rowIn("document", "unsent aside"))
			if got, want := bodiesOf(ada.history(room)), append(want, "unsent one", "unsent two"); !slices.Equal(got, want) {
				t.Errorf("the room has %q, want %q", got, want)
			}
		})
	}
}

// firstScript returns the name of this page's first script.
func firstScript(t *testing.T) string {
	t.Helper()
	names, err := fs.Glob(web.Assets(), "app-*.js")
	if err != nil || len(names) != 1 {
		t.Fatalf("the page has the first scripts %q: %v", names, err)
	}
	return names[0]
}
