package web_test

import (
	"testing"

	"github.com/klatch-chat/klatch/web/browsertest"
)

// TestFirefox goes the way that everybody goes, in Firefox: sign up, make a
// room, write, hear an answer, change a message, and come back.
func TestFirefox(t *testing.T) {
	t.Parallel()
	n := startNode(t)
	ada := browsertest.OpenFirefox(t, n.setupLink(t))
	ada.Until("be invited", `document.querySelector("[data-testid=intro]")`)
	ada.Fill("username", "ada")
	ada.Fill("display_name", "Ada Lovelace")
	ada.Fill("password", password)
	ada.Keys(browsertest.FirefoxEnter)
	ada.Until("skip the setup, and be signed in", `document.querySelector("[data-testid=skip]")?.click() || document.querySelector("[data-testid=my-name]")?.textContent === "Ada Lovelace"`)
	ada.Click("Create a room")
	ada.Until("be asked for a name", `document.activeElement?.name === "title"`)
	ada.Keys("coffee" + browsertest.FirefoxEnter)
	ada.Until("be in the room", inRoom+` && document.activeElement?.dataset.testid === "composer"`)

	last := `document.querySelector("[data-testid=message]:last-child[data-state=sent] [data-testid=body]")?.textContent === %q`
	ada.Keys("first line")
	ada.NewLine()
	ada.Keys("second :tada:")
	ada.Until("have the emoji", composed+`.endsWith("second 🎉")`)
	ada.Keys(browsertest.FirefoxEnter)
	ada.Until("have sent both lines", last+` && %s`, "first line\nsecond 🎉", inView)

	bob := n.register(t, "bob", "Bob Kahn")
	var room struct{ ID string }
	bob.call("POST", "/rooms/coffee/join", nil, &room)
	say(bob, room.ID, "hello @ada")
	ada.Until("hear bob", last+` && document.querySelector(".mention")`, "hello @Ada Lovelace")
	ada.Keys(browsertest.FirefoxUp)
	ada.Until("edit the last message", composed+` === "first line\nsecond 🎉"`)
	ada.Keys("!" + browsertest.FirefoxEnter)
	ada.Until("have changed it", `document.querySelector("[data-testid=edited]") && %s === ""`, composed)

	ada.Reload()
	ada.Until("be back in the room", inRoom+` && `+last, "hello @Ada Lovelace")
}
