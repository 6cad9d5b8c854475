package api

import (
	"strings"
	"testing"
)

func TestGroupsAreEncodedOnceForEachVersion(t *testing.T) {
	n := newNode(t, nil)
	admin, ann, bob := n.admin(t), n.user(t, "ann"), n.user(t, "bob")
	check := func(c caller, how source, hasBob bool) {
		t.Helper()
		a := c.do("GET", "/groups", nil).want(200)
		if got := source(a.Header.Get("X-Cache")); got != how || strings.Contains(string(a.body), bob.user.String()) != hasBob {
			t.Errorf("%s: %s, want %s: %s", c.name, got, how, a)
		}
	}
	ann.do("PUT", "/me/blocks/bob", nil).want(204)
	check(ann, miss, false)
	admin.do("POST", "/admin/groups", `{"name":"design","add":["bob"]}`).want(201)
	check(bob, miss, true)
	check(ann, hit, true)
	admin.do("PATCH", "/admin/users/ann", `{"role":"guest"}`).want(200)
	check(ann, bypass, false)
	admin.do("GET", "/groups", nil)
	admin.do("DELETE", "/admin/users/bob", nil).want(204)
	check(admin, miss, false)
}
