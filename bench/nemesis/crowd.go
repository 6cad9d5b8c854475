package nemesis

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/http"
	"net/url"
	"sync"
	"time"

	"github.com/klatch-chat/klatch/internal/lib/retry"
)

const (
	crowdSize    = 252 // the room is small while both members who come and go are out
	crowdWriters = 8
	crowdPause   = 100 * time.Millisecond
	actsPerPoll  = 25
)

// Members of the crowd with a part of their own. The others of the first crowdWriters only react and vote.
const (
	steadyViewer   = iota // has the room on screen
	hiddenViewer          // watches nothing, so totals wait for a checkpoint
	restlessViewer        // switches between the two, comes and goes, and blocks and unblocks
	crowdPest             // whom the viewers block
	crowdDrifter          // comes and goes
	crowdHost
)

var crowdEmoji = []string{"👍", "🎉", "👀", "🔥", "🚀", "🙏"}

// crowd is a large room in which a few members react to one poll after the other, and vote in it. Once a
// poll is replaced no later frame can repair a total that a viewer has missed.
type crowd struct {
	shop
	room    string
	members [crowdSize]struct{ ID, token string }
	viewers []*viewer

	mu    sync.Mutex
	polls []crowdPoll // not audited yet; the last one is in use
}

type crowdPoll struct {
	id     string
	posted time.Time // before the request
}

// open needs a healthy fleet. The caller waits until all nodes have the room.
func (c *crowd) open(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, transferTimeout)
	defer cancel()
	do := func(member int, r request, out any) error {
		r.token = c.members[member].token
		return poll(ctx, pollEvery, func() error { // a small stream may be full
			_, err := c.fleet.nodes[0].must(ctx, r, out)
			return err
		})
	}
	var err error
	for i := 0; err == nil && i < crowdSize; i++ {
		c.members[i].token, err = c.token(fmt.Sprint("crowd", i), nil)
	}
	var room struct{ ID string }
	if err := errors.Join(err, do(crowdHost, request{method: http.MethodPost, path: "/rooms", body: map[string]string{"name": "arena"}}, &room)); err != nil {
		return err
	}
	c.room = room.ID
	var all sync.WaitGroup
	errs := make([]error, crowdWriters)
	for first := range crowdWriters {
		all.Go(func() {
			errs[first] = do(first, request{method: http.MethodGet, path: "/me"}, &c.members[first])
			for i := first; errs[first] == nil && i < crowdSize; i += crowdWriters {
				errs[first] = do(i, roomRequest(http.MethodPost, c.room, "/join", nil), nil)
			}
		})
	}
	all.Wait()
	for part := range restlessViewer + 1 {
		c.viewers = append(c.viewers, &viewer{crowd: c, part: part, totals: map[string]totals{}})
		errs = append(errs, do(part, c.blockRequest(http.MethodPut), nil))
	}
	return errors.Join(errs...)
}

func (c *crowd) blockRequest(method string) request {
	return request{method: method, path: "/me/blocks/" + c.members[crowdPest].ID}
}

// watch runs the viewers until stop is called.
func (c *crowd) watch(ctx context.Context) (stop func()) {
	ctx, cancel := context.WithCancel(ctx)
	var all sync.WaitGroup
	for _, v := range c.viewers {
		all.Go(func() { v.work(ctx) })
	}
	return func() {
		cancel()
		all.Wait()
	}
}

// send reports whether a random node has acknowledged a member's request.
func (c *crowd) send(ctx context.Context, member int, r request, out any) bool {
	r.token = c.members[member].token
	_, err := c.fleet.any().must(ctx, r, out)
	return err == nil
}

func (c *crowd) work(ctx context.Context) {
	post := map[string]any{"body": "Tea?\n- green\n- black\n- none", "data": map[string]any{"klatch": map[string]string{"poll": "single"}}}
	for retry.Sleep(ctx, crowdPause); ctx.Err() == nil; retry.Sleep(ctx, crowdPause) {
		var m struct{ ID string }
		posted := time.Now()
		if !c.send(ctx, crowdHost, roomRequest(http.MethodPost, c.room, "/messages", post), &m) {
			continue
		}
		c.mu.Lock()
		c.polls = append(c.polls, crowdPoll{m.ID, posted})
		c.mu.Unlock()
		for i := 0; i < actsPerPoll && ctx.Err() == nil; i++ {
			member, r := c.act("/messages/" + m.ID)
			r.timeout = 2 * crowdPause // the outcome does not matter, and a fault must not slow the crowd
			c.send(ctx, member, r, nil)
			retry.Sleep(ctx, crowdPause)
		}
	}
}

// act chooses a request, by weight.
func (c *crowd) act(message string) (member int, _ request) {
	method := oneOf(http.MethodPut, http.MethodPut, http.MethodDelete)
	mover := "/members/" + c.members[oneOf(restlessViewer, crowdDrifter)].ID
	switch d := rand.IntN(100); {
	case d < 1:
		return restlessViewer, c.blockRequest(method)
	case d < 5:
		return crowdHost, roomRequest(http.MethodDelete, c.room, mover, nil)
	case d < 9:
		return crowdHost, roomRequest(http.MethodPut, c.room, mover, map[string]string{"role": "member"})
	case d < 35:
		return rand.IntN(crowdWriters), roomRequest(http.MethodPut, c.room, message+"/poll/vote", map[string][]int{"options": {rand.IntN(3)}})
	}
	return rand.IntN(crowdWriters), roomRequest(method, c.room, message+"/reactions/"+url.PathEscape(oneOf(crowdEmoji...)), nil)
}

func oneOf[T any](list ...T) T { return list[rand.IntN(len(list))] }

// audit waits until the viewers' totals equal a fresh read. The nodes must have converged. Unless the
// work has ended, the poll in use is left for the next audit.
func (c *crowd) audit(ctx context.Context, ended bool) {
	c.mu.Lock()
	polls := c.polls
	if !ended {
		polls = polls[:max(0, len(polls)-1)]
	}
	c.polls = c.polls[len(polls):]
	c.mu.Unlock()
	waiting, cancel := context.WithTimeout(ctx, presencePatience)
	defer cancel()
	for _, p := range polls {
		for _, v := range c.viewers {
			if c.frail(p) {
				continue
			}
			if err := poll(waiting, pollEvery, func() error { return v.compare(ctx, p) }); err != nil {
				c.rec.h.crowd.wrong = append(c.rec.h.crowd.wrong, fmt.Sprintf("viewer %d, message %s of %s: %v", v.part, p.id, p.posted.Sub(c.rec.began), err))
			}
		}
	}
}

// frail reports whether viewers may have seen events of a poll that were lost with a disk.
func (c *crowd) frail(p crowdPoll) (lost bool) {
	for _, n := range c.fleet.nodes {
		n.mu.Lock()
		lost = lost || len(n.wipes) > 0 && n.wipes[len(n.wipes)-1].After(p.posted)
		n.mu.Unlock()
	}
	return lost && c.fleet.brokers == nil
}

// crowdHistory is what the viewers went through.
type crowdHistory struct {
	wrong    []string
	compared int // totals

	// Guarded by recorder.mu.
	cuts, folds int
}
