package e2e_test

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"mime/multipart"
	"net"
	"net/http"
	"strings"
	"sync"
	"time"

	"github.com/lxzan/gws"
)

// cappedQuota replaces the default of --unposted-quota, which would fill a gibibyte of the disk.
const cappedQuota = 16 << 20

// abuses returns what the abusers do until ctx ends. Each is a user of their own.
func (s *capped) abuses() []func(context.Context) {
	all := []func(context.Context){
		func(ctx context.Context) { s.signal(ctx, soakGarden) },
		func(ctx context.Context) { s.signal(ctx, cappedStage) },
		s.keepAddingVictim, s.toggleSlowMode, s.uploadWithoutPosting,
		s.leaveUnread(10, time.Second, s.unreadLine(s.as("recruiter"))), // about the largest ready that the node sends
	}
	for i := range cappedAbusers {
		path := "/rooms/" + cappedLibrary + []string{"/messages?limit=200", "/pins"}[i%2]
		request := fmt.Sprintf("GET /api/v1%s HTTP/1.1\r\nHost: %s\r\nCache-Control: no-cache\r\nAuthorization: Bearer %s\r\n\r\n", path, s.addr, s.as(fmt.Sprint("loafer-", i)))
		hoarder, pager := s.as(fmt.Sprint("hoarder-", i)), s.as(fmt.Sprint("pager-", i))
		all = append(all,
			s.leaveUnread(500, time.Second/200, func(ctx context.Context) (net.Conn, error) {
				conn, err := narrow(ctx, "tcp", s.addr)
				if err == nil {
					_, _ = conn.Write([]byte(request)) // the node may refuse it
				}
				return conn, err
			}),
			s.leaveUnread(99, time.Second/20, s.unreadLine(hoarder)),
			s.leaveUnread(99, time.Second/10, s.unreadLine(pager, fields{"type": "history", "room": cappedLibrary, "limit": 200})))
	}
	return all
}

// leaveUnread opens connections, the first quarter at once and the others at the pace of the rate limit.
// It keeps them for a while, and begins again.
func (s *capped) leaveUnread(n int, pace time.Duration, open func(context.Context) (net.Conn, error)) func(context.Context) {
	return func(ctx context.Context) {
		for ctx.Err() == nil {
			var conns []net.Conn
			for i := 0; i < n && (i < n/4 || pause(ctx, pace)); i++ {
				conn, err := open(ctx)
				if err == nil {
					conns = append(conns, conn)
				} else if ctx.Err() == nil {
					s.t.Errorf("an abuser cannot connect: %v", err)
					break
				}
			}
			pause(ctx, 20*time.Second)
			for _, conn := range conns {
				_ = conn.Close()
			}
		}
	}
}

func (s *capped) unreadLine(token string, frames ...fields) func(context.Context) (net.Conn, error) {
	return func(ctx context.Context) (net.Conn, error) {
		w, err := s.openLine(ctx, narrow, token)
		if err != nil {
			return nil, err
		}
		for _, f := range frames {
			w.send(f)
		}
		return w.conn.NetConn(), nil
	}
}

// signal sends 50 signals of 60 KB a second to a room of the victim, whatever the node responds.
func (s *capped) signal(ctx context.Context, room string) {
	token, frame := s.as("signaller-"+room, room), fields{"type": "signal", "room": room, "name": "noise", "data": strings.Repeat("x", 60_000)}
	tick := time.NewTicker(time.Second / 50)
	defer tick.Stop()
	for ctx.Err() == nil {
		w, err := s.openLine(ctx, (&net.Dialer{}).DialContext, token)
		if err != nil {
			if ctx.Err() == nil {
				s.t.Errorf("an abuser cannot connect: %v", err)
			}
			return
		}
		w.reading.Go(w.conn.ReadLoop)
		for ctx.Err() == nil && w.send(frame) {
			<-tick.C
		}
		w.close()
	}
}

// files returns a form of n files.
func (s *capped) files(n int, content []byte) form {
	var body bytes.Buffer
	w := multipart.NewWriter(&body)
	for i := range n {
		part, _ := w.CreateFormFile("file", fmt.Sprint(i, ".txt")) // writing to a Buffer cannot fail
		_, _ = part.Write(content)
	}
	_ = w.Close()
	return form{w.FormDataContentType(), body.Bytes()}
}

// mentionVictim posts mentions with 20 attachments each, 4 MB in all.
func (s *capped) mentionVictim() {
	token := s.as("mentioner", cappedHall)
	var victim struct{ Username string }
	if _, err := s.call(s.as(cappedVictim), "GET", "/me", nil, &victim); err != nil {
		s.t.Fatal(err)
	}
	s.times(cappedMentions, func(int) {
		var uploaded struct{ Files []struct{ ID string } }
		if _, err := s.call(token, "POST", "/files", s.files(20, []byte("x")), &uploaded); err != nil {
			s.t.Error(err)
		}
		var attachments []fields
		for _, f := range uploaded.Files {
			attachments = append(attachments, fields{"id": f.ID, "description": strings.Repeat("🍵", 1000)})
		}
		s.must(token, "POST", "/rooms/"+cappedHall+"/messages", fields{"body": "@" + victim.Username, "attachments": attachments})
	})
}

// addVictimToRooms tries to use up the victim's 5,000 rooms.
func (s *capped) addVictimToRooms() {
	token, victim := s.as("recruiter"), s.must(s.as(cappedVictim), "GET", "/me", nil)
	s.forced = make([]string, 5000)
	s.times(len(s.forced), func(i int) {
		s.forced[i] = "/rooms/" + s.must(token, "POST", "/rooms", fields{"name": fmt.Sprint("forced-", i), "data": strings.Repeat("x", 3000)}) + "/members/" + victim
		if status, err := s.call(token, "PUT", s.forced[i], fields{"role": "member"}, nil); err != nil && status != http.StatusForbidden {
			s.t.Error(err)
		}
	})
}

// repeat makes a request 20 times a second. It checks that at most so many succeed, and that the others get a status.
func (s *capped) repeat(ctx context.Context, what string, most, refusal int, request func(i int) (int, error)) {
	succeeded := 0
	for i := 0; i == 0 || pause(ctx, time.Second/20); i++ {
		switch status, err := request(i); {
		case err == nil:
			succeeded++
		case status != refusal && status != http.StatusTooManyRequests:
			s.t.Errorf("%s: %v", what, err)
			return
		}
	}
	if s.t.Logf("%s succeeded %d times", what, succeeded); succeeded == 0 || succeeded > most {
		s.t.Errorf("%s may succeed 1 to %d times", what, most)
	}
}

func (s *capped) keepAddingVictim(ctx context.Context) {
	token := s.as("recruiter")
	s.repeat(ctx, "adding the victim to a room", 250, http.StatusForbidden, func(i int) (int, error) {
		return s.call(token, "PUT", s.forced[i%len(s.forced)], fields{"role": "member"}, nil)
	})
}

// toggleSlowMode tries to fill the audit log. A member has 100 changes of rules a day.
func (s *capped) toggleSlowMode(ctx context.Context) {
	token := s.as("toggler")
	room := s.must(token, "POST", "/rooms", fields{"name": "toggled"})
	s.repeat(ctx, "toggling slow mode", 101+int(100*soakDuration.Hours()/24), http.StatusConflict, func(i int) (int, error) {
		return s.call(token, "PATCH", "/rooms/"+room+"/rules", fields{"slow_mode_s": 1 + i%2}, nil)
	})
}

func (s *capped) uploadWithoutPosting(ctx context.Context) {
	const size = 192 << 10 // net/http reads a refused body of this size, so that the client sees the status
	token := s.as("uploader")
	s.repeat(ctx, "uploading without posting", cappedQuota/size, http.StatusRequestEntityTooLarge, func(i int) (int, error) {
		return s.call(token, "POST", "/files", s.files(1, fmt.Appendf(nil, "%*d", size, i)), nil)
	})
}

// line is a WebSocket that has sent hello, and reads only when it is asked to.
type line struct {
	gws.BuiltinEventHandler
	conn    *gws.Conn
	reading sync.WaitGroup
	frames  chan []byte // ready, acks and errors; nil: they are dropped
}

func (s *capped) openLine(ctx context.Context, dial func(context.Context, string, string) (net.Conn, error), token string) (*line, error) {
	conn, err := dial(ctx, "tcp", s.addr)
	if err != nil {
		return nil, err
	}
	w := &line{}
	if w.conn, _, err = gws.NewClientFromConn(w, &gws.ClientOption{Addr: "ws://" + s.addr + "/api/v1/ws", HandshakeTimeout: time.Minute}, conn); err != nil {
		return nil, err
	}
	w.send(fields{"type": "hello", "token": token})
	return w, nil
}

func (w *line) send(f fields) bool {
	frame, err := json.Marshal(f)
	return err == nil && w.conn.WriteMessage(gws.OpcodeText, frame) == nil
}

func (w *line) close() {
	_ = w.conn.NetConn().Close()
	w.reading.Wait()
}

// OnMessage implements gws.Event.
func (w *line) OnMessage(_ *gws.Conn, m *gws.Message) {
	defer m.Close()
	for _, kind := range []string{"ready", "ack", "error"} {
		if w.frames != nil && bytes.HasPrefix(m.Bytes(), []byte(`{"type":"`+kind)) {
			w.frames <- bytes.Clone(m.Bytes())
		}
	}
}

// await decodes the next response, which must be of a type.
func (w *line) await(kind string, into any) error {
	if w.frames == nil {
		w.frames = make(chan []byte, 8) // more than the one response that is awaited
		w.reading.Go(func() { w.conn.ReadLoop(); close(w.frames) })
	}
	select {
	case frame, open := <-w.frames:
		if !open || !bytes.HasPrefix(frame, []byte(`{"type":"`+kind)) {
			return fmt.Errorf("want %s, got %.300q, and the connection is open: %v", kind, frame, open)
		}
		if into == nil {
			return nil
		}
		return json.Unmarshal(frame, into)
	case <-time.After(neighbourTimeout):
		return fmt.Errorf("no %s in time", kind)
	}
}
