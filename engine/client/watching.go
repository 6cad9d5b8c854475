package client

import (
	"context"
	"slices"
)

// Watch is what a program has on screen, by ID. The zero value watches nothing. Messages arrive from all
// rooms, watched or not. In rooms of more than 250 members, totals such as TypeReactionCount replace the
// reactions and votes of other users.
type Watch struct {
	Rooms   []string `json:"rooms,omitempty"`   // at most 8, for their typing, and their totals each second
	Members []string `json:"members,omitempty"` // at most 8 rooms, for the presence and profiles of their members
	Users   []string `json:"users,omitempty"`   // at most 200, for their presence and profiles
}

func (w *Watch) clone() *Watch {
	if w == nil {
		return nil
	}
	return &Watch{slices.Clone(w.Rooms), slices.Clone(w.Members), slices.Clone(w.Users)}
}

// SetWatch replaces Config.Watch, which must not be nil, also for later connections. Like a post, it
// is sent again after a reconnect. If the server refuses it, the earlier watch remains.
func (c *Client) SetWatch(ctx context.Context, w Watch) error {
	_, err := c.call(ctx, request{Type: "watch", Watch: w.clone()}, true)
	return err
}
