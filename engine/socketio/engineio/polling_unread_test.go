package engineio

import (
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/klatch-chat/klatch/engine/socket"
)

// watchedWriter calls a function while the response is written.
type watchedWriter struct {
	*httptest.ResponseRecorder
	writing func()
}

func (w watchedWriter) Write(b []byte) (int, error) {
	w.writing()
	return w.ResponseRecorder.Write(b)
}

// A poll empties the queue, but its response uses memory until the client has read it.
func TestUnreadPollCountsAsQueued(t *testing.T) {
	s := &Session{server: &Server{config: Config{QueueBytes: 1 << 20}}, protocol: 4}
	large := socket.TextFrame([]byte("4" + strings.Repeat("x", 3<<20)))
	s.Send(large)
	s.Send(socket.TextFrame([]byte("4an event, which does not end the session")))
	during := 0
	s.servePoll(watchedWriter{httptest.NewRecorder(), func() { during = s.Queued() }}, httptest.NewRequest("GET", "/", nil))
	if during < len(large) || s.Queued() != 0 {
		t.Errorf("%d bytes are queued during the response, and %d after it", during, s.Queued())
	}
}
