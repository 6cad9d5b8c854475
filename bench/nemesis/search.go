package nemesis

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"time"
)

// commonWord starts the body of every post but the marks.
const commonWord = "message"

// keyword is a word in the body of one post, and no prefix of another word.
func keyword(post *Op) string { return fmt.Sprintf("k%dx%dz", post.Client, post.Seq) }

type searchPage struct {
	Items      []struct{ ID string }
	Next       string
	Incomplete bool
}

// search looks for the message that was just posted, edited or deleted.
func (u *user) search(ctx context.Context, w *Op) {
	o := u.begin(search, w.Room)
	defer u.rec.end(o)
	o.Of = w
	a := u.send(ctx, o, request{method: http.MethodGet, path: "/search?q=" + keyword(w.post())})
	var page searchPage
	switch err := json.Unmarshal(a.body, &page); {
	case o.Outcome != Done:
	case err == nil && len(page.Items) > 0:
		o.Saw = page.Items[0].ID
	case page.Incomplete || page.Next != "":
		o.Outcome, o.Why = Unknown, "incomplete"
	default:
		o.Saw = missing
	}
}

// searchAll records the messages that a node finds by commonWord once its index is complete.
func (w *warden) searchAll(ctx context.Context, n *node, into *NodeAnswers) error {
	ctx, cancel := context.WithTimeout(ctx, transferTimeout)
	defer cancel()
	return poll(ctx, 100*time.Millisecond, func() error {
		into.found = map[string]bool{}
		return listAll(ctx, n, "/search?q="+commonWord, w.token, func(_ int, body []byte, _ []json.RawMessage) error {
			var page searchPage
			if err := json.Unmarshal(body, &page); err != nil || page.Incomplete {
				return errors.Join(fmt.Errorf("the search of node %d is incomplete", n.index), err)
			}
			for _, m := range page.Items {
				into.found[m.ID] = true
			}
			return nil
		})
	})
}
