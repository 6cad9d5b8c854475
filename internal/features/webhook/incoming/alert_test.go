package incoming

import (
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
	"github.com/klatch-chat/klatch/internal/features/polls"
	"github.com/klatch-chat/klatch/internal/testenv/enginetest"
)

// monitor posts to the room of a team.
type monitor struct {
	*enginetest.Team
	webhook engine.ID
}

func newMonitor(t *testing.T) monitor {
	x := enginetest.NewTeam(t, Feature, polls.Feature)
	feature.CheckEdits(x.Engine, polls.Feature)
	return monitor{x, x.IDIn(x.Do(x.Managing(engine.ID{}), "adminAddIncomingWebhook", `{"room":"tea"}`))}
}

// sendTo returns the newest message of a room after a request.
func (x monitor) sendTo(room engine.ID, query, payload string) engine.Message {
	x.T.Helper()
	values, err := url.ParseQuery(query)
	x.Must(err)
	x.Must(post(x.T.Context(), x.Engine, x.webhook, feature.Delivery{Header: http.Header{}, Query: values, Body: []byte(payload)}))
	page, err := x.Store().History(room, engine.Range{Limit: 1}, engine.ID{})
	x.Must(err)
	return page.Items[0]
}

func (x monitor) send(query, payload string) engine.Message {
	x.T.Helper()
	return x.sendTo(x.Tea, query, payload)
}

// outcome returns "none" for a message that is no ask.
func (x monitor) outcome(m engine.Message) string {
	x.T.Helper()
	p, err := polls.Of(x.Engine, x.Ann, x.Tea, m.ID)
	if err != nil {
		x.Must(engine.IgnoreNotFound(err))
		return "none"
	}
	if p.Ask.Urgent {
		return "urgent " + p.Ask.Outcome
	}
	return p.Ask.Outcome
}

func (x monitor) want(m engine.Message, root engine.ID, outcome string) {
	x.T.Helper()
	if got := x.outcome(m); m.ReplyTo != root || got != outcome {
		x.T.Errorf("%q replies to %s, and its ask is %s; want %s and %s", m.Body, m.ReplyTo, got, root, outcome)
	}
}

func titled(title string) string {
	return fmt.Sprintf(`{"attachments":[{"title":%q,"text":"3 %% left","mrkdwn_in":["text"]}]}`, title)
}

func TestAlertKeepsItsThreadUntilItIsResolved(t *testing.T) {
	x := newMonitor(t)
	const query = "urgent=bob"
	var none engine.ID
	root := x.send(query, titled("[FIRING:1] DiskFull (db1)"))
	x.want(root, none, "urgent pending")
	x.want(x.send(query, titled("[FIRING:1] DiskFull (db1)")), root.ID, "none")
	x.want(x.send("urgent=ann", titled("[FIRING:1] DiskFull (db1)")), none, "urgent pending")
	x.want(x.send(query, titled("[FIRING:1] Slow (web)")), none, "urgent pending")
	x.Do(feature.Call{Who: x.Bob, Message: root.ID}, "voteInPoll", `{"options":[0]}`)
	worse := x.send(query, titled("[FIRING:2] DiskFull"))
	x.want(worse, root.ID, "urgent pending")

	x.Ahead.Add(int64(4 * time.Hour))
	again := x.send(query, titled("[FIRING:2] DiskFull"))
	x.want(again, root.ID, "urgent pending")
	x.want(worse, root.ID, "urgent closed")
	x.want(x.send(query, titled("[RESOLVED] DiskFull (db2)")), root.ID, "none")
	x.want(again, root.ID, "urgent closed")
	x.want(root, none, "urgent acknowledged")
	shown, err := x.Store().Message(x.Tea, root.ID, none)
	x.Must(err)
	if data := string(shown.Data); !strings.Contains(data, `"resolved":true`) || !strings.Contains(data, "[RESOLVED] DiskFull (db2)") {
		t.Errorf("the root has the data %s", data)
	}
	x.want(x.send(query, titled("[FIRING:1] DiskFull (db1)")), none, "urgent pending")
}

func TestCallbackIDIsAKey(t *testing.T) {
	x := newMonitor(t)
	var none engine.ID
	build := func(color string) engine.Message {
		return x.send("", `{"attachments":[{"callback_id":"build-7","color":"`+color+`","text":"build 7"}]}`)
	}
	root := build("warning")
	x.want(build("danger"), root.ID, "none")
	x.want(build("good"), root.ID, "none")
	root = build("danger")
	x.want(root, none, "none")
	x.Ahead.Add(int64(25 * time.Hour))
	x.want(build("danger"), none, "none")

	x.send("", titled("[FIRING:1] DiskFull"))
	x.want(x.send("", titled("[FIRING:2] DiskFull")), none, "none") // a title is a key only if it pages
}

func TestPriority(t *testing.T) {
	x := newMonitor(t)
	for priority, want := range map[string]string{
		`{"priority":"urgent"}`: "urgent pending", `"URGENT"`: "urgent pending",
		`{"priority":"important","requested_ack":true}`: "pending", `{"priority":"important"}`: "none", `5`: "none",
	} {
		x.want(x.send("", `{"text":"@bob look","priority":`+priority+`}`), engine.ID{}, want)
	}
	m := x.send("urgent=@bob,nobody", "plain text")
	x.want(m, engine.ID{}, "urgent pending")
	if !strings.Contains(m.Body, `the page to "nobody"`) || strings.Contains(m.Body, `the page to "bob"`) {
		t.Errorf("an alert must say which of its names page nobody: %q", m.Body)
	}

	m = x.send("urgent=olag", `{"text":"the disk is full"}`)
	if x.outcome(m) != "none" || !strings.Contains(m.Body, "the disk is full") || !strings.Contains(m.Body, "mentions nobody") {
		t.Errorf("an alert that pages nobody must arrive, and say so: %q", m.Body)
	}
}

func TestMentionOfTheRoomDoesNotCancelAPage(t *testing.T) {
	x := newMonitor(t)
	for i := range polls.MaxPaged {
		user := x.IDIn(x.Do(x.Managing(engine.ID{}), "adminAddUser", fmt.Sprintf(`{"username":"person%d"}`, i)))
		x.Do(enginetest.As(&engine.Identity{User: user}), "joinRoom", "")
	}
	x.want(x.send("urgent=bob", `{"text":"<!channel> the disk is full"}`), engine.ID{}, "urgent pending")
}

func TestChannelChoosesAmongTheWebhooksRooms(t *testing.T) {
	x := newMonitor(t)
	eng := x.AddRoom("eng", x.Ann)
	const payload = `{"text":"hello","channel":"#Eng"}`
	if m := x.send("", payload); !strings.Contains(m.Body, "cannot post") {
		t.Errorf("got %q", m.Body)
	}
	if m := x.send("", `{"text":"hello","channel":"tea"}`); m.Body != "hello" {
		t.Errorf("got %q", m.Body)
	}
	call := x.Managing(engine.ID{})
	call.Object = x.webhook
	x.Shows(call, "adminListIncomingWebhooks", "other_rooms", false)
	x.Do(call, "adminSetIncomingWebhookRooms", `{"rooms":["#eng","tea","eng"]}`)
	m := x.sendTo(eng, "", payload)
	if m.Body != "hello" {
		t.Errorf("got %q", m.Body)
	}

	x.Do(feature.Call{Who: &engine.Identity{User: m.User}, Room: eng}, "leaveRoom", "")
	if m := x.send("", payload); !strings.Contains(m.Body, "cannot post") {
		t.Errorf("after the bot has left: %q", m.Body)
	}
}

func FuzzAlert(f *testing.F) {
	f.Add(titled("[FIRING:1] DiskFull (db1)"), "bob,@room")
	f.Add(`{"text":"x","priority":{"requested_ack":true},"callback_id":7}`, "1")
	f.Fuzz(func(t *testing.T, payload, names string) {
		c, err := readRequest(http.Header{}, []byte(payload))
		if err != nil {
			return
		}
		a := alertOf(c, url.Values{"urgent": {names}})
		if a.resolved == (a.ask != nil) || len(a.names) > maxURLNames {
			t.Errorf("got %+v", a)
		}
	})
}
