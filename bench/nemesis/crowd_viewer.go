package nemesis

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/klatch-chat/klatch/engine/client"
	"github.com/klatch-chat/klatch/internal/lib/retry"
)

// mostFrames bounds how many frames a viewer reads before it cuts its connection.
const mostFrames = 12

// viewer is a watching client that keeps the totals of the crowd's room from frames alone.
type viewer struct {
	crowd *crowd
	part  int
	live  atomic.Bool // the present connection has finished its replay

	mu     sync.Mutex
	start  string            // the cursor of the last ready
	totals map[string]totals // by message
	since  time.Time         // it knows all totals of later messages; zero while it is not in the room
}

// totals has a message's reactions by emoji, and its votes. An empty value is unknown.
type totals map[string]string

const votesKey = "votes"

func (t totals) setReactions(list []client.Reacted) {
	for _, emoji := range crowdEmoji {
		t[emoji] = "0"
	}
	for _, r := range list {
		t[r.Emoji] = fmt.Sprint(r.Count)
	}
}

func (t totals) setVotes(voters int, votes []int) { t[votesKey] = fmt.Sprint(voters, votes) }

// work opens one connection after the other, each on a random node.
func (v *viewer) work(ctx context.Context) {
	for cursor, most := "", mostFrames; ctx.Err() == nil; retry.Sleep(ctx, rand.N(3*crowdPause)) {
		v.live.Store(false)
		cursor = v.read(ctx, cursor, 1+rand.IntN(most))
		if most = min(2*most, 1<<20); v.live.Load() { // a long replay must reach its end
			most = mostFrames
		}
	}
}

// read cuts the connection after some frames, and returns the cursor at that time. It often cuts right
// after a checkpoint, where a cursor that claims too much does the most harm.
func (v *viewer) read(ctx context.Context, cursor string, frames int) string {
	c, err := client.Dial(ctx, client.Config{
		URL: "http://klatch", Token: v.crowd.members[v.part].token, Cursor: cursor, Watch: new(v.watch()),
		Dialer: (&balancer{fleet: v.crowd.fleet}).dial, HandshakeTimeout: requestLimit,
		Backoff: client.Backoff{Min: pollEvery, Max: time.Second},
		OnEvent: func(e client.Event) {
			v.hear(e)
			if frames--; frames == 0 || e.Type == client.TypeCheckpoint && rand.IntN(3) == 0 {
				v.count(&v.crowd.rec.h.crowd.cuts)
				_ = e.Client.Close()
			}
		},
	})
	if err != nil {
		return cursor
	}
	for ctx.Err() == nil && c.Err() == nil {
		if retry.Sleep(ctx, rand.N(5*crowdPause)); v.part == restlessViewer {
			_ = c.SetWatch(ctx, v.watch()) // fails with the cut
		}
		_, _ = c.Ping(ctx) // brings a checkpoint
	}
	_ = c.Close()
	return c.Cursor()
}

func (v *viewer) watch() client.Watch {
	if v.part == steadyViewer || v.part == restlessViewer && oneOf(true, false) {
		return client.Watch{Rooms: []string{v.crowd.room}}
	}
	return client.Watch{}
}

func (v *viewer) count(n *int) {
	v.crowd.rec.mu.Lock()
	defer v.crowd.rec.mu.Unlock()
	*n++
}

func (v *viewer) hear(ev client.Event) {
	var e struct {
		event
		client.Checkpoint
		User   any // an object in ready
		Rooms  []struct{ ID string }
		Voters int
		Votes  []int
	}
	if err := ev.Decode(&e); err != nil {
		v.crowd.rec.ejected(fmt.Sprintf("viewer %d cannot read %s: %v", v.part, ev.Data, err))
	}
	v.mu.Lock()
	defer v.mu.Unlock()
	if v.totals[e.ID] == nil {
		v.totals[e.ID] = totals{}
	}
	inside := !v.since.IsZero()
	switch t := v.totals[e.ID]; ev.Type {
	case client.TypeCheckpoint:
		v.live.Store(!e.CatchingUp && e.Cursor != v.start)
	case client.TypeReady:
		v.start = e.Cursor
		if now := slices.Contains(e.Rooms, struct{ ID string }{v.crowd.room}); now != inside || !e.Resumed {
			v.forgetLocked(now)
		}
	case client.TypeMemberJoined, client.TypeMemberLeft:
		if e.Room == v.crowd.room && e.User == v.crowd.members[v.part].ID {
			v.forgetLocked(ev.Type == client.TypeMemberJoined)
		}
	case "block_changed":
		v.forgetLocked(inside)
	case client.TypeMessage:
		t.setReactions(e.Reactions)
	case client.TypeReactionCount:
		v.count(&v.crowd.rec.h.crowd.folds)
		fallthrough
	case client.TypeReaction:
		t[e.Emoji] = fmt.Sprint(e.Count)
	case "poll_results":
		v.count(&v.crowd.rec.h.crowd.folds)
		t.setVotes(e.Voters, e.Votes)
	case "poll_changed":
		t[votesKey] = ""
	}
}

// forgetLocked empties the cache where a page would load the room again.
func (v *viewer) forgetLocked(inside bool) {
	clear(v.totals)
	if v.since = (time.Time{}); inside {
		v.since = time.Now()
	}
}

// compare returns an error if a total that the viewer knows differs from that of a random node.
func (v *viewer) compare(ctx context.Context, p crowdPoll) error {
	fresh, err := v.fetch(ctx, p.id)
	if err != nil {
		return err
	}
	v.mu.Lock()
	defer v.mu.Unlock()
	initial, compared := totals{}, 0
	if !v.since.IsZero() && p.posted.After(v.since) {
		initial.setReactions(nil)
		initial.setVotes(0, []int{0, 0, 0})
	}
	for key, want := range fresh {
		got, ok := v.totals[p.id][key]
		if !ok {
			got = initial[key]
		}
		if got == want {
			compared++
		} else if got != "" {
			return fmt.Errorf("it has %s for %s, but a read returns %s; frames gave it %v", got, key, want, v.totals[p.id])
		}
	}
	v.crowd.rec.h.crowd.compared += compared
	return nil
}

func (v *viewer) fetch(ctx context.Context, id string) (totals, error) {
	var got struct {
		Reactions []client.Reacted
		Voters    int
		Options   []struct{ Votes int }
	}
	for _, path := range []string{id, id + "/poll"} {
		if _, err := v.crowd.fleet.any().get(ctx, "/rooms/"+v.crowd.room+"/messages/"+path, v.crowd.members[v.part].token, &got); err != nil {
			return nil, err
		}
	}
	var votes []int
	for _, o := range got.Options {
		votes = append(votes, o.Votes)
	}
	t := totals{}
	t.setReactions(got.Reactions)
	t.setVotes(got.Voters, votes)
	return t, nil
}
