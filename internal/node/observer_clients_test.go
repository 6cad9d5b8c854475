package node

import (
	"bufio"
	"bytes"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"net"
	"net/http"
	"sync"
	"time"

	"github.com/klatch-chat/klatch/internal/testenv/nodetest"
)

// observedSocket is a session of klatch's own protocol or of Socket.IO. It judges every frame that it reads.
type observedSocket struct {
	nodetest.RawClient
	history  *observedHistory
	user     *observedUser
	socketIO bool
	watching bool
	resuming bool
	ref      int
	pid      string
	cursors  []string
	activity map[string]int // notices, by thread
}

func (s *observedSocket) protocol() string {
	if s.socketIO {
		return "Socket.IO"
	}
	if s.watching {
		return "watcher"
	}
	return "WebSocket"
}

// dial opens a WebSocket.
func (h *observedHistory) dial(node int, u *observedUser, socketIO bool) *observedSocket {
	address, path := h.nodes[node].public.Addr().String(), "/api/v1/ws"
	if socketIO {
		path = "/socket.io/?EIO=4&transport=websocket"
	}
	conn, err := net.Dial("tcp", address)
	if err != nil {
		h.t.Fatal(err)
	}
	_ = conn.(*net.TCPConn).SetLinger(0) // long runs would use up the ports
	_ = conn.SetDeadline(time.Now().Add(2 * time.Minute))
	s := &observedSocket{
		RawClient: nodetest.RawClient{T: h.t, Conn: conn, In: bufio.NewReader(conn)},
		history:   h, user: u, socketIO: socketIO, activity: map[string]int{},
	}
	fmt.Fprintf(conn, "GET %s HTTP/1.1\r\nHost: %s\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n"+
		"Sec-WebSocket-Version: 13\r\nSec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==\r\n\r\n", path, address)
	if resp, err := http.ReadResponse(s.In, nil); err != nil || resp.StatusCode != http.StatusSwitchingProtocols {
		h.t.Fatal("the handshake failed:", resp, err)
	}
	return s
}

// connect opens a session on any node, and reads until it is live. With an earlier session it resumes.
func (h *observedHistory) connect(u *observedUser, socketIO bool, earlier *observedSocket, cursor string) *observedSocket {
	s := h.dial(h.anyNode(), u, socketIO)
	s.resuming = earlier != nil
	if socketIO {
		auth := object{"token": u.token}
		if earlier != nil {
			auth["pid"], auth["offset"] = earlier.pid, cursor
		}
		s.Read() // Engine.IO's open packet
		s.send("40", auth)
		s.pid = parseObject(bytes.TrimPrefix(s.Read(), []byte("40"))).text("pid")
	} else {
		s.send("", object{"type": "hello", "token": u.token, "cursor": cursor})
	}
	s.call("presence", object{"status": "online"}) // waits for the end of the replay
	s.resuming = false
	return s
}

func (s *observedSocket) close() { s.Conn.Close() }

// send writes a text frame with a mask of zeros.
func (s *observedSocket) send(prefix string, value any) {
	text, _ := json.Marshal(value)
	text = append([]byte(prefix), text...)
	header := []byte{0x81, 0x80 | byte(len(text))}
	if len(text) >= 126 {
		header = binary.BigEndian.AppendUint16([]byte{0x81, 0x80 | 126}, uint16(len(text)))
	}
	if _, err := s.Conn.Write(append(append(header, 0, 0, 0, 0), text...)); err != nil {
		s.T.Fatal(err)
	}
}

// call is exchange, and judges the response.
func (s *observedSocket) call(name string, fields object) (response []byte) {
	response = s.exchange(name, fields)
	s.history.judge(sight{reader: s.user, way: s.protocol() + " " + name}, response)
	return response
}

// exchange sends a frame, and reads up to its response.
func (s *observedSocket) exchange(name string, fields object) (response []byte) {
	s.ref++
	frame := object{}
	maps.Copy(frame, fields)
	if s.socketIO {
		s.send(fmt.Sprint("42", s.ref), []any{name, frame})
	} else {
		frame["type"], frame["ref"] = name, s.ref
		s.send("", frame)
	}
	for {
		text, isResponse := s.next()
		if isResponse {
			return text
		}
		s.judgeEvent(text)
	}
}

// next returns the object of the next frame, and keeps its cursor.
func (s *observedSocket) next() (text []byte, isResponse bool) {
	opcode, text := s.ReadFrame()
	switch {
	case opcode == 8:
		s.history.violation(sight{reader: s.user, way: s.protocol()}, text, "the node closed the session")
	case !s.socketIO:
		o := parseObject(text)
		if cursor := o.text("cursor"); cursor != "" {
			s.cursors = append(s.cursors, cursor)
		}
		return text, o.number("ref") == s.ref
	case string(text) == "2":
		s.send("", 3)
	}
	var arguments []json.RawMessage
	_ = json.Unmarshal(bytes.TrimLeft(text, "0123456789"), &arguments)
	if bytes.HasPrefix(text, []byte("43")) {
		return arguments[0], true
	}
	if len(arguments) == 3 {
		s.cursors = append(s.cursors, string(bytes.Trim(arguments[2], `"`)))
	}
	if len(arguments) >= 2 {
		text = arguments[1]
	}
	return text, false
}

func (s *observedSocket) judgeEvent(text []byte) {
	h, o := s.history, parseObject(text)
	v := sight{reader: s.user, way: s.protocol(), live: !s.resuming}
	if s.resuming {
		v.way += " resume"
	}
	switch o.text("type") {
	case "reset":
		h.violation(v, text, "the session did not resume")
	case "user_updated": // a timer reads the name and then sends it, so any number of steps may lie between
		return
	case "activity_changed":
		if s.activity[o.text("id")]++; s.activity[o.text("id")] > s.user.replies[o.text("id")] {
			h.violation(v, text, "a notice of a blocked user's reply")
		}
	}
	h.judge(v, text)
	if s.watching {
		h.judgeWatched(v, text)
	}
	for _, r := range h.rooms {
		if only := s.user.only; only != nil && r != only && bytes.Contains(text, []byte(r.id)) {
			h.violation(v, text, "a frame of a room outside the token's scope")
		}
	}
}

const publicHook, privateHook = "/hook/public", "/hook/private"

// heldReceiver receives webhooks and pushes. While it holds a request, its sender builds up a backlog: each
// path has one request at a time, or privateHook one for each room. So the requests after the held one are built after release.
type heldReceiver struct {
	push http.Handler

	mu       sync.Mutex
	released chan struct{} // nil: not holding
	begun    map[string]bool
	bodies   map[string][][]byte
}

func (r *heldReceiver) hold() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.released, r.begun, r.bodies = make(chan struct{}), map[string]bool{}, map[string][][]byte{}
}

func (r *heldReceiver) release() {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.released != nil {
		close(r.released)
		r.released = nil
	}
}

// take returns the requests to a path that were built after release.
func (r *heldReceiver) take(path string) [][]byte {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.bodies[path]
}

// ServeHTTP implements http.Handler.
func (r *heldReceiver) ServeHTTP(w http.ResponseWriter, request *http.Request) {
	body, _ := io.ReadAll(request.Body)
	path, queue := request.URL.Path, request.URL.Path
	if path == privateHook {
		queue += parseObject(body).child("data").child("room").text("id")
	}
	r.mu.Lock()
	released := r.released
	if r.begun != nil {
		if r.begun[queue] && released == nil { // the first one may have been on its way at release
			r.bodies[path] = append(r.bodies[path], body)
		}
		r.begun[queue] = true
	}
	r.mu.Unlock()
	if released != nil {
		<-released
	}
	if path != publicHook && path != privateHook {
		request.Body = io.NopCloser(bytes.NewReader(body))
		r.push.ServeHTTP(w, request)
	}
}
