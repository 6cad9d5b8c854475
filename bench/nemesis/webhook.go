package nemesis

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"net"
	"net/http"
	"os/exec"
	"strings"
	"sync"
	"time"

	"github.com/klatch-chat/klatch/internal/testenv/pushservice"
)

// delivery is the first request that the receiver accepted for an event.
type delivery struct {
	at           time.Duration
	event, typ   string
	message      string
	author, body string
	nonce        string
	room         string // empty if all rooms share one order
}

const (
	hookPosted  = "message.posted"
	hookDeleted = "message.deleted"
)

// receiver is the server of an outgoing webhook, which every node reaches at one address of its own
// loopback interface. It is the push service too, and refuses one request in 200.
type receiver struct {
	rec    *recorder
	server *http.Server
	id     string // of the webhook
	push   *pushservice.Service
	serial bool // the webhook has a concurrency of 1

	mu         sync.Mutex
	seen       map[string]bool
	deliveries []delivery
	repeats    int
}

// hasFlag reports whether a command of a binary has a flag; that of an older commit may not.
func hasFlag(binary, command, flag string) bool {
	help, _ := exec.Command(binary, append(strings.Fields(command), "--help")...).Output()
	return bytes.Contains(help, []byte(flag))
}

// open starts the receiver, and adds a webhook for all public rooms.
func (r *receiver) open(ctx context.Context, f *fleet) error {
	r.server, r.seen = &http.Server{Handler: r}, map[string]bool{}
	listeners, err := f.network.(sharedPort).listenOnAll(len(f.nodes), 8090)
	if len(listeners) > 0 {
		r.push = pushservice.New("http://"+listeners[0].Addr().String(), r.rec.unnotified)
	}
	for _, l := range listeners {
		go func() { _ = r.server.Serve(l) }() // until the run closes the server
	}
	if err != nil {
		return err
	}
	var added struct {
		ID          string
		Concurrency int
	}
	out, err := f.nodes[0].command(ctx, "admin", "outgoing-webhook", "add", "--json", "--event", "message", "--event", "reaction", "http://"+listeners[0].Addr().String())
	if err == nil {
		err = json.Unmarshal(out, &added)
	}
	if r.id = added.ID; err == nil && r.serial && added.Concurrency > 1 {
		_, err = f.nodes[0].command(ctx, "admin", "outgoing-webhook", "set", "--concurrency", "1", r.id)
	}
	return err
}

// sharedPort is what the receiver needs from a [Network].
type sharedPort interface {
	// listenOnAll opens one address for the first sites, with this port if they have their own. No rule applies to it.
	listenOnAll(sites, port int) ([]net.Listener, error)
}

func (r *receiver) ServeHTTP(w http.ResponseWriter, request *http.Request) {
	if rand.IntN(200) == 0 {
		w.WriteHeader(http.StatusServiceUnavailable)
		return
	}
	if request.URL.Path != "/" {
		r.push.ServeHTTP(w, request)
		return
	}
	var p struct {
		Type string
		Data struct {
			Message struct{ ID, User, Nonce, Body, Room string }
		}
	}
	if json.NewDecoder(request.Body).Decode(&p) != nil {
		w.WriteHeader(http.StatusServiceUnavailable)
		return
	}
	event, m := request.Header.Get("webhook-id"), p.Data.Message
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.seen[event] {
		r.repeats++
		return
	}
	if r.seen[event] = true; r.serial {
		m.Room = ""
	}
	r.deliveries = append(r.deliveries, delivery{r.rec.now(), event, p.Type, m.ID, m.User, m.Body, m.Nonce, m.Room})
}

// checkBacklog returns an error while events wait.
func (r *receiver) checkBacklog(ctx context.Context, f *fleet) error {
	var shown struct{ Backlog int }
	out, err := f.nodes[0].command(ctx, "admin", "outgoing-webhook", "show", "--json", r.id)
	if err == nil {
		err = json.Unmarshal(out, &shown)
	}
	if err == nil && shown.Backlog > 0 {
		err = fmt.Errorf("the webhook has a backlog of %d events", shown.Backlog)
	}
	return err
}

// finish posts a mark on a node that has everything, and waits for its delivery: all other events
// must have come before it, or before the backlog is empty. Then it removes the webhook, whose status would change the logs.
func (r *receiver) finish(ctx context.Context, w *warden, f *fleet) error {
	ctx, cancel := context.WithTimeout(ctx, transferTimeout)
	defer cancel()
	mark, err := w.mark(ctx, f.nodes[0], w.marks)
	if err != nil {
		return err
	}
	err = poll(ctx, pollEvery, func() error {
		r.mu.Lock()
		defer r.mu.Unlock()
		if !r.seen[mark.Message] {
			return fmt.Errorf("the webhook has not delivered the last mark, after %d events", len(r.deliveries))
		}
		return nil
	})
	if err == nil && !r.serial {
		err = poll(ctx, time.Second, func() error { return r.checkBacklog(ctx, f) })
	}
	r.mu.Lock()
	r.rec.h.webhook = &webhookHistory{until: mark.Start, deliveries: r.deliveries, repeats: r.repeats}
	r.mu.Unlock()
	if err != nil {
		return err
	}
	_, err = f.nodes[0].command(ctx, "admin", "outgoing-webhook", "remove", r.id)
	return errors.Join(err, w.converge(ctx, f))
}
