package calls_test

import (
	"io"
	"net/http"
	"regexp"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/golang-jwt/jwt/v5"

	"github.com/klatch-chat/klatch/internal/feature"
	"github.com/klatch-chat/klatch/internal/features/calls"
	"github.com/klatch-chat/klatch/internal/testenv/fakelivekit"
)

// browse sends a GET with a session's cookie. With an origin, it asks for a WebSocket.
func (w *world) browse(who person, path, origin string) (status int, body string) {
	r, err := http.NewRequest(http.MethodGet, "http://chat.test"+path, nil)
	w.Must(err)
	if origin != "" {
		r.Header = http.Header{"Origin": {origin}, "Connection": {"keep-alive, Upgrade"}, "Upgrade": {"websocket"}}
	}
	r.AddCookie(&http.Cookie{Name: "klatch_session", Value: who.token})
	w.last.Store(nil)
	response, err := w.transport.RoundTrip(r)
	w.Must(err)
	defer response.Body.Close()
	if response.StatusCode == http.StatusSwitchingProtocols {
		return response.StatusCode, ""
	}
	text, err := io.ReadAll(response.Body)
	w.Must(err)
	return response.StatusCode, string(text)
}

func TestOnlySignallingReachesLiveKit(t *testing.T) {
	inWorld(t, func(t *testing.T, w *world) {
		const call, own = "/api/v1/rooms/tea/call", "http://chat.test"
		refused := func(who person, path, origin string, want int) string {
			t.Helper()
			status, body := w.browse(who, path, origin)
			if status != want || w.last.Load() != nil {
				t.Errorf("%s from %q: %d %s, want %d; LiveKit received %v", path, origin, status, body, want, w.last.Load())
			}
			return body
		}
		for path := range strings.FieldsSeq("/rtc /rtc/validate /rtc/v1/ /rtc/v1/../../agent /rtc/v1%2f..%2f..%2fagent /twirp/livekit.RoomService/ListRooms /whip/v1 /agent /debug/rooms") {
			refused(w.bob, call+path, own, http.StatusNotFound)
		}
		refused(w.bob, call+"/rtc/v1", "http://other.test", http.StatusForbidden)
		refused(w.bob, call+"/rtc/v1", "", http.StatusForbidden)
		refused(person{}, call+"/rtc/v1", own, http.StatusForbidden)
		refused(w.bob, "/api/v1/admin/calls/test/rtc/v1", own, http.StatusForbidden)
		hidden := refused(w.bob, "/api/v1/rooms/"+w.direct(w.ann, w.cyd.User).String()+"/call/rtc/v1", own, http.StatusForbidden)
		if unknown := refused(w.bob, "/api/v1/rooms/"+w.TokenID().String()+"/call/rtc/v1", own, http.StatusForbidden); hidden != unknown {
			t.Errorf("a private room gives %s, and an unknown one %s", hidden, unknown)
		}
		for path, origin := range map[string]string{"/rtc/v1": own, "/rtc/v1/validate": ""} {
			w.down.Store(false)
			status, body := w.browse(w.bob, call+path+"?access_token=saved&publish=twin&join_request=a%26b%3D&join_request=second", origin)
			r := w.last.Load()
			if status > http.StatusOK || r.RequestURI != path+"?join_request=a%26b%3D" || r.Header.Get("Cookie")+r.Header.Get("Origin") != "" {
				t.Fatalf("%s: %d %s; LiveKit received %+v", path, status, body, r)
			}
			refused(person{}, call+path+"?access_token="+strings.TrimPrefix(r.Header.Get("Authorization"), "Bearer "), origin, http.StatusForbidden)
			w.down.Store(true)
			if status, body := w.browse(w.bob, call+path, origin); status != http.StatusBadGateway || strings.Contains(body, "Bearer") {
				t.Errorf("an error of LiveKit became %d %s", status, body)
			}
		}
	})
}

func TestSockets(t *testing.T) {
	inWorld(t, func(t *testing.T, w *world) {
		open := func(who person) io.ReadWriteCloser {
			conn, err := fakelivekit.Join(t.Context(), w.transport, "http://chat.test", who.token, "tea")
			w.Must(err)
			t.Cleanup(func() { conn.Close() })
			return conn
		}
		echoes := func(conn io.ReadWriter) bool {
			got := make([]byte, 4)
			_, _ = io.WriteString(conn, "ping")
			_, _ = io.ReadFull(conn, got)
			return string(got) == "ping"
		}
		ann, bob := open(w.ann), open(w.bob)
		for range 7 {
			open(w.bob)
		}
		if err := w.tryJoin(w.bob, w.tea); err == nil || !strings.Contains(err.Error(), "429") {
			t.Errorf("the ninth socket: %v", err)
		}
		bob.Close()
		synctest.Wait()
		bob = open(w.bob)
		w.do(w.bob, "POST /logout")
		if w.poll(12); !echoes(ann) || echoes(bob) {
			t.Error("only the socket of the ended session should close")
		}
		if w.restart(); echoes(ann) {
			t.Error("a socket outlives the service")
		}
		w.may(w.ann, "speak")
	})
}

func TestLargeMessageClosesTheSocket(t *testing.T) {
	inWorld(t, func(t *testing.T, w *world) {
		conn, err := fakelivekit.Join(t.Context(), w.transport, "http://chat.test", w.bob.token, "tea")
		w.Must(err)
		defer conn.Close()
		w.Succeeds(conn.Write([]byte{0x82, 0xff, 0, 0, 0, 0, 0, 0x20, 0, 1})) // announces 2 MiB and one byte
		if n, err := conn.Read(make([]byte, 1)); n > 0 || err == nil {
			t.Error("the frame has reached LiveKit")
		}
	})
}

func TestTokenClaims(t *testing.T) {
	inWorld(t, func(t *testing.T, w *world) {
		poll, stop, err := calls.StartStill(w.Engine, calls.Config{URL: "http://livekit.test", Key: "chat", Secret: fakelivekit.Secret, Dial: w.address.DialContext})
		w.Must(err)
		if err := poll(); err == nil || !strings.Contains(err.Error(), "--livekit-key") {
			t.Errorf("with a key that LiveKit lacks: %v", err)
		}
		w.Must(stop())
		claims, now := jwt.MapClaims{}, float64(time.Now().Unix())
		_, _, err = jwt.NewParser().ParseUnverified(strings.TrimPrefix(w.last.Load().Header.Get("Authorization"), "Bearer "), claims)
		if err != nil || claims["iss"] != "chat" || claims["iat"] != now || claims["nbf"] != now {
			t.Errorf("the token has %v, %v", claims, err)
		}
	})
}

func TestMeetingLinks(t *testing.T) {
	inWorld(t, func(t *testing.T, w *world) {
		w.Succeeds(calls.Feature.Start(w.Engine, feature.Settings{calls.Config{MeetingURL: "https://meet.example.org/{id}#lobby"}}))
		first, second := w.do(w.bob, "POST /rooms/tea/meeting"), w.do(w.bob, "POST /rooms/tea/meeting")
		if !regexp.MustCompile(`"https://meet.example.org/[a-z2-7]{26}#lobby"`).Match(first) || string(first) == string(second) {
			t.Errorf("the links are %s and %s", first, second)
		}
	})
}
