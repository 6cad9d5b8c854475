package e2e_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"

	"github.com/klatch-chat/klatch/internal/testenv/browsertest"
)

func (w *window) linkTo(room, message string) string {
	return browsertest.Value[string](w.Window, "location.origin") + "/#/room/" + room + "/" + message
}

// forward opens the dialog for a message, and chooses a room or a person.
func (w *window) forward(body, to string) {
	w.T.Helper()
	w.Sees(body)
	w.use(rowIn(roomLog, body), "Forward")
	w.Until("be at the picker", `document.activeElement.matches(".forward .find")`)
	w.Run(chromedp.SendKeys(chromedp.CSS(".forward .find"), to))
	w.Until("be offered "+to, options+`[0].textContent.includes(%q)`, to)
	w.review("forward-picker")
	w.Run(browsertest.Enter)
	w.Until("be at the comment", `document.activeElement.name === "comment" && document.querySelector(".forward-to")`)
}

func TestForwardFromDirectRoomIsACopy(t *testing.T) {
	desktopAndPhone(t, func(t *testing.T, ada *window, a, bob *caller, room string) {
		var direct struct{ ID string }
		a.call("POST", "/rooms/direct", map[string]any{"users": []string{"bob"}}, &direct)
		say(bob, direct.ID, "hello")
		ada.goTo(direct.ID)
		ada.Sees("hello")
		ada.sendAudio("ask @bob", "plan.wav")
		ada.forward("ask @Bob Kahn", "coffee")
		ada.Until("be told of the copy", `document.querySelector("dialog").textContent.includes("they get a copy")`)
		ada.Fill("comment", "Good news")
		ada.review("forward")
		ada.Click("Send a copy")
		ada.toasted("Message forwarded")
		var page any
		bob.call("GET", "/rooms/"+room+"/messages", nil, &page)
		if got := fmt.Sprint(page); !strings.Contains(got, "> ask @bob") || strings.Contains(got, "mentions") || strings.Contains(got, direct.ID) {
			t.Errorf("want the text, without a mention or its room: %s", got)
		}
		ada.goTo(room)
		ada.Until("see the copy with its file", `document.querySelector(".body blockquote").textContent.startsWith("Forwarded from Ada Lovelace") && `+fileCard("plan.wav"))
		ada.review("copy")
	})
}

// TestForwardPoll sends a link to a person, and a copy to a guest, who may not read the room.
func TestForwardPoll(t *testing.T) {
	t.Parallel()
	ada, n, a, bob, room := cafe(t)
	n.register(t, "gus", "Gus Guest")
	a.call("PATCH", "/admin/users/gus", map[string]any{"role": "guest"}, nil)
	bob.call("POST", "/rooms/"+room+"/messages", map[string]any{"body": "Lunch?\n- :pizza:\n- :x:", "data": map[string]any{"klatch": map[string]any{"poll": "single"}}}, nil)
	ada.forward("Lunch?", "bob")
	ada.Fill("comment", "hungry")
	ada.Click("Send")
	ada.toasted("Message forwarded")
	ada.ClickOn(roomLink("Bob Kahn"))
	const option = `document.querySelector(".quotation .poll-option[aria-disabled=false]")`
	ada.ClickOn(option)
	ada.Until("have voted in the quotation", option+`.textContent === "🍕 1"`)
	ada.review("forwarded-poll")

	ada.goTo(room)
	ada.Until("be back", `!document.querySelector(".quotation")`)
	ada.forward("Lunch?", "gus")
	ada.Click("Send a copy")
	ada.Until("have sent it", `!document.querySelector("dialog")`)
	ada.ClickOn(roomLink("Gus Guest"))
	ada.Until("see the results", `document.querySelector(".body table").textContent === "📊 Lunch?1 voter🍕1❌0"`)
	ada.review("copied-poll")

	a.awaitIndex()
	ada.Run(browsertest.Ctrl('f'), chromedp.SendKeys(chromedp.CSS("[data-testid=search]"), "hungry"))
	ada.Until("find the forward with its text", `((text) => /Forwarded from .Bob Kahn.: Lunch/.test(text) && !text.includes("http"))(document.querySelector("[data-testid=result]").textContent)`)
}

func TestQuotationFromAnUnjoinedRoom(t *testing.T) {
	t.Parallel()
	ada, _, _, bob, room := cafe(t)
	var other struct{ ID string }
	bob.call("POST", "/rooms", map[string]any{"name": "other"}, &other)
	id := say(bob, other.ID, "soon gone")
	say(bob, room, ada.linkTo(other.ID, id))
	ada.Sees("soon gone")
	bob.call("DELETE", "/rooms/"+other.ID+"/messages/"+id, nil, nil)
	ada.Until("see it go", `document.querySelector(".quotation").textContent.includes("was deleted")`)
}
