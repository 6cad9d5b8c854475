package realtime

import (
	"context"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/engine/client"
	"github.com/klatch-chat/klatch/internal/lib/ratelimit"
	"github.com/klatch-chat/klatch/internal/testenv/pipenet"
)

// A stream of the Go client continues after its node has lost the text, under the default rate limit.
func TestStreamOverARestart(t *testing.T) {
	t.Parallel()
	formats(t, func(t *testing.T, f client.Format) {
		n := newNode(t, nodeConfig{engine: engine.Config{UserRate: ratelimit.Rate{PerSecond: 20, Burst: 40}}})
		ann := n.register("ann")
		n.room("lobby", ann)
		c, ctx := n.dial(ann, f, ""), testContext(t)
		s, err := c.Stream(ctx, client.Post{Room: "lobby"})
		noError(t, err)
		for i := range 200 {
			if i == 100 {
				n.restart()
			}
			noError(t, s.Append(ctx, "é "))
		}
		_, err = s.Finish(ctx)
		noError(t, err)
		var m client.Message
		if c.next(t, client.TypeMessageEdited, 1).decode(t, &m); m.Body != strings.Repeat("é ", 200) || m.Stream != "finished" {
			t.Errorf("finished as %+v", m)
		}
	})
}

func TestStreamOfSingleBytes(t *testing.T) {
	t.Parallel()
	formats(t, func(t *testing.T, f client.Format) {
		const text = "é€😀!"
		n := newNode(t, nodeConfig{})
		ann := n.register("ann")
		n.room("lobby", ann)
		c, ctx := n.dial(ann, f, ""), testContext(t)
		s, err := c.Stream(ctx, client.Post{Room: "lobby"})
		noError(t, err)
		for i := range len(text) {
			noError(t, s.Append(ctx, text[i:i+1]))
		}
		id, err := engine.ParseID(s.ID)
		noError(t, err)
		_, err = n.engine.Append(ctx, ann.who, engine.ID{}, id, text, new(0)) // fails if the node has other text
		noError(t, err)
	})
}

// 500 tokens at 50 a second cost a reader at most 40 KB, and the store at most 10 KB. The clock is
// that of synctest: on a slow machine fewer tokens would share a delta.
func TestCostOfAStream(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		n := newNode(t, nodeConfig{pipes: pipenet.Listen()})
		ann, bob := n.register("ann"), n.register("bob")
		n.room("lobby", ann, bob)
		writer, reader := n.raw(client.JSON), &frameCounter{}
		writer.hello(ann, "")
		session, err := n.engine.Connect(t.Context(), bob.who, reader, wireJSON, "")
		noError(t, err)
		defer session.Close()
		read, written := reader.bytes.Load(), n.store.Metrics().LogWritten

		id := writer.call(0, fields{"type": "post", "room": "lobby", "body": "", "stream": true})["id"]
		for i := range int64(500) {
			<-time.After(time.Second / 50)
			want(t, writer.call(i+1, fields{"type": "append", "id": id, "text": fmt.Sprintf("%03d ", i)}), fields{"offset": 4 * (i + 1)})
		}
		want(t, writer.call(501, fields{"type": "finish", "id": id}), fields{"type": "ack"})
		read, written = reader.bytes.Load()-read, n.store.Metrics().LogWritten-written
		t.Logf("the reader received %d bytes, and the store wrote %d", read, written)
		if read < 4000 || read > 40_000 || written < 2000 || written > 10_000 {
			t.Fail()
		}
	})
}

// frameCounter is a connection that counts the bytes of its WebSocket frames.
type frameCounter struct{ bytes atomic.Int64 }

func (c *frameCounter) Send(frame []byte)              { c.bytes.Add(int64(len(frame))) }
func (c *frameCounter) Drained(context.Context) error  { return nil }
func (c *frameCounter) Close(engine.CloseCode, string) {}
