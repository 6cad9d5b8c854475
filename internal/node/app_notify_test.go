package node

import (
	"net/http/httptest"
	"path"
	"testing"

	"github.com/klatch-chat/klatch/internal/testenv/pushservice"
)

func TestAppLateMemberHasSeenNothing(t *testing.T) {
	t.Parallel()
	for _, byBackend := range []bool{false, true} {
		s := openAppSite(t, nil)
		s.post(s.buyer, object{"body": "Hello"})
		last := path.Base(s.post(s.buyer, object{"body": "Is it still there?"}))
		if byBackend {
			s.addSeller()
		}
		s.do(s.seller, "GET", "/inbox", nil, 200, `"unread":2`)
		if entry := s.do(s.buyer, "GET", "/inbox", nil, 200, `"partner"`).list("items")[0]; entry.text("partner_read") != "" {
			t.Errorf("the buyer sees %v", entry)
		}
		s.do(s.seller, "PUT", orderRoom+"/read", object{"id": last}, 204)
		s.do(s.buyer, "GET", "/inbox", nil, 200, `"partner_read":"`+last)
	}
}

func (s *appSite) addSeller() {
	s.operate("POST", "/admin/users", object{"sub": "seller"}, 201)
	s.operate("PUT", "/admin"+orderRoom+"/members/sub:seller", object{"role": "member"}, 204)
}

func TestAppNotifiesByDefault(t *testing.T) {
	t.Parallel()
	s := openAppSite(t, nil)
	s.do(s.buyer, "GET", "/me/preferences", nil, 200, `"level":"all"`)
	s.addSeller()
	next := s.webhook("notification")
	s.post(s.buyer, object{"body": "Is it still there?"})
	next("still there", `"sub":"seller","reason":"message"`)

	server := httptest.NewUnstartedServer(nil)
	push := pushservice.New("http://"+server.Listener.Addr().String(), func(err error) { t.Error(err) })
	server.Config.Handler = push
	server.Start()
	t.Cleanup(server.Close)
	key := s.do(s.buyer, "POST", "/push/key", nil, 200).text("public_key")
	device := push.Subscribe(key)
	s.do(s.buyer, "PUT", "/me/push", object{"endpoint": device.Endpoint, "keys": device.Keys, "public_key": key, "page_url": "https://shop.example.org/"}, 204)
	s.operate("POST", "/admin"+orderRoom+"/messages", object{"body": "Shipped"}, 201)
	next("Shipped", `"sub":"seller","reason"`, `"sub":"buyer","reason"`)
	await(t, "a push", func() bool { return len(device.Received()) > 0 })

	s.do(s.seller, "PUT", "/me/preferences/notifications", object{"level": "mentions"}, 200)
	s.post(s.buyer, object{"body": "Thanks"})
	s.post(s.buyer, object{"body": "Hello @seller"})
	next(`"reason":"mention"`)
}
