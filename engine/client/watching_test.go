package client

import (
	"fmt"
	"strings"
	"testing"
)

func TestWatchIsOptional(t *testing.T) {
	s := newScript(t)
	_, p := s.open()
	_ = p.conn.NetConn().Close()
	if hello := s.next().greet(); len(hello) != 3 {
		t.Fatalf("hello has more than its type, token and cursor: %v", hello)
	}
}

func TestWatchSurvivesReconnects(t *testing.T) {
	s := newScript(t)
	c, p := s.open(func(c *Config) { c.Watch = &Watch{} })
	reconnect := func(want string, watching bool) {
		t.Helper()
		_ = p.conn.NetConn().Close()
		p = s.next()
		if got := fmt.Sprint(p.next("hello")["watch"]); got != want {
			t.Fatalf("hello watches %s, want %s", got, want)
		}
		p.say(strings.Replace(scriptReady, `"user"`, fmt.Sprintf(`"watching":%v,"user"`, watching), 1))
	}
	result := make(chan error, 1)
	set := func(room string) {
		rooms := []string{room}
		err := c.SetWatch(t.Context(), Watch{Rooms: rooms})
		rooms[0] = "reused"
		result <- err
	}
	respond := func(kind string, fails bool) {
		t.Helper()
		p.say(fmt.Sprintf(`{"type":%q,"ref":%v}`, kind, p.next("watch")["ref"]))
		if err := <-result; (err != nil) != fails {
			t.Fatalf("SetWatch returns %v after %s", err, kind)
		}
	}

	go set("first")
	p.next("watch")
	reconnect("map[]", true) // before the ack
	respond("ack", false)
	go set("invalid")
	respond("error", true)
	reconnect("map[rooms:[first]]", false) // to an older node
	go set("second")
	respond("error", false)
	reconnect("map[rooms:[second]]", true)
}
