// Package calltest gives an engine what the operations of package calls need.
package calltest

import (
	"net/http"
	"testing"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
	"github.com/klatch-chat/klatch/internal/features/calls"
	"github.com/klatch-chat/klatch/internal/testenv/fakelivekit"
	"github.com/klatch-chat/klatch/internal/testenv/pipenet"
)

// Start starts meeting links, and calls on a fake LiveKit in memory. The node does not poll, so it writes
// nothing by itself. Call stop before the engine closes.
func Start(t testing.TB, e *engine.Engine) (stop func() error) {
	t.Helper()
	listener, server := pipenet.Listen(), &http.Server{Handler: &fakelivekit.Server{}}
	go func() { _ = server.Serve(listener) }() // until stop
	config := calls.Config{URL: "http://livekit.test", Secret: fakelivekit.Secret, Dial: listener.DialContext, Ticks: make(chan time.Time)}
	stopCalls, err1 := calls.Feature.Start(e, feature.Settings{config})
	stopMeetings, err2 := calls.Feature.Start(e, feature.Settings{calls.Config{MeetingURL: "https://meet.example.org/{id}"}})
	if err := engine.FirstError(err1, err2); err != nil {
		t.Fatal(err)
	}
	return func() error { return engine.FirstError(stopMeetings(), stopCalls(), server.Close()) }
}

// Open stores that a room has a call.
func Open(t testing.TB, e *engine.Engine, room engine.ID) {
	t.Helper()
	open, call := engine.RecordType[map[string]engine.ID]{Name: "call.open"}, map[string]engine.ID{"id": e.TokenID()}
	if _, err := e.Update(t.Context(), func(u *engine.Update) error { return open.Set(u, engine.OfServer, room.String(), call) }); err != nil {
		t.Fatal(err)
	}
}
