package e2e_test

import "testing"

// TestRemoved has somebody removed from the room that they look at on a phone: they
// are told, and see their rooms. The address leads there again once they are back.
func TestRemoved(t *testing.T) {
	t.Parallel()
	n := newNode(t)
	n.start(t)
	ada := n.setUp(t).open("ada", "/")
	ada.Size(390, 844, "light")
	bob := n.register(t, "bob", "Bob Kahn")
	var room struct{ ID string }
	bob.call("POST", "/rooms", map[string]string{"name": "attic"}, &room)
	member := "/rooms/" + room.ID + "/members/ada"
	for range 2 {
		bob.call("PUT", member, map[string]string{"role": "member"}, nil)
		ada.Until("have the room", `document.querySelector('[data-testid=room-link][href$=%q]')`, room.ID)
		ada.goTo(room.ID)
		ada.Until("be in it", `document.querySelector("textarea")?.checkVisibility()`)
		bob.call("DELETE", member, nil, nil)
		ada.Until("be told", `document.querySelector("[data-testid=toasts]").textContent.includes("You were removed from")`)
		ada.Until("see the list", `document.querySelector("[data-testid=sidebar]").checkVisibility() && location.hash === "#/"`)
	}
}
