package api

import (
	"fmt"
	"strings"
	"testing"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/features/accounts"
)

func (n *node) requireFactor(t *testing.T, of string) {
	_, err := n.engine.Update(t.Context(), func(u *engine.Update) error { return accounts.FactorRequirement.Set(u, engine.OfServer, "", of) })
	must(t, err)
}

func (c caller) finds(want bool, path, text string) {
	c.t.Helper()
	var body any
	if c.do("GET", path, nil).want(200).into(&body); strings.Contains(fmt.Sprint(body), text) != want {
		c.t.Errorf("%s should have %q: %v, but is %v", path, text, want, body)
	}
}

// TestI9Permissions has the status of every call. Here the role changes the content of a response.
func TestRoleWaitsForRequiredFactor(t *testing.T) {
	t.Parallel()
	n := newNode(t, nil)
	admin, ann, bob := n.admin(t), n.user(t, "ann"), n.user(t, "bob")
	var direct engine.RoomView
	ann.do("POST", "/rooms/direct", `{"users":["bob"]}`).want(200).into(&direct)
	m := ann.post(direct.ID.String(), "between us")
	bob.do("POST", fmt.Sprintf("/rooms/%s/messages/%s/report", m.Room, m.ID), `{}`).want(204)
	for _, room := range []string{"tea", "news"} {
		ann.room(room, false)
		admin.do("POST", "/rooms/"+room+"/join", nil).want(200)
	}
	ann.do("PATCH", "/rooms/news/rules", `{"announcement":true}`).want(200)
	hasRole := func(has bool, status int) {
		t.Helper()
		admin.finds(has, "/reports", "between us")
		admin.finds(has, "/me/rights", "administer")
		admin.finds(!has, "/me/rights", "factor_missing")
		admin.finds(has, "/rooms/tea/rights", "delete_others")
		admin.finds(has, "/rooms/tea/rights", "skip_slow_mode")
		admin.do("POST", "/invites", `{"admin":true}`).want(status)
		admin.do("POST", "/rooms/news/messages", `{"body":"hear"}`).want(status)
		admin.post("tea", "as a member")
	}
	for _, of := range []string{"admins", "everyone"} {
		n.requireFactor(t, "nobody")
		hasRole(true, 201)
		n.requireFactor(t, of)
		hasRole(false, 403)
	}
	must(t, n.engine.Administers(&engine.Identity{User: admin.user})) // as with a token of another backend
	admin, _ = admin.withApp()
	hasRole(true, 201)
}

func TestCacheKeepsNoRoleWithoutFactor(t *testing.T) {
	t.Parallel()
	n := newNode(t, func(e *engine.Config, _ *Config) { e.AppMode = true })
	admin := n.admin(t)
	var account engine.Account
	admin.do("POST", "/admin/users", `{"username":"former","password":"correct horse"}`).want(201).into(&account)
	admin.room("order", true)
	admin.do("PUT", "/rooms/order/members/former", `{"role":"member"}`).want(204)
	caller{t: t, n: n, name: "former", user: account.ID}.signIn().post("order", "hello")
	admin.do("DELETE", "/rooms/order/members/former", nil).want(204)
	admin.do("PATCH", "/admin/users/former", `{"display_name":"Later Name"}`).want(200)
	admin.finds(true, "/rooms/order/messages", "Later Name")
	n.requireFactor(t, "admins")
	admin.finds(false, "/rooms/order/messages", "Later Name")
}
