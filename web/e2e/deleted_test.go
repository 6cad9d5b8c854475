package e2e_test

import (
	"fmt"
	"sync"
	"testing"

	"github.com/chromedp/chromedp"
)

const roomLog = `document.querySelector("[data-testid=log]")`

// lists waits until a list has exactly these rows. A deleted message is "-".
func (w *window) lists(list, bodies string) {
	w.T.Helper()
	w.Until("list "+bodies, `[...%s.querySelectorAll("[data-testid=message]")].map((r) => r.querySelector("[data-testid=body]")?.textContent ?? "-").join() === %q`, list, bodies)
}

// toasted waits for a toast that contains a text.
func (w *window) toasted(text string) {
	w.T.Helper()
	w.Until("be told "+text, `document.querySelector(".toasts").textContent.includes(%q)`, text)
}

// TestDeletedRows deletes messages around a reader: the rows go, and the reader's place and focus stay.
func TestDeletedRows(t *testing.T) {
	desktopAndPhone(t, func(t *testing.T, ada *window, a, bob *caller, room string) {
		remove := func(id string) { a.Call("DELETE", "/rooms/"+room+"/messages/"+id, nil, nil) }
		first, root := say(bob, room, "first"), say(bob, room, "root")
		one, two := bob.reply(room, root, "one"), bob.reply(room, root, "two")
		ada.lists(roomLog, "first,root")
		ada.Focus(rowIn(roomLog, "first"))
		remove(first)
		ada.Until("have the day, the name and the focus on the next row", `((r) => r.querySelector(".day") && r.querySelector(".name") && document.activeElement === r)(%s)`, rowIn(roomLog, "root"))
		remove(root)
		remove(one)
		ada.lists(roomLog, "-")
		ada.ClickOn(`document.querySelector("[data-testid=replies]")`)
		ada.lists(threadLog, "-,two")
		ada.Click("Close thread")
		remove(two)
		ada.lists(roomLog, "")
		ada.Until("see the empty room", onScreen(`document.querySelector("[data-testid=beginning]")`))

		var ids []string
		for i := range 60 {
			ids = append(ids, say(bob, room, fmt.Sprint("line ", i)))
		}
		ada.Sees("line 59")
		ada.goTo(room + "/" + ids[20])
		ada.Until("be at the link", `document.activeElement === %s && !document.querySelector(".found")`, rowIn(roomLog, "line 20"))
		ada.Eval(roomLog + `.dispatchEvent(new Event("wheel")); ` + rowIn(roomLog, "line 20") + `.scrollIntoView()`)
		ada.Settle()
		top := rowIn(roomLog, "line 22") + `.getBoundingClientRect().top`
		ada.Eval(`window.before = ` + top)
		for _, id := range ids[10:22] {
			remove(id)
		}
		// The browser rounds the scroll position each time that the place passes to the next row.
		const rounding = 12 * 0.5
		ada.Until("keep the next row in view", `!%s && %s <= before + %v && %s`, rowIn(roomLog, "line 21"), top, rounding, onScreen(rowIn(roomLog, "line 23")))
		ada.goTo(room + "/" + ids[11])
		ada.toasted("was deleted")
		ada.Until("be where it was", onScreen(rowIn(roomLog, "line 22")))
	})
}

// TestPurgedHistory opens a room whose newest 2,000 messages are deleted, from the server and from the cache.
func TestPurgedHistory(t *testing.T) {
	t.Parallel()
	ada, n, a, bob, room := cafe(t)
	say(a, room, "welcome")
	ada.Sees("welcome")
	ada.goTo("")
	spammer := register(t, n.URL(), "spammer", "Spammer")
	spammer.Call("POST", "/rooms/"+room+"/join", nil, nil)
	spam := func(n int) {
		var senders sync.WaitGroup
		for range 50 { // their posts share commits
			senders.Go(func() {
				for range n / 50 {
					if err := spammer.TryCall("POST", "/rooms/"+room+"/messages", map[string]string{"body": "spam"}, nil); err != nil {
						t.Error(err)
					}
				}
			})
		}
		senders.Wait()
	}
	spam(200)
	say(bob, room, "unread")
	spam(2000)
	for step := map[string]string{"user": "spammer"}; ; {
		var purged struct{ Next string }
		a.Call("POST", "/admin/purge", step, &purged)
		if step["cursor"] = purged.Next; purged.Next == "" {
			break
		}
	}
	ada.hasBadges(room, "1", "")
	ada.Eval(`localStorage.removeItem("klatch-answered"); Storage.prototype.setItem = () => {}`) // the next start ignores the cache
	ada.Run(chromedp.Reload())
	ada.goTo(room)
	ada.lists(roomLog, "welcome,unread")
	ada.Until("have the line above the unread message, and no button to it", `%s.querySelector("[data-testid=new-line]") && !document.querySelector("[data-testid=first-unread]")`, rowIn(roomLog, "unread"))
	ada.untilGet("/rooms/"+room, "s.unread === 0 && s.last_read === s.last.id")
	ada.Until("have cached it", `localStorage.getItem("klatch-glance")?.includes('"welcome"')`)
	ada.Eval(`navigator.serviceWorker.ready.then(() => true)`)
	n.Kill()
	ada.Run(chromedp.Reload())
	ada.lists(roomLog, "welcome,unread")
}
