package realtime

import (
	"reflect"
	"testing"

	"github.com/klatch-chat/klatch/engine/client"
)

// TestMessageData: what an app attaches to a message in one format arrives in all of them, with
// the message and with its page.
func TestMessageData(t *testing.T) {
	t.Parallel()
	everywhere(t, func(t *testing.T, f client.Format) {
		n := newNode(t)
		ann, bob := n.register("ann"), n.register("bob")
		n.room("lobby", ann, bob)
		r, inCBOR, inJSON := n.raw(f), n.raw(client.CBOR), n.raw(client.JSON)
		r.hello(ann, "")
		inCBOR.hello(bob, "")
		inJSON.hello(bob, "")
		data := fields{"poll": []any{"<tea>", int64(2), 2.5, nil, true}, "type": "poll"}
		r.send(fields{"type": "post", "room": "lobby", "body": "tea?", "data": data})
		for _, reader := range []*raw{r, inCBOR, inJSON} {
			if got := reader.next("message")["data"]; !reflect.DeepEqual(got, data) {
				t.Errorf("%s has %v", reader.format, got)
			}
			page := reader.call(2, fields{"type": "history", "room": "lobby"})["items"].([]any)
			if got := page[0].(fields)["data"]; !reflect.DeepEqual(got, data) {
				t.Errorf("%s has %v in its history", reader.format, got)
			}
		}
	})
}
