package web_test

import (
	"testing"

	"github.com/chromedp/chromedp"
)

// hasSections waits for the sidebar's sections that show rooms.
func (w *window) hasSections(want string) {
	w.T.Helper()
	w.Until("have the sections "+want, `[...document.querySelectorAll("[data-section]:has(a)")].map((s) => [...s.querySelectorAll(".title")].map((e) => e.textContent).join(" ")).join() === %q`, want)
}

// roomMenu opens the context menu of a room, and chooses items.
func (w *window) roomMenu(room string, items ...string) {
	w.T.Helper()
	w.Until("open the menu", `!document.querySelector("dialog") && !%s.dispatchEvent(new MouseEvent("contextmenu", { bubbles: true, cancelable: true }))`, linkOfRoom(room))
	w.Until("see the menu", `document.querySelector("[role=menu]")`)
	for _, item := range items {
		w.Click(item)
	}
}

func TestSidebarSections(t *testing.T) {
	t.Parallel()
	ada, n, a, b, coffee := cafe(t)
	var tea struct{ ID string }
	a.call("POST", "/rooms", map[string]string{"name": "tea"}, &tea)
	b.call("POST", "/rooms/"+tea.ID+"/join", nil, nil)
	bob := openWindow(t, "bob", n.url())
	bob.signIn("bob")
	bob.openActivity()
	for _, c := range [][2]string{{coffee, "Beans"}, {tea.ID, "Leaves"}} {
		ada.roomMenu(c[0], "Move to category", "New category")
		ada.Fill("name", c[1])
		ada.Click("Save")
	}
	bob.hasSections("Beans coffee,Leaves tea")
	ada.roomMenu(coffee, "Move to category", "Edit categories", "Move Leaves up")
	ada.hasSections("Leaves tea,Beans coffee")
	ada.accessible("categories")
	ada.shootIfAsked("categories")
	ada.Click("Rename Beans")
	ada.Until("type a name", `document.querySelector("dialog [name=name]").value = "Roast"`)
	ada.Click("Save")
	bob.hasSections("Leaves tea,Roast coffee")

	bob.Click("Leaves")
	bob.roomMenu(coffee, "Add to favorites")
	b.hasPreferences(`"favorite":true`)
	bob.Run(chromedp.Reload())
	bob.hasSections("Favorites coffee")
	say(a, tea.ID, "@bob a collapsed section hides no mention")
	bob.hasSections("Favorites coffee,Leaves tea")
	say(a, a.directWith("bob"), "hello")
	const direct = ",Direct messages Ada Lovelace"
	bob.ClickOn(linkOfRoom(tea.ID) + `.nextSibling.firstChild`)
	bob.Until("not be offered categories", `!document.querySelector("[role=menu]").textContent.includes("category")`)
	bob.accessible("room menu")
	bob.shootIfAsked("room-menu")
	bob.Click("Mark as read")
	bob.hasSections("Favorites coffee" + direct)

	ada.Click("Delete Leaves")
	ada.Click("Delete")
	bob.roomMenu(coffee, "Remove from favorites")
	bob.hasSections("Roast coffee,Rooms tea" + direct)
	bob.roomMenu(coffee, "Mute")
	b.hasPreferences(`"muted":true`)
	bob.roomMenu(coffee, "Room settings")
	bob.Until("have one way to silence a room", `[...document.querySelectorAll("dialog [name=level]")].map((e) => e.value).join() === "default,all,mentions"`)
}
