package push

import (
	"encoding/json"
	"net/http"
	"strings"
	"testing"
	"time"
)

func TestThrottlingWith406(t *testing.T) {
	run(t, func(t *testing.T, s *site) {
		edge := s.subscribe(s.bob)
		attempts := edge.fail(http.StatusNotAcceptable, "90")
		s.post(s.hall, "@bob")
		wait(2 * time.Minute)
		if at := attempts(); len(at) != 2 || at[1].Sub(at[0]) != 90*time.Second {
			t.Errorf("attempts: %v", at)
		}
		edge.RespondWith(nil)
		edge.expect(time.Hour, "@bob")
	})
}

func TestBadgeForSafari(t *testing.T) {
	run(t, func(t *testing.T, s *site) {
		s.sender.badgeHosts = "10.1.0.2"
		safari, other := s.subscribeAt("10.1.0.2", s.bob), s.subscribe(s.bob)
		expect := func(body string, badge int) {
			t.Helper()
			var p payload
			if s.done(json.Unmarshal(safari.expect(time.Hour, body)[0].Payload, &p)); p.AppBadge != badge || p.Notification.AppBadge != badge {
				t.Errorf("the badge is not %d: %+v", badge, p)
			}
			if got := string(other.expect(0, body)[0].Payload); strings.Contains(got, "app_badge") {
				t.Errorf("another browser got %s", got)
			}
		}
		s.post(s.hall, "not for bob")
		s.post(s.hall, "@bob")
		expect("@bob", 1)
		s.post(s.direct(s.bob), "hello")
		expect("hello", 2)
	})
}
