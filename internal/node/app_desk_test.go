package node

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/golang-jwt/jwt/v5"

	"github.com/klatch-chat/klatch/internal/testenv/nodetest"
)

func TestAppHidesSubjects(t *testing.T) {
	t.Parallel()
	s := openAppSite(t, values{"app-usernames": "neutral"})
	s.operate("POST", "/admin/users", object{"sub": "lindqvist", "display_name": "Support"}, 201)
	s.operate("POST", "/admin/rooms", object{"key": "ticket", "members": []string{"sub:kim@example.org", "sub:maya.lindqvist"}}, 201)
	for _, c := range [][4]string{ // sub, name, preferred_username, and how the username begins
		{"maya.lindqvist@example.org", "Maya", "", "user-"},
		{"maya.lindqvist", "", "", "user-"},
		{"4915112345678", "", "", "user-"},
		{"mlindqvist", "Maya", "", "user-"},
		{"lindqvist", "", "", "user-"},
		{"kim@example.org", "", "kim", "kim"},
		{"ann", "", "", "ann"},
		{"bea", "Bea Buyer", "", "bea"},
	} {
		token := nodetest.Signed(t, jwt.SigningMethodHS256, []byte(staleSecret), nil, jwt.MapClaims{"sub": c[0], "name": c[1], "preferred_username": c[2], "rooms": []string{"key:order-7"}})
		s.do(token, "GET", "/me", nil, 200, `"username":"`+c[3])
	}
	if seen := fmt.Sprint(s.do(s.buyer, "GET", "/inbox", nil, 200, "Maya"), s.do(s.buyer, "GET", orderRoom+"/members", nil, 200)); strings.Contains(seen, "lindqvist") {
		t.Errorf("the visitor sees %s", seen)
	}
	s.operate("GET", "/admin/users/4915112345678", nil, 200) // as released backends name it
}

func TestAppChangesItsUsernames(t *testing.T) {
	t.Parallel()
	s := openAppSite(t, nil)
	named := func(sub, prefix string) {
		t.Helper()
		s.do(s.jwt(sub, time.Now()), "GET", "/me", nil, 200, `"username":"`+prefix)
	}
	s.operate("POST", "/admin/rooms", object{"key": "ticket", "members": []string{"sub:kim@example.org", "sub:ann1"}}, 201)
	named("kim@example.org", "user-")
	named("ann1", "ann1")
	s.start(values{"app-usernames": "neutral"})
	named("bob2", "user-")
	s.start(nil)
	named("eve3", "user-")
	s.start(values{"app-usernames": "subject"})
	named("gus4", "gus4")
	named("bob2", "user-")
}

func TestAppBackendSearchesAllRooms(t *testing.T) {
	t.Parallel()
	s := openAppSite(t, nil)
	s.post(s.buyer, object{"body": "refund"})
	s.operate("POST", "/admin/rooms", object{"key": "unrelated"}, 201)
	for i, path := range []string{"/search?q=refund", "/admin/search?q=refund"} {
		backend := s.token("backend", object{"backend": true})
		for s.do(backend, "GET", path, nil, 200)["incomplete"] == true { // each request waits for the index
		}
		s.do(backend, "GET", path, nil, 200, `"body":"refund"`)
		s.do(s.token("backend", object{}), "GET", path, nil, 200, `"items":[]`)
		if log := fmt.Sprint(s.operate("GET", "/admin/audit", nil, 200)); strings.Count(log, "read_room") != i+1 {
			t.Errorf("want one read for each token in %s", log)
		}
	}
}

func TestAppCreatesRoomsWithMembers(t *testing.T) {
	t.Parallel()
	s := openAppSite(t, values{"rate-limit": "1/s,burst=3"})
	backend := s.token("backend", object{"backend": true})
	open := func(visitor, status int, parts ...string) {
		t.Helper()
		s.do(backend, "POST", "/admin/rooms", object{"key": fmt.Sprint("ticket-", visitor), "members": []string{fmt.Sprint("sub:", visitor), "agent", "agent"}}, status, parts...)
	}
	for visitor := range 25 {
		open(visitor, 201, `"members":2`)
	}
	s.do(backend, "DELETE", "/admin/rooms/key:ticket-0/members/agent", nil, 204)
	open(0, 201, `"members":1`)

	s.do(backend, "POST", "/admin/rooms", object{"key": "none", "members": []string{"sub:new", "agnet"}}, 422, "agnet")
	s.do(backend, "GET", "/admin/rooms/key:none", nil, 404)
	s.do(backend, "GET", "/admin/users/sub:new", nil, 404)

	s.do(s.buyer, "GET", orderRoom, nil, 200) // the token is faster than the backend
	s.do(backend, "POST", "/admin/rooms", object{"key": "order-7", "members": []string{"sub:buyer", "agent"}}, 201, `"members":2`)
}
