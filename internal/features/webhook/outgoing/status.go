package outgoing

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/klatch-chat/klatch/engine"
	"github.com/klatch-chat/klatch/internal/lib/retry"
)

const (
	statusInterval = 5 * time.Second // the least time between two writes of a status
	statusTimeout  = time.Second     // of waiting for one; the write may still happen
	maxSkipped     = 10              // that a status lists
)

// OutgoingWebhookStatus has the results of a webhook's requests, up to 5 seconds ago.
type OutgoingWebhookStatus struct {
	LastSuccess engine.Time `json:"last_success_at,omitzero"`
	// LastError stays after a success.
	LastError OutgoingWebhookFailure `json:"last_error,omitzero"`
	// FailingSince is set while the event of the last error is being retried.
	FailingSince engine.Time `json:"failing_since,omitzero"`
	// Skipped counts the events that were ever set aside.
	Skipped int `json:"skipped" schema:"minimum=0"`
	// LastSkipped lists the last ten of them, oldest first.
	LastSkipped []OutgoingWebhookFailure `json:"last_skipped,omitempty"`
}

// OutgoingWebhookFailure is an event that could not be delivered.
type OutgoingWebhookFailure struct {
	// Event is the value of the header webhook-id.
	Event engine.ID `json:"event"`
	// At is when the event first failed in this way.
	At      engine.Time `json:"at"`
	Message string      `json:"message"`
}

// reporter collects the results on this node. A failure that repeats changes nothing, so a dead
// receiver causes no writes.
type reporter struct {
	changed chan struct{}

	mu     sync.Mutex
	status OutgoingWebhookStatus // without the skipped events
}

func (r *reporter) read() OutgoingWebhookStatus {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.status
}

func (r *reporter) update(change func(*OutgoingWebhookStatus) (changed bool)) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if change(&r.status) {
		r.wake()
	}
}

func (r *reporter) wake() {
	select {
	case r.changed <- struct{}{}:
	default:
	}
}

func (r *reporter) succeeded() {
	r.update(func(s *OutgoingWebhookStatus) bool {
		s.LastSuccess = now()
		return true
	})
}

func (r *reporter) failed(event engine.ID, err error) {
	failure := OutgoingWebhookFailure{Event: event, At: now(), Message: fmt.Sprintf("%.250s", causeOf(err))}
	r.update(func(s *OutgoingWebhookStatus) bool {
		same := s.FailingSince != 0 && s.LastError.Event == event
		if same && s.LastError.Message == failure.Message {
			return false
		}
		if s.LastError = failure; !same {
			s.FailingSince = failure.At
		}
		return true
	})
}

// recovered notes that the failing event, if there was one, needs no further attempt.
func (r *reporter) recovered() {
	r.update(func(s *OutgoingWebhookStatus) bool {
		if s.FailingSince == 0 {
			return false
		}
		s.FailingSince = 0
		return true
	})
}

// storeStatuses writes each change of the status: at once, or after statusInterval, or at the end.
func (w *worker) storeStatuses(ctx context.Context) {
	for ctx.Err() == nil {
		select {
		case <-w.report.changed:
			w.storeStatus()
			retry.Sleep(ctx, statusInterval)
		case <-ctx.Done():
		}
	}
	if len(w.report.changed) > 0 {
		w.storeStatus()
	}
}

// storeStatus merges this node's results into those of earlier owners.
func (w *worker) storeStatus() {
	ctx, cancel := context.WithTimeout(context.Background(), statusTimeout)
	defer cancel()
	local := w.report.read()
	err := w.changeStatus(ctx, func(_ *engine.Update, s *OutgoingWebhookStatus) error {
		if s.FailingSince == 0 || local.FailingSince == 0 || s.LastError.Event != local.LastError.Event {
			s.FailingSince = local.FailingSince
		}
		if s.LastSuccess = max(s.LastSuccess, local.LastSuccess); local.FailingSince != 0 || local.LastError.At > s.LastError.At {
			s.LastError = local.LastError
		}
		return nil
	})
	if err != nil { // the node accepts no writes, which it reports itself
		w.report.wake()
	}
}

func (w *worker) storeSkipped(ctx context.Context, f failedEvent, keep bool) error {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	w.kept.add()
	return w.changeStatus(ctx, func(u *engine.Update, s *OutgoingWebhookStatus) error {
		if !slices.ContainsFunc(s.LastSkipped, func(old OutgoingWebhookFailure) bool { return old.Event == f.Event }) {
			s.Skipped++
			s.LastSkipped = append(s.LastSkipped[max(0, len(s.LastSkipped)-maxSkipped+1):], OutgoingWebhookFailure{f.Event, f.At, f.Message})
		}
		if s.LastError.Event == f.Event {
			s.FailingSince = 0
		}
		if !keep {
			return nil
		}
		return failedEvents(w.id).Set(u, server, f.Event.String(), f)
	})
}

func (w *worker) changeStatus(ctx context.Context, change func(*engine.Update, *OutgoingWebhookStatus) error) error {
	_, err := w.engine.Update(ctx, func(u *engine.Update) error {
		if _, err := find(u, w.id); err != nil {
			return err
		}
		s, _, err := statuses.Get(u, server, w.id.String())
		if err != nil {
			return err
		}
		if err := change(u, &s); err != nil {
			return err
		}
		return statuses.Set(u, server, w.id.String(), s)
	})
	if errors.Is(err, engine.ErrNotFound) {
		return nil // the webhook is removed
	}
	return err
}
