package web_test

import (
	"testing"

	"github.com/chromedp/chromedp"
)

// TestModeration reports a message, bans its author from the room, lifts that ban, and removes them from the server.
func TestModeration(t *testing.T) {
	desktopAndPhone(t, func(t *testing.T, ada *window, a, bob *caller, room string) {
		at := "/rooms/" + room
		say(a, room, "Welcome!")
		say(bob, room, "Cheap beans")
		ada.use(rowIn(roomLog, "Cheap beans"), "Report message")
		ada.Fill("reason", "spam")
		ada.review("report")
		ada.Click("Send report")
		ada.toasted("Report sent")
		ada.untilGet("/reports", `s.items[0].message.body === "Cheap beans" && s.items[0].reports[0].reason === "spam"`)

		ada.ClickOn(rowIn(roomLog, "Cheap beans") + `.querySelector(".name")`)
		ada.Until("see the profile", `document.querySelector(".moderate")`)
		ada.review("profile")
		ada.Click("Ban from room")
		ada.Fill("reason", "advertising")
		ada.tick("Delete their messages in this room")
		ada.Click("Ban from room")
		ada.lists(roomLog, "Welcome!")
		if bob.try("POST", at+"/join", nil, nil) == nil {
			t.Error("bob joined a room from which he is banned")
		}
		ada.Until("be done", `!document.querySelector("dialog")`)
		ada.Click("Room settings")
		ada.Until("see the ban", `((e) => e.textContent.includes("advertising") && (e.scrollIntoView({ block: "center" }), true))(document.querySelector("[data-testid=room-bans]"))`)
		ada.review("bans")
		ada.Click("Lift ban: Bob Kahn")
		ada.Until("have lifted it", `document.activeElement.textContent.includes("no longer banned")`)
		ada.tick("Add new members automatically")
		ada.Click("Add existing members")
		ada.Until("have added bob again", `document.querySelector(".add-everyone").textContent.includes("1 member added") && document.querySelector("dialog").textContent.includes("@bob")`)
		ada.Eval(`document.querySelector("[name=announcement]").closest("section").scrollIntoView({ block: "center" })`)
		ada.review("settings")
		ada.Click("Close")

		say(bob, room, "Cheaper beans")
		say(bob, room, "Free beans")
		ada.ClickOn(rowIn(roomLog, "Cheaper beans") + `.querySelector(".name")`)
		ada.Click("Ban and delete messages")
		ada.Until("be asked", `document.querySelector("dialog [name=revoke_invite]")`)
		ada.review("ban")
		ada.Click("Ban and delete messages")
		ada.toasted("2 messages deleted")
		ada.lists(roomLog, "Welcome!")
		if bob.try("GET", "/me", nil, nil) == nil {
			t.Error("bob is still signed in")
		}
	})
}

// TestRoomRules sets the rules of a room, and then lives under them as a member, also offline.
func TestRoomRules(t *testing.T) {
	t.Parallel()
	ada, n, a, bob, room := cafe(t)
	at := "/rooms/" + room
	note, composer := `document.querySelector("[data-testid=rules]")`, `document.querySelector("[data-testid=composer]")`
	say(bob, room, "Good morning")
	ada.Click("Room settings")
	ada.Until("set slow mode", `((s) => (s.value = "300", s.dispatchEvent(new Event("change", { bubbles: true }))))(document.querySelector("[name=slow_mode]"))`)
	ada.Until("see slow mode", note+`.textContent === "Slow mode: 5 minutes"`)
	ada.tick("Announcement room")
	ada.untilGet(at, `s.announcement && s.slow_mode_s === 300`)
	ada.Click("Close")
	ada.Until("have the page cached", note+`.textContent === "Announcement room" && localStorage.getItem("klatch-glance")?.includes('"announcement":true')`)
	ada.Eval(`navigator.serviceWorker.ready.then(() => true)`)
	n.kill(t)
	ada.Run(chromedp.Reload())
	ada.Until("have her composer while offline", composer)
	n.start(t)

	a.call("PATCH", "/admin/users/bob", map[string]string{"role": "admin"}, nil)
	bob.call("PUT", at+"/members/bob", map[string]string{"role": "owner"}, nil)
	bob.call("PATCH", "/admin/users/ada", map[string]string{"role": "user"}, nil)
	bob.call("PUT", at+"/members/ada", map[string]string{"role": "member"}, nil)
	ada.phone()
	ada.Until("be told who posts", `document.querySelector("[data-testid=read-only]").textContent.includes("Only moderators") && !`+composer)
	ada.review("announcement")
	bob.call("PATCH", at+"/rules", map[string]bool{"announcement": false}, nil)
	ada.Until("post again, slowly", composer+` && `+note+`.textContent === "Slow mode: 5 minutes"`)
	ada.review("slow-mode")

	bob.call("POST", at+"/bans", map[string]string{"user": "ada"}, nil)
	ada.toasted("You were removed")
	ada.Until("have left the room", `location.hash === "#/"`)
	ada.goTo(room)
	ada.Until("read it without a way in", joinBar+`.textContent.includes("can’t join") && !`+joinBar+`.querySelector("button")`)
}
