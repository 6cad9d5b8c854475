package api

import (
	"net/http"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/engine/internal/inflight"
	"github.com/klatch-chat/klatch/internal/core"
	"github.com/klatch-chat/klatch/internal/lib/pagesize"
)

// serveRead runs the function of a GET, and holds room for its response until that has been sent.
func (o *operation) serveRead(r *request) (reply, *inflight.Hold, error) {
	return inflight.Read(r.Context(), o.server.budget, o.queue(), r.who.User, func(waited bool) (reply, int, error) {
		if waited && o.signedOut(r) {
			return reply{}, 0, engine.ErrUnauthorized
		}
		a, err := o.serve(o.server, r)
		return a, pagesize.Of(a.body), err
	})
}

// readView is serveRead for a view. A cached response for which there is room waits for nothing.
func (o *operation) readView(r *request, v view) (*cacheEntry, source, *inflight.Hold, error) {
	c, user := o.server.responses, r.who.User
	if c.entryStore != nil && !v.live && !uncached(r.Request) {
		if k, _ := c.look(o.name, v, user); k != nil {
			if hold, ok := o.server.budget.Try(user, len(k.plain.body)); ok {
				c.hits.Add(1)
				return k, hit, hold, nil
			}
		}
	}
	var how source
	k, hold, err := inflight.Read(r.Context(), o.server.budget, o.queue(), user, func(waited bool) (k *cacheEntry, size int, err error) {
		now := v
		if waited && o.signedOut(r) {
			return nil, 0, engine.ErrUnauthorized
		}
		if waited {
			if now, err = o.viewFor(r); err != nil {
				return nil, 0, err
			}
		}
		if k, how, err = o.entryOf(r, now); err != nil {
			return nil, 0, err
		}
		return k, len(k.plain.body), nil
	})
	return k, how, hold, err
}

// queue returns where the operation waits for a processor. Administrators must reach a node that is overloaded.
func (o *operation) queue() *core.ReadQueue {
	if o.admin {
		return nil
	}
	return core.ReadQueueOf(o.server.core, o.searches())
}

func (o *operation) searches() bool { return o.id == "search" }

func (o *operation) signedOut(r *request) bool { return !o.operator && o.server.engine.Refuses(r.who) }

// abortOf returns a function that makes the write of a response fail, also while it waits.
func abortOf(w http.ResponseWriter) func() {
	return func() {
		_ = http.NewResponseController(w).SetWriteDeadline(time.Unix(1, 0)) // without deadlines the response cannot be aborted
	}
}
