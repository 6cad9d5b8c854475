package nemesis

import (
	"context"
	"fmt"
	"net/http"
	"time"

	"github.com/klatch-chat/klatch/engine/client"
	"github.com/klatch-chat/klatch/internal/lib/retry"
)

const (
	takeOverEvery = 4               // replies
	takeOverTime  = 5 * time.Second // a node that is silent for three seconds loses its writers
)

// takeOver has a writer die in the middle of a reply, and another one repeat its nonce on random nodes. It returns
// the reply's ID, or "" if a fault has prevented that. Such a reply counts as abandoned.
func (r *replier) takeOver(ctx context.Context, n int) string {
	ctx, cancel := context.WithTimeout(ctx, takeOverTime)
	defer cancel()
	first, err := r.writeHalf(ctx, n)
	if err != nil {
		return ""
	}
	again := roomRequest(http.MethodPost, repliesRoom, "/messages", map[string]any{"body": "", "nonce": fmt.Sprint(n), "stream": true, "writer": "successor"})
	again.after = first.Position // a node without the first start would store a second one
	var m struct{ ID string }
	for ; m.ID == "" && ctx.Err() == nil; retry.Sleep(ctx, replyPause) {
		_, _ = r.call(ctx, replierOf(n), []string{repliesRoom}, again, &m)
	}
	if m.ID != first.ID { // a reconnect may have stored the first start twice
		return ""
	}
	r.rec.h.takenOver++
	return m.ID
}

// writeHalf starts a reply on a WebSocket, and closes that without finishing.
func (r *replier) writeHalf(ctx context.Context, n int) (*client.Stream, error) {
	token, err := r.token(replierOf(n), []string{repliesRoom})
	if err != nil {
		return nil, err
	}
	c, err := client.Dial(ctx, client.Config{URL: "http://klatch", Token: token, Dialer: (&balancer{fleet: r.fleet}).dial, OnEvent: func(client.Event) {}})
	if err != nil {
		return nil, err
	}
	defer c.Close()
	s, err := c.Stream(ctx, client.Post{Room: repliesRoom, Nonce: fmt.Sprint(n)})
	if err != nil {
		return nil, err
	}
	return s, s.Append(ctx, replyText(n, replyParts/2))
}
