package cluster

import (
	"bytes"
	"testing"

	"github.com/klatch-chat/klatch/engine"
)

// A peer that returns after an erasure must not receive the erased text from memory.
func TestTailForgetsAtAnErasure(t *testing.T) {
	var recent tail
	recent.add([]*engine.Event{
		{Seq: 1, Payload: &engine.Posted{}, Data: []byte("secret")},
		{Seq: 2, Payload: &engine.RecordSet{Type: "message.pin"}},
	})
	if frame, _, _, _ := recent.appendTo(nil, 1, eventsFrame); !bytes.Contains(frame, []byte("secret")) {
		t.Fatalf("before the erasure the tail has %q", frame)
	}
	recent.add([]*engine.Event{{Seq: 3, Payload: &engine.RecordSet{Type: engine.RecordErasure + "node"}}, {Seq: 4}})
	if frame, _, _, ok := recent.appendTo(nil, 1, eventsFrame); ok {
		t.Errorf("after the erasure the tail has %q", frame)
	}
	if _, last, n, _ := recent.appendTo(nil, 3, eventsFrame); last != 4 || n != 2 {
		t.Errorf("%d later events, up to %d", n, last)
	}
}
