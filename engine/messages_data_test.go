package engine_test

import (
	"strings"
	"testing"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/testenv/enginetest"
)

// TestMessageData: what an app attaches to a message stays with it through edits, counts for
// its nonce, and goes with its deletion.
func TestMessageData(t *testing.T) {
	t.Parallel()
	n := openNode(t)
	ann := n.AddUser("ann")
	room := n.AddRoom("lobby", ann)
	post := func(data, nonce string) (engine.Message, error) {
		m, _, err := n.Post(bg, ann, engine.NewMessage{Room: room, Body: "a poll", Nonce: nonce, Data: data})
		return m, err
	}
	for data, want := range map[string]string{
		"": "", " null ": "", "0": "0", `"é<"`: `"é<"`, "{ \"a\": [1, 2.50] }\n": `{"a":[1,2.50]}`,
		strings.Repeat("[", 16) + strings.Repeat("]", 16): strings.Repeat("[", 16) + strings.Repeat("]", 16),
	} {
		m, err := post(data, "")
		if err != nil || string(m.Data) != want {
			t.Errorf("%s: %s, %v", data, m.Data, err)
		}
		if m, err = n.Message(ann, room, m.ID); err != nil || string(m.Data) != want {
			t.Errorf("%s is read as %s, %v", data, m.Data, err)
		}
	}
	for data, code := range map[string]engine.Code{
		"{": engine.CodeInvalidField, "1 2": engine.CodeInvalidField, "\"\xff\"": engine.CodeInvalidField, "1e999": engine.CodeInvalidField,
		strings.Repeat("[", 17) + strings.Repeat("]", 17): engine.CodeInvalidField,
		`"` + strings.Repeat("x", 4096) + `"`:             engine.CodeTooLarge,
	} {
		_, err := post(data, "")
		enginetest.Refusal(t, err, code)
	}

	first, err := post(`{"a": 1}`, "once")
	if err != nil {
		t.Fatal(err)
	}
	if again, err := post(`{"a":1}`, "once"); err != nil || again.ID != first.ID {
		t.Errorf("repeated: %v, %v", again, err)
	}
	_, err = post(`{"a":2}`, "once")
	enginetest.Refusal(t, err, engine.CodeConflict)
	if m, _, err := n.Edit(bg, ann, room, first.ID, "edited"); err != nil || string(m.Data) != `{"a":1}` {
		t.Errorf("edited: %+v, %v", m, err)
	}
	if _, err := n.Delete(bg, ann, room, first.ID); err != nil {
		t.Fatal(err)
	}
	if m, err := n.Message(ann, room, first.ID); err != nil || m.Data != nil {
		t.Errorf("deleted: %+v, %v", m, err)
	}
}
