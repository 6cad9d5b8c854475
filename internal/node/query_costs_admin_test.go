package node

import (
	"fmt"
	"net/http"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/accounts"
)

// adminGets are the rows of what administrators read.
func (w *costWorld) adminGets() []costRow {
	get := func(op, what, path string) costRow { return w.getAs("root", op, what, "/admin"+path) }
	ofMember := get("adminListRooms", "of a member, limit 50", "/rooms?limit=50&member=ann")
	ofMember.always = 50 * engine.MaxDirect
	ofMember.why = "each direct room lists its people, at most 16"
	return []costRow{
		get("adminListUsers", "limit 50", "/users?limit=50"),
		get("adminGetUser", "", "/users/ann"),
		w.getAs("root", "getUserData", "", "/users/ann/data"),
		get("adminListSessions", "", "/users/ann/sessions"),
		get("adminGetProviderLink", "", "/users/ann/provider"),
		get("adminListProviderMoves", "", "/provider/moves"),
		get("adminListRooms", "limit 50", "/rooms?limit=50"),
		ofMember,
		get("adminGetRoom", "", "/rooms/room-00000"),
		get("adminListMembers", "limit 50", "/rooms/"+w.hall.String()+"/members?limit=50"),
		get("adminListPresence", "", "/presence?user=ann&user=sub:7"),
		get("adminGetMessage", "", "/messages/"+w.deep[0].String()),
		get("adminListInvites", "", "/invites"),
		get("adminListBans", "", "/bans"),
		get("adminStats", "", "/stats"),
	}
}

// rootCall is a row of an administrator's.
func (w *costWorld) rootCall(op string, status int, method string, path func(i int) string, body func(i int) any) costRow {
	r := w.call(op, "", status, method, path, body)
	ask := r.ask
	r.ask = func(n *costNode, i int) costCall {
		c := ask(n, i)
		c.path, c.token = "/admin"+c.path, w.token["root"]
		return c
	}
	return r
}

// after is a row whose call needs another before it, which is not measured.
func (r costRow) after(first costRow) costRow {
	ask := r.ask
	r.ask = func(n *costNode, i int) costCall {
		n.do(first.ask(n, i))
		return ask(n, i)
	}
	return r
}

func costNamed(from int) func(int) string {
	return func(i int) string { return fmt.Sprintf("user-%05d", from+i) }
}

func costUserPath(from int, rest string) func(int) string {
	return func(i int) string { return "/users/" + costNamed(from)(i) + rest }
}

func (w *costWorld) adminWrites() []costRow {
	return append(w.adminUserWrites(), append(w.adminRoomWrites(), w.adminOtherWrites()...)...)
}

func (w *costWorld) adminUserWrites() []costRow {
	bot := w.rootCall("adminAddUser", http.StatusCreated, "POST", costPath("/users"), func(i int) any {
		return costBody{"username": fmt.Sprint("robot-", i), "bot": true}
	})
	remove := w.rootCall("adminDeleteUser", http.StatusNoContent, "DELETE", costUserPath(900, ""), nil)
	remove.always, remove.why = 16, "the user's rooms are left"
	revoke := costRow{op: "adminRevokeSession", ask: func(n *costNode, _ int) costCall {
		n.do(costCall{method: "POST", path: "/login", body: costBody{"username": "dave", "password": costPassword}, status: http.StatusOK})
		var list struct{ Items []engine.SignIn }
		n.decode(costCall{method: "GET", path: "/admin/users/dave/sessions", token: w.token["root"]}, &list)
		return costCall{method: "DELETE", path: "/admin/users/dave/sessions/" + list.Items[0].ID.String(), token: w.token["root"], status: http.StatusNoContent}
	}}
	revoke.always, revoke.why = accounts.SignInLimit, "the user's sign-ins, at most 100"
	move := w.rootCall("adminMoveProvider", http.StatusNoContent, "POST", costPath("/provider/moves"), func(int) any { return costBody{"from": "old", "to": "new"} })
	return []costRow{
		move, w.rootCall("adminRemoveProviderMove", http.StatusNoContent, "DELETE", costPath("/provider/moves?from=old"), nil).after(move),
		w.rootCall("adminApplyProviderChanges", http.StatusNoContent, "POST", costPath("/provider/apply"), nil),
		w.rootCall("adminLinkProvider", http.StatusNoContent, "PUT", costUserPath(600, "/provider"), func(i int) any { return costBody{"issuer": "new", "subject": fmt.Sprint(i)} }),
		w.rootCall("adminUnlinkProvider", http.StatusNoContent, "DELETE", costUserPath(600, "/provider"), nil),
		w.rootCall("adminAddUser", http.StatusCreated, "POST", costPath("/users"), func(i int) any { return costBody{"username": fmt.Sprint("hired-", i)} }),
		w.rootCall("adminChangeUser", http.StatusOK, "PATCH", costUserPath(500, ""), func(int) any { return costBody{"display_name": "New"} }),
		remove, revoke,
		w.rootCall("adminLinkPassword", http.StatusCreated, "POST", costUserPath(600, "/password-link"), nil),
		w.rootCall("adminRevokeSessions", http.StatusNoContent, "DELETE", costUserPath(700, "/sessions"), nil),
		w.rootCall("adminIssueToken", http.StatusCreated, "POST", func(i int) string { return fmt.Sprintf("/users/robot-%d/tokens", i) }, nil).after(bot),
		{op: "adminSetUserData", ask: func(_ *costNode, i int) costCall {
			return costCall{method: "PUT", path: "/admin/users/dave/data", body: costBody{"data": i}, operator: true, status: http.StatusNoContent}
		}},
		{op: "adminRemoveUserAvatar", ask: func(*costNode, int) costCall {
			return costCall{method: "DELETE", path: "/admin/users/dave/avatar", operator: true, status: http.StatusNoContent}
		}},
	}
}

func (w *costWorld) adminRoomWrites() []costRow {
	name := func(i int) string { return fmt.Sprint("made-", i) }
	add := func(prefix string) costRow {
		r := w.rootCall("adminAddRoom", http.StatusCreated, "POST", costPath("/rooms"), func(i int) any {
			return costBody{"name": prefix + name(i), "owner": costNamed(300)(i)}
		})
		r.always, r.why = 16, "the owner's rooms are counted"
		return r
	}
	room := func(prefix string) func(int) string {
		return func(i int) string { return "/rooms/" + prefix + name(i) }
	}
	member := func(from int) func(int) string {
		return func(i int) string { return "/rooms/room-00003/members/" + costNamed(from)(i) }
	}
	put := func(from int) costRow {
		r := w.rootCall("adminSetMember", http.StatusNoContent, "PUT", member(from), func(int) any { return costBody{"role": "member"} })
		r.always, r.why = 16, "the user's rooms are counted"
		return r
	}
	direct := w.rootCall("adminOpenDirectRoom", http.StatusOK, "POST", costPath("/rooms/direct"), func(i int) any {
		return costBody{"users": []string{costNamed(300)(i), fmt.Sprint("sub:new-", i)}}
	})
	direct.always, direct.why = 16, "the users' rooms are counted"
	return []costRow{
		add("a-"),
		direct,
		w.rootCall("adminChangeRoom", http.StatusOK, "PATCH", room("b-"), func(int) any { return costBody{"archived": true} }).after(add("b-")),
		w.rootCall("adminDeleteRoom", http.StatusNoContent, "DELETE", room("c-"), nil).after(add("c-")),
		put(400),
		w.rootCall("adminKeepMember", http.StatusNoContent, "PUT", func(i int) string { return member(450)(i) + "/permanent" }, nil).after(put(450)),
		w.rootCall("adminRemoveMember", http.StatusNoContent, "DELETE", member(450), nil).after(put(450)),
	}
}

func (w *costWorld) adminOtherWrites() []costRow {
	revoke := costRow{op: "adminRevokeInvite", ask: func(n *costNode, _ int) costCall {
		var made struct{ Invitation engine.Invitation }
		n.decode(costCall{method: "POST", path: "/admin/invites", token: w.token["root"], status: http.StatusCreated}, &made)
		return costCall{method: "DELETE", path: "/admin/invites/" + made.Invitation.ID.String(), token: w.token["root"], status: http.StatusNoContent}
	}}
	ban := func(from int) costRow {
		return w.rootCall("adminAddBan", http.StatusCreated, "POST", costPath("/bans"), func(i int) any { return costBody{"user": costNamed(from)(i)} })
	}
	purge := w.rootCall("adminPurge", http.StatusOK, "POST", costPath("/purge"), func(int) any {
		return costBody{"room": w.rooms[0].String(), "user": "carol", "dry_run": true}
	})
	purge.always, purge.why = costPurge, "a step reads messages, and tells where to go on"
	rooms := 0
	everyone := costRow{op: "adminAddEveryone", always: 3 * 1000, why: "a step looks at 1,000 accounts, and counts their rooms", ask: func(n *costNode, _ int) costCall {
		var made struct{ ID engine.ID }
		rooms++
		n.decode(costCall{method: "POST", path: "/admin/rooms", body: costBody{"name": fmt.Sprint("everybody-", rooms), "owner": "root"}, token: w.token["root"], status: http.StatusCreated}, &made)
		return costCall{method: "POST", path: "/admin/rooms/" + made.ID.String() + "/members/all", token: w.token["root"]}
	}}
	return []costRow{
		w.rootCall("adminDeleteMessage", http.StatusNoContent, "DELETE", func(i int) string {
			return "/messages/" + w.bobs[len(w.bobs)/4+i].String()
		}, nil),
		w.rootCall("adminChangeMessage", http.StatusNoContent, "PATCH", func(i int) string {
			return "/messages/" + w.bobs[len(w.bobs)/4+16+i].String()
		}, func(i int) any { return costBody{"data": i} }),
		w.rootCall("adminPostMessage", http.StatusCreated, "POST", costPath("/rooms/room-00003/messages"), func(int) any { return costBody{"body": "paid"} }),
		purge,
		w.rootCall("adminChangeCommunity", http.StatusOK, "PATCH", costPath("/community"), func(i int) any { return costBody{"name": fmt.Sprint(i)} }),
		w.rootCall("adminGetCommunity", http.StatusOK, "GET", costPath("/community"), nil),
		w.rootCall("adminChangeSelfService", http.StatusOK, "PATCH", costPath("/self-service"), func(int) any { return costBody{"rename": "everyone"} }),
		w.rootCall("adminGetSelfService", http.StatusOK, "GET", costPath("/self-service"), nil),
		w.rootCall("adminRemoveLogo", http.StatusOK, "DELETE", costPath("/community/logo"), nil),
		w.rootCall("adminListEmoji", http.StatusOK, "GET", costPath("/emoji"), nil),
		w.rootCall("adminRemoveEmoji", http.StatusNotFound, "DELETE", costPath("/emoji/party"), nil),
		w.rootCall("adminListAudit", http.StatusOK, "GET", costPath("/audit?limit=1"), nil),
		w.get("getCommunity", "", "/community"), w.get("listEmoji", "", "/emoji"),
		{op: "checkInvite", ask: func(n *costNode, _ int) costCall {
			var made struct{ Code string }
			n.decode(costCall{method: "POST", path: "/admin/invites", token: w.token["root"], status: http.StatusCreated}, &made)
			return costCall{method: "POST", path: "/invites/check", body: costBody{"invite": made.Code}}
		}},
		everyone,
		w.rootCall("adminAddInvite", http.StatusCreated, "POST", costPath("/invites"), nil),
		revoke, ban(800),
		w.rootCall("adminRemoveBan", http.StatusNoContent, "DELETE", func(i int) string { return "/bans?user=" + costNamed(850)(i) }, nil).after(ban(850)),
	}
}

// costPurge bounds what one step of a purge may step over: it looks at 1,000 messages.
const costPurge = 2 * 1000
