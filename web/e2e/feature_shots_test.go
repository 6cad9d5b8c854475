package e2e_test

import (
	"strings"

	"github.com/chromedp/chromedp"
)

// shootFeatures takes pictures of what opens above a room.
func (w *window) shootFeatures() {
	w.Type("@")
	w.Until("be offered names", options+`.length > 2`)
	w.shoot("completion")
	w.Run(escape)
	w.Eval(`(() => { const c = document.querySelector("[data-testid=composer]"); c.value = ""; c.dispatchEvent(new Event("input", { bubbles: true })); })()`)
	for _, dialog := range []struct{ label, state string }{
		{"Choose an emoji", "emoji"}, {"Search messages", "search"}, {"Settings", "settings"}, {"Room settings", "room-settings"}, {"Jump to date", "date"},
	} {
		w.Click(dialog.label)
		w.Until("see it", `document.querySelector("dialog[open], .side-panel")`)
		w.shoot(dialog.state)
		if dialog.state == "settings" {
			for _, page := range []string{"Notifications", "Appearance", "Account", "Help"} {
				w.Click(page)
				w.shoot("settings-" + strings.ToLower(page))
			}
		}
		if dialog.state == "room-settings" {
			w.dialogPage("Members")
			w.shoot("room-settings-members")
		}
		w.Run(chromedp.Evaluate[chromedp.Void](`document.querySelector(":is(dialog, .side-panel) [aria-label=Close]").click()`))
	}
}
