package outgoing

import (
	"context"
	"errors"
	"net/http"
	"time"

	"github.com/klatch-chat/klatch/engine"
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

	rejected   engine.ID // the last event that the receiver has rejected
	rejections int       // of that event
}

func (d *delivery) handle(ctx context.Context, ev *engine.Event) error {
	present, err := find(d.engine.Store(), d.id)
	if errors.Is(err, engine.ErrNotFound) || err == nil && present.Version != d.hook.Version {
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
	p, err := d.hook.payloadOf(d.engine, ev)
	if err == nil && p == nil {
		d.report.passed(id)
		return nil
	}
	var response outbound.Response
	if err == nil {
		response, err = d.hook.send(ctx, d.client, id, p, requestTimeout)
	}
	switch {
	case err == nil:
		d.delivered.Add(1)
		d.report.succeeded()
		return nil
	case ctx.Err() != nil:
		return ctx.Err()
	}
	d.failed.Add(1)
	d.report.failed(id, err)
	if d.rejectedFinally(id, response.Status) {
		return d.skip(ctx, id, err.Error())
	}
	return &engine.Error{Code: engine.CodeUnavailable, Message: err.Error(), RetryAfter: response.RetryAfter}
}

// rejectedFinally counts the responses that blame the event itself.
func (d *delivery) rejectedFinally(event engine.ID, status int) bool {
	if status != http.StatusRequestEntityTooLarge && status != http.StatusUnprocessableEntity {
		return false
	}
	if d.rejected != event {
		d.rejected, d.rejections = event, 0
	}
	d.rejections++
	return d.rejections >= maxRejections
}

// skip gives an event up, once the status says so.
func (d *delivery) skip(ctx context.Context, event engine.ID, why string) error {
	if err := d.storeSkipped(ctx, OutgoingWebhookFailure{Event: event, At: now(), Message: why}); err != nil {
		return err
	}
	d.skipped.Add(1)
	d.report.passed(event)
	d.log.Warn("an outgoing webhook has skipped an event", "webhook", d.id, "event", event, "reason", why)
	return nil
}

// send makes one attempt. A status other than 2xx is an error.
func (w *webhook) send(ctx context.Context, client *outbound.Client, id engine.ID, p *payload, timeout time.Duration) (outbound.Response, error) {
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
