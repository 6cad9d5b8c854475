package node

import (
	"net/http"
	"testing"
	"time"

	"github.com/klatch-chat/klatch/internal/testenv/rig"
)

func TestRemedyOfSilentMentions(t *testing.T) {
	rig.Simulate(t, func(t *testing.T) {
		x := examine(t, t.TempDir(), nil).signUp()
		hook := x.must("POST", "/admin/incoming-webhooks", object{"room": "tea"})
		me := x.must("GET", "/me", nil).text("username")
		alert := func(text string, settings object) (notifies bool) {
			settings["attachments"] = []object{{"text": text, "mrkdwn_in": []string{"text"}}} // as from Alertmanager
			x.caller(t).Fetch("POST", hook.text("path"), settings).Want(http.StatusOK)
			return x.must("GET", "/rooms/tea/messages?limit=1", nil).list("items")[0]["mentions"] != nil
		}

		alert("@types/node is outdated, says root@db1", object{})
		alert("thanks @"+me, object{"link_names": 0})
		x.pass(time.Minute)
		x.lacks("webhook_mention_silent")

		if alert("@"+me+" db1 is down", object{}) {
			t.Fatal("a typed name notifies")
		}
		x.begins("webhook_mention_silent", hook.text("id"))
		x.advises("webhook_mention_silent", "Set `link_names: true` in Alertmanager")
		if !alert("@"+me+" db1 is down", object{"link_names": true}) {
			t.Fatal("the remedy notifies nobody")
		}
		x.ends("webhook_mention_silent")
	})
}
