// Package fakelivekit is the part of LiveKit's API that klatch uses, for tests and benchmarks. It checks
// tokens, and carries no media.
//
// An upgrade of /rtc/v1 adds an active participant, and then echoes all bytes. As in LiveKit, the participant
// outlives that connection, and a room outlives its participants.
package fakelivekit

import (
	"cmp"
	"context"
	"crypto/rand"
	"crypto/sha1"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"net/http"
	"slices"
	"strings"
	"sync"

	"github.com/golang-jwt/jwt/v5"
)

// Secret is that of the only API key, klatch.
const Secret = "the-secret-of-a-fake-livekit-server"

// Participant has the fields of LiveKit's ParticipantInfo that klatch reads.
type Participant struct {
	SID        string            `json:"sid"`
	Identity   string            `json:"identity"`
	State      string            `json:"state"`
	Metadata   string            `json:"metadata"`
	Permission Permission        `json:"permission"`
	Tracks     []json.RawMessage `json:"tracks"`
}

// Permission is what a participant may do.
type Permission struct {
	CanSubscribe   bool `json:"can_subscribe"`
	CanPublish     bool `json:"can_publish"`
	CanPublishData bool `json:"can_publish_data"`
}

// Room has the participants of a room, by identity.
type Room map[string]*Participant

// Server is an http.Handler. Its zero value has no rooms.
type Server struct {
	Tracks []json.RawMessage // of each new participant

	mu       sync.Mutex
	rooms    map[string]Room
	restarts int
}

// With lets a function read or change each room whose name has a suffix, such as the ID of klatch's room.
func (s *Server) With(suffix string, use func(Room)) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for name, room := range s.rooms {
		if strings.HasSuffix(name, suffix) {
			use(room)
		}
	}
}

// Leave removes a participant from the rooms with a suffix.
func (s *Server) Leave(suffix, identity string) { s.With(suffix, func(r Room) { delete(r, identity) }) }

// Restart forgets all rooms.
func (s *Server) Restart() {
	s.mu.Lock()
	defer s.mu.Unlock()
	clear(s.rooms)
	s.restarts++
}

type claims struct {
	jwt.RegisteredClaims
	Metadata string
	Video    struct {
		Room                                     string
		RoomJoin, RoomList, RoomAdmin            bool
		CanSubscribe, CanPublish, CanPublishData *bool
	}
}

func (s *Server) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	var c claims
	token := cmp.Or(strings.TrimPrefix(r.Header.Get("Authorization"), "Bearer "), r.URL.Query().Get("access_token"))
	_, err := jwt.ParseWithClaims(token, &c, func(*jwt.Token) (any, error) { return []byte(Secret), nil }, jwt.WithIssuer("klatch"), jwt.WithExpirationRequired())
	switch method, isAPI := strings.CutPrefix(r.URL.Path, "/twirp/livekit.RoomService/"); {
	case err != nil || !isAPI && !c.Video.RoomJoin:
		http.Error(w, "invalid token: "+token, http.StatusUnauthorized)
	case isAPI:
		var in request
		_ = json.NewDecoder(r.Body).Decode(&in) // a broken request names no room
		status, body := s.call(method, &c, in)
		w.WriteHeader(status)
		_, _ = w.Write(body)
	case r.URL.Path == "/rtc/v1/validate":
		fmt.Fprint(w, "success")
	case r.URL.Path == "/rtc/v1" && r.Header.Get("Upgrade") == "websocket":
		s.add(&c)
		echo(w, r)
	default:
		http.NotFound(w, r)
	}
}

func (s *Server) add(c *claims) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.rooms == nil {
		s.rooms = map[string]Room{}
	}
	if s.rooms[c.Video.Room] == nil {
		s.rooms[c.Video.Room] = Room{}
	}
	allows := func(p *bool) bool { return p == nil || *p }
	permission := Permission{allows(c.Video.CanSubscribe), allows(c.Video.CanPublish), allows(c.Video.CanPublishData)}
	s.rooms[c.Video.Room][c.Subject] = &Participant{"PA_" + rand.Text()[:12], c.Subject, "ACTIVE", c.Metadata, permission, s.Tracks}
}

func echo(w http.ResponseWriter, r *http.Request) {
	conn, buffered, err := http.NewResponseController(w).Hijack()
	if err != nil {
		return
	}
	defer conn.Close()
	accept := sha1.Sum([]byte(r.Header.Get("Sec-WebSocket-Key") + "258EAFA5-E914-47DA-95CA-C5AB0DC85B11")) // RFC 6455, 4.2.2
	fmt.Fprintf(conn, "HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: websocket\r\nSec-WebSocket-Accept: %s\r\n\r\n",
		base64.StdEncoding.EncodeToString(accept[:]))
	_, _ = io.Copy(conn, buffered)
}

type request struct {
	Room, Identity string
	Permission     Permission
}

func (s *Server) call(method string, c *claims, in request) (status int, body []byte) {
	s.mu.Lock()
	defer s.mu.Unlock()
	out := map[string]any{}
	switch room := s.rooms[in.Room]; {
	case method == "ListRooms" && c.Video.RoomList:
		names := []map[string]string{}
		for name := range s.rooms {
			names = append(names, map[string]string{"name": name, "sid": fmt.Sprint("RM_", s.restarts, name)})
		}
		out["rooms"] = names
	case !c.Video.RoomAdmin || c.Video.Room != in.Room:
		return http.StatusUnauthorized, nil
	case method == "ListParticipants":
		out["participants"] = slices.Collect(maps.Values(room))
	case method == "RemoveParticipant" && room[in.Identity] != nil:
		delete(room, in.Identity)
	case method == "UpdateParticipant" && room[in.Identity] != nil:
		room[in.Identity].Permission = in.Permission
	default:
		return http.StatusNotFound, nil
	}
	body, _ = json.Marshal(out) // the caller reports an empty body
	return http.StatusOK, body
}

// Join takes part in a call as a browser would, through a node. server is the node's URL. The caller closes
// the connection, after which the participant stays.
func Join(ctx context.Context, by http.RoundTripper, server, token, room string) (io.ReadWriteCloser, error) {
	r, err := http.NewRequestWithContext(ctx, http.MethodGet, server+"/api/v1/rooms/"+room+"/call/rtc/v1?join_request=fake", nil)
	if err != nil {
		return nil, err
	}
	r.Header = http.Header{
		"Authorization": {"Bearer " + token}, "Connection": {"Upgrade"}, "Upgrade": {"websocket"},
		"Sec-Websocket-Version": {"13"}, "Sec-Websocket-Key": {base64.StdEncoding.EncodeToString([]byte(rand.Text()[:16]))},
	}
	response, err := by.RoundTrip(r)
	if err != nil {
		return nil, err
	}
	if conn, ok := response.Body.(io.ReadWriteCloser); ok {
		return conn, nil
	}
	defer response.Body.Close()
	text, _ := io.ReadAll(io.LimitReader(response.Body, 1000)) // the status may be all there is
	return nil, fmt.Errorf("join the call: %s: %s", response.Status, text)
}
