package nemesis

import (
	"context"
	"fmt"
	"net/http"
	"strings"
	"time"

	"github.com/klatch-chat/klatch/engine/client"
	"github.com/klatch-chat/klatch/internal/lib/retry"
)

const (
	repliesRoom  = "key:replies"
	replyParts   = 6
	replyPause   = 100 * time.Millisecond
	abandonEvery = 8 // replies
	repliers     = 9 // accounts, each of which may have four open streams

	// openAtMost is how long an abandoned stream may stay open. Its timeout of a minute starts again
	// on a node that restarts.
	openAtMost = 5 * time.Minute
)

// replier is a bot that streams replies. It sends each request to a random node, and abandons or takes over some
// replies. In the end each must be finished with its whole text, or interrupted with a prefix of it.
type replier struct {
	shop
	started  []time.Time    // by the number of the reply, which is its nonce
	finished map[int]string // the IDs of those that were acknowledged on more than one node
}

func replyText(n, parts int) (text string) {
	for i := range parts {
		text += fmt.Sprintf("%d·%d ", n, i)
	}
	return text
}

func replierOf(n int) string { return fmt.Sprint("replier", n%repliers) }

// send sends a request as the author of a reply.
func (r *replier) send(ctx context.Context, n int, method, path string, body, out any) (answer, error) {
	return r.call(ctx, replierOf(n), []string{repliesRoom}, roomRequest(method, repliesRoom, "/messages"+path, body), out)
}

func (r *replier) work(ctx context.Context) {
	r.finished = map[int]string{}
	for n := 0; ctx.Err() == nil; n++ {
		r.started = append(r.started, time.Now())
		r.reply(ctx, n)
		retry.Sleep(ctx, replyPause)
	}
}

func (r *replier) reply(ctx context.Context, n int) {
	var m struct{ ID string }
	if n%takeOverEvery == 1 {
		if m.ID = r.takeOver(ctx, n); m.ID == "" {
			return
		}
	}
	for attempt := 0; m.ID == ""; attempt++ {
		if attempt == postAttempts {
			return
		}
		_, _ = r.send(ctx, n, http.MethodPost, "", map[string]any{"body": "", "nonce": fmt.Sprint(n), "stream": true}, &m)
	}
	sent := "" // what a node has acknowledged; after an error the next append repeats everything
	for i := 1; i <= replyParts; i++ {
		text := replyText(n, i)
		_, err := r.send(ctx, n, http.MethodPost, "/"+m.ID+"/append", map[string]any{"text": text[len(sent):], "offset": len(sent)}, nil)
		if sent = text; err != nil {
			sent = ""
		}
		retry.Sleep(ctx, replyPause)
	}
	if n%abandonEvery == 0 {
		return
	}
	end := map[string]any{"offset": len(sent), "data": n}
	if sent == "" {
		end["body"] = replyText(n, replyParts)
	}
	if a, err := r.send(ctx, n, http.MethodPost, "/"+m.ID+"/finish", end, nil); err == nil && a.durability != "local" {
		r.finished[n] = m.ID
	}
}

// settle checks the replies once all nodes agree, and finishes the open ones, so that none ends later.
func (r *replier) settle(ctx context.Context) error {
	all, err := allMessages[client.Message](func(query string, page any) (answer, error) {
		return r.send(ctx, 0, http.MethodGet, query, nil, page)
	})
	if err != nil {
		return err
	}
	for _, m := range all {
		if err := r.check(ctx, m); err != nil {
			return err
		}
	}
	for n, id := range r.finished {
		r.wrong("reply %d was finished as %s, and is gone", n, id)
	}
	return nil
}

func (r *replier) check(ctx context.Context, m client.Message) (err error) {
	var n int
	if _, err := fmt.Sscan(m.Nonce, &n); err != nil || n >= len(r.started) {
		r.wrong("nobody streamed %+v", m)
		return nil
	}
	text, acknowledged := replyText(n, replyParts), r.finished[n] != ""
	delete(r.finished, n)
	switch {
	case m.Stream == "finished" && m.Body == text && m.Data == float64(n):
		r.rec.h.streamed++
	case m.Stream == "interrupted" && !acknowledged && strings.HasPrefix(text, strings.TrimSuffix(m.Body, "…")):
		r.rec.h.interrupted++
	case m.Stream == "open" && !acknowledged && time.Since(r.started[n]) < openAtMost:
		_, err = r.send(ctx, n, http.MethodPost, "/"+m.ID+"/finish", map[string]any{"body": text}, nil)
	default:
		r.wrong("reply %d is %s with %q and the data %v; its end was acknowledged: %v", n, m.Stream, m.Body, m.Data, acknowledged)
	}
	return err
}

func (r *replier) wrong(format string, args ...any) {
	r.rec.h.badStreams = append(r.rec.h.badStreams, fmt.Sprintf(format, args...))
}
