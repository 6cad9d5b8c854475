package node

import (
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
	"github.com/klatch-chat/klatch/internal/features"
	"github.com/klatch-chat/klatch/internal/features/accounts"
	"github.com/klatch-chat/klatch/internal/testenv/enginetest"
)

// costRow is one way to call an operation of the API.
type costRow struct {
	op, what string
	// ask returns the i-th request, and makes beforehand what that needs.
	ask func(n *costNode, i int) costCall
	// first are keys that it may step beside the usual ones while nothing is kept
	// of what it needs; always, also when it is asked again. why says for what.
	first, always int
	why           string
	page          string // rows of one name cost the same, wherever the page is
	removed       int    // keys that earlier rows have removed: Pebble passes over them until it compacts
}

func (r *costRow) name() string { return r.op + ", " + r.what }

// What one room's unread counts may step over: visible messages of others up to the
// limit with what lies between those, and as many mentions of the user and of all.
const (
	costUnread   = engine.UnreadLimit + engine.UnreadLimit/5
	costMentions = 2 * engine.UnreadLimit
	costCounts   = costTail + costUnread + costMentions
	costTail     = 50 // the newest messages, which the first count of a room reads for all its members
)

// costKept is what the beginning of a user's rooms is read to for the cache of
// records, however many are asked for.
const costKept = 33

const costWhyUnread = "unread counts"

// gets are the rows of all operations that only read.
func (w *costWorld) gets() []costRow {
	return slices.Concat(w.fixed(), w.accounts(), w.roomRows(), w.pages(), w.threads(), w.singles(), w.odd(), w.searches(), w.adminGets())
}

// get is a row of a GET of ann's.
func (w *costWorld) get(op, what, path string) costRow { return w.getAs("ann", op, what, path) }

func (w *costWorld) getAs(name, op, what, path string) costRow {
	c := costCall{method: "GET", path: path, token: w.token[name]}
	return costRow{op: op, what: what, ask: func(*costNode, int) costCall { return c }}
}

func (w *costWorld) fixed() []costRow {
	return []costRow{
		w.get("describe", "", "/openapi.json"),
		w.get("healthz", "", "//healthz"),
		w.get("readyz", "", "//readyz"),
	}
}

func (w *costWorld) accounts() []costRow {
	return []costRow{
		w.get("getMe", "", "/me"),
		w.get("getProviderLink", "", "/me/provider"),
		w.get("listSessions", fmt.Sprint("all ", accounts.SignInLimit), "/me/sessions"),
		w.get("listBlocks", "", "/me/blocks"),
		w.get("getUser", "by id", "/users/"+costUser(17).String()),
		w.get("findUsers", "by id", "/users?ids="+costUser(17).String()+","+costUser(18).String()),
		w.search(),
		w.get("getUser", "by name", "/users/user-00017"),
	}
}

// search is a row of a search of users. The first one reads all names once.
func (w *costWorld) search() costRow {
	r := w.get("findUsers", "by name", "/users?search=user-000&limit=20")
	r.first, r.why = 20_000, "all names, once"
	return r
}

func (w *costWorld) roomRows() []costRow {
	var rows []costRow
	for _, limit := range []int{1, 50, costList} {
		rows = append(rows, w.joined(fmt.Sprint("joined, limit ", limit), fmt.Sprint("/rooms?limit=", limit), limit))
	}
	rows = append(rows, w.joined("joined, limit 50, after the 100th", "/rooms?limit=50&after="+costID(3, 99).String(), 50))
	for _, limit := range []int{1, 50, costList} {
		rows = append(rows, w.getAs("dave", "listRooms", fmt.Sprint("public, limit ", limit), fmt.Sprint("/rooms?filter=public&limit=", limit)))
	}
	rows = append(rows, w.joined("public, limit 50, of one who is in all", "/rooms?filter=public&limit=50", 50))
	inbox := w.joined("a page of 50", "/inbox?limit=50", 50)
	inbox.op, inbox.always, inbox.why = "getInbox", 4*costList, costWhyUnread+", and the newest message of every room"
	activity := w.get("getActivity", "a page of 50", "/activity?limit=50")
	activity.always, activity.why = 4*costList, "the newest mentions in each room, and the user's threads"
	rows = append(rows, inbox, activity, w.get("getThread", "", "/rooms/room-00000/messages/"+w.deep[0].String()+"/thread"))
	for _, by := range [][2]string{{"by id", w.rooms[0].String()}, {"by name", "room-00000"}} {
		r := w.get("getRoom", by[0]+", 99+ unread", "/rooms/"+by[1])
		r.first, r.why = costCounts, costWhyUnread
		rows = append(rows, r)
	}
	rows = append(rows, w.getAs("dave", "getRoom", "of others", "/rooms/"+w.rooms[0].String()))
	for _, limit := range []int{1, 50, 200} {
		rows = append(rows, w.get("listMembers", fmt.Sprint("limit ", limit), fmt.Sprint("/rooms/hall/members?limit=", limit)))
	}
	namesakes := w.get("listNamesakes", "of a small room", "/rooms/"+w.rooms[1].String()+"/namesakes")
	namesakes.first, namesakes.why = 2*engine.PresenceLimit, "the names of all its members"
	rows = append(rows, namesakes)
	return append(rows, w.get("listMembers", "limit 50, after the 1,000th",
		"/rooms/hall/members?limit=50&after="+costUser(999).String()))
}

// joined is a list of ann's rooms, each with 99+ unread messages.
func (w *costWorld) joined(what, path string, limit int) costRow {
	r := w.get("listRooms", what, path)
	r.first, r.why = limit*costCounts+costKept, costWhyUnread+", and 33 rooms for the cache"
	return r
}

// pages are those of the deepest room.
func (w *costWorld) pages() []costRow {
	path := "/rooms/" + w.rooms[0].String() + "/messages?limit="
	places := []struct{ what, query string }{
		{"newest", ""},
		{"before the middle", "&before=" + w.deep[len(w.deep)/2].String()},
		{"after the middle", "&after=" + w.deep[len(w.deep)/2].String()},
		{"around the middle", "&around=" + w.deep[len(w.deep)/2].String()},
		{"around the 250th", "&around=" + w.deep[250].String()},
		{"after the first", "&after=" + w.deep[0].String()},
	}
	var rows []costRow
	for _, limit := range []int{1, 50, 200} {
		for _, p := range places {
			r := w.get("listMessages", fmt.Sprintf("%s, limit %d", p.what, limit), fmt.Sprint(path, limit, p.query))
			r.page = fmt.Sprint("limit ", limit)
			rows = append(rows, r)
		}
	}
	rows = append(rows, w.get("listMessages", "newest, limit 50, room by name", "/rooms/room-00000/messages?limit=50"))
	kept := w.get("listMessages", "newest, limit 50, through the cache", path+"50")
	return append(rows, cached(kept))
}

// cached has a row ask for what the cache of answers may have.
func cached(r costRow) costRow {
	c := r.ask(nil, 0)
	c.kept = true
	r.ask = func(*costNode, int) costCall { return c }
	return r
}

func (w *costWorld) threads() []costRow {
	path := "/rooms/" + w.rooms[1].String() + "/messages/" + w.parent.String() + "/replies?limit="
	middle := w.replies[len(w.replies)/2].String()
	var rows []costRow
	for _, limit := range []int{1, 50, 200} {
		r := w.get("listReplies", fmt.Sprint("newest, limit ", limit), fmt.Sprint(path, limit))
		r.always, r.why = engine.RecentReplies, "the root's summary"
		rows = append(rows, r)
	}
	return append(rows,
		w.get("listReplies", "before the 150th, limit 50", path+"50&before="+middle),
		w.get("listReplies", "after the 150th, limit 50", path+"50&after="+middle),
		w.get("listReplies", "around the 150th, limit 50", path+"50&around="+middle),
		w.get("listReplies", "of a message without any", "/rooms/"+w.rooms[0].String()+"/messages/"+w.deep[250].String()+"/replies"))
}

func (w *costWorld) singles() []costRow {
	path := "/rooms/" + w.rooms[0].String() + "/messages/"
	middle := len(w.deep) / 2 / costPattern * costPattern
	return []costRow{
		w.get("getMessage", "", path+w.deep[middle].String()),
		w.get("getMessage", "edited", path+w.deep[middle+3].String()),
		w.get("getMessage", "deleted", path+w.deep[middle+7].String()),
		w.get("getMessage", "with two reactions", path+w.deep[middle+11].String()),
		w.get("listReactions", "two", path+w.deep[middle+11].String()+"/reactions"),
	}
}

// odd are those that look at more than they return, each within its own bound. Who
// has reacted is looked up only for an answer that is to be shared, so kept.
func (w *costWorld) odd() []costRow {
	crowded := cached(w.get("getMessage", fmt.Sprint("with ", costReactors, " reactions, to be kept"), "/rooms/hall/messages/"+w.crowded.String()))
	crowded.first, crowded.why = 64, "who has reacted, at most 65"
	tired := cached(w.get("getMessage", fmt.Sprint("with ", costTaken-1, " reactions taken back, to be kept"), "/rooms/hall/messages/"+w.tired.String()))
	tired.first, tired.why = costTaken, "reactions taken back, at most 1,024 a page"
	hall := cached(w.get("listMessages", "with both messages, to be kept", "/rooms/hall/messages"))
	hall.first, hall.why = 64+costTaken, "who has reacted, at most 65 a message, and reactions taken back"
	own := w.getAs("dave", "getRoom", fmt.Sprintf("%d own messages, none unread", costOwn), "/rooms/"+w.own.String())
	own.first, own.why = costTail+4*engine.UnreadLimit, "unread counts pass over own and deleted messages, at most 400"
	gone := w.getAs("carol", "listRooms", fmt.Sprintf("joined, by one who was in %d rooms that are deleted", costGone), "/rooms")
	gone.first, gone.why = costGone, "deleted rooms"
	return []costRow{crowded, tired, hall, own, gone}
}

// searches read the index of each room, and look at each message by itself.
func (w *costWorld) searches() []costRow {
	find := w.get("search", "a word of most messages", "/search?q=people&limit=50")
	find.always, find.why = 500, "each room's index, and the parts of each message"
	manage := w.getAs("root", "adminSearch", "a word of no message", "/admin/search?q=nowhere")
	manage.always, manage.why = 500, "each room's index"
	list := w.getAs("root", "adminListMessages", "of a user in a room without any", "/admin/messages?user=root&room="+w.rooms[0].String())
	list.always, list.why = 5000, "up to a thousand messages of the room"
	return []costRow{find, manage, list}
}

// writes are the rows of all other operations: what they read, whoever does.
func (w *costWorld) writes() []costRow {
	return slices.Concat(w.accountWrites(), w.factorRows(), w.roomWrites(), w.memberWrites(), w.messageWrites(), w.botRows(), w.callRows(), w.featureRows(), w.emailRows(), w.adminWrites(), w.grantRows())
}

// featureRows are the operations of features, as an administrator calls them. Ann calls those that are
// only about a user's own data.
func (w *costWorld) featureRows() (rows []costRow) {
	for _, op := range features.ByExample() {
		example := func(op feature.Operation) any {
			if op.Input == nil {
				return nil
			}
			return json.RawMessage(strings.NewReplacer("{room}", w.rooms[0].String(), "{user}", costNamed(890)(0)).Replace(op.Example))
		}
		caller := "root"
		if creator, _ := features.Creator(op); op.Command == "" && !op.AdminOnly() && !op.Audited && !creator.AdminOnly() {
			caller = "ann"
		}
		row := func(id, path string) costRow {
			var made struct{ ID engine.ID }
			return costRow{op: id, ask: func(n *costNode, i int) costCall {
				if creator, found := features.Creator(op); found && (i == 0 || op.Method == http.MethodDelete) {
					n.decode(costCall{method: creator.Method, path: creator.Path, body: example(creator), token: w.token[caller], status: http.StatusCreated}, &made)
				}
				message := w.deep[i*costPattern]
				if op.ID == "editPoll" { // only its author may
					poll := json.RawMessage(`{"body":"Tea?\n- yes\n- no","data":{"klatch":{"poll":"single"}}}`)
					n.decode(costCall{method: http.MethodPost, path: "/rooms/" + w.rooms[0].String() + "/messages", body: poll, token: w.token[caller], status: http.StatusCreated}, &made)
					message = made.ID
				}
				fill := strings.NewReplacer("{room}", w.rooms[0].String(), "{id}", message.String(), "{user}", costNamed(890)(0), "{"+op.Object()+"}", made.ID.String())
				body := example(op)
				if strings.Contains(op.Example, "{newcomer}") {
					name := strings.ToLower(n.engine.TokenID().String())
					newcomer := enginetest.AddNewcomer(n.t, n.engine, "new-"+name).ID
					body = object{"users": []engine.ID{newcomer}}
					if !strings.Contains(op.Example, `"users"`) {
						body = json.RawMessage(strings.ReplaceAll(op.Example, "{newcomer}", newcomer.String()))
					}
				}
				return costCall{method: op.Method, path: fill.Replace(path), body: body, token: w.token[caller], status: op.Status()}
			}}
		}
		own := row(op.ID, op.Path)
		if caller == "ann" { // the list of her record types passes the saved and scheduled messages of the repeats
			own.removed = 2 * costRepeats
		}
		if op.Creates || op.Method == http.MethodPut {
			own.always, own.why = costPerItem*costRepeats, "the feature's objects are counted, here one for each repeat"
		}
		if strings.HasPrefix(op.Path, "/admin/holds") && op.Input != nil {
			own.always, own.why = costPerItem*costRepeats, "a name is looked for in all holds on persons, here one for each repeat"
		}
		if strings.HasPrefix(op.Path, "/admin/outgoing-webhooks/") {
			own.always, own.why = costPerItem*(costRepeats+len(features.ByExample())), "the backlog, here of the repeats, or the positions of all webhooks"
		}
		if strings.Contains(op.Path, "/report") {
			own.always, own.why = costPerItem*costRepeats, "the open reports are listed, here one for each repeat"
		}
		if op.ID == "adminGetOverview" {
			own.first, own.why = 1<<30, "the first count reads the accounts, the rooms and the posts of 90 days"
			own = afterCounting(own)
		}
		if op.ID == "listPushDevices" {
			own = costSignIns(own)
		}
		if op.ID == "changeProfile" {
			own.first, own.why = 2*costList, "the rooms of the user, at most 1,000, for those who watch their members"
		}
		if op.ID == "adminBanAndPurge" || op.ID == "adminPurgeNewcomers" {
			own.always, own.why = 20*costPurge, "the messages of the user, and a scan of the rooms and the reactions"
		}
		rows = append(rows, own)
		if op.Command != "" && !op.AdminOnly() {
			admin := row("admin"+strings.ToUpper(op.ID[:1])+op.ID[1:], op.AdminPath())
			admin.always, admin.why = own.always, own.why
			rows = append(rows, admin)
		}
	}
	return rows
}

// afterCounting lets the overview's first count finish before a repeat. It runs at a low priority, so on a busy
// machine it outlasts its request.
func afterCounting(row costRow) costRow {
	ask := row.ask
	row.ask = func(n *costNode, i int) costCall {
		call := ask(n, i)
		overview := struct{ Counting bool }{Counting: i > 0}
		for overview.Counting {
			n.decode(call, &overview) // waits for the count
		}
		return call
	}
	return row
}

// call is a row of bob's.
func (w *costWorld) call(op, what string, status int, method string, path func(i int) string, body func(i int) any) costRow {
	return costRow{op: op, what: what, ask: func(_ *costNode, i int) costCall {
		c := costCall{method: method, path: path(i), token: w.token["bob"], status: status}
		if body != nil {
			c.body = body(i)
		}
		return c
	}}
}

func costPath(path string) func(int) string { return func(int) string { return path } }

type costBody map[string]any

func (w *costWorld) accountWrites() []costRow {
	login := costBody{"username": "dave", "password": costPassword}
	logout := costRow{op: "logout", ask: func(n *costNode, _ int) costCall {
		var answer struct{ Token string }
		n.decode(costCall{method: "POST", path: "/login", body: login}, &answer)
		return costCall{method: "POST", path: "/logout", token: answer.Token, status: http.StatusNoContent}
	}}
	in := w.call("login", "", http.StatusOK, "POST", costPath("/login"), func(int) any { return login })
	in.always, in.why = 2*accounts.SignInLimit, "the user's sign-ins, at most 100, twice"
	password := costRow{op: "setPassword", ask: func(n *costNode, i int) costCall {
		var made struct{ Token string }
		path := "/admin/users/" + costUser(650+i).String() + "/password-link"
		n.decode(costCall{method: "POST", path: path, token: w.token["root"], status: http.StatusCreated}, &made)
		return costCall{method: "POST", path: "/password", body: costBody{"token": made.Token, "password": costPassword}, status: http.StatusOK}
	}}
	password.always, password.why = 2*accounts.SignInLimit, "the user's sign-ins, at most 100, twice"
	proof := func(int) any { return costBody{"current_password": costPassword} }
	invite := w.call("createInvite", "", http.StatusCreated, "POST", costPath("/invites"), nil)
	return []costRow{
		w.call("register", "", http.StatusCreated, "POST", costPath("/register"), func(i int) any {
			return costBody{"username": fmt.Sprint("newcomer-", i), "password": costPassword}
		}),
		in,
		logout,
		password,
		costSignIns(costRow{op: "revokeSession", ask: func(n *costNode, _ int) costCall {
			var answer struct{ Token string }
			// Root, whom no other row signs out: until they are compacted Pebble steps over sign-ins that have ended.
			n.decode(costCall{method: "POST", path: "/login", body: costBody{"username": "root", "password": costPassword}}, &answer)
			var list struct {
				Items []engine.SignIn
			}
			n.decode(costCall{method: "GET", path: "/me/sessions", token: answer.Token}, &list)
			return costCall{method: "DELETE", path: "/me/sessions/" + list.Items[0].ID.String(), token: answer.Token, status: http.StatusNoContent}
		}}),
		costSignIns(costRow{op: "revokeOthers", what: "one other", ask: func(n *costNode, _ int) costCall {
			n.do(costCall{method: "POST", path: "/login", body: costBody{"username": "carol", "password": costPassword}})
			return costCall{method: "DELETE", path: "/me/sessions", token: w.token["carol"], status: http.StatusNoContent}
		}}),
		w.as("root", invite),
		w.call("beginProviderLink", "", http.StatusCreated, "POST", costPath("/me/provider/link"), proof),
		costSignIns(w.call("unlinkProvider", "", http.StatusNoContent, "POST", costPath("/me/provider/unlink"), proof)),
		w.call("block", "", http.StatusNoContent, "PUT", func(i int) string { return "/me/blocks/" + costUser(i).String() }, nil),
		w.call("unblock", "", http.StatusNoContent, "DELETE", func(i int) string { return "/me/blocks/" + costUser(i).String() }, nil),
		w.call("updateMe", "display name", http.StatusOK, "PATCH", costPath("/me"), func(i int) any {
			return costBody{"display_name": fmt.Sprint("Bob ", i)}
		}),
	}
}

// costSignIns is a row of an operation that looks for one among the user's sign-ins.
func costSignIns(r costRow) costRow {
	r.always, r.why = accounts.SignInLimit, "the user's sign-ins, at most 100"
	return r
}

// as has somebody else call.
func (w *costWorld) as(name string, r costRow) costRow {
	ask := r.ask
	r.ask = func(n *costNode, i int) costCall {
		c := ask(n, i)
		c.token = w.token[name]
		return c
	}
	return r
}

func (w *costWorld) roomWrites() []costRow {
	create := w.call("createRoom", "by one who is in 200 rooms", http.StatusCreated, "POST", costPath("/rooms"), func(i int) any {
		return costBody{"name": fmt.Sprint("new-", i)}
	})
	direct := w.call("openDirectRoom", "a new one", http.StatusOK, "POST", costPath("/rooms/direct"), func(i int) any {
		return costBody{"users": []string{fmt.Sprintf("user-%05d", 200+i)}}
	})
	again := w.call("openDirectRoom", "one that is there", http.StatusOK, "POST", costPath("/rooms/direct"), func(int) any {
		return costBody{"users": []string{"user-00200"}}
	})
	direct.always, direct.why = 16, "rooms of each member are counted"
	update := w.call("updateRoom", "topic", http.StatusOK, "PATCH", costPath("/rooms/room-00003"), func(i int) any {
		return costBody{"topic": fmt.Sprint("topic ", i)}
	})
	update.first, update.why = costTail+costUnread, costWhyUnread
	remove := costRow{op: "deleteRoom", ask: func(n *costNode, i int) costCall {
		name := fmt.Sprint("short-lived-", i)
		n.do(costCall{method: "POST", path: "/rooms", token: w.token["dave"], body: costBody{"name": name}, status: http.StatusCreated})
		return costCall{method: "DELETE", path: "/rooms/" + name, token: w.token["dave"], status: http.StatusNoContent}
	}}
	return []costRow{costCounted(w.as("ann", create)), direct, again, update, remove}
}

// costCounted is a row of an operation for which the user's rooms are counted.
func costCounted(r costRow) costRow {
	r.always, r.why = costList+50, "the user's rooms are counted, at most 5,000"
	return r
}

func (w *costWorld) memberWrites() []costRow {
	leave := costCall{method: "POST", path: "/rooms/hall/leave", token: w.token["ann"], status: http.StatusNoContent}
	join := costCall{method: "POST", path: "/rooms/hall/join", token: w.token["ann"]}
	member := func(i int) string { return fmt.Sprintf("/rooms/room-00003/members/user-%05d", 300+i) }
	role := func(int) any { return costBody{"role": "member"} }
	put := w.call("setMember", "", http.StatusNoContent, "PUT", member, role)
	put.always, put.why = 16, "the user's rooms are counted"
	remove := put
	remove.op, remove.ask = "removeMember", func(n *costNode, i int) costCall {
		c := put.ask(n, i+100)
		n.do(c)
		c.method, c.body = "DELETE", nil
		return c
	}
	return []costRow{
		costCounted(costRow{op: "joinRoom", what: "by one who is in 200 rooms", ask: func(n *costNode, i int) costCall {
			if i > 0 {
				n.do(leave)
			}
			return join
		}}),
		{op: "leaveRoom", ask: func(n *costNode, _ int) costCall {
			n.do(join)
			return leave
		}},
		put, remove,
	}
}

func (w *costWorld) messageWrites() []costRow {
	messages := "/rooms/" + w.rooms[0].String() + "/messages"
	post := func(what string, body func(i int) any) costRow {
		return w.call("postMessage", what, http.StatusCreated, "POST", costPath(messages), body)
	}
	// Each row changes messages of its own.
	mine := func(row int) func(i int) string {
		return func(i int) string { return messages + "/" + w.bobs[len(w.bobs)/2+16*row+i].String() }
	}
	reaction := func(row int) func(i int) string {
		return func(i int) string { return mine(row)(i) + "/reactions/%F0%9F%8E%89" }
	}
	put := w.call("addReaction", "", http.StatusNoContent, "PUT", reaction(2), nil)
	undo := w.call("removeReaction", "", http.StatusNoContent, "PUT", reaction(3), nil)
	take := undo.ask
	undo.ask = func(n *costNode, i int) costCall {
		c := take(n, i)
		n.do(c)
		c.method = "DELETE"
		return c
	}
	read := w.call("markRead", "99+ unread", http.StatusNoContent, "PUT", costPath("/rooms/room-00000/read"), func(i int) any {
		return costBody{"id": w.deep[i]}
	})
	fresh := w.get("listMessages", "newest, limit 50, through the cache after a post", messages+"?limit=50")
	page := fresh.ask
	fresh.ask = func(n *costNode, i int) costCall {
		n.do(costCall{method: "POST", path: messages, token: w.token["bob"], body: costBody{"body": "news"}, status: http.StatusCreated})
		c := page(n, i)
		c.kept = true
		return c
	}
	stream := func(op, verb string, body any) costRow {
		return costRow{op: op, ask: func(n *costNode, _ int) costCall {
			var m engine.Message
			n.decode(costCall{method: "POST", path: "/admin" + messages, token: w.token["root"], body: costBody{"body": "so", "stream": true}, status: http.StatusCreated}, &m)
			return costCall{method: "POST", path: messages + "/" + m.ID.String() + verb, token: w.token["root"], body: body}
		}}
	}
	picture := w.call("removeRoomAvatar", "", http.StatusOK, "DELETE", costPath("/rooms/room-00000/avatar"), nil)
	picture.first, picture.why = costCounts, costWhyUnread
	return []costRow{
		post("", func(int) any { return costBody{"body": "hello"} }),
		post("with a nonce", func(i int) any { return costBody{"body": "hello", "nonce": fmt.Sprint("once-", i)} }),
		post("with a nonce that was used", func(int) any { return costBody{"body": "hello", "nonce": "once-0"} }),
		post("reply with a mention", func(int) any { return costBody{"body": "hello @ann", "reply_to": w.deep[len(w.deep)/2]} }),
		w.call("editMessage", "", http.StatusOK, "PATCH", mine(0), func(int) any { return costBody{"body": "mended"} }),
		w.call("deleteMessage", "", http.StatusNoContent, "DELETE", mine(1), nil),
		w.call("removeAvatar", "", http.StatusOK, "DELETE", costPath("/me/avatar"), nil),
		w.call("signURLs", "", http.StatusOK, "POST", costPath("/signed-urls"), func(i int) any {
			return costBody{"urls": []string{fmt.Sprintf("api/v1/messages/%s/previews/0", w.deep[i])}}
		}),
		picture,
		put, undo, read, fresh,
		w.call("followThread", "", http.StatusNoContent, "PUT", func(i int) string { return mine(2)(i) + "/follow" }, nil),
		w.call("unfollowThread", "", http.StatusNoContent, "DELETE", func(i int) string { return mine(3)(i) + "/follow" }, nil),
		{op: "readThread", ask: func(n *costNode, i int) costCall {
			var m engine.Message
			n.decode(costCall{method: "POST", path: messages, token: w.token["ann"], body: costBody{"body": "so", "reply_to": w.deep[i]}, status: http.StatusCreated}, &m)
			return costCall{method: "PUT", path: messages + "/" + m.ID.String() + "/read", token: w.token["bob"], status: http.StatusNoContent}
		}},
		stream("appendToMessage", "/append", costBody{"text": " far"}), stream("finishMessage", "/finish", nil),
		w.call("editMessage", "data", http.StatusOK, "PATCH", mine(0), func(i int) any { return costBody{"data": i} }),
	}
}
