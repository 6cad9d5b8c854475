package outgoing

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/feature"
	"github.com/klatch-chat/klatch/internal/lifecycle"
)

const (
	maxFailed  = 10_000          // events that a webhook keeps for resending
	resendWait = 3 * time.Second // after which the caller gets a response, and resending continues
)

// eventRef locates an event in the log.
type eventRef struct {
	Event engine.ID `json:"event"`
	Seq   uint64    `json:"seq"`
}

// load returns nil if the event has been erased.
func (r eventRef) load(e *engine.Engine) (*engine.Event, error) {
	for entry, err := range e.Store().Events(r.Event.Origin(), r.Seq-1, r.Seq) {
		if err != nil {
			return nil, err
		}
		ev, err := entry.Load()
		if err != nil || ev.Payload == nil || ev.Kind == engine.KindSkipped || ev.ID() != r.Event {
			return nil, err
		}
		return ev, nil
	}
	return nil, errors.New("the event has not reached this node")
}

// failedEvent is an event that was set aside. It has no content, so it delays no erasure.
type failedEvent struct {
	eventRef
	Room    engine.ID   `json:"room"`
	At      engine.Time `json:"at"`
	Message string      `json:"message"`
}

// failedEvents returns the type of a webhook's records. The key is the event's ID. A Limit would read
// all of them in the committer, so failedCount bounds them.
func failedEvents(webhook engine.ID) engine.RecordType[failedEvent] {
	t := allFailed
	t.Name += webhook.String()
	return t
}

var allFailed = engine.RecordType[failedEvent]{
	Name: "consumer.webhook.failed.", Owner: lifecycle.Server, NoCopy: true,
	Refs: lifecycle.Refs{"event": lifecycle.Other, "room": lifecycle.WeakRoom},
}

// failedCount caches the number of a webhook's failed events.
type failedCount struct {
	mu     sync.Mutex
	n      int
	readAt time.Time
}

func (c *failedCount) add() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.n++
}

func (w *worker) isFailedListFull() bool {
	c := &w.kept
	c.mu.Lock()
	defer c.mu.Unlock()
	if time.Since(c.readAt) > statusInterval {
		if list, err := w.engine.Store().Records(engine.ID{}, failedEvents(w.id).Name); err == nil {
			c.n, c.readAt = len(list), time.Now()
		}
	}
	return c.n >= maxFailed
}

// FailedWebhookEvent is an event that an outgoing webhook has set aside.
type FailedWebhookEvent struct {
	Event engine.ID `json:"event"`
	Room  engine.ID `json:"room,omitzero"`
	// At is when it was set aside.
	At      engine.Time `json:"at"`
	Message string      `json:"message"`
}

// FailedWebhookEventList is a page of failed events, newest first.
type FailedWebhookEventList feature.List[FailedWebhookEvent]

// Rows implements feature.Table.
func (l *FailedWebhookEventList) Rows() [][]string {
	return feature.Rows("EVENT,ROOM,SET_ASIDE,ERROR", l.Items, func(e FailedWebhookEvent) []string {
		return []string{e.Event.String(), e.Room.String(), timeText(e.At), e.Message}
	})
}

// FailedWebhookEventChoice selects failed events.
type FailedWebhookEventChoice struct {
	// Event selects one. Default: all.
	Event string `json:"event,omitempty" schema:"Id" flag:"event" usage:"only the event with this ID (default: all)"`
}

var errNotFailed = feature.Invalid("event", "unknown", "this event is not among the webhook's failed events")

// read returns the webhook of a call and the selected events, oldest first.
func (in FailedWebhookEventChoice) read(c *feature.Call) (webhook, []engine.Record[failedEvent], error) {
	hook, err := find(c.Engine.Store(), c.Object)
	if err != nil {
		return hook, nil, err
	}
	only, err := feature.IDField("event", in.Event)
	if err != nil {
		return hook, nil, err
	}
	list, err := failedEvents(hook.ID).List(c.Engine.Store(), server)
	if err == nil && !only.IsZero() {
		if list = slices.DeleteFunc(list, func(r engine.Record[failedEvent]) bool { return r.Value.Event != only }); len(list) == 0 {
			err = errNotFailed
		}
	}
	return hook, list, err
}

func listFailed(_ context.Context, c *feature.Call, _ feature.None) (FailedWebhookEventList, error) {
	_, list, err := FailedWebhookEventChoice{}.read(c)
	if err != nil {
		return FailedWebhookEventList{}, err
	}
	var items []FailedWebhookEvent
	for _, r := range list {
		items = append(items, FailedWebhookEvent{r.Value.Event, r.Value.Room, r.Value.At, r.Value.Message})
	}
	items, err = feature.Cut(c, items, func(e FailedWebhookEvent) (engine.Time, engine.ID) { return e.Event.Time(), e.Event })
	return feature.NewList(items, c.Next), err
}

func discardFailed(ctx context.Context, c *feature.Call, in FailedWebhookEventChoice) (feature.None, error) {
	_, list, err := in.read(c)
	if err == nil {
		err = c.Update(ctx, func(u *engine.Update) error {
			return removeFailed(u, c.Object, list...)
		})
	}
	return feature.None{}, err
}

// touchStatus writes the status as it is, because only a call that writes enters the audit log.
func touchStatus(u *engine.Update, webhook engine.ID) error {
	s, _, err := statuses.Get(u, server, webhook.String())
	return errors.Join(err, statuses.Set(u, server, webhook.String(), s))
}

func removeFailed(u *engine.Update, webhook engine.ID, list ...engine.Record[failedEvent]) error {
	for _, r := range list {
		if err := failedEvents(webhook).Remove(u, server, r.Key); err != nil {
			return err
		}
	}
	return nil
}

// OutgoingWebhookResend is the result of resending, after at most 3 seconds.
type OutgoingWebhookResend struct {
	// Delivered also counts events whose message or room has been deleted since.
	Delivered int `json:"delivered" schema:"minimum=0"`
	// Failed counts events that stay in the list: they failed again, or follow one in their room that did.
	Failed int `json:"failed" schema:"minimum=0"`
	// Pending counts events that the node is still sending.
	Pending int `json:"pending" schema:"minimum=0"`
	// Error is the cause of the last failure.
	Error string `json:"error,omitempty"`
}

// Fields implements feature.Details.
func (r *OutgoingWebhookResend) Fields(string) []string {
	return []string{"delivered", strconv.Itoa(r.Delivered), "failed", strconv.Itoa(r.Failed), "still sending", strconv.Itoa(r.Pending)}
}

// Err implements feature.Outcome.
func (r *OutgoingWebhookResend) Err() error {
	if r.Failed == 0 {
		return nil
	}
	return fmt.Errorf("not all events were delivered: %s", r.Error)
}

var (
	errPaused    = &engine.Error{Code: engine.CodeConflict, Message: "the webhook is paused: resume it first"}
	errResending = &engine.Error{Code: engine.CodeConflict, Message: "this node is still resending events of the webhook: try again later"}
	errNoSender  = &engine.Error{Code: engine.CodeConflict, Message: "resending needs a running node whose --outbound is on"}
)

// resendJob is a request to a worker. results has room for one result for each event.
type resendJob struct {
	events  []engine.Record[failedEvent]
	results chan error
}

func resend(ctx context.Context, c *feature.Call, in FailedWebhookEventChoice) (result OutgoingWebhookResend, err error) {
	hook, list, err := in.read(c)
	w := workerOf(c.Engine, c.Object)
	switch {
	case err != nil || len(list) == 0:
	case hook.Paused:
		err = errPaused
	case w == nil:
		err = errNoSender
	}
	if err == nil {
		err = c.Update(ctx, func(u *engine.Update) error {
			if len(list) == 0 {
				return nil
			}
			return touchStatus(u, c.Object)
		})
	}
	if err != nil || len(list) == 0 {
		return result, err
	}
	ctx, cancel := context.WithTimeout(ctx, resendWait)
	defer cancel()
	job := resendJob{list, make(chan error, len(list))}
	select {
	case w.resends <- job:
	case <-ctx.Done():
		return result, errResending
	}
	for result.Pending = len(list); result.Pending > 0; result.Pending-- {
		select {
		case err := <-job.results:
			if err == nil {
				result.Delivered++
			} else {
				result.Failed, result.Error = result.Failed+1, causeOf(err)
			}
		case <-ctx.Done():
			return result, nil
		}
	}
	return result, nil
}

// serveResends sends one event at a time. A failure holds back the later events of its room.
func (w *worker) serveResends(ctx context.Context) {
	for {
		select {
		case job := <-w.resends:
			failures := map[engine.ID]error{}
			for _, r := range job.events {
				if ctx.Err() != nil {
					return
				}
				if failures[r.Value.Room] == nil {
					failures[r.Value.Room] = w.resend(ctx, r)
				}
				job.results <- failures[r.Value.Room]
			}
		case <-ctx.Done():
			return
		}
	}
}

func (w *worker) resend(ctx context.Context, r engine.Record[failedEvent]) error {
	hook, err := find(w.engine.Store(), w.id)
	if err != nil || hook.Paused {
		return engine.FirstError(err, errPaused)
	}
	ev, err := r.Value.load(w.engine)
	if ev != nil && hook.consumer(w.engine.Store()).Rooms(ev.Room) {
		d := delivery{worker: w, hook: &hook, progress: &progress{}}
		err = whenDue(ctx, func() error { return d.sendAll(ctx, ev) })
	}
	if err == nil {
		_, err = w.engine.Update(ctx, func(u *engine.Update) error { return removeFailed(u, w.id, r) })
	}
	return err
}
