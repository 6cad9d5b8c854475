package realtime

import (
	"context"
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/engine/api"
	"github.com/klatch-chat/klatch/engine/client"
	"github.com/klatch-chat/klatch/engine/internal/inflight"
)

// jamReads queues minutes of other users' reads, which never end. Those that still wait leave with ctx.
func (n *node) jamReads(ctx context.Context) *engine.ReadQueue {
	q := engine.ReadQueueOf(n.engine, false)
	for i := range 4000 {
		go func() { _, _, _ = q.Enter(ctx, engine.ID{byte(i), byte(i >> 8)}, time.Now().Add(time.Hour)) }()
	}
	synctest.Wait()
	return q
}

func TestAScreenWaitsLessThanAProgram(t *testing.T) {
	for want, frame := range map[time.Duration]fields{
		3 * time.Second:  {"type": typeGet, "paths": []string{"/me"}, "interactive": true},
		inflight.Timeout: {"type": typeActivity},
	} {
		synctest.Test(t, func(t *testing.T) {
			n := newPatientNode(t)
			n.serveAPI(api.Config{})
			c := n.raw(client.JSON)
			c.send(fields{"type": "hello", "token": n.register("ann").token, "watch": fields{}})
			c.next("ready")
			synctest.Wait()
			n.jamReads(t.Context())
			start := time.Now()
			refusal := c.call(1, frame)
			problem := refusal
			if list, ok := refusal["responses"].([]any); ok {
				refusal = list[0].(fields)
				problem = refusal["body"].(fields)
			}
			if problem["code"] != "unavailable" || refusal["retry_after_ms"] == nil || time.Since(start) != want {
				t.Errorf("after %v, want %v: %v", time.Since(start), want, refusal)
			}
		})
	}
}

func TestAReadLeavesTheQueueWithItsClient(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newPatientNode(t)
		conn := n.unread(fields{"type": "hello", "token": n.register("ann").token, "watch": fields{}})
		go conn.ReadLoop()
		synctest.Wait()
		others, leave := context.WithCancel(t.Context())
		q := n.jamReads(others)
		err := conn.WriteString(`{"type":"activity","ref":1}`)
		leave()
		if synctest.Wait(); err != nil || !q.Busy() {
			t.Fatalf("the read does not wait: %v", err)
		}
		_ = conn.NetConn().Close()
		if synctest.Wait(); q.Busy() {
			t.Error("the read still waits")
		}
	})
}

func TestCancelEndsOnlyItsOwnGet(t *testing.T) {
	// One waits for its turn, and one for a write that never comes.
	for _, ahead := range []uint64{0, 100} {
		synctest.Test(t, func(t *testing.T) {
			n := newPatientNode(t)
			n.serveAPI(api.Config{})
			c := n.raw(client.JSON)
			c.send(fields{"type": "hello", "token": n.register("ann").token, "watch": fields{}})
			c.next("ready")
			synctest.Wait()
			n.jamReads(t.Context())
			at, own := n.engine.Position(), n.engine.Writer()
			start := time.Now()
			c.send(fields{"type": typeGet, "ref": 1, "paths": []string{"/me"}, "position": at.With(own, at.Seq(own)+ahead).Cursor()})
			c.send(fields{"type": typeGet, "ref": 2, "paths": []string{"/me", "/rooms"}, "position": at.With(own, at.Seq(own)+100).Cursor()})
			c.send(fields{"type": typeCancel, "paths": []string{"/me"}})
			for i, waits := range []bool{false, true} {
				responses := c.next("ack")["responses"].([]any)
				if len(responses) != i+1 || fmt.Sprint(responses[0].(fields)["status"]) != "503" || (time.Since(start) > 0) != waits {
					t.Errorf("ack %d after %v: %v", i+1, time.Since(start), responses)
				}
			}
		})
	}
}
