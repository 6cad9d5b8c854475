package api

import (
	"net/http"
	"testing"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/lib/ratelimit"
)

// walkApps uses what apps and bots need: data, streams, system messages and the inbox.
func walkApps(t *testing.T, admin, ann caller) {
	var r engine.RoomView
	ann.do("POST", "/rooms", map[string]any{"name": "order", "private": true, "data": []int{7}}).want(201).into(&r)
	var m engine.Message
	admin.do("POST", "/admin/rooms/order/messages", map[string]any{"body": "paid"}).want(201).into(&m)
	admin.do("PATCH", "/admin/messages/"+m.ID.String(), map[string]any{"data": 1}).want(204)
	admin.do("PATCH", "/admin/messages/"+m.ID.String(), map[string]any{}).refused(422, engine.CodeInvalidField)

	ann.do("POST", "/rooms/order/messages", map[string]any{"body": "", "stream": true}).want(201).into(&m)
	at := "/rooms/order/messages/" + m.ID.String()
	text := ""
	for _, part := range []string{"one", " two"} { // no cache may serve an earlier text
		var length streamLength
		ann.do("POST", at+"/append", map[string]any{"text": part, "offset": len(text)}).want(200).into(&length)
		text += part
		var p page
		var box inboxPage
		ann.do("GET", "/rooms/order/messages", nil).want(200).into(&p)
		ann.do("GET", at, nil).want(200).into(&m)
		ann.do("GET", "/inbox?limit=1", nil).want(200).into(&box)
		if e := box.Items[0]; length.Offset != len(text) || m.Body != text || p.Items[1].Body != text || e.LastMessage.Body != text ||
			!p.Items[0].System || string(p.Items[0].Data) != "1" || e.Data != "[7]" || box.Users[0].ID != ann.user || box.Next == nil {
			t.Errorf("after %q: offset %d, message %+v, page %+v, inbox %+v", text, length.Offset, m, p, box)
		}
	}
	ann.do("POST", at+"/append", map[string]any{"text": "x", "offset": 99}).refused(409, engine.CodeConflict)
	ann.do("POST", at+"/finish", nil).want(200).into(&m)
	if m.Body != text || m.Stream != engine.StreamFinished {
		t.Errorf("finished as %+v", m)
	}
	r = engine.RoomView{}
	if ann.do("PATCH", "/rooms/order", map[string]any{"data": nil}).want(200).into(&r); r.Data != "" {
		t.Errorf("null left the data %s", r.Data)
	}
	ann.do("DELETE", "/rooms/order", nil).want(204)
}

func TestHalfASurrogatePairIsReplaced(t *testing.T) {
	t.Parallel()
	n := newNode(t, nil)
	ann := n.user(t, "ann")
	ann.room("tea", false)
	var m engine.Message
	ann.do("POST", "/rooms/tea/messages", `{"body":"cut \ud83d, whole \ud83d\ude00","data":{"\udc00":"\ud83d"}}`).want(http.StatusCreated).into(&m)
	if m.Body != "cut \uFFFD, whole 😀" || string(m.Data) != "{\"\uFFFD\":\"\uFFFD\"}" {
		t.Errorf("stored %q with %s", m.Body, m.Data)
	}
}

func TestTokenWithItsOwnRate(t *testing.T) {
	t.Parallel()
	n := newNode(t, func(e *engine.Config, _ *Config) { e.UserRate = ratelimit.Rate{PerSecond: 1, Burst: 10} })
	admin := n.admin(t)
	admin.do("POST", "/admin/users", map[string]any{"username": "robot", "bot": true}).want(201)
	token := func(rate float64) caller {
		var issued issuedToken
		admin.do("POST", "/admin/users/robot/tokens", map[string]any{"rate": rate}).want(201).into(&issued)
		bot := admin
		bot.token = issued.Token
		return bot
	}
	shared, fast, slow := token(0), token(20), token(0.5)
	admin.do("POST", "/admin/users/robot/tokens", map[string]any{"rate": -1}).refused(422, engine.CodeInvalidField)
	var list sessionList
	if admin.do("GET", "/admin/users/robot/sessions", nil).want(200).into(&list); list.Items[0].Rate != 0.5 || list.Items[2].Rate != 0 {
		t.Errorf("listed as %+v", list.Items)
	}
	for _, c := range []struct {
		caller
		burst int
	}{{slow, 2}, {shared, 10}, {fast, 40}} {
		for range c.burst {
			c.do("POST", "/rooms/general/join", nil).want(200)
		}
		c.do("POST", "/rooms/general/join", nil).refused(429, engine.CodeRateLimited)
	}
	n.clock.add(time.Second)
	if got := fast.do("GET", "/me", nil).want(200).Header.Get("RateLimit"); got != `"token";r=19;t=2` {
		t.Errorf("RateLimit: %s", got)
	}
	slow.do("GET", "/me", nil).refused(429, engine.CodeRateLimited)
}
