package api

import (
	"fmt"
	"image/color"
	"net/netip"
	"slices"
	"strings"
	"testing"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features"
	"github.com/klatch-chat/klatch/internal/features/accounts"
	"github.com/klatch-chat/klatch/internal/features/erasure"
	"github.com/klatch-chat/klatch/internal/testenv/bottest"
	"github.com/klatch-chat/klatch/internal/testenv/calltest"
	"github.com/klatch-chat/klatch/internal/testenv/nodetest"
	"github.com/klatch-chat/klatch/internal/testenv/previewtest"
)

// page and rooms are lists as clients read them.
type page struct {
	Items []engine.Message
	Prev  *string
	Next  *string
}

// TestWalk goes through the whole table of the contract with several users, and
// has made every documented operation succeed at its end.
func TestWalk(t *testing.T) {
	t.Parallel()
	n := newFileNode(t)
	auditor := watchAudit(t, n)
	admin := n.admin(t)
	ann, bob, cat := n.user(t, "ann"), n.user(t, "bob"), n.user(t, "cat")
	walkAccounts(t, n, admin, ann)
	walkFactors(t, admin)
	room := walkRooms(t, ann, bob, admin)
	walkMembers(t, room, ann, bob, cat)
	walkSessions(t, cat)
	walkGrants(ann, admin)
	walkMessages(t, room, ann, bob)
	walkFiles(room, ann, bob)
	walkApps(t, admin, ann)
	walkAppUsers(t, n, ann)
	walkThreads(t, room, ann, bob)
	walkFeatures(room, n.user(t, "mallory").user.String(), ann, admin)
	walkCards(ann.postPoll(room), admin)
	walkAnimation(t, n, room, ann)
	walkBots(t, n, admin, ann)
	walkCalls(t, n, admin, ann, bob)
	walkRetention(t, n, room, admin)
	admin.do("DELETE", "/admin/bans?user=mallory", nil).want(204)
	admin.do("DELETE", "/admin/bans?user=adminpurgenewcomers", nil).want(204) // walkFeatures names it after the operation
	walkCommunity(t, n, admin, ann)
	walkAdmin(t, admin, bob)
	walkEmail(t, n, admin)
	walkEnds(t, room, ann, bob)
	for _, path := range []string{"/healthz", "/readyz", basePath + "/openapi.json"} {
		n.anonymous(t).raw("GET", path, nil).want(200)
	}
	auditor.finish(admin)
	for _, rt := range routes {
		if !n.seen[fmt.Sprintf("%s %d", rt.ID, rt.status())] {
			t.Errorf("the walk never had %s answer %d", rt.ID, rt.status())
		}
	}
}

// walkFeatures calls the routes of features, as the room's owner and as an
// administrator. After each it reads their lists again, so that these are not always empty.
func walkFeatures(room, victim string, owner, admin caller) {
	fill := strings.NewReplacer("{room}", room, "{user}", victim, "{id}", owner.postPoll(room))
	ask := owner.postAsk(room)
	pathOf := func(rt route) string {
		switch {
		case strings.HasSuffix(rt.Path, "/poll/remind"):
			return fill.Replace(strings.Replace(rt.Path, "{id}", owner.postAsk(room), 1))
		case strings.HasSuffix(rt.Path, "/poll/missing"):
			return fill.Replace(strings.Replace(rt.Path, "{id}", ask, 1))
		}
		return fill.Replace(rt.Path)
	}
	owner.do("GET", "/rooms/"+room+"/messages/"+ask+"/reactions/%F0%9F%A4%A1", nil).want(200)
	list := exampleRoutes()
	for _, rt := range list {
		who := owner
		if rt.AdminOnly() || rt.ID == "dismissReport" { // the owner wrote the message
			who = admin
		}
		var body any
		path := pathOf(rt)
		for _, op := range features.ByExample() {
			if (op.ID == rt.ID || rt.AdminOnly() && op.AdminPath() == rt.Path && op.Method == rt.Method) && op.Input != nil {
				body = fill.Replace(op.Example)
				if strings.Contains(op.Example, "{newcomer}") {
					raider, _, _, err := accounts.Register(owner.t.Context(), owner.n.engine, accounts.Registering{
						Username: strings.ToLower(op.ID), Password: "correct horse",
						From: engine.Registrant{Address: netip.MustParseAddr("198.51.100.7"), Bannable: true},
					})
					must(owner.t, err)
					body = strings.ReplaceAll(op.Example, "{newcomer}", raider.Username)
				}
			}
			if creator, found := features.Creator(op); found && op.ID == rt.ID {
				var made struct{ ID engine.ID }
				maker := who
				if creator.AdminOnly() {
					maker = admin
				}
				maker.do(creator.Method, creator.Path, fill.Replace(creator.Example)).want(201).into(&made)
				path = strings.Replace(path, "{"+op.Object()+"}", made.ID.String(), 1)
			}
		}
		if strings.HasSuffix(rt.Path, "/remove-reactions") {
			owner.do("PUT", fill.Replace("/rooms/{room}/messages/{id}/reactions/%F0%9F%A4%A1"), nil).want(204)
		}
		if rt.ID == "adminReleaseUser" {
			admin.do("POST", "/admin/holds", body).want(200)
		}
		who.do(rt.Method, path, body).want(rt.status())
		for _, get := range list {
			if get.ID == "previewAsk" && who.user != owner.user { // it is for members
				continue
			}
			if get.Method == "GET" && get.AdminOnly() == rt.AdminOnly() && !strings.Contains(fill.Replace(get.Path), "{") {
				who.do("GET", pathOf(get), nil).want(get.status())
			}
		}
	}
}

func (c caller) postAsk(room string) (id string) {
	var ask struct{ ID engine.ID }
	c.do("POST", "/rooms/"+room+"/messages", `{"body":"@room please read","data":{"klatch":{"ask":{}}}}`).want(201).into(&ask)
	return ask.ID.String()
}

func (c caller) postPoll(room string) (id string) {
	var poll struct{ ID engine.ID }
	c.do("POST", "/rooms/"+room+"/messages", `{"body":"for features\n- yes\n- no","data":{"klatch":{"poll":"single"}}}`).want(201).into(&poll)
	return poll.ID.String()
}

// walkCards makes the changes that walkFeatures only repeats.
func walkCards(poll string, admin caller) {
	admin.do("POST", "/admin/messages/"+poll+"/poll/close", nil).want(204)
	admin.do("DELETE", "/admin/messages/"+poll+"/link-preview", nil).want(204)
	admin.do("PUT", "/admin/link-previews", `{"enabled":true}`).want(200)
}

func walkAnimation(t *testing.T, n *node, room string, ann caller) {
	var r struct{ ID engine.ID }
	ann.do("GET", "/rooms/"+room, nil).want(200).into(&r)
	id := previewtest.PostGIF(t, n.engine, &engine.Identity{User: ann.user}, r.ID)
	ann.raw("GET", basePath+"/messages/"+id.String()+"/animation", nil).want(200)
}

func walkBots(t *testing.T, n *node, admin, ann caller) {
	var made struct {
		ID    engine.ID
		Token string
	}
	admin.do("POST", "/admin/users", `{"username":"waiter","bot":true}`).want(201).into(&made)
	bot, room := made.ID, ann.room("orders", false).ID
	admin.do("POST", "/admin/users/waiter/tokens", `{}`).want(201).into(&made)
	waiter := caller{t: t, n: n, name: "waiter", user: bot, token: made.Token}
	waiter.do("POST", "/rooms/orders/join", nil).want(200)
	waiter.do("PUT", "/me/commands", `{"commands":[]}`).want(204)
	message := bottest.Serve(t, n.engine, bot, room)
	ann.do("POST", "/rooms/orders/messages/"+message.String()+"/press", `{"value":"yes"}`).want(200)
	ann.do("GET", "/rooms/orders/commands", nil).want(200)
	ann.do("POST", "/rooms/orders/commands", `{"name":"status"}`).want(200)
	ann.do("DELETE", "/rooms/orders", nil).want(204)
}

func walkCalls(t *testing.T, n *node, admin, ann, bob caller) {
	e, room := n.engine, ann.room("standup", false).ID
	ann.do("GET", "/rooms/standup/call", nil).refused(409, engine.CodeConflict)
	ann.do("POST", "/rooms/standup/meeting", nil).refused(409, engine.CodeConflict)
	defer calltest.Start(t, e)()
	calltest.Open(t, e, room)
	bob.do("POST", "/rooms/standup/join", nil).want(200)
	ann.do("PUT", "/rooms/standup/call/restrictions/bob", `{"restriction":"removed"}`).want(204)
	ann.do("GET", "/rooms/standup/call", nil).want(200)
	bob.do("POST", "/rooms/standup/call/decline", nil).want(204)
	bob.do("POST", "/rooms/standup/call/leave", map[string]any{}).want(204)
	ann.do("POST", "/rooms/standup/meeting", nil).want(200)
	admin.do("POST", "/admin/calls/check", nil).want(200)
	ann.do("DELETE", "/rooms/standup", nil).want(204)
}

// walkRetention makes the changes that the examples of these routes leave out.
func walkRetention(t *testing.T, n *node, room string, admin caller) {
	defer erasure.Start(n.engine, erasure.Config{}).Close()
	admin.do("POST", "/admin/retention/enable", map[string]any{"confirm": true}).want(200)
	for i, path := range []string{"/admin/retention", "/admin/rooms/" + room + "/retention"} {
		for _, confirm := range []bool{false, true} {
			var result erasure.RetentionResult
			admin.do("PUT", path, map[string]any{"keep_s": 1e9 - i, "confirm": confirm}).want(200).into(&result)
			if result.Applied != confirm {
				t.Errorf("%s with confirm %v: %+v", path, confirm, result)
			}
		}
	}
	admin.do("GET", "/admin/retention", nil).want(200)
	admin.do("PUT", "/admin/retention", map[string]any{"keep_s": 0}).want(200)
}

func walkAccounts(t *testing.T, n *node, admin, ann caller) {
	var inv invite
	admin.do("POST", "/invites", map[string]any{"admin": true}).want(201).into(&inv)
	second := n.invited(t, "second", inv.Invite)
	var u engine.User
	second.do("GET", "/me", nil).want(200).into(&u)
	if !u.Admin() {
		t.Errorf("the invite did not make an administrator: %+v", u)
	}
	n.anonymous(t).do("POST", "/register", map[string]any{"username": "third", "password": "correct horse", "invite": inv.Invite}).
		refused(403, engine.CodeForbidden)
	admin.do("POST", "/invites", nil).want(201)

	ann.do("PATCH", "/me", map[string]any{"display_name": "Ann <3"}).want(200).into(&u)
	if u.DisplayName != "Ann <3" || u.Username != "ann" {
		t.Errorf("the profile did not change: %+v", u)
	}
	for _, ref := range []string{"ann", ann.user.String(), strings.ToLower(ann.user.String())} {
		var got engine.User
		admin.do("GET", "/users/"+ref, nil).want(200).into(&got)
		if got != u {
			t.Errorf("%s: %+v, want %+v", ref, got, u)
		}
	}

	var people list[engine.User]
	admin.do("GET", "/users?search=ann&limit=5", nil).want(200).into(&people)
	if len(people.Items) != 1 || people.Items[0] != u {
		t.Errorf("found by name: %+v", people)
	}
	admin.do("GET", "/users?ids="+ann.user.String()+","+second.user.String(), nil).want(200).into(&people)
	if len(people.Items) != 2 {
		t.Errorf("found by id: %+v", people)
	}
	admin.do("GET", "/users", nil).refused(422, engine.CodeInvalidField)
	admin.do("GET", "/users?ids=ann", nil).refused(422, engine.CodeInvalidField)

	var in signedIn
	n.anonymous(t).do("POST", "/login", map[string]any{"username": "ann", "password": "correct horse"}).want(200).into(&in)
	again := caller{t: t, n: n, token: in.Token}
	again.do("GET", "/me", nil).want(200)
	again.do("POST", "/logout", nil).want(204)
	again.do("GET", "/me", nil).refused(401, engine.CodeUnauthorized)
	ann.do("GET", "/me", nil).want(200)
}

func walkRooms(t *testing.T, ann, bob, admin caller) string {
	room := ann.room("garden", false)
	if room.Role != engine.RoleOwner || room.Members != 1 || room.Last != nil {
		t.Errorf("a new room: %+v", room)
	}
	ann.room("shed", true)
	ann.do("POST", "/rooms", map[string]any{"name": "garden"}).refused(409, engine.CodeConflict)
	var got engine.RoomView
	ann.do("PATCH", "/rooms/garden", map[string]any{"topic": "beans & peas"}).want(200).into(&got)
	bob.do("GET", "/rooms/garden", nil).want(200).into(&got)
	if got.ID != room.ID || got.Topic != "beans & peas" || got.Role != engine.RoleNone {
		t.Errorf("the room as a stranger sees it: %+v", got)
	}
	bob.do("POST", "/rooms/"+room.ID.String()+"/join", nil).want(200).into(&got)
	if got.Role != engine.RoleMember || got.Members != 2 {
		t.Errorf("after joining: %+v", got)
	}
	var l roomList
	admin.do("GET", "/rooms?filter=public", nil).want(200).into(&l)
	if len(l.Items) != 2 || l.Items[0].Name != "garden" || l.Items[1].Name != "general" || l.Next != nil {
		t.Errorf("public rooms: %+v", l)
	}
	ann.do("GET", "/rooms?filter=joined", nil).want(200).into(&l)
	if len(l.Items) != 3 { // and general
		t.Errorf("joined rooms: %+v", l)
	}
	var direct, same engine.RoomView
	ann.do("POST", "/rooms/direct", map[string]any{"users": []string{"bob"}}).want(200).into(&direct)
	bob.do("POST", "/rooms/direct", map[string]any{"users": []string{ann.user.String()}}).want(200).into(&same)
	if direct.ID != same.ID || !direct.Direct || direct.Members != 2 {
		t.Errorf("direct rooms: %+v and %+v", direct, same)
	}
	ann.room("direct", false) // the name of another route's path
	ann.do("GET", "/rooms/direct", nil).want(200)
	ann.do("DELETE", "/rooms/direct", nil).want(204)
	return room.ID.String()
}

func walkMembers(t *testing.T, room string, ann, bob, cat caller) {
	ann.do("PUT", "/rooms/"+room+"/members/cat", map[string]any{"role": "member"}).want(204)
	ann.do("PUT", "/rooms/"+room+"/members/"+bob.user.String(), map[string]any{"role": "moderator"}).want(204)
	seen := map[string]engine.Role{}
	for next := ""; ; {
		var l memberList
		cat.do("GET", "/rooms/"+room+"/members?limit=1&after="+next, nil).want(200).into(&l)
		for _, m := range l.Items {
			seen[m.Username] = m.RoomRole
		}
		if l.Next == nil {
			break
		}
		next = *l.Next
	}
	want := map[string]engine.Role{"ann": engine.RoleOwner, "bob": engine.RoleModerator, "cat": engine.RoleMember}
	if fmt.Sprint(seen) != fmt.Sprint(want) {
		t.Errorf("members %v, want %v", seen, want)
	}
	cat.do("GET", "/rooms/"+room+"/namesakes", nil).want(200)
	cat.do("GET", "/rooms/"+room+"/namesakes?name=B0b", nil).want(200)
	bob.do("DELETE", "/rooms/"+room+"/members/cat", nil).want(204)
	bob.do("DELETE", "/rooms/"+room+"/members/cat", nil).refused(404, engine.CodeNotFound)
}

func walkSessions(t *testing.T, cat caller) {
	second, third := cat.signIn(), cat.signIn()
	var l list[engine.SignIn]
	second.do("GET", "/me/sessions", nil).want(200).into(&l)
	if len(l.Items) != 3 || !l.Items[1].Current || l.Items[2].ID.String() != cat.session() || l.Next != nil {
		t.Errorf("three sign-ins, the second asks: %+v", l)
	}
	cat.do("DELETE", "/me/sessions/"+third.session(), nil).want(204)
	third.do("GET", "/me", nil).refused(401, engine.CodeUnauthorized)
	cat.do("DELETE", "/me/sessions", nil).want(204)
	second.do("GET", "/me", nil).refused(401, engine.CodeUnauthorized)
	cat.do("GET", "/me/sessions", nil).want(200).into(&l)
	if len(l.Items) != 1 || !l.Items[0].Current {
		t.Errorf("after the others were signed out: %+v", l)
	}
}

func walkSearch(t *testing.T, ann caller, room string, id engine.ID) {
	for _, search := range []string{"/search?q=hi+in:" + room, "/search?q=%22HI%22+from:bob&limit=1&utc_offset=-60"} {
		found := engine.SearchPage{Incomplete: true}
		for found.Incomplete { // while the machine is busy
			found = engine.SearchPage{}
			ann.do("GET", search, nil).want(200).into(&found)
		}
		if len(found.Items) != 1 || found.Items[0].ID != id || !slices.Equal(found.Items[0].Marks, [][2]int{{0, 2}}) || found.Next != nil {
			t.Errorf("%s: %+v", search, found)
		}
	}
	link := ann.do("GET", "/search?q=h&limit=1&utc_offset=-60", nil).want(200).Header.Get("Link")
	if want := "<?q=h&utc_offset=-60&limit=1&after=" + id.String() + `>; rel="next"`; link != want {
		t.Errorf("the next page is %s, want %s", link, want)
	}
	// It is noon of 1 March in UTC. A zone counts before an offset, unless it is unknown.
	for query, found := range map[string]bool{
		"on:1.3.2026": true, "on:2.3.2026": false, "on:2.3.2026&time_zone=Pacific/Auckland&utc_offset=0": true,
		"during:today&time_zone=Pacific/Auckland": true, "on:2.3.2026&time_zone=Mars/Gale&utc_offset=780": true,
	} {
		var page engine.SearchPage
		ann.do("GET", "/search?language=de&q=in:"+room+"+"+query, nil).want(200).into(&page)
		if len(page.Items) > 0 != found {
			t.Errorf("%s finds %d messages", query, len(page.Items))
		}
	}
	for _, search := range []string{"/search", "/search?q=on:3/4/2026", "/search?q=x+in:nowhere", "/search?q=x&time_zone=Mars/Gale", "/search?q=x&utc_offset=1441", "/search?q=x&after=x", "/search?q=x&limit=0"} {
		ann.do("GET", search, nil).refused(422, engine.CodeInvalidField)
	}
}

func walkMessages(t *testing.T, room string, ann, bob caller) {
	messages := "/rooms/" + room + "/messages"
	first := ann.post(room, "hello @bob")
	if len(first.Mentions) != 1 || first.Mentions[0] != bob.user {
		t.Errorf("mentions: %+v", first)
	}
	at := messages + "/" + first.ID.String()
	var m engine.Message
	ann.do("PATCH", at, map[string]any{"body": "hello"}).want(200).into(&m)
	if m.Body != "hello" || m.EditedAt == 0 {
		t.Errorf("edited: %+v", m)
	}
	bob.do("PUT", at+"/reactions/"+escape("🌱"), nil).want(204)
	bob.do("PUT", at+"/reactions/"+escape("👍"), nil).want(204)
	bob.do("DELETE", at+"/reactions/"+escape("👍"), nil).want(204)
	bob.do("GET", at, nil).want(200).into(&m)
	if len(m.Reactions) != 1 || m.Reactions[0] != (engine.ReactionCount{Emoji: "🌱", Count: 1, Me: true}) {
		t.Errorf("reactions: %+v", m.Reactions)
	}
	var reactors struct{ Items []engine.Reactors }
	ann.do("GET", at+"/reactions", nil).want(200).into(&reactors)
	if len(reactors.Items) != 1 || reactors.Items[0].Emoji != "🌱" || reactors.Items[0].Count != 1 || len(reactors.Items[0].Users) != 1 || reactors.Items[0].Users[0].ID != bob.user {
		t.Errorf("who reacted: %+v", reactors.Items)
	}
	var reply engine.Message
	bob.do("POST", messages, map[string]any{"body": "hi", "nonce": "n1", "reply_to": first.ID}).want(201).into(&reply)
	var p page
	ann.do("GET", at+"/replies", nil).want(200).into(&p)
	if len(p.Items) != 1 || p.Items[0].ID != reply.ID || p.Prev != nil || p.Next != nil {
		t.Errorf("replies: %+v", p)
	}
	ann.do("GET", messages, nil).want(200).into(&p)
	if len(p.Items) != 2 || p.Items[0].ID != first.ID {
		t.Errorf("messages: %+v", p)
	}
	walkSearch(t, ann, room, reply.ID)
	var v engine.RoomView
	ann.do("GET", "/rooms/"+room, nil).want(200).into(&v)
	if v.Unread != 1 || v.Last == nil || v.Last.ID != reply.ID {
		t.Errorf("before reading: %+v", v)
	}
	ann.do("PUT", "/rooms/"+room+"/read", map[string]any{"id": reply.ID}).want(204)
	ann.do("GET", "/rooms/"+room, nil).want(200).into(&v)
	if v.Unread != 0 || v.LastRead != reply.ID {
		t.Errorf("after reading: %+v", v)
	}
	bob.do("DELETE", at, nil).want(204)
	ann.do("GET", at, nil).want(200).into(&m)
	if !m.Deleted || m.Body != "" {
		t.Errorf("a deleted message: %+v", m)
	}
}

func walkEnds(t *testing.T, room string, ann, bob caller) {
	bob.do("GET", "/me/export", nil).want(200)
	var blocks blockList
	bob.do("PUT", "/me/blocks/ann", nil).want(204)
	bob.do("PUT", "/me/blocks/"+room, nil).want(204)
	bob.do("GET", "/me/blocks", nil).want(200).into(&blocks)
	if len(blocks.Users) != 1 || blocks.Users[0].ID != ann.user || len(blocks.Rooms) != 1 || blocks.Rooms[0].String() != room {
		t.Errorf("bob blocks %+v", blocks)
	}
	bob.do("DELETE", "/me/blocks/ann", nil).want(204)
	bob.do("PUT", "/me/blocks/nobody", nil).refused(404, engine.CodeNotFound)
	bob.do("POST", "/rooms/"+room+"/leave", nil).want(204)
	ann.do("DELETE", "/rooms/"+room, nil).want(204)
	ann.do("GET", "/rooms/"+room, nil).refused(404, engine.CodeNotFound)
	ann.do("GET", "/rooms/"+room+"/messages", nil).refused(404, engine.CodeNotFound)
	var u me
	a := ann.do("PATCH", "/me", map[string]any{"password": "another horse", "current_password": "correct horse"}).want(200)
	a.into(&u)
	if c := a.cookie(sessionCookie); c == nil || c.Value != u.Token || u.Token == "" {
		t.Errorf("a new password must answer with a new token and cookie: %s", a)
	}
	ann.do("GET", "/me", nil).refused(401, engine.CodeUnauthorized)
	ann.token = u.Token
	ann.do("GET", "/me", nil).want(200)
}

func walkFiles(room string, ann, bob caller) {
	var m engine.Message
	ann.postFile(room, ann.uploaded("notes.txt", "text/plain", []byte("notes")), "").want(201).into(&m)
	bob.raw("GET", "/"+m.Files[0].URL, nil).want(200)
	ann.postFile(room, ann.uploaded("noise.png", "image/png", nodetest.Picture(ann.t, 500, 400)), "").want(201).into(&m)
	bob.raw("GET", "/"+m.Files[0].Preview, nil).want(200)
	bob.sign(m.Files[0].Preview)
	picture := drawing(ann.t, 10, color.Black)
	for _, of := range []string{"/me", "/rooms/" + room} {
		ann.put(of+"/avatar", picture).want(200)
		bob.raw("GET", basePath+strings.Replace(of, "/me", "/users/ann", 1)+"/avatar", nil).want(200)
		ann.do("DELETE", of+"/avatar", nil).want(200)
	}
	path := ann.begin("1")
	ann.tus("HEAD", path, nil).want(200)
	ann.tus("PATCH", path, strings.NewReader("x"), "Content-Type", tusBody, "Upload-Offset", "0").want(204)
	ann.tus("DELETE", path, nil).want(204)
}

func walkCommunity(t *testing.T, n *node, admin, ann caller) {
	var inv invite
	admin.do("POST", "/invites", nil).want(201).into(&inv)
	n.anonymous(t).do("POST", "/invites/check", map[string]any{"invite": inv.Code}).want(200)
	admin.do("PATCH", "/admin/community", map[string]any{"name": "Chess club", "contact": "Ask Ann"}).want(200)
	admin.put("/admin/community/logo", drawing(t, 10, color.Black)).want(200)
	admin.put("/admin/emoji/party", drawing(t, 10, color.White)).want(204)
	for _, path := range []string{"/community", "/community/logo"} {
		n.anonymous(t).do("GET", path, nil).want(200)
	}
	for _, path := range []string{"/emoji", "/emoji/party/image", "/admin/emoji", "/admin/community", "/admin/audit"} {
		admin.do("GET", path, nil).want(200)
	}
	admin.do("PUT", "/admin/problems/subscription", `{"subscribed":true}`).want(204)
	admin.do("DELETE", "/admin/emoji/party", nil).want(204)
	admin.do("DELETE", "/admin/community/logo", nil).want(200)
	ann.do("POST", "/rooms", map[string]any{"name": "everybody"}).want(201)
	admin.do("PATCH", "/admin/rooms/everybody/rules", map[string]any{"announcement": true}).want(200)
	admin.do("POST", "/admin/rooms/everybody/members/all", nil).want(200)
	admin.do("POST", "/admin/rooms/direct", map[string]any{"users": []string{"sub:7", "sub:42"}}).want(200)
	admin.do("GET", "/admin/presence?user=sub:7", nil).want(200)
	admin.do("PUT", "/admin/categories", map[string]any{"items": []map[string]string{{"id": "club", "name": "Club"}}}).want(204)
	admin.do("PUT", "/admin/rooms/everybody/category", map[string]any{"category": "club"}).want(204)
	ann.do("DELETE", "/rooms/everybody", nil).want(204)
}
