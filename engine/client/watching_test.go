package client

import (
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"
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
	reconnect := func(want string) {
		t.Helper()
		_ = p.conn.NetConn().Close()
		p = s.next()
		if got := fmt.Sprint(p.next("hello")["watch"]); got != want {
			t.Fatalf("hello watches %s, want %s", got, want)
		}
		p.say(strings.Replace(scriptReady, `"user"`, `"watching":true,"user"`, 1))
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
	reconnect("map[]") // before the ack
	respond("ack", false)
	go set("invalid")
	respond("error", true)
	reconnect("map[rooms:[first]]")
}

func TestReturnHint(t *testing.T) {
	for name, c := range map[string]struct {
		watch      *Watch
		code       string
		hint, want time.Duration
	}{
		"followed":      {&Watch{}, "unavailable", 7 * time.Second, 7 * time.Second},
		"bounded":       {&Watch{}, "unavailable", time.Hour, time.Minute},
		"another error": {&Watch{}, "rate_limited", 7 * time.Second, 0},
		"not watching":  {nil, "unavailable", 7 * time.Second, 0},
	} {
		synctest.Test(t, func(t *testing.T) {
			s := newPipeScript(t)
			_, p := s.open(func(cfg *Config) { cfg.Watch = c.watch })
			p.say(fmt.Sprintf(`{"type":"error","code":%q,"retry_after_ms":%d}`, c.code, c.hint.Milliseconds()))
			for _, want := range []time.Duration{c.want, 0} { // a hint counts once
				synctest.Wait()
				_ = p.conn.NetConn().Close()
				closed := time.Now()
				p = <-s.peers
				if got := time.Since(closed).Round(time.Second); got != want {
					t.Errorf("%s: the client returns after %s, want %s", name, got, want)
				}
				p.greet()
			}
		})
	}
}
