package node

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/klatch-chat/klatch/internal/testenv/rig"
)

func TestRefusalsOfStrangersAreSummedUp(t *testing.T) {
	rig.Simulate(t, func(t *testing.T) {
		const flood = 300
		provider := startHabitProvider(t)
		x := examine(t, t.TempDir(), provider.flags(values{"registration": "open"})).signUp()
		send := func(route, token string) {
			method, target, _ := strings.Cut(route, " ")
			r := httptest.NewRequest(method, target, nil)
			r.RemoteAddr = "203.0.113.7:4711"
			if token != "" {
				r.Header.Set("Authorization", "Bearer "+token)
			}
			x.handler.ServeHTTP(httptest.NewRecorder(), r)
		}
		// logOf returns the log of some requests, and of the minute after them.
		logOf := func(requests func()) string {
			before := len(x.logs.String())
			requests()
			time.Sleep(time.Minute + time.Second)
			return x.logs.String()[before:]
		}
		repeat := func(route, token string) func() {
			return func() {
				for range flood {
					send(route, token)
				}
			}
		}
		newcomer := &visitor{t: t, node: x.node, address: "203.0.113.8"}
		if status := newcomer.arrive("eve", ""); status != http.StatusCreated {
			t.Fatalf("registering returns %d", status)
		}
		logOf(func() {})

		for route, token := range map[string]string{
			"GET /api/v1/me": "", "GET /api/v1/rooms": "made-up", "POST /api/v1/login": "", "POST /api/v1/mcp": "", "GET /wp-admin": "",
			"POST /hooks/made-up": "", "GET /public/tea/": "", "GET /signin/callback": "", "POST /signin/backchannel-logout": "",
			"GET /api/v1/admin/users": newcomer.token,
		} {
			log := logOf(repeat(route, token))
			if strings.Count(log, "\n") > 21 || !strings.Contains(log, fmt.Sprint("count=", flood-10)) || !strings.Contains(log, "203.0.113.7/32:") {
				t.Errorf("%d times %s write:\n%.2000s", flood, route, log)
			}
		}
		for _, route := range []string{"GET /api/v1/ws", "GET /socket.io/?EIO=4&transport=polling&sid=made-up"} {
			if log := logOf(repeat(route, "")); strings.Count(log, "\n") > 11 {
				t.Errorf("%d times %s write:\n%.2000s", flood, route, log)
			}
		}

		log := logOf(func() {
			repeat("GET /wp-admin", "")()
			send("GET /api/v1/me", "")
			for range 20 {
				send("GET /api/v1/rooms/missing", x.token)
			}
		})
		if !strings.Contains(log, "path=/api/v1/me ") || strings.Count(log, "path=/api/v1/rooms/missing") != 20 {
			t.Errorf("a scanner hides other refusals:\n%s", log)
		}
		if log := logOf(func() { send("GET /api/v1/me", "") }); strings.Count(log, "\n") != 1 {
			t.Errorf("a single refusal writes:\n%s", log)
		}

		x.reconfigure(provider.flags(values{"registration": "open", "access-log": "on"}))
		if lines := strings.Count(logOf(repeat("GET /api/v1/me", "")), "msg=request "); lines != flood {
			t.Errorf("the access log has %d of %d requests", lines, flood)
		}
	})
}
