package nemesis

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"
)

// A read marker without an ack is shown at once and stored up to 30 seconds later. If its node is
// killed, the other nodes show it for another minute. The log tells what is stored.
const (
	markerStoreTimeout = 45 * time.Second
	markerAgreeTimeout = 2 * time.Minute
)

// markerView is the read markers of one node after all faults have healed. Keys are room/user.
type markerView struct {
	node   int
	start  time.Duration
	logged map[string][]string // every marker in the node's log
	shown  map[string]string   // what the node returned after that
}

// markAsync sends a read marker that gets no ack, and sometimes reads an acknowledged one back.
func (u *user) markAsync(ctx context.Context) {
	room := u.room()
	seen := u.session.see(room)
	if seen.newest == "" {
		return
	}
	o := u.begin(markAsync, room)
	o.Node, o.Value, o.Attempts, o.Outcome = seen.node, seen.newest, 1, Unknown
	if seen.client.ReadAsync(room, o.Value) != nil {
		o.Outcome, o.Why = Refused, "unreachable"
	}
	u.rec.end(o)
	if acknowledged := u.marked[room]; acknowledged != nil {
		u.verify(ctx, acknowledged)
	}
}

// markLast sends a marker without an ack for a message that warden.calm has posted. The operation
// is done, because no fault follows: the marker must be stored.
func (u *user) markLast(ctx context.Context, room string) error {
	ctx, cancel := context.WithTimeout(ctx, convergePatience)
	defer cancel()
	o := u.begin(markAsync, room)
	defer u.rec.end(o)
	o.Outcome = Unknown
	return poll(ctx, pollEvery, func() error {
		seen := u.session.see(room)
		if len(seen.recent) == 0 {
			return final{fmt.Errorf("user %d has received no message of room %s", u.index, room)}
		}
		if o.Value == "" {
			o.Value = seen.recent[len(seen.recent)-1]
		}
		o.Node = seen.node
		o.Attempts++
		if err := seen.client.ReadAsync(room, o.Value); err != nil {
			return err
		}
		if _, err := seen.client.Ping(ctx); err != nil { // a node handles frames in order
			return err
		}
		if u.session.see(room).conn != seen.conn {
			return errors.New("the session has reconnected")
		}
		o.Outcome = Done
		return nil
	})
}

// lastMarkers records the markers that the faults have left, and then sends new ones in all rooms.
// These replace the markers that were lost, so only long runs wait for those to expire.
func (r *run) lastMarkers(ctx context.Context) []markerView {
	if r.config.Time >= time.Minute {
		r.last(r.markersAgree(ctx))
	}
	views := r.markerViews(ctx, nil)
	for _, u := range r.users {
		for _, room := range u.rooms {
			r.last(u.markLast(ctx, room))
		}
	}
	return views
}

// markersAgree waits until all nodes show the same markers.
func (r *run) markersAgree(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, markerAgreeTimeout)
	defer cancel()
	return poll(ctx, time.Second, func() error {
		var first map[string]string
		for i, n := range r.fleet.nodes {
			shown, err := r.shownMarkers(ctx, n)
			switch {
			case err != nil:
				return err
			case i == 0:
				first = shown
			case !maps.Equal(first, shown):
				return fmt.Errorf("nodes 0 and %d show different read markers: %v and %v", n.index, first, shown)
			}
		}
		return nil
	})
}

// storedMarkers records the markers of each node once its log has those of lastMarkers, or after
// markerStoreTimeout.
func (r *run) storedMarkers(ctx context.Context) []markerView {
	want := map[string]string{}
	for _, o := range r.rec.h.Ops {
		if o.Kind == markAsync && o.Outcome == Done {
			want[o.Room+"/"+r.users[o.Client].id] = o.Value
		}
	}
	return r.markerViews(ctx, want)
}

func (r *run) markerViews(ctx context.Context, want map[string]string) (views []markerView) {
	waiting, cancel := context.WithTimeout(ctx, markerStoreTimeout)
	defer cancel()
	for _, n := range r.fleet.nodes {
		v := markerView{node: n.index, start: r.rec.now()}
		var err error
		_ = poll(waiting, 500*time.Millisecond, func() error { // the checker reports what is missing
			v.logged, err = r.loggedMarkers(ctx, n)
			for key, id := range want {
				if v.stored(key) < id {
					return errors.New("a marker is not stored")
				}
			}
			return err
		})
		if err == nil {
			v.shown, err = r.shownMarkers(ctx, n)
		}
		if err != nil {
			r.rec.h.Unanswered = append(r.rec.h.Unanswered, err.Error())
			continue
		}
		views = append(views, v)
	}
	return views
}

// findSupersededMarkers notes those that the last erasure has left in the users' rooms.
func (r *run) findSupersededMarkers(ctx context.Context) error {
	return r.fleet.each(func(n *node) error {
		logged, err := r.loggedMarkers(ctx, n)
		for key, ids := range logged {
			if slices.Sort(ids); len(slices.Compact(slices.Clone(ids))) > 2 { // the first event of a log stays too
				r.archivist.note(func(h *erasureHistory) {
					h.residue = append(h.residue, fmt.Sprintf("the log of node %d has superseded markers of %s: %v", n.index, key, ids))
				})
			}
		}
		return err
	})
}

// stored returns the newest marker in the log; "" if there is none.
func (v *markerView) stored(key string) (newest string) {
	for _, id := range v.logged[key] {
		newest = max(newest, id)
	}
	return newest
}

func (r *run) shownMarkers(ctx context.Context, n *node) (map[string]string, error) {
	a := &NodeAnswers{Marks: map[string]string{}}
	for _, u := range r.users {
		err := listAll(ctx, n, "/rooms?filter=joined", u.token, func(_ int, _ []byte, items []json.RawMessage) (err error) {
			for _, item := range items {
				err = errors.Join(err, a.marked(u.id)(item))
			}
			return err
		})
		if err != nil {
			return nil, err
		}
	}
	return a.Marks, nil
}

// loggedMarkers leaves out the shop's users, who get a marker when they join a room with messages.
func (r *run) loggedMarkers(ctx context.Context, n *node) (map[string][]string, error) {
	export, err := n.command(ctx, "admin", "export")
	if err != nil {
		return nil, err
	}
	logged := map[string][]string{}
	for line := range bytes.Lines(export) {
		var e struct{ Kind, Room, User, Message string }
		if err := json.Unmarshal(line, &e); err != nil {
			return nil, fmt.Errorf("read the export of node %d: %w", n.index, err)
		}
		if key := e.Room + "/" + e.User; e.Kind == "read_marked" && slices.Contains(r.rec.h.Users, e.User) {
			logged[key] = append(logged[key], e.Message)
		}
	}
	return logged, nil
}
