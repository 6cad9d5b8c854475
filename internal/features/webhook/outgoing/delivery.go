package outgoing

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/lib/outbound"
)

const (
	requestTimeout = 15 * time.Second
	drainLimit     = 16 << 10 // bytes of a response that are read, so that its connection can be used again
	maxRejections  = 3        // responses with 413 or 422, after which an event is set aside
)

// delivery sends one event at a time, for one version of a webhook.
type delivery struct {
	*worker
	hook      *webhook
	progress  *progress
	postponer *dispatcher // nil: it postpones nothing
}

// progress is how far earlier attempts have come with an event, which may need several requests.
type progress struct {
	event      engine.ID
	sent       bool        // the event itself
	waited     bool        // for the delay of notification.due
	until      time.Time   // of a postponed delivery
	recipients []engine.ID // those that notification.due is not done with; nil before the first attempt
	rejections int         // of the next request
	status     int         // of the last response; zero if there was none
}

// handle is the handler of a webhook with a concurrency of 1.
func (d *delivery) handle(ctx context.Context, ev *engine.Event) error {
	err := whenDue(ctx, func() error { return d.attempt(ctx, ev) })
	if err == nil {
		d.report.recovered()
	} else if ctx.Err() == nil {
		d.report.failed(ev.ID(), err)
	}
	return err
}

// attempt returns nil if the event needs no other. Its error may be notDue.
func (d *delivery) attempt(ctx context.Context, ev *engine.Event) error {
	version, err := d.version.read(d.engine.Store(), d.id)
	if errors.Is(err, engine.ErrNotFound) || err == nil && version != d.hook.Version {
		<-ctx.Done() // the worker is about to stop this consumer
		return ctx.Err()
	}
	if err != nil {
		return err
	}
	id := ev.ID()
	if id == d.hook.Skip {
		return d.setAside(ctx, ev, "an administrator has skipped the event", !d.isFailedListFull())
	}
	if d.progress.event != id {
		*d.progress = progress{event: id}
	}
	err = d.sendAll(ctx, ev)
	if _, early := err.(notDue); err == nil || early || ctx.Err() != nil {
		return err
	}
	d.failed.Add(1)
	switch {
	case d.progress.rejections >= maxRejections:
		return d.setAside(ctx, ev, causeOf(err), !d.isFailedListFull())
	case d.progress.status == http.StatusGone:
		d.report.failed(id, err)
		d.log.Warn("the receiver of an outgoing webhook returned 410, which pauses it", "webhook", d.id)
		return engine.FirstError(d.pause(ctx), err)
	}
	return err
}

// pause pauses the webhook, unless it has been changed since.
func (d *delivery) pause(ctx context.Context) error {
	_, err := d.engine.Update(ctx, func(u *engine.Update) error {
		hook, err := find(u, d.id)
		if err != nil || hook.Version != d.hook.Version {
			return err
		}
		hook.Paused = true
		return hook.store(u)
	})
	return err
}

// sendAll makes the remaining requests of an event. Its error may be notDue.
func (d *delivery) sendAll(ctx context.Context, ev *engine.Event) error {
	if err := d.sendEvent(ctx, ev); err != nil {
		return err
	}
	return d.notify(ctx, ev)
}

func (d *delivery) sendEvent(ctx context.Context, ev *engine.Event) error {
	if d.progress.sent {
		return nil
	}
	p, err := d.hook.payloadOf(d.engine, ev)
	if err == nil && p != nil {
		err = d.deliver(ctx, ev.ID(), p)
	}
	d.progress.sent = err == nil
	return err
}

// deliver makes one request, and counts the responses that blame its payload.
func (d *delivery) deliver(ctx context.Context, id engine.ID, p *payload) error {
	response, err := d.hook.send(ctx, d.client, id, p, requestTimeout)
	if d.progress.status = response.Status; err == nil {
		d.progress.rejections = 0
		d.delivered.Add(1)
		d.report.succeeded()
		return nil
	}
	if response.Status == http.StatusRequestEntityTooLarge || response.Status == http.StatusUnprocessableEntity {
		d.progress.rejections++
	}
	return &engine.Error{Code: engine.CodeUnavailable, Message: err.Error(), RetryAfter: response.RetryAfter}
}

// causeOf leaves out the code of an engine.Error, which says nothing about the receiver.
func causeOf(err error) string {
	if e, ok := err.(*engine.Error); ok {
		return e.Message
	}
	return err.Error()
}

// setAside ends the attempts for an event, once the status says so. With keep it can be resent.
func (d *delivery) setAside(ctx context.Context, ev *engine.Event, why string, keep bool) error {
	event := ev.ID()
	if err := d.storeSkipped(ctx, failedEvent{eventRef{event, ev.Seq}, ev.Room, now(), fmt.Sprintf("%.250s", why)}, keep); err != nil {
		return err
	}
	d.skipped.Add(1)
	d.log.Warn("an outgoing webhook has skipped an event", "webhook", d.id, "event", event, "reason", why)
	return nil
}

// send makes one attempt. A status other than 2xx is an error.
func (w *webhook) send(ctx context.Context, client *outbound.Client, id engine.ID, p *payload, timeout time.Duration) (outbound.Response, error) {
	request, err := signed(w.URL, id, p, w.secrets()...)
	if err != nil {
		return outbound.Response{}, err
	}
	request.Timeout, request.Limit = timeout, drainLimit
	response, err := client.Post(ctx, request)
	if err == nil {
		err = statusError(response.Status)
	}
	return response, err
}
