package peering

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/klatch-chat/klatch/engine"
)

func TestBundles(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		start, sent := time.Now(), make(chan string, 16)
		s := NewRelayer(func(notices ...[]byte) {
			var all []string
			for _, b := range notices {
				var r Relay
				if err := Decode(b, &r); err != nil {
					t.Error(err)
				}
				all = append(all, fmt.Sprintf("%s %d/%d/%d", r.Type, r.User[0], r.ID[0], r.After))
			}
			if slices.Sort(all); len(all) > 5 {
				all = []string{fmt.Sprint(len(all))}
			}
			sent <- fmt.Sprint(time.Since(start), ": ", strings.Join(all, ", "))
		})
		expect := func(want string) {
			t.Helper()
			if got := <-sent; got != want {
				t.Errorf("sent %q, want %q", got, want)
			}
		}
		read := func(user engine.ID, id byte) {
			s.Relay(&engine.ReadNotice{Type: "read", User: user, ID: engine.ID{id}}, 7)
		}
		ann, bob := engine.ID{1}, engine.ID{2}

		read(ann, 1)
		expect("0s: read 1/1/0")
		read(ann, 3)
		read(ann, 2) // two devices may overtake each other
		read(bob, 1)
		s.Relay(&engine.TypingNotice{Type: "typing", User: ann}, 7)
		s.Relay(&engine.TypingNotice{Type: "typing", User: bob}, 7)
		s.Published([]*engine.Event{{Kind: engine.KindPosted, User: ann}, {Kind: engine.KindReacted, User: bob}})
		s.Relay(&engine.SignalNotice{Type: "signal", User: ann}, 7)
		expect("0s: signal 1/0/0")
		s.Relay(&engine.StreamSync{ID: engine.ID{9}}, 7)
		expect("0s: stream 0/9/0")
		expect("250ms: read 1/3/0, read 2/1/0, typing 2/0/7")

		for i := range bundleSize + 10 {
			read(engine.ID{byte(i), byte(i >> 8)}, 1)
		}
		expect("250ms: 512")
		expect("500ms: 10")
		<-time.After(time.Second)
		read(bob, 2)
		expect("1.5s: read 2/2/0")
	})
}
