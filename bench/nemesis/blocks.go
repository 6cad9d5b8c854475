package nemesis

import (
	"context"
	"fmt"
	"net/http"

	"github.com/klatch-chat/klatch/internal/lib/retry"
)

const blocksRoom = "key:blocks"

// blocker is a user who blocks another. That one keeps mentioning them and replying to their message.
// At the end their counts and activity must have nothing but the one mention by a friend, on every node.
type blocker struct {
	shop
	root, mention string // the blocker's message, and the friend's
}

// open needs a healthy fleet.
func (b *blocker) open(ctx context.Context) (err error) {
	var posts [3]struct{ ID, User string }
	var a answer
	for i, post := range [][2]string{{"blocker", "a question"}, {"friend", "@blocker"}, {"blocked", "@blocker"}} {
		r := roomRequest(http.MethodPost, blocksRoom, "/messages", map[string]string{"body": post[1]})
		r.after = a.position
		if a, err = b.call(ctx, post[0], []string{blocksRoom}, r, &posts[i]); err != nil {
			return err
		}
	}
	b.root, b.mention = posts[0].ID, posts[1].ID
	_, err = b.call(ctx, "blocker", nil, request{method: http.MethodPut, path: "/me/blocks/" + posts[2].User, after: a.position}, nil)
	return err
}

func (b *blocker) work(ctx context.Context) {
	posts := []map[string]any{{"body": "hello"}, {"body": "@blocker"}, {"body": "an answer", "reply_to": b.root, "thread_only": true}}
	for n := 0; ctx.Err() == nil; n++ {
		if _, err := b.call(ctx, "blocked", []string{blocksRoom}, roomRequest(http.MethodPost, blocksRoom, "/messages", posts[n%len(posts)]), nil); err == nil {
			b.rec.h.blockedPosts++
		}
		retry.Sleep(ctx, mentionPause)
	}
}

// settle asks every node once they agree.
func (b *blocker) settle(ctx context.Context) error {
	token, err := b.token("blocker", []string{blocksRoom})
	if err != nil {
		return err
	}
	for _, n := range b.fleet.nodes {
		var room struct{ Unread, Mentions int }
		var activity struct {
			Items []struct{ Message struct{ ID string } }
			Rooms []any
		}
		for path, out := range map[string]any{"/rooms/" + blocksRoom: &room, "/activity": &activity} {
			if _, err := n.get(ctx, path, token, out); err != nil {
				return err
			}
		}
		if room.Unread != 1 || room.Mentions != 1 || len(activity.Rooms) > 0 || len(activity.Items) != 1 || activity.Items[0].Message.ID != b.mention {
			b.rec.h.badBlocks = append(b.rec.h.badBlocks, fmt.Sprintf("node %d has the counts %+v and the activity %+v, want only mention %s", n.index, room, activity, b.mention))
		}
	}
	return nil
}
