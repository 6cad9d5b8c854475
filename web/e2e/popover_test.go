package e2e_test

import (
	"testing"

	"github.com/klatch-chat/klatch/internal/testenv/browsertest"
)

// TestMessageMenu reacts with one click, and uses the menu of a message with the keyboard.
func TestMessageMenu(t *testing.T) {
	t.Parallel()
	ada, _, a, _, room := cafe(t)
	say(a, room, "lunch?")
	row := rowIn(roomLog, "lunch?")
	ada.act("lunch?", "Thumbs up")
	ada.Until("have reacted", row+`.querySelector(".chip")?.textContent === "👍1"`)
	for _, button := range []string{"React", "More actions"} {
		ada.Click(button)
		ada.Until("see it above its button, on an undimmed page", `((d, b) => getComputedStyle(d, "::backdrop").backgroundColor === "rgba(0, 0, 0, 0)" &&
			Math.abs(d.getBoundingClientRect().right - b.right) < 2 && Math.abs(d.getBoundingClientRect().bottom - b.top) < 8)(
			document.querySelector(".popover"), document.querySelector(".tools [aria-label='%s']").getBoundingClientRect())`, button)
		ada.review("popover " + button)
		ada.Run(browsertest.Press("Escape", 27))
		ada.Until("be back on the row", `!document.querySelector("dialog") && document.activeElement === `+row)
	}
	ada.Click("More actions")
	ada.Until("be on the first item", `document.activeElement.matches("[role=menuitem]:first-child")`)
	ada.Run(browsertest.Press("ArrowUp", 38))
	ada.Until("be on the last", `document.activeElement.textContent === "Delete"`)
	ada.Run(browsertest.Press("e", 69), browsertest.Enter)
	ada.Until("edit", `document.activeElement.value === "lunch?"`)
}
