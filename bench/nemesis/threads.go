package nemesis

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
)

// Users reply to messages that they have seen, follow their threads and read them. A reply is an ordinary
// post, so it is also edited and deleted, on any node and in any order with its root.

const (
	follow     Kind = "follow thread"
	readThread Kind = "read thread"

	recentReplies = 10 // whose authors a summary lists
)

// threadSummary is what comes with a message that has replies.
type threadSummary struct {
	Replies      int
	Last         struct{ ID string }
	Participants []string
}

// threadState is a thread as one user sees it.
type threadState struct {
	Following bool
	LastRead  string `json:"last_read"`
}

// reply posts to the thread of the user's last reply, or to that of a recent message.
func (u *user) reply(ctx context.Context) {
	var o *Op
	if last := u.replied; last != nil && u.rng.IntN(4) > 0 {
		o = u.newPost(last.Room)
		o.root = last.root
	} else {
		o = u.newPost(u.room())
		seen := u.session.see(o.Room).recent
		if len(seen) > 0 { // users mostly choose the same one
			o.root = slices.MinFunc(seen, func(a, b string) int { return cmp.Compare(hash(a), hash(b)) })
		}
	}
	o.threadOnly = o.root != "" && u.rng.IntN(3) > 0
	if u.post(ctx, o); o.Outcome == Done && o.root != "" {
		u.replied = o
	}
}

// followOrRead follows or unfollows the thread of the user's last reply, or reads it up to that reply.
func (u *user) followOrRead(ctx context.Context) {
	reply := u.replied
	if reply == nil {
		return
	}
	kind, method, path, value := readThread, http.MethodPut, reply.Message+"/read", reply.Message
	switch u.rng.IntN(4) {
	case 0:
		kind, path, value = follow, reply.root+"/follow", on
	case 1:
		kind, method, path, value = follow, http.MethodDelete, reply.root+"/follow", off
	}
	o := u.begin(kind, reply.Room)
	o.Message, o.Value = reply.root, value
	u.send(ctx, o, roomRequest(method, o.Room, "/messages/"+path, nil))
	u.rec.end(o)
}

// readThreads records each user's activity, and the threads that they have followed or read.
func (r *run) readThreads(ctx context.Context, n *node, into *NodeAnswers) error {
	into.threads = map[register]threadState{}
	for _, u := range r.users {
		err := listAll(ctx, n, "/activity", u.token, func(page int, body []byte, _ []json.RawMessage) error {
			into.Documents[fmt.Sprintf("/activity as %s, page %d", u.name, page)] = string(body)
			return nil
		})
		if err != nil {
			return err
		}
	}
	shown := map[string]bool{}
	for _, list := range into.Rooms {
		for _, m := range list {
			shown[m.ID] = true
		}
	}
	for _, o := range r.rec.h.Ops {
		key := register{subject: o.Message, client: o.Client}
		if _, done := into.threads[key]; done || o.Kind != follow && o.Kind != readThread || !shown[o.Message] {
			continue
		}
		req := roomRequest(http.MethodGet, o.Room, "/messages/"+o.Message+"/thread", nil)
		req.token = r.users[o.Client].token
		var state threadState
		a, err := n.must(ctx, req, &state)
		if err != nil {
			return err
		}
		into.threads[key], into.Documents[req.path+" as "+r.users[o.Client].name] = state, string(a.body)
	}
	return nil
}

// summaries compares the summary of each message with the replies that the same node shows.
func (c *checker) summaries(n *NodeAnswers) {
	for _, list := range n.Rooms {
		scanned := map[string]threadSummary{}
		for _, m := range slices.Backward(list) {
			if want := scanned[m.ID]; m.thread.Replies != want.Replies || m.thread.Last != want.Last || !slices.Equal(m.thread.Participants, want.Participants) {
				c.v.charge(badThread, "node %d summarises the thread of %s as %v, and its replies are %v", n.Node, m.ID, m.thread, want)
			}
			if m.root == "" || m.Deleted {
				continue
			}
			s := scanned[m.root]
			if s.Replies++; s.Replies == 1 {
				s.Last.ID = m.ID
			}
			if s.Replies <= recentReplies && !slices.Contains(s.Participants, m.User) {
				s.Participants = append(s.Participants, m.User)
			}
			scanned[m.root] = s
		}
	}
}

// threadState checks whether a user follows a thread at the end, or how far they have read it.
func (c *checker) threadState(r register, writes []*Op) {
	for _, n := range c.a.Nodes {
		state, shown := n.threads[register{subject: r.subject, client: r.client}]
		if !shown { // the root was lost, or repeats a nonce
			continue
		}
		if r.kind == follow {
			if w := last(writes); w != nil && !possible("", writes)[onOff(state.Following)] {
				c.lost(w, "node %d has the following of thread %s %s", n.Node, r.subject, onOff(state.Following))
				return
			}
			continue
		}
		if state.LastRead != "" && !slices.ContainsFunc(writes, func(w *Op) bool { return w.Value == state.LastRead }) {
			c.v.charge(Invented, "node %d has the marker of thread %s at %s, which nobody sent", n.Node, r.subject, state.LastRead)
			return
		}
		for _, w := range writes {
			if w.Outcome == Done && state.LastRead < w.Value {
				c.lost(w, "node %d has the marker of thread %s at %q", n.Node, r.subject, state.LastRead)
				return
			}
		}
	}
}
