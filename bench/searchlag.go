package bench

import (
	"bytes"
	"context"
	"fmt"
	"net/http"
	"time"

	"github.com/klatch-chat/klatch/bench/corpus"
)

// maxSearchLag is how far search may be behind at the end of a rate that holds.
const maxSearchLag = 5 * time.Second

// untilIndexed waits until a search of klatch's covers all that is stored, which it says by
// not being incomplete. It reports false for other servers, and for nodes without an index.
func (r *run) untilIndexed(ctx context.Context) (indexes bool, err error) {
	user := r.fleet.clients[len(r.fleet.clients)-1]
	account, ok := user.State.(*account)
	if !ok || r.cfg.Kind != Fanout {
		return false, nil
	}
	c, tell := newCaller(ctx, user.base), r.phase("waiting for the index")
	defer c.close()
	for begun := time.Now(); time.Since(begun) < idleWait; {
		a, err := c.get("/api/v1/search?limit=1&q="+corpus.Everywhere, account.token, "")
		switch {
		case err != nil:
			return false, fmt.Errorf("search: %w", err)
		case a.status == http.StatusOK && !bytes.Contains(a.body, []byte(`"incomplete":true`)):
			return true, nil
		case bytes.Contains(a.body, []byte("does not index")):
			return false, nil
		case a.status != http.StatusOK && a.status != http.StatusTooManyRequests && a.status != http.StatusServiceUnavailable:
			return false, fmt.Errorf("search: %w", wants(http.StatusOK, a))
		}
		if err := wait(ctx, 100*time.Millisecond, tell); err != nil {
			return false, err
		}
	}
	return true, nil
}
