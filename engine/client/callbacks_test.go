package client

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

func (p *peer) message(body string) { p.say(fmt.Sprintf(`{"type":"message","body":%q}`, body)) }

// ack acknowledges the next post, and returns its body.
func (p *peer) ack() any {
	p.t.Helper()
	f := p.next("post")
	p.say(fmt.Sprintf(`{"type":"ack","ref":%v}`, f["ref"]))
	return f["body"]
}

// onMessage returns the option for a callback that receives the bodies of messages.
func onMessage(f func(c *Client, body string)) func(*Config) {
	return func(c *Config) {
		c.OnEvent = func(e Event) {
			var m Message
			if e.Type == TypeMessage && e.Decode(&m) == nil {
				f(e.Client, m.Body)
			}
		}
	}
}

func mustPost(t *testing.T, c *Client, body string) {
	if _, err := c.Post(t.Context(), Post{Room: "r", Body: body}); err != nil {
		t.Errorf("post %s: %v", body, err)
	}
}

// A bot replies to each message in order, although its acks arrive behind all of them. The cursor
// moves only when the events before it have been handled.
func TestPostInOnEvent(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, p := newPipeScript(t).open(onMessage(func(c *Client, body string) { mustPost(t, c, "re "+body) }))
		start := time.Now()
		for i := range 100 {
			p.message(fmt.Sprint(i))
		}
		p.say(`{"type":"checkpoint","cursor":"c2"}`)
		for i := range 100 {
			if c.Cursor() != "c1" {
				t.Fatalf("the cursor is %s before message %d is handled", c.Cursor(), i)
			}
			if got := p.ack(); got != fmt.Sprint("re ", i) {
				t.Fatalf("reply %d is %q", i, got)
			}
		}
		synctest.Wait()
		if c.Cursor() != "c2" || time.Since(start) != 0 {
			t.Errorf("cursor %s after %v", c.Cursor(), time.Since(start))
		}
	})
}

// OnEvent hands messages to a goroutine that posts, and so blocks while that one waits for an ack.
func TestCallbackWaitsForCaller(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		bodies := make(chan string)
		c, p := newPipeScript(t).open(onMessage(func(_ *Client, body string) { bodies <- body }))
		go func() {
			for _, body := range []string{"a", "b", "c"} {
				p.message(body)
			}
			for range 3 {
				p.ack()
			}
		}()
		for _, want := range []string{"a", "b", "c"} {
			if got := <-bodies; got != want {
				t.Fatalf("received %s, want %s", got, want)
			}
			synctest.Wait()
			mustPost(t, c, want)
		}
	})
}

// While no callback makes a call, a reply does not overtake the events before it.
func TestReplyFollowsEvents(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		seen := 0
		c, p := newPipeScript(t).open(onMessage(func(*Client, string) { time.Sleep(100 * time.Millisecond); seen++ }))
		go func() {
			f := p.next("post")
			for range 30 {
				p.message("x")
			}
			p.say(fmt.Sprintf(`{"type":"ack","ref":%v}`, f["ref"]))
		}()
		if mustPost(t, c, "y"); seen != 30 {
			t.Errorf("the ack came after %d of 30 events", seen)
		}
	})
}

func TestCallsInOtherCallbacks(t *testing.T) {
	t.Run("ready", func(t *testing.T) {
		synctest.Test(t, func(t *testing.T) {
			s := newPipeScript(t)
			go func() {
				p := s.next()
				p.greet()
				p.ack()
			}()
			c, err := Dial(t.Context(), Config{URL: s.http.URL, Dialer: s.dial, OnEvent: func(e Event) { mustPost(t, e.Client, "hello") }})
			if err != nil {
				t.Fatal(err)
			}
			_ = c.Close()
		})
	})
	t.Run("done of PostAsync", func(t *testing.T) {
		synctest.Test(t, func(t *testing.T) {
			c, p := newPipeScript(t).open()
			done := make(chan struct{})
			if err := c.PostAsync(Post{Body: "one"}, func(Posted, error) { mustPost(t, c, "two"); close(done) }); err != nil {
				t.Fatal(err)
			}
			p.ack()
			p.ack()
			<-done
		})
	})
	t.Run("OnDisconnect", func(t *testing.T) {
		synctest.Test(t, func(t *testing.T) {
			s, results := newPipeScript(t), make(chan error, 2)
			var c *Client
			c, p := s.open(func(cfg *Config) {
				cfg.OnDisconnect = func(error) {
					_, err := c.Post(t.Context(), Post{Body: "back"})
					results <- err
				}
			})
			_ = p.conn.NetConn().Close()
			p = s.next()
			p.greet()
			p.ack()
			if err := <-results; err != nil {
				t.Fatal(err)
			}
			_ = p.conn.WriteClose(closeReplaced, nil)
			var end *CloseError
			if err := <-results; !errors.As(err, &end) {
				t.Fatalf("a post after the final close: %v", err)
			}
		})
	})
}

// Close inside a callback returns, and no further event is delivered. Close from outside still waits.
func TestCloseInCallback(t *testing.T) {
	for _, posts := range []bool{false, true} {
		synctest.Test(t, func(t *testing.T) {
			var seen []string
			c, p := newPipeScript(t).open(onMessage(func(c *Client, body string) {
				if posts {
					mustPost(t, c, "bye")
				}
				_ = c.Close()
				time.Sleep(time.Hour)
				seen = append(seen, body)
			}))
			p.message("quit")
			if posts {
				p.message("queued")
				p.ack()
			}
			<-p.closed
			_ = c.Close()
			if fmt.Sprint(seen) != "[quit]" || !errors.Is(c.Err(), ErrClosed) {
				t.Errorf("delivered %v, ended with %v", seen, c.Err())
			}
		})
	}
}

// Behind more events than the queue holds, the ack still arrives. The client then resumes from the
// last checkpoint that it kept, and has delivered nothing out of order.
func TestQueueOverflow(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, padding := newPipeScript(t), strings.Repeat(" ", 1<<20)
		var seen []string
		c, p := s.open(func(c *Config) {
			c.OnEvent = func(e Event) {
				var m Message
				if e.Type == TypeMessage && e.Decode(&m) == nil {
					if seen = append(seen, m.Body); m.Body == "first" {
						mustPost(t, e.Client, "reply")
					}
				}
			}
		})
		p.message("first")
		for i := range 20 {
			p.say(fmt.Sprintf(`{"type":"message","body":"%d"}%s`, i, padding))
			p.say(fmt.Sprintf(`{"type":"checkpoint","cursor":"after %d"}`, i))
		}
		synctest.Wait()
		if c.callbacks.bytes > maxQueued+len(padding)+1<<10 {
			t.Errorf("the queue has %d bytes", c.callbacks.bytes)
		}
		p.ack()
		p = s.next()
		if hello := p.greet(); hello["cursor"] != "after 6" {
			t.Errorf("resumed from %v", hello["cursor"])
		}
		p.message("again")
		synctest.Wait()
		if got := strings.Join(seen, " "); got != "first 0 1 2 3 4 5 6 7 again" {
			t.Errorf("delivered %s", got)
		}
	})
}

// BenchmarkReceive measures the way of an event from the frame to OnEvent.
func BenchmarkReceive(b *testing.B) {
	c := &Client{cfg: Config{}.withDefaults(), codec: codecOf(JSON)}
	c.callbacks.client, c.callbacks.changed.L = c, &c.callbacks.mu
	l, frame := &link{client: c}, []byte(`{"type":"message","id":"m","room":"r","user":"u","body":"b"}`)
	b.ReportAllocs()
	for b.Loop() {
		_ = l.receive(frame)
	}
}
