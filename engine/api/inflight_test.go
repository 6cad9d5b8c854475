package api

import (
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/klatch-chat/klatch/engine"
)

// unreadWriter is the connection of a client that reads no page until read is closed.
type unreadWriter struct {
	*httptest.ResponseRecorder
	bytes   *atomic.Int64 // of all writes that wait
	read    chan struct{}
	aborted chan struct{}
}

func (w *unreadWriter) Write(b []byte) (int, error) {
	if w.Code < 300 {
		w.bytes.Add(int64(len(b)))
		defer w.bytes.Add(-int64(len(b)))
		select {
		case <-w.read:
		case <-w.aborted:
			return 0, os.ErrDeadlineExceeded
		}
	}
	return w.ResponseRecorder.Write(b)
}

func (w *unreadWriter) SetWriteDeadline(time.Time) error {
	close(w.aborted)
	return nil
}

// unreadClients sends requests whose responses nobody reads.
type unreadClients struct {
	bytes   atomic.Int64
	read    chan struct{}
	running sync.WaitGroup
}

func (u *unreadClients) send(c caller, r *http.Request) *unreadWriter {
	w := &unreadWriter{httptest.NewRecorder(), &u.bytes, u.read, make(chan struct{})}
	u.running.Go(func() { c.n.handler.ServeHTTP(w, r) })
	return w
}

// fullRoom makes the room tea, with more than a page of pinned messages. It returns the last one.
func fullRoom(c caller) (last engine.Message) {
	c.room("tea", false)
	for range 20 {
		last = c.post("tea", fullBody)
		c.do("PUT", "/rooms/tea/messages/"+last.ID.String()+"/pin", nil).want(204)
	}
	return last
}

const fullPage = "/rooms/tea/messages?limit=200"

func TestUnreadResponsesAreBounded(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ name, path, cache string }{
		{"cached", fullPage, ""}, {"uncached", fullPage, "no-cache"}, {"without a cursor", "/rooms/tea/pins", ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				n := newNode(t, nil)
				ann, bob := n.user(t, "ann"), n.user(t, "bob")
				fullRoom(ann)
				u := &unreadClients{read: make(chan struct{})}
				for range 500 {
					u.send(ann, ann.with("Cache-Control", c.cache).request("GET", basePath+c.path))
				}
				synctest.Wait()
				if held := u.bytes.Load(); held == 0 || held > 4<<20 {
					t.Errorf("the responses to one user hold %d bytes", held)
				}
				start := time.Now()
				bob.do("GET", c.path, nil).want(200)
				ann.do("GET", "/me", nil).want(200)
				if a := ann.do("GET", c.path, nil); a.refused(429, engine.CodeRateLimited).Detail == "" || a.Header.Get("Retry-After") != "1" || time.Since(start) > 0 {
					t.Errorf("after %v: %s", time.Since(start), a)
				}
				close(u.read)
				u.running.Wait()
				ann.do("GET", c.path, nil).want(200)
			})
		})
	}
}

// A response shows the state and the rights at the end of its wait.
func TestWaitingResponseIsReadAgain(t *testing.T) {
	t.Parallel()
	for _, path := range []string{fullPage, "/rooms/tea/pins"} {
		synctest.Test(t, func(t *testing.T) {
			n := newNode(t, nil)
			ann, bob := n.user(t, "ann"), n.user(t, "bob")
			fullRoom(ann)
			other := bob.signIn()
			u := &unreadClients{read: make(chan struct{})}
			for range 20 {
				u.send(bob, bob.request("GET", basePath+path))
			}
			synctest.Wait()
			excluded, signedOut := u.send(bob, bob.request("GET", basePath+path)), u.send(bob, other.request("GET", basePath+path))
			synctest.Wait()
			ann.do("PATCH", "/rooms/tea", map[string]any{"private": true}).want(200)
			other.do("POST", "/logout", nil).want(204)
			close(u.read)
			if u.running.Wait(); excluded.Code != 404 || signedOut.Code != 401 {
				t.Errorf("%s: %d without the right to read, %d after signing out", path, excluded.Code, signedOut.Code)
			}
		})
	}
}

// The response to a write cannot be refused. Past the user's share it must be read soon.
func TestUnreadResponsesToWritesAreBounded(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		ann := newNode(t, nil).user(t, "ann")
		m := fullRoom(ann)
		u := &unreadClients{read: make(chan struct{})}
		for range 20 {
			u.send(ann, ann.request("GET", basePath+fullPage))
		}
		synctest.Wait()
		for range 30 {
			r := ann.request("PATCH", basePath+"/rooms/tea/messages/"+m.ID.String())
			r.Header.Set("Content-Type", "application/json")
			r.Body = io.NopCloser(strings.NewReader(`{"data":1}`))
			u.send(ann, r)
		}
		synctest.Wait()
		before := u.bytes.Load()
		time.Sleep(3 * time.Second)
		if after := u.bytes.Load(); before <= 4<<20 || after > 4<<20 {
			t.Errorf("%d bytes wait at first, and %d later", before, after)
		}
		close(u.read)
		u.running.Wait()
	})
}
