package e2e_test

import (
	"testing"

	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"
)

func TestAsk(t *testing.T) {
	t.Parallel()
	ada, n, _, _, room := cafe(t)
	b := login(t, n.URL(), "bob", password)
	b.Call("PUT", "/me/pause", map[string]int{"duration_s": 3600}, nil)

	ada.Click("More options")
	ada.Click("Ask for approval")
	ada.reads("ask-note", "Mention the people")
	ada.Type("@bob may I order tea?")
	ada.reads("ask-note", "Asks 1 person. Not notified now")
	ada.inspect("ask-composer")
	ada.Click("Send")
	ada.reads("ask", "0 of 1 answered")
	ada.Click("0 of 1 answered")
	ada.reads("missing", "@bob")
	ada.Click("Remind the rest")
	ada.Until("see the reminder", `document.querySelector("dialog").textContent.includes("on its way")`)
	ada.inspect("ask-answers")
	ada.escapeDialog()

	// It stays in the activity after it is read, and the keyboard answers it.
	bob := b.open("bob", "/#/room/"+room)
	bob.reads("ask", "Approve")
	bob.inspect("ask")
	bob.openActivity()
	bob.reads("owed-asks", "may I order tea?")
	bob.inspect("ask-activity")
	bob.Focus(`document.querySelector("[data-testid=owed-asks] .primary[aria-disabled=false]")`)
	bob.Run(chromedp.KeyEvent(kb.Enter))
	bob.Until("owe nothing", `!document.querySelector("[data-testid=owed-asks]")`)
	bob.Until("keep the focus", `document.activeElement !== document.body`)
	ada.reads("ask", "Approved by")
	ada.reads("ask", "1 of 1 answered")
}

func TestEditOfAnAskVoidsItsAnswers(t *testing.T) {
	t.Parallel()
	ada, n, a, _, room := cafe(t)
	bob := login(t, n.URL(), "bob", password).open("bob", "/#/room/"+room)
	var m struct{ ID string }
	a.Call("POST", "/rooms/"+room+"/messages", jsonBody{"body": "@room the policy", "data": jsonBody{"klatch": jsonBody{"ask": jsonBody{}}}}, &m)
	bob.ClickOn(`document.querySelector("[data-testid=ask] .primary[aria-disabled=false]")`)
	bob.reads("ask", "Acknowledged by")
	ada.act("@room the policy", "Edit")
	ada.reads("ask-hint", "voids all answers")
	a.Call("PATCH", "/rooms/"+room+"/messages/"+m.ID, jsonBody{"body": "@room another policy"}, nil)
	bob.reads("ask", "1 earlier answer no longer counts")
	bob.openActivity()
	bob.reads("owed-asks", "another policy")
}

func TestQuestionToAnAnnouncement(t *testing.T) {
	t.Parallel()
	_, n, a, _, room := cafe(t)
	a.Call("PATCH", "/rooms/"+room+"/rules", jsonBody{"announcement": true, "thread_replies": true}, nil)
	a.Call("POST", "/rooms/"+room+"/messages", jsonBody{"body": "We are moving."}, nil)
	bob := login(t, n.URL(), "bob", password).open("bob", "/#/room/"+room)
	bob.reads("read-only", "You can reply in threads")
	bob.act("We are moving.", "Reply in thread")
	bob.Say("Where to?")
	bob.seesInThread("Where to?")
}
