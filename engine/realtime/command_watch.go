package realtime

import (
	"time"

	"github.com/klatch-chat/klatch/engine"
)

// watchList is what a client has on screen, by id. What the user may not see is ignored.
type watchList struct {
	Rooms   []string `json:"rooms,omitempty" schema:"maxItems=8"`   // for their typing, and their totals each second
	Members []string `json:"members,omitempty" schema:"maxItems=8"` // rooms, for the presence and profiles of their members; above 250 members, for the number online
	Users   []string `json:"users,omitempty" schema:"maxItems=200"` // for their presence and profiles

	SlowCounts bool `json:"slow_counts,omitempty"` // a node with 1,000 sessions or more then sends the number online every three seconds at most
	Details    bool `json:"details,omitempty"`     // adds linked messages and new names in large rooms, and the new names of users

	WatchedSignals bool `json:"watched_signals,omitempty"` // signals then arrive only from the rooms in rooms
}

func (w *watchList) parse() (*engine.Watch, error) {
	var ids [3][]engine.ID
	for i, list := range [][]string{w.Rooms, w.Members, w.Users} {
		ids[i] = make([]engine.ID, len(list))
		for j, text := range list {
			var err error
			if ids[i][j], err = engine.ParseID(text); err != nil {
				return nil, invalid("watch", "malformed", "watch takes the ids of rooms and users, not their names")
			}
		}
	}
	watch, err := engine.NewWatch(ids[0], ids[1], ids[2])
	if err == nil {
		watch.SlowCounts, watch.Details = w.SlowCounts, w.Details
		watch.WatchedSignals = w.WatchedSignals
	}
	return watch, err
}

// FirstWatch returns the watch of hello or auth, if it has one. The engine calls it if the session may watch.
func (c *connection) FirstWatch() *engine.Watch {
	w := c.sessionOpening.Load().watch
	c.watches = w != nil
	return w
}

// ReturnAfter sends a watching client the delay for its next connection. The engine calls it.
func (c *connection) ReturnAfter(wait time.Duration, reason string) {
	if c.watches {
		c.link.tell(nil, &errorFrame{Type: typeError, Code: engine.CodeUnavailable, Message: reason, RetryAfterMS: wait.Milliseconds()})
	}
}

func (c *connection) watch(f *frame) (any, error) {
	if f.Watch == nil {
		return nil, invalid("watch", "required", "watch is missing: an object with rooms, members and users, or {} for nothing")
	}
	w, err := f.Watch.parse()
	if err != nil {
		return nil, err
	}
	s, err := c.live()
	if err != nil {
		return nil, err
	}
	return done(f, engine.SetWatch(s, w))
}
