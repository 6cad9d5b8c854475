package outgoing

import (
	"context"
	"errors"
	"net/http"
	"time"

	"github.com/klatch-chat/klatch/internal/core"
	"github.com/klatch-chat/klatch/internal/outbound"
)

const (
	requestTimeout = 15 * time.Second
	drainLimit     = 16 << 10 // bytes of a response that are read, so that its connection can be used again
	maxRejections  = 3        // responses with 413 or 422, after which an event is skipped
)

// delivery is the handler of one version of a webhook.
type delivery struct {
	*worker
	hook webhook

	progress progress
}

// progress is how far earlier attempts have come with an event, which may need several requests.
type progress struct {
	event      core.ID
	sent       bool    // the event itself
	notified   core.ID // the last user that notification.due is done with
	rejections int     // of the next request
}

func (d *delivery) handle(ctx context.Context, ev *core.Event) error {
	present, err := find(d.engine.Store(), d.id)
	if errors.Is(err, core.ErrNotFound) || err == nil && present.Version != d.hook.Version {
		<-ctx.Done() // the worker is about to stop this consumer
		return ctx.Err()
	}
	if err != nil {
		return err
	}
	id := ev.ID()
	if id == d.hook.Skip {
		return d.skip(ctx, id, "an administrator has skipped the event")
	}
	if d.progress.event != id {
		d.progress = progress{event: id}
	}
	if err = d.sendEvent(ctx, ev); err == nil {
		err = d.notify(ctx, ev)
	}
	switch {
	case err == nil:
		d.report.passed(id)
		return nil
	case ctx.Err() != nil:
		return ctx.Err()
	}
	d.failed.Add(1)
	d.report.failed(id, errors.New(causeOf(err)))
	if d.progress.rejections >= maxRejections {
		return d.skip(ctx, id, causeOf(err))
	}
	return err
}

func (d *delivery) sendEvent(ctx context.Context, ev *core.Event) error {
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
func (d *delivery) deliver(ctx context.Context, id core.ID, p *payload) error {
	response, err := d.hook.send(ctx, d.client, id, p, requestTimeout)
	if err == nil {
		d.progress.rejections = 0
		d.delivered.Add(1)
		d.report.succeeded()
		return nil
	}
	if response.Status == http.StatusRequestEntityTooLarge || response.Status == http.StatusUnprocessableEntity {
		d.progress.rejections++
	}
	return &core.Error{Code: core.CodeUnavailable, Message: err.Error(), RetryAfter: response.RetryAfter}
}

// causeOf leaves out the code of an core.Error, which says nothing about the receiver.
func causeOf(err error) string {
	if e, ok := err.(*core.Error); ok {
		return e.Message
	}
	return err.Error()
}

// skip gives an event up, once the status says so.
func (d *delivery) skip(ctx context.Context, event core.ID, why string) error {
	if err := d.storeSkipped(ctx, OutgoingWebhookFailure{Event: event, At: now(), Message: why}); err != nil {
		return err
	}
	d.skipped.Add(1)
	d.report.passed(event)
	d.log.Warn("an outgoing webhook has skipped an event", "webhook", d.id, "event", event, "reason", why)
	return nil
}

// send makes one attempt. A status other than 2xx is an error.
func (w *webhook) send(ctx context.Context, client *outbound.Client, id core.ID, p *payload, timeout time.Duration) (outbound.Response, error) {
	secrets := [][]byte{w.Secret}
	if now() < w.OldUntil {
		secrets = append(secrets, w.OldSecret)
	}
	request, err := signed(w.URL, id, p, secrets...)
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
