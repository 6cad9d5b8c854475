package push

import (
	"fmt"
	"maps"
	"slices"
	"testing"
	"time"

	"github.com/klatch-chat/klatch/engine"
)

// FCM would discard everything after 100 pushes without a topic, and keeps the last of four topics.
func TestOfflineDevice(t *testing.T) {
	run(t, func(t *testing.T, s *site) {
		phone, direct, busy := s.subscribe(s.bob), s.direct(s.bob), s.room("busy", s.bob)
		s.call(s.bob, "changeRoomPreferences", busy, `{"level":"all"}`)
		root := s.postAs(s.bob, engine.NewMessage{Room: s.hall, Body: "a question"})
		for i := range 40 {
			s.post(direct, fmt.Sprint("direct ", i))
			s.post(busy, fmt.Sprint("chatter ", i))
			s.post(s.hall, fmt.Sprint("@bob ", i))
			s.postAs(s.ann, engine.NewMessage{Room: s.hall, Body: fmt.Sprint("reply ", i), ReplyTo: root, ThreadOnly: true})
			wait(30 * time.Second)
			if i == 20 {
				s.restartAfter(20 * time.Hour)
			}
		}
		plain, kept := 0, map[string]string{}
		for _, p := range phone.Received() {
			if topic := p.Header.Get("Topic"); topic != "" {
				kept[topic] = p.Notification.Body
			} else {
				plain++
			}
		}
		if got := fmt.Sprint(slices.Sorted(maps.Values(kept))); plain != maxWaiting || got != "[@bob 39 chatter 39 direct 39 reply 39]" {
			t.Errorf("%d pushes without a topic, and the topics keep %s", plain, got)
		}

		phone.taken = len(phone.Received())
		s.restartAfter(lifetime + waitingPeriod)
		s.post(direct, "the next day")
		if topic := phone.expect(settled, "the next day")[0].Header.Get("Topic"); topic != "" {
			t.Errorf("it still has the topic %q", topic)
		}
	})
}
