package nemesis

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"time"

	"github.com/klatch-chat/klatch/engine/client"
	"github.com/klatch-chat/klatch/internal/lib/retry"
	"github.com/klatch-chat/klatch/internal/testenv/pushservice"
)

const (
	mentionsRoom = "key:mentions"
	mentionPause = 400 * time.Millisecond
)

// mentioner mentions a user who never reads, each time in a new thread, so that no notification covers
// another. The user postpones some, so that a node that stops owes several. Every mention that the nodes
// show at the end must have reached the user's device.
type mentioner struct {
	shop
	device *pushservice.Device
}

func (m *mentioner) send(ctx context.Context, user string, r request, out any) error {
	_, err := m.call(ctx, user, []string{mentionsRoom}, r, out)
	return err
}

// subscribe gives the user a device at the receiver's address.
func (m *mentioner) subscribe(ctx context.Context, at *receiver) error {
	var key map[string]string
	if err := m.send(ctx, "away", request{method: http.MethodPost, path: "/push/key"}, &key); err != nil {
		return err
	}
	m.device = at.push.Subscribe(key["public_key"])
	body := map[string]any{"endpoint": m.device.Endpoint, "keys": m.device.Keys, "public_key": key["public_key"], "page_url": "https://chat.example.org/"}
	return m.send(ctx, "away", request{method: http.MethodPut, path: "/me/push", body: body}, nil)
}

func (m *mentioner) work(ctx context.Context) {
	for i := 0; ctx.Err() == nil; i++ {
		var root struct{ ID string }
		if m.send(ctx, "mentioner", roomRequest(http.MethodPost, mentionsRoom, "/messages", map[string]string{"body": "a question"}), &root) == nil {
			reply := map[string]any{"body": "@away", "reply_to": root.ID, "thread_only": true}
			_ = m.send(ctx, "mentioner", roomRequest(http.MethodPost, mentionsRoom, "/messages", reply), nil) // settle reads what was stored
		}
		if i%2 == 0 {
			_ = m.send(ctx, "away", request{method: http.MethodPost, path: "/me/postpone"}, nil) // earlier releases lack it
		}
		retry.Sleep(ctx, mentionPause)
	}
}

// mentions lists the replies that a node shows.
func (m *mentioner) mentions(ctx context.Context) (ids []string, err error) {
	all, err := allMessages[client.Message](func(query string, page any) (answer, error) {
		return answer{}, m.send(ctx, "mentioner", roomRequest(http.MethodGet, mentionsRoom, "/messages"+query, nil), page)
	})
	for _, message := range all {
		if message.ThreadOnly {
			ids = append(ids, message.ID)
		}
	}
	return ids, err
}

// settle waits for the notifications once all nodes agree.
func (m *mentioner) settle(ctx context.Context) error {
	missing, err := m.mentions(ctx)
	if err != nil {
		return err
	}
	m.rec.h.mentions = len(missing)
	ctx, cancel := context.WithTimeout(ctx, transferTimeout)
	defer cancel()
	_ = poll(ctx, pollEvery, func() error { // what is still missing is charged
		pushes, arrived := m.device.Received(), map[string]bool{}
		for _, p := range pushes {
			arrived[p.Notification.Data.Message] = true
		}
		m.rec.h.repeatedPushes = len(pushes) - len(arrived)
		if missing = slices.DeleteFunc(missing, func(id string) bool { return arrived[id] }); len(missing) > 0 {
			return fmt.Errorf("%d notifications are missing", len(missing))
		}
		return nil
	})
	for _, id := range missing {
		m.rec.unnotified(fmt.Errorf("mention %s never reached the device", id))
	}
	return nil
}

func (r *recorder) unnotified(err error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.h.unnotified = append(r.h.unnotified, err.Error())
}
