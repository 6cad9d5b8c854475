package enginetest

import (
	"testing"

	"github.com/klatch-chat/klatch/engine"
)

// EndRevokedStreams ends those of some messages' streams whose authors may no longer post. The engine would do
// that a moment later, which is in the middle of a test's next step.
func EndRevokedStreams(t testing.TB, e *engine.Engine, messages ...engine.ID) {
	t.Helper()
	for _, id := range messages {
		m, err := e.AnyMessage(id)
		if err != nil || m.Stream == "" {
			continue
		}
		if _, err := e.Authorize(&engine.Identity{User: m.User}, m.Room, engine.RightPost); err == nil && e.CheckAccount(m.User) == nil {
			continue
		}
		// The empty write waits until an end that the engine has stored is published.
		err = e.InterruptStream(id)
		if _, failed := e.Write(t.Context(), func(*engine.Batch) error { return nil }); err != nil || failed != nil {
			t.Fatal(err, failed)
		}
	}
}
