// Package bottest gives a bot what the examples of the operations of package interactions need.
package bottest

import (
	"encoding/json"
	"slices"
	"testing"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
	"github.com/klatch-chat/klatch/internal/features/interactions"
)

// Serve gives a bot the command "status", and answers its interactions until the test ends. It posts a message
// with the button "yes" to a room of the bot, and returns that.
func Serve(t testing.TB, e *engine.Engine, bot, room engine.ID) (message engine.ID) {
	t.Helper()
	who := &engine.Identity{User: bot}
	var l *interactions.Listener
	l = interactions.Listen(e, who, func(n *interactions.InteractionNotice) bool { return l.Answer(n.ID, "done", false) == nil })
	t.Cleanup(l.Close)
	all := interactions.Feature.Operations
	set := all[slices.IndexFunc(all, func(op feature.Operation) bool { return op.ID == "setCommands" })]
	_, err1 := set.Run(t.Context(), &feature.Call{Engine: e, Who: who}, func(in any) error { return json.Unmarshal([]byte(set.Example), in) })
	m, _, err2 := e.Post(t.Context(), who, engine.NewMessage{Room: room, Body: "Tea?", Data: `{"klatch":{"buttons":[{"label":"Yes","value":"yes"}]}}`})
	if err := engine.FirstError(err1, err2); err != nil {
		t.Fatal(err)
	}
	return m.ID
}
